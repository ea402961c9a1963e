package io.matriarch.conformance;

import io.matriarch.spi.Dcs;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Snapshot;
import java.time.Duration;

/**
 * Finds out what keeps a leader lease alive besides a renewal. This is not part of the conformance
 * suite: a plug-in may call it from tests of its own.
 *
 * @param holder a member named {@code a} of {@link Opening#SCOPE}, with a short ttl
 * @param rival another member of that scope
 * @param slack how much later than its ttl the lease may expire
 */
public record LeaseExpiry(Dcs holder, Dcs rival, Duration slack) {
    private static final double TIMEOUT_SECONDS = 15;

    /** Whether the holder keeps the lease beyond ttl and slack if it only reads and watches. */
    public boolean isPreventedByReading() {
        return isPreventedBy(() -> read(holder));
    }

    /** Whether the holder keeps the lease beyond ttl and slack if it only writes its member key. */
    public boolean isPreventedByTouching() {
        return isPreventedBy(this::touch);
    }

    private boolean isPreventedBy(Runnable activity) {
        touch();
        Expect.applied("the acquire of the holder", acquire(holder));
        // On some DCSs a member counts the ttl from the moment at which it first saw the lease.
        read(rival);
        long bound = System.nanoTime() + holder.traits().effectiveTtl().plus(slack).toNanos();
        while (true) {
            boolean overdue = System.nanoTime() - bound >= 0;
            activity.run();
            if (acquire(rival).isApplied()) {
                rival.purge(Opening.within(TIMEOUT_SECONDS));
                return false;
            }
            if (overdue) {
                return true;
            }
            RealTime.pass(Duration.ofMillis(100));
        }
    }

    private void touch() {
        holder.touch(Opening.replica("a", "{}"), Opening.within(TIMEOUT_SECONDS));
    }

    private static Outcome<Lease> acquire(Dcs member) {
        return member.acquire(read(member), Opening.within(TIMEOUT_SECONDS));
    }

    private static Snapshot read(Dcs member) {
        return member.read(Opening.SCOPE, Opening.within(TIMEOUT_SECONDS));
    }
}
