package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.report.NotKept;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Value;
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
}
