package io.matriarch.engine.replication;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.replication.ReplayConflict.Kind;
import io.matriarch.engine.replication.ReplayConflict.Session;
import io.matriarch.engine.replication.ReplayConflict.SessionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which sessions must end so that a standby can finish its replay. One instance serves one
 * promotion. Its decisions depend only on the sequence of arguments; it does no I/O.
 */
public final class BlockedReplay {
    /** Most promotions end before this, and need no login. Short queries can finish meanwhile. */
    public static final Duration GRACE = Duration.ofSeconds(1);

    public static final Duration POLL = Duration.ofMillis(50);

    /** A process can need seconds to exit, for example to delete its temporary files. */
    public static final Duration EXIT_LIMIT = Duration.ofSeconds(10);

    /** The time that replay gets to continue, before the next suspect is signaled. */
    private static final long SUSPECT_INTERVAL = Duration.ofMillis(300).toNanos();

    /** After this time at one WAL record, all remaining suspects are signaled together. */
    private static final long SEARCH_LIMIT = Duration.ofMillis(1500).toNanos();

    private final Map<SessionId, Long> firstSignals = new HashMap<>();
    private Optional<ReplayConflict> previous = Optional.empty();
    private long waitingSince;
    private long lastSignal;

    /** What is done to a session. */
    public enum Action {
        TERMINATE,
        TERMINATE_SUSPECT,
        /** Ends only the query. The session stays connected. */
        CANCEL_SUSPECT
    }

    public record Signal(SessionId session, Action action) {}

    /**
     * @param blocked replay waits for a session
     * @param unresponsive a session that is still there {@link #EXIT_LIMIT} after its first signal
     */
    public record Decision(
            boolean blocked, List<Signal> signals, Optional<SessionId> unresponsive) {}

    /**
     * @param now monotonic nanoseconds
     */
    public Decision next(long now, ReplayConflict conflict) {
        Optional<ReplayConflict> before =
                previous.filter(
                        it ->
                                it.position().equals(conflict.position())
                                        && it.kind() == conflict.kind());
        previous = Optional.of(conflict);
        if (before.isEmpty()) {
            firstSignals.clear();
            waitingSince = now;
            lastSignal = now;
        }
        // A transaction that is shorter than one poll ends by itself.
        Set<SessionId> seen =
                before.stream()
                        .flatMap(it -> it.sessions().stream())
                        .map(Session::id)
                        .collect(Collectors.toSet());
        List<Session> lasting =
                conflict.sessions().stream().filter(it -> seen.contains(it.id())).toList();
        // The signal is repeated, because a backend can block while it sends its last message.
        List<Signal> signals =
                lasting.stream()
                        .filter(conflict::isBlockedBy)
                        .map(it -> new Signal(it.id(), Action.TERMINATE))
                        .toList();
        if (signals.isEmpty() && now - lastSignal >= SUSPECT_INTERVAL) {
            signals = nextSuspects(now, lasting.stream().filter(conflict::mayBeBlockedBy).toList());
        }
        for (Signal signal : signals) {
            firstSignals.putIfAbsent(signal.session(), now);
            lastSignal = now;
        }
        return new Decision(
                conflict.kind() != Kind.UNKNOWN
                        || conflict.sessions().stream().anyMatch(conflict::isBlockedBy),
                signals,
                signals.stream()
                        .map(Signal::session)
                        .filter(it -> now - firstSignals.get(it) >= EXIT_LIMIT.toNanos())
                        .findFirst());
    }

    /**
     * Whether all commits wait until this standby connects to the primary. It does that only after
     * it has replayed its WAL, so its readers must then give way as in a promotion.
     */
    public static boolean holdsUpCommits(Settings settings, ClusterView view, String standby) {
        List<Member> eligible =
                view.members().values().stream()
                        .filter(
                                it ->
                                        !view.isLeader(it.name())
                                                && !it.tags().nosync()
                                                && !it.tags().nostream())
                        .toList();
        return settings.synchronousMode() != Settings.SynchronousMode.OFF
                && settings.synchronous().strict()
                && !settings.pause()
                && view.leaderMember().filter(it -> it.isRunning() && it.isPrimary()).isPresent()
                && eligible.stream().anyMatch(it -> it.name().equals(standby))
                && eligible.stream()
                        .noneMatch(it -> it.replicationState().equals(Optional.of("streaming")));
    }

    private List<Signal> nextSuspects(long now, List<Session> suspects) {
        List<Signal> signals = new ArrayList<>();
        for (Session suspect : suspects) {
            boolean cancel = suspect.active() && !firstSignals.containsKey(suspect.id());
            signals.add(
                    new Signal(
                            suspect.id(),
                            cancel ? Action.CANCEL_SUSPECT : Action.TERMINATE_SUSPECT));
            if (now - waitingSince < SEARCH_LIMIT) {
                break;
            }
        }
        return signals;
    }
}
