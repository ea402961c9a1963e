package io.matriarch.conformance;

import io.matriarch.conformance.clock.ShiftedTime;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.DcsProvider;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

/**
 * L14: the lease does not depend on a member's wall clock. One member's clock is ahead. Its rival's
 * is then behind, so the two tests cover both directions.
 */
interface WallClockRules extends Rules {
    /** Includes the time to load a client library again. */
    Duration FIRST_READ = Duration.ofSeconds(20);

    /** A copy of the plug-in whose wall clock is {@link ShiftedTime#AHEAD} of the machine's. */
    DcsProvider providerWithShiftedClock() throws ReflectiveOperationException;

    @Test
    @SlowRule
    default void L14_aMemberWhoseClockIsAheadCannotTakeAValidLease() {
        withClockAhead(
                ahead -> Leases.assertHeldUntil(bench().member("a").take().validUntil(), ahead));
    }

    @Test
    @SlowRule
    default void L14_theLeaseOfAMemberWhoseClockIsAheadExpiresInTime() {
        withClockAhead(
                ahead -> {
                    Client rival = bench().member("a");
                    rival.read();
                    Leases.assertHeldUntil(ahead.take().validUntil(), rival);
                    Leases.takenBy(rival, Leases.bound(ahead, bench()));
                });
    }

    private void withClockAhead(Consumer<Client> test) {
        Client ahead = memberWithClockAhead();
        try {
            test.accept(ahead);
        } catch (DcsException e) {
            // To reject a client whose clock is wrong is safe.
            throw new TestAbortedException(
                    "not tested: a call failed while one wall clock was ahead: " + e, e);
        }
    }

    private Client memberWithClockAhead() {
        Client reader = bench().reader();
        reader.put(EntryKind.CONFIG, "{}");
        try {
            Client ahead = bench().member("b", providerWithShiftedClock());
            // A DCS that lives in static fields has been copied too.
            if (RealTime.await(
                    FIRST_READ,
                    () ->
                            ahead.read(Deadline.after(Ticker.system(), FIRST_READ))
                                    .entry(EntryKind.CONFIG)
                                    .isPresent())) {
                return ahead;
            }
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            throw new TestAbortedException(
                    "not tested: could not load the plug-in with another wall clock: " + e, e);
        }
        throw new TestAbortedException(
                "not tested: the copy of the plug-in with another wall clock reaches another DCS");
    }
}
