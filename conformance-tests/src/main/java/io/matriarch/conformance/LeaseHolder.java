package io.matriarch.conformance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.conformance.report.NotKept;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Section;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;

/** A leader with the lease and the timeouts of a generated cluster, for the A rules. */
final class LeaseHolder {
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final DcsSettings SETTINGS =
            new DcsSettings(TTL, TTL.dividedBy(5), TTL.dividedBy(6));

    /** A single successful cycle can be luck. */
    private static final int CYCLES = 8;

    private static final Duration PAUSE = Duration.ofMillis(200);

    private final Client client;
    private long validUntil;
    private String lastFailure = "";

    LeaseHolder(Bench bench, Scope scope, Section section) {
        this.client = bench.open(Optional.of("a"), scope, section, SETTINGS);
    }

    /**
     * Moves a fault from server to server. So it hits the server that the client uses, and the one
     * that leads, whichever they are.
     *
     * @param inject starts the fault, and returns what ends it
     * @throws NotKept if calls do not succeed again before the lease ends
     */
    <T> void survive(String fault, List<T> servers, Function<T, Runnable> inject) {
        requireHealthy(
                () -> succeeds(new Call("read", client::read)) && succeeds(Call.acquire(client)));
        for (int i = 0; i < servers.size(); i++) {
            requireHealthy(this::cycle);
            Deadline expiry = new Deadline(Ticker.system(), validUntil);
            Runnable end = inject.apply(servers.get(i));
            try {
                // The first renewal of the successful cycles must end before the lease does.
                if (!RealTime.await(
                        expiry.remaining().minus(SETTINGS.retryTimeout()), this::isStable)) {
                    throw new NotKept(
                            "the rule is a SHOULD: with server %d of %d %s, calls with a timeout of %d ms did not succeed steadily within a lease of %d s: %s"
                                    .formatted(
                                            i + 1,
                                            servers.size(),
                                            fault,
                                            SETTINGS.retryTimeout().toMillis(),
                                            TTL.toSeconds(),
                                            lastFailure));
                }
            } finally {
                end.run();
            }
            client.evidence().add("faults of one server survived", 1, 1);
        }
    }

    private boolean isStable() {
        return IntStream.range(0, CYCLES).allMatch(any -> cycle());
    }

    /** Other rules say that a healthy DCS must work. These recommendations never fail a build. */
    private void requireHealthy(BooleanSupplier calls) {
        assumeTrue(
                RealTime.await(TTL, calls),
                () ->
                        "not tested: too little evidence: calls failed even without a fault: "
                                + lastFailure);
    }

    private boolean cycle() {
        boolean successful =
                succeeds(Call.renew(client))
                        && succeeds(new Call("read", client::read))
                        && succeeds(Call.write(client, EntryKind.CONFIG, "{}", Guard.any()));
        RealTime.pass(PAUSE);
        return successful;
    }

    private boolean succeeds(Call call) {
        Ending ending = call.by(Deadline.after(Ticker.system(), SETTINGS.retryTimeout()));
        if (ending.answer().isEmpty() || ending.refused()) {
            lastFailure = ending.toString();
            return false;
        }
        if (ending.answer().get() instanceof Outcome.Applied<?> applied
                && applied.value() instanceof Lease lease) {
            validUntil = lease.validUntil();
        }
        return true;
    }
}
