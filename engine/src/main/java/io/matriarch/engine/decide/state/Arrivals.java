package io.matriarch.engine.decide.state;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.port.PostgresStatus;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * What a standby receives after a lease has ended: while there is more and more, the last leader
 * lives, and only its daemon may be dead. Kept where the operator wants such a leader waited for
 * ({@code primary_race_backoff}).
 *
 * @param leaderlessSince when nobody was first seen to lead, monotonic nanoseconds
 * @param position the last one that was seen; zero = none yet
 * @param movedAt when it was last seen to have moved, likewise
 */
public record Arrivals(OptionalLong leaderlessSince, Lsn position, OptionalLong movedAt) {
    public static final Arrivals NONE =
            new Arrivals(OptionalLong.empty(), Lsn.ZERO, OptionalLong.empty());

    public Arrivals look(Situation s) {
        boolean standby = s.local().status().filter(PostgresStatus::inRecovery).isPresent();
        if (!standby || s.settings().primaryRaceBackoff().isZero()) {
            return NONE;
        }
        boolean moved = !position.isZero() && s.myPosition().after(position);
        return new Arrivals(
                s.view().isEmpty() ? leaderlessSince : leaderless(s),
                s.myPosition(),
                moved ? OptionalLong.of(s.localAt()) : movedAt);
    }

    private OptionalLong leaderless(Situation s) {
        return s.unlocked()
                ? OptionalLong.of(leaderlessSince.orElse(s.now()))
                : OptionalLong.empty();
    }

    /** How much longer the last leader is waited for; nothing if it does not write any more. */
    public Duration patience(Situation s) {
        boolean streams = s.local().status().filter(PostgresStatus::streaming).isPresent();
        boolean moves =
                movedAt.isPresent()
                        && s.now() - movedAt.getAsLong() < s.settings().loopWait().toNanos();
        if (leaderlessSince.isEmpty() || !streams || !moves) {
            return Duration.ZERO;
        }
        Duration waited = Duration.ofNanos(s.now() - leaderlessSince.getAsLong());
        Duration left = s.settings().primaryRaceBackoff().minus(waited);
        return left.isNegative() ? Duration.ZERO : left;
    }
}
