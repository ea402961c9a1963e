package io.matriarch.dcs.raft;

import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Entry;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides whether a write of this process's member key goes into the Raft log, and how far it
 * extends the session. Decision 0068 has the safety argument. Times are monotonic nanoseconds.
 * Thread-safe.
 */
final class OwnMemberKey {
    private record Written(String text, Version version, long lastsUntil) {}

    private Optional<Written> written = Optional.empty();
    private OptionalLong leaseEnd = OptionalLong.empty();
    private boolean confirmed;
    private long lastCallAt;

    /**
     * Call before each write. The key counts as unknown until that write has succeeded.
     *
     * @return the ttl to request; empty if the write can be left out
     */
    synchronized Optional<Duration> ttlOfWrite(String text, DcsSettings settings, long now) {
        Duration half = settings.ttl().dividedBy(2);
        long needed = now + settings.loopWait().plus(half).toNanos();
        boolean keptByLease = leaseEnd.isPresent() && leaseEnd.getAsLong() - needed >= 0;
        written =
                written.filter(it -> confirmed && it.text.equals(text))
                        .filter(it -> keptByLease || it.lastsUntil - needed >= 0);
        confirmed = false;
        lastCallAt = now;
        // An election waits for a former leader whose member key outlasts its lease.
        return written.isPresent()
                ? Optional.empty()
                : Optional.of(keptByLease ? half : settings.ttl());
    }

    /** The write was applied, and the session lasts at least until that time. */
    synchronized void wrote(String text, Version version, long until) {
        written = Optional.of(new Written(text, version, until));
    }

    /** The leader lease was granted until that time, and the session lasts as long. */
    synchronized void renewed(long until) {
        leaseEnd = OptionalLong.of(until);
    }

    /** A read that was sent at that time has shown this key. A new session changes its version. */
    synchronized void read(Optional<Entry> key, long sentAt) {
        confirmed =
                sentAt - lastCallAt >= 0
                        && key.map(Entry::version).equals(written.map(Written::version));
    }
}
