package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Cascade;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.port.Upstream;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** When a replica leaves its {@code replicatefrom} member for the leader, and when it returns. */
public final class CascadeFallback {
    /** Long enough for a restart of the upstream. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    private CascadeFallback() {}

    /** The standby to stream from; empty for the leader. */
    static Optional<Member> upstream(Situation s) {
        return configured(s).filter(upstream -> otherLeader(s).isEmpty() || isUsable(s, upstream));
    }

    private static boolean isUsable(Situation s, Member upstream) {
        if (follows(s, upstream)) {
            OptionalLong since = s.memory().grace().upstreamStalledSince();
            return since.isEmpty() || s.isWithin(since, GRACE);
        }
        boolean followsLeader = otherLeader(s).filter(leader -> follows(s, leader)).isPresent();
        Member me = s.member(s.me().name());
        return Cascade.receivesWal(upstream)
                && (!followsLeader || Cascade.hasCaughtUp(upstream, me));
    }

    /** In maintenance mode, the operator may have stopped the upstream on purpose. */
    public static boolean isStalled(Situation s) {
        return !Maintenance.leavesPostgresToOperator(s)
                && otherLeader(s).isPresent()
                && configured(s).filter(upstream -> !Cascade.receivesWal(upstream)).isPresent();
    }

    /** The time until the next cycle, which is early if the grace period ends before it. */
    public static Duration nextCycle(Situation s) {
        OptionalLong since = s.memory().grace().upstreamStalledSince();
        Duration loopWait = s.settings().loopWait();
        if (!s.isWithin(since, GRACE)) {
            return loopWait;
        }
        Duration left = GRACE.minusNanos(s.now() - since.getAsLong());
        return left.compareTo(loopWait) < 0 ? left : loopWait;
    }

    /** For the log: why a replica with the tag changes its upstream to this one. */
    public static Optional<String> explain(Situation s, Upstream next) {
        return s.me().tags()
                .replicatefrom()
                .filter(name -> !name.equals(next.member()))
                .map(
                        name ->
                                "following the leader (%s) because the replicatefrom member (%s) %s"
                                        .formatted(next.member(), name, obstacle(s)));
    }

    private static String obstacle(Situation s) {
        if (configured(s).isPresent()) {
            return "is not streaming";
        }
        return Cascade.isInCycle(s.cluster(), s.me().name(), s.me().tags())
                ? "is part of a cycle of replicatefrom tags"
                : "is not in the cluster";
    }

    private static Optional<Member> configured(Situation s) {
        return s.view().flatMap(view -> Cascade.configured(view, s.me().name(), s.me().tags()));
    }

    private static Optional<Member> otherLeader(Situation s) {
        return s.leaderMember().filter(leader -> !s.named() && leader.connUrl().isPresent());
    }

    private static boolean follows(Situation s, Member member) {
        return Upstreams.sameServer(
                s.local().upstream(),
                member.connUrl().map(url -> new Upstream(member.name(), url)));
    }
}
