package io.matriarch.dcs.raft;

import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Entry;
import io.matriarch.spi.Version;
import java.util.Optional;

/**
 * Knows when a write of this process's member key would change nothing, and its session needs no
 * refresh yet. Such a write is left out of the Raft log.
 *
 * <p>That cannot end the leader lease early: the lease has its own expiry, and each renewal extends
 * the session at least as far. Nor does it hide a lost key, because a read must have shown the key
 * since the last call. Times are monotonic nanoseconds. Thread-safe.
 */
final class OwnMemberKey {
    private record Written(String text, Version version) {}

    private Optional<Written> written = Optional.empty();
    private boolean confirmed;
    private long lastCallAt;
    private long sessionLastsUntil;

    /** Call before each write. A write that is not left out counts as unknown until it succeeds. */
    synchronized boolean mayLeaveOut(String text, DcsSettings settings, long now) {
        long leftAtNextCall = sessionLastsUntil - now - settings.loopWait().toNanos();
        boolean unchanged = confirmed && written.filter(it -> it.text.equals(text)).isPresent();
        confirmed = false;
        lastCallAt = now;
        written =
                written.filter(any -> unchanged && leftAtNextCall >= settings.ttl().toNanos() / 2);
        return written.isPresent();
    }

    /** The write was applied, and has refreshed the session until that time. */
    synchronized void wrote(String text, Version version, long until) {
        written = Optional.of(new Written(text, version));
        sessionLastsUntil = until;
    }

    /** The leader lease was granted until that time. */
    synchronized void renewed(long until) {
        sessionLastsUntil = until;
    }

    /**
     * A read that was sent at that time has shown this key. A new session gives it a new version.
     */
    synchronized void read(Optional<Entry> key, long sentAt) {
        confirmed =
                sentAt - lastCallAt >= 0
                        && key.map(Entry::version).equals(written.map(Written::version));
    }
}
