package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.report.NotKept;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Ticker;
import io.matriarch.spi.Value;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** L: what is written along with a renewal or a release. */
interface LeaderUpdateRules extends Rules {
    @Test
    default void L15_aRenewalWritesTheStatusAndTheFailsafeEntry() {
        Client holder = bench().member("a");
        holder.take();
        renew(holder, "{\"optime\":1}", "{\"a\":\"1\"}");
        assertWritten(holder, "{\"optime\":1}", "{\"a\":\"1\"}");
        renew(holder, "", "{\"a\":\"2\"}");
        assertWritten(holder, "{\"optime\":1}", "{\"a\":\"2\"}");
        renew(holder, "{\"optime\":2}", "");
        assertWritten(holder, "{\"optime\":2}", "{\"a\":\"2\"}");
    }

    /** Fails for a backend that skips a value because it has once written the same one. */
    @Test
    default void L15_aRenewalWritesAgainWhatAnotherClientHasChanged() {
        Client holder = bench().member("a");
        Client other = bench().reader();
        holder.take();
        renew(holder, "{\"optime\":1}", "{\"a\":\"1\"}");
        assertWritten(holder, "{\"optime\":1}", "{\"a\":\"1\"}");
        other.put(EntryKind.STATUS, "{\"optime\":2}");
        other.put(EntryKind.FAILSAFE, "{}");
        assertWritten(holder, "{\"optime\":2}", "{}");
        renew(holder, "{\"optime\":1}", "{\"a\":\"1\"}");
        assertWritten(holder, "{\"optime\":1}", "{\"a\":\"1\"}");
    }

    /** An empty text stands for a part that the update does not have. */
    private static void renew(Client holder, String status, String failsafe) {
        LeaderUpdate update = new LeaderUpdate(value(status), value(failsafe));
        assertThat(holder.renew(update))
                .as("the renewal by the holder")
                .isInstanceOf(Outcome.Applied.class);
    }

    private static Optional<Value> value(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(Value.of(text));
    }

    /** A backend may write the update in the background. */
    private void assertWritten(Client reader, String status, String failsafe) {
        List<String> expected = List.of(status, failsafe);
        Supplier<List<String>> shown =
                () ->
                        Stream.of(EntryKind.STATUS, EntryKind.FAILSAFE)
                                .map(reader.read()::entry)
                                .map(entry -> entry.map(Entry::text).orElse("missing"))
                                .toList();
        RealTime.await(bench().timing().callLimit(), () -> shown.get().equals(expected));
        assertThat(shown.get()).as("the status and the failsafe entry").isEqualTo(expected);
    }

    @Test
    default void L18_aRefusedReleaseDoesNotWriteTheStatus() {
        Client former = bench().member("a");
        Client holder = bench().member("b");
        Lease lease = former.take();
        former.release(lease);
        holder.take();
        former.dcs().release(lease, Optional.of(Value.of("{\"optime\":1}")), bench().soon());
        if (former.read(EntryKind.STATUS).isPresent()) {
            throw new NotKept("the rule is a SHOULD: a former holder's release wrote the status");
        }
    }

    /**
     * Slow replies show whether a renewal takes several round trips, and when the last one begins.
     * The next renewal loses the requests of that round trip. If it is applied nevertheless, those
     * requests were not needed for the lease.
     */
    @Test
    @SlowRule
    default void L20_aStalledWriteOfTheUpdateDoesNotHoldBackTheRenewal() {
        Duration roundTrip = Duration.ofMillis(200);
        Duration stall = Duration.ofSeconds(1);
        Link link = bench().link();
        Client holder = bench().memberWithLongTtl("a", link);
        holder.take();
        int heldBack = 0;
        for (int round = 0; round < 3; round++) {
            renewWithStatus(holder, 3 * round).untilAnswered(bench());
            link.delayReplies(roundTrip);
            Call measured = renewWithStatus(holder, 3 * round + 1);
            Duration beforeLastRoundTrip =
                    RealTime.spent(() -> measured.by(bench().soon()).rethrow())
                            .minus(roundTrip.multipliedBy(3).dividedBy(2));
            if (beforeLastRoundTrip.isNegative()) {
                return;
            }
            Ending renewal =
                    renewWithStatus(holder, 3 * round + 2)
                            .during(
                                    Deadline.after(
                                            Ticker.system(), beforeLastRoundTrip.plus(stall)),
                                    () -> {
                                        RealTime.pass(beforeLastRoundTrip);
                                        link.dropRequests();
                                    });
            link.heal();
            if (renewal.applied() && -renewal.lateNanos() < stall.toNanos() / 4) {
                heldBack++;
            }
        }
        // One late return can be due to a busy machine.
        if (heldBack > 1) {
            throw new NotKept(
                    "the rule is a SHOULD: an applied renewal waited until its deadline for the"
                            + " write of the status");
        }
    }

    private static Call renewWithStatus(Client holder, int position) {
        LeaderUpdate update =
                new LeaderUpdate(value("{\"optime\":" + position + "}"), Optional.empty());
        return new Call("renew", deadline -> holder.dcs().renew(holder.seen(), update, deadline));
    }
}
