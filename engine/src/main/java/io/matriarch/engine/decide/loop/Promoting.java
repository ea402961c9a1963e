package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Move.say;
import static io.matriarch.engine.decide.rules.Rule.maybe;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Candidacy;
import io.matriarch.engine.decide.rules.Maintenance;
import io.matriarch.engine.decide.rules.Move;
import io.matriarch.engine.decide.rules.Rule;
import io.matriarch.engine.decide.rules.StandbyCluster;
import io.matriarch.engine.decide.rules.SynchronousRules;
import io.matriarch.engine.decide.rules.UnfencedLeaders;
import io.matriarch.engine.decide.state.ActionMemory.FailedPromotion;
import io.matriarch.engine.decide.state.Memory.Followed;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.port.ArchiveNeed;
import io.matriarch.engine.port.PostgresAction;
import java.util.List;
import java.util.Optional;

/**
 * This standby holds the lease. It begins a term, writes {@code /sync} and is promoted (803),
 * unless it has to release the lease again.
 */
final class Promoting {

    // spotless:off
    static final List<Rule> RULES = List.of(
        rule(695, "The standby cluster is being promoted: first fetch the remaining WAL from the primary cluster",
            Situation::leavesOtherSite, ClusterPromotion::catchUp).unlessInMaintenance(),
        maybe(697, "The standby cluster is being promoted and another member has more WAL: release the lease",
            s -> s.memory().followed().filter(Followed::fetched).isPresent(),
            ClusterPromotion::releaseForBetterMember).unlessInMaintenance(),
        maybe(800, "This standby holds the lease without a recent election, and another member may still accept writes: release the lease",
            s -> s.lease().found() && !s.hasOwnTerm(), Promoting::releaseBesideWriter),
        maybe(801, "This member's promotion failed: release the lease",
            s -> s.failedPromotion().map(failed -> releaseAfterFailure(s, failed))),
        Maintenance.RELEASE_AS_STANDBY,
        rule(803, "This standby holds the lease: promote it",
            s -> repeatElection(s).or(() -> ClusterPromotion.awaitOtherPrimary(s)).orElseGet(() -> prepareAndPromote(s))));
    // spotless:on

    private Promoting() {}

    /** A delayed request can acquire the lease without the checks of an election. */
    private static Optional<Move> releaseBesideWriter(Situation s) {
        return Campaigning.isNotInFailsafeSet(s)
                ? Optional.of(release(s, "the /failsafe key does not list this member"))
                : UnfencedLeaders.await(s, waiting -> release(s, waiting.message()));
    }

    private static Move releaseAfterFailure(Situation s, FailedPromotion failed) {
        if (!failed.refusedByScript()) {
            return release(s, "the promotion failed");
        }
        Move move =
                say(s, "Releasing the leader key voluntarily because the pre-promote script failed")
                        .onSuccess("Promotion cancelled because the pre-promote script failed");
        return SynchronousRules.beforeRelease(s).orElseGet(move::release);
    }

    private static Move release(Situation s, String reason) {
        return SynchronousRules.beforeRelease(s)
                .orElseGet(say(s, "releasing the leader key because " + reason)::release);
    }

    /**
     * A lease that was not won, or a change since the election, needs a new election. Otherwise
     * only members that registered late are asked.
     */
    private static Optional<Move> repeatElection(Situation s) {
        if (isElected(s) && !s.memory().synchrony().key().isContested(s.cluster().sync())) {
            return Candidacy.forLateMembers(s, why -> release(s, why));
        }
        return Candidacy.forHeldLease(
                s,
                why -> release(s, "this member is not the best candidate (" + why.words() + ")"));
    }

    private static boolean isElected(Situation s) {
        return s.hasOwnTerm()
                || !s.lease().found() && s.term().equals(s.memory().terms().electedAfter());
    }

    private static Move prepareAndPromote(Situation s) {
        return s.hasOwnTerm()
                ? SynchronousRules.beforePromotion(s).orElseGet(() -> promote(s))
                : Leading.announceTerm(
                        isElected(s) ? s : s.withMemory(Candidacy.afterHeldLease(s)));
    }

    private static Move promote(Situation s) {
        if (!s.memory().terms().isAnnounced()) {
            return say(s, "waiting until the new term is saved and published");
        }
        Move move =
                say(s, "promoting PostgreSQL because this member holds the leader lease")
                        .onSuccess(
                                s.leadingStill()
                                        ? "promoted self to leader because I had the session lock"
                                        : "promoted self to leader by acquiring session lock")
                        .start(promotion(s));
        return needsManualFailover(s)
                        && s.isForced(s.me().name())
                        && !Maintenance.requiresCandidate(s)
                ? move.clearingFailoverKey(s)
                : move;
    }

    /**
     * Whether the request for a manual failover stays until the promotion: the election runs again,
     * or the promotion of a standby cluster would wait.
     */
    static boolean needsManualFailover(Situation s) {
        return s.lease().found()
                || StandbyCluster.allowsWrites(s) && s.memory().followed().isPresent();
    }

    /** A promotion to a timeline number that no other member is known to have used. */
    static PostgresAction promotion(Situation s) {
        boolean wasStandbyCluster = s.memory().followed().isPresent();
        return new PostgresAction.Promote(
                s.recorded().highestTimeline(),
                wasStandbyCluster ? ArchiveNeed.ANY_COMMIT : s.memory().election().archiveNeed());
    }
}
