package io.matriarch.conformance;

import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import java.time.Duration;

/** When a lease ends, as another member finds out by trying to take it. */
final class Leases {
    private Leases() {}

    /** How long after the last renewal a lease may live at most (L13). */
    static Duration bound(Client client, Bench bench) {
        return client.dcs()
                .traits()
                .effectiveTtl()
                .plus(bench.timing().slack())
                .plus(bench.timing().margin());
    }

    static Lease of(Ending ending) {
        Outcome.Applied<?> applied = (Outcome.Applied<?>) ending.answer().orElseThrow();
        return (Lease) applied.value();
    }

    /** Tries to take the lease all the time, and fails if that succeeds before the instant. */
    static void assertHeldUntil(long instant, Client rival) {
        long lastThird = instant - rival.dcs().traits().effectiveTtl().dividedBy(3).toNanos();
        int refusals = 0;
        while (System.nanoTime() - instant < 0) {
            boolean nearTheEnd = System.nanoTime() - lastThird >= 0;
            if (acquireNotBefore(instant, rival).isApplied()) {
                break;
            }
            refusals += nearTheEnd ? 1 : 0;
            RealTime.pass(Duration.ofMillis(10));
        }
        rival.evidence().add("acquires refused in the last third of a lease", refusals, 1);
    }

    /** Tries once to take the lease, and fails if that succeeds before the instant. */
    static Outcome<Lease> acquireNotBefore(long instant, Client rival) {
        Outcome<Lease> outcome = rival.acquire();
        long early = instant - System.nanoTime();
        // Only a call that returned before the instant surely took effect before it.
        if (outcome.isApplied() && early > 0) {
            throw new LeaseViolation(
                    "%s acquired the lease %d ms before it was due to expire",
                    rival.name(), Duration.ofNanos(early).toMillis());
        }
        return outcome;
    }

    /** Waits until the rival has the lease. */
    static void takenBy(Client rival, Duration patience) {
        Expect.within(
                patience, rival.name() + " acquires the lease", rival::acquire, Outcome::isApplied);
    }

    /** Waits until the leader key has expired. */
    static void awaitExpiry(Client reader, Duration patience) {
        Expect.within(
                patience,
                "the leader key expires",
                () -> reader.leader().map(holder -> holder + " is the leader").orElse(""),
                String::isEmpty);
    }
}
