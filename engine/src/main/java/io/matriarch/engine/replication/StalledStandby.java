package io.matriarch.engine.replication;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Settings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Decides what to do about a standby that waits for ever. An instance is the result of one
 * decision, and the memory for the next. Times are monotonic nanoseconds.
 *
 * <p>A WAL receiver has no timeout for its login. If it is terminated, PostgreSQL starts another.
 *
 * <p>PostgreSQL can miss a new {@code primary_conninfo} while its WAL receiver changes timelines.
 * That receiver then stays connected to the former upstream. It is left alone until replay has
 * reached what it had received, because PostgreSQL replaces no receiver while it has WAL to replay.
 *
 * <p>Replay pauses if the primary has raised a parameter such as {@code max_connections}. If it is
 * resumed, the server exits, and its next start takes the higher value from pg_control. A pause by
 * the operator is left alone.
 *
 * @param connections of the WAL receiver that has waited for its login since {@code waitingSince}
 * @param terminated how many WAL receivers were terminated since one has logged in
 * @param firstWrongUpstream the facts when {@link Facts#wrongUpstream} began to hold
 */
public record StalledStandby(
        List<Repair> repairs,
        Set<String> connections,
        long waitingSince,
        int terminated,
        Optional<Facts> firstWrongUpstream,
        OptionalLong pausedSince) {
    public static final StalledStandby INITIAL =
            new StalledStandby(List.of(), Set.of(), 0, 0, Optional.empty(), OptionalLong.empty());

    /** A rolling restart reaches the standby in this time. */
    private static final int PAUSE_CYCLES = 6;

    public enum Repair {
        TERMINATE_RECEIVER,
        DISCONNECT_WRONG_UPSTREAM,
        RESUME_REPLAY
    }

    /**
     * @param loggedIn the WAL receiver has logged in to its upstream
     * @param connections identify the established connections of a WAL receiver that has not. One
     *     that is still connecting has none: it gives up by itself, and only then tries the next
     *     host
     * @param wrongUpstream the WAL receiver is connected to a server that is not in {@code
     *     primary_conninfo}
     * @param limitsTooLow replay is paused, and a parameter is lower than on the primary
     */
    public record Facts(
            long now,
            Settings settings,
            boolean loggedIn,
            Set<String> connections,
            boolean wrongUpstream,
            Lsn received,
            Lsn replayed,
            boolean limitsTooLow) {}

    public StalledStandby next(Facts facts) {
        if (facts.settings().pause()) {
            return INITIAL;
        }
        List<Repair> due = new ArrayList<>();
        long since =
                Collections.disjoint(connections, facts.connections()) ? facts.now() : waitingSince;
        int count = facts.loggedIn() ? 0 : terminated;
        if (facts.now() - since >= loginTimeout(facts.settings()).toNanos()) {
            due.add(Repair.TERMINATE_RECEIVER);
            count++;
        }
        Optional<Facts> wrong =
                facts.wrongUpstream()
                        ? Optional.of(firstWrongUpstream.orElse(facts))
                        : Optional.empty();
        if (wrong.isPresent()
                && facts.now() - wrong.get().now() >= facts.settings().retryTimeout().toNanos()
                && !wrong.get().received().after(facts.replayed())) {
            due.add(Repair.DISCONNECT_WRONG_UPSTREAM);
        }
        OptionalLong paused =
                facts.limitsTooLow()
                        ? OptionalLong.of(pausedSince.orElse(facts.now()))
                        : OptionalLong.empty();
        if (facts.now() - paused.orElse(facts.now())
                >= facts.settings().loopWait().multipliedBy(PAUSE_CYCLES).toNanos()) {
            due.add(Repair.RESUME_REPLAY);
        }
        return new StalledStandby(due, facts.connections(), since, count, wrong, paused);
    }

    /** Each WAL receiver gets more time than the last, because logins may only be slow. */
    public Duration loginTimeout(Settings settings) {
        return settings.retryTimeout().multipliedBy(2 * (1L + terminated));
    }
}
