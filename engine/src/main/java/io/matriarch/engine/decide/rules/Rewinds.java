package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Move.say;

import io.matriarch.engine.decide.state.RewindMemory;
import io.matriarch.engine.decide.state.RewindMemory.Divergence;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.Upstream;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** The conditions and steps of a rewind: compare the timelines, stop, and run pg_rewind. */
public final class Rewinds {

    /** A standby that does not stream still replays WAL, so it can diverge after a check. */
    private static final Duration CHECK_AGAIN = Duration.ofSeconds(10);

    private static final Set<String> UNCLEAN =
            Set.of("in production", "shutting down", "in crash recovery");

    private Rewinds() {}

    /**
     * The server whose timeline counts: the leader, or the primary cluster of a standby cluster.
     */
    private static Optional<Member> source(Situation s) {
        return StandbyCluster.source(s.settings()).map(Upstream::asPrimary).or(s::leaderMember);
    }

    /** A standby cluster that reads only an archive has no server to compare with. */
    public static boolean hasSource(Situation s) {
        return source(s).flatMap(Member::connUrl).isPresent();
    }

    /** Identifies the source of a check. The result is void for another leader or timeline. */
    public static String sourceKey(Situation s) {
        return StandbyCluster.source(s.settings())
                .map(cluster -> cluster.asPrimary().connUrl().orElse(""))
                .or(() -> s.leaderMember().map(m -> m.name() + "@" + m.timeline()))
                .orElse("");
    }

    private static Divergence result(Situation s) {
        RewindMemory last = s.memory().rewind();
        return last.against().equals(sourceKey(s)) ? last.divergence() : Divergence.UNKNOWN;
    }

    public static boolean isUnchecked(Situation s) {
        return result(s) == Divergence.UNKNOWN;
    }

    /** The local WAL has diverged, and no rewind has been tried. */
    public static boolean isNeeded(Situation s) {
        return result(s) == Divergence.YES;
    }

    public static boolean hasFailed(Situation s) {
        return result(s) == Divergence.REWIND_FAILED;
    }

    public static boolean isNeededOrFailed(Situation s) {
        return isNeeded(s) || hasFailed(s);
    }

    /** Whether a running standby that does not stream should be checked now. */
    public static boolean isCheckDue(Situation s) {
        boolean expired = s.now() - s.memory().rewind().checkedAt() >= CHECK_AGAIN.toNanos();
        return s.due() && (isUnchecked(s) || result(s) == Divergence.NO && expired);
    }

    public static boolean hasCheckFailed(Situation s) {
        return Retries.hasFailed(s, new PostgresAction.CheckDivergence(source(s).orElseThrow()));
    }

    /** The operator allows pg_rewind, and the stopped server meets its requirements. */
    public static boolean isPossible(Situation s) {
        return s.me().usePgRewind() && s.local().control().filter(c -> c.rewindable()).isPresent();
    }

    /**
     * Crash recovery writes WAL, after which the server cannot follow a leader without a rewind. So
     * it runs only before an election or a rewind. After a crash handover, the server replays its
     * WAL as a standby instead.
     */
    public static boolean needsCrashRecovery(Situation s) {
        return !s.local().standbyConfigured()
                && !s.memory().actions().crashRecoveryTried()
                && (s.unlocked() && !CrashReleases.isFormerLeader(s)
                        || isNeeded(s) && isPossible(s))
                && s.local().control().filter(c -> UNCLEAN.contains(c.clusterState())).isPresent();
    }

    public static Move check(Situation s) {
        return say(s, "checking whether a rewind is needed")
                .start(new PostgresAction.CheckDivergence(source(s).orElseThrow()));
    }

    public static Move stop(Situation s) {
        return say(s, "stopping PostgreSQL to run pg_rewind")
                .start(
                        new PostgresAction.Stop(
                                StopMode.FAST,
                                false,
                                Optional.empty(),
                                "stopping before pg_rewind"));
    }

    public static Move rewind(Situation s) {
        Member source = source(s).orElseThrow();
        return say(s, "running pg_rewind from " + source.name())
                .start(new PostgresAction.Rewind(source));
    }

    public static Move reinitialize(Situation s) {
        String why = "reinitializing due to diverged timelines";
        Member leader = s.leaderMember().orElseThrow();
        Upstream upstream = new Upstream(leader.name(), leader.connUrl().orElseThrow());
        return say(s, why).start(new PostgresAction.Reinitialize(leader, true, upstream, why));
    }

    public static Move awaitRetry(Situation s) {
        String what = Retries.story(s).isEmpty() ? "waiting for the leader" : Retries.story(s);
        return say(s, hasFailed(s) ? what + reinitHint(s) : what).lookAgainSoon();
    }

    /** What the operator can do about a diverged server that cannot be rewound. */
    public static String advice(Situation s) {
        return "the local data has diverged from the leader's timeline"
                + reinitHint(s)
                + (s.me().usePgRewind()
                        ? " (pg_rewind needs data checksums or wal_log_hints, and both are off)"
                        : " (with use_pg_rewind: true it would be rewound automatically)");
    }

    /** A backup can have diverged too. */
    private static String reinitHint(Situation s) {
        return "; to reinitialize this member, run: matriarchctl reinit %s %s%s"
                .formatted(
                        s.me().scope(),
                        s.me().name(),
                        s.me().copiesWithoutLeader() ? " --from-leader" : "");
    }
}
