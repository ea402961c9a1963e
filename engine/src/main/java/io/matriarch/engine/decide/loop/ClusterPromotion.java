package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Move.say;

import io.matriarch.engine.decide.rules.Ballots;
import io.matriarch.engine.decide.rules.Candidacy;
import io.matriarch.engine.decide.rules.Candidates;
import io.matriarch.engine.decide.rules.Check;
import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.Handovers;
import io.matriarch.engine.decide.rules.Move;
import io.matriarch.engine.decide.rules.RespondingPrimaries;
import io.matriarch.engine.decide.rules.Retries;
import io.matriarch.engine.decide.rules.SynchronousRules;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.port.PostgresAction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Before a standby cluster is promoted, its leader gets all WAL of the primary cluster. */
final class ClusterPromotion {

    /** After this many failed attempts, the leader looks for a member that has come further. */
    private static final int ATTEMPTS = 5;

    private ClusterPromotion() {}

    static Move catchUp(Situation s) {
        if (Handovers.acceptsLoss(s)) {
            return say(s, "releasing the leader key for a manual failover to another member")
                    .release();
        }
        PostgresAction fetch =
                new PostgresAction.CatchUp(s.memory().followed().orElseThrow().site());
        if (!Retries.waits(s, fetch)) {
            return say(s, "checking whether the primary cluster has more WAL").start(fetch);
        }
        Move waiting = say(s, "not promoting yet: " + Retries.story(s)).lookAgainSoon();
        if (s.memory().actions().failing().orElseThrow().times() < ATTEMPTS || s.streaming()) {
            return waiting;
        }
        return unpublishedHistory(s)
                // Otherwise check_timeline would keep all members from leading.
                .filter(lines -> new Candidates(s).onLaterTimeline() instanceof Check.Yes)
                .map(lines -> waiting.then(new Effect.WriteHistory(lines)))
                .or(() -> releaseIfDiverged(s))
                .orElse(
                        waiting.adding(
                                "to promote without that WAL, stop PostgreSQL in the demoted cluster"));
    }

    /**
     * Without the primary cluster's history, a member with WAL past a switchpoint would win every
     * election, and could fetch nothing.
     */
    private static Optional<List<HistoryLine>> unpublishedHistory(Situation s) {
        List<HistoryLine> theirs =
                withSkipped(s.memory().followed().orElseThrow().history(), s.myTimeline());
        List<HistoryLine> ours = s.cluster().history().orElse(List.of());
        return Optional.of(theirs)
                .filter(lines -> !lines.isEmpty())
                .filter(
                        lines ->
                                ours.stream().noneMatch(lines.get(lines.size() - 1)::isSameSwitch));
    }

    /** The primary cluster is on a later timeline, and may have skipped the local one. */
    private static List<HistoryLine> withSkipped(List<HistoryLine> theirs, int timeline) {
        if (theirs.isEmpty() || theirs.get(theirs.size() - 1).timeline() >= timeline) {
            return theirs;
        }
        Lsn at = theirs.get(theirs.size() - 1).switchedAt();
        List<HistoryLine> lines = new ArrayList<>(theirs);
        lines.add(
                new HistoryLine(
                        timeline,
                        at,
                        "skipped by the primary cluster",
                        Optional.empty(),
                        Optional.empty()));
        return lines;
    }

    /** A member that was down may have left the primary cluster's timeline. */
    private static Optional<Move> releaseIfDiverged(Situation s) {
        Candidates others = new Candidates(s);
        if (others.divergedFrom(s.memory().followed().orElseThrow().history()) instanceof Check.Yes
                && others.onLaterTimeline() instanceof Check.No) {
            // That member would win the election, and could fetch nothing.
            return Optional.empty();
        }
        // The lag of the next leader is measured against this position.
        Lsn share = Ballots.ownStanding(s).share();
        return ifFound(
                s,
                others.further(),
                say(
                                s,
                                "releasing the leader key because another member has followed the primary cluster further")
                        .then(new Effect.Release(Optional.of(share)))
                        .withActions(it -> it.promotionFailed(s.now(), false)));
    }

    /**
     * A standby leader may lag. If the primary cluster is lost, only other members have the rest.
     */
    static Optional<Move> releaseForBetterMember(Situation s) {
        // Once /sync names only this member, no other could acquire the lease.
        if (Handovers.acceptsLoss(s) || SynchronousRules.isGuarded(s)) {
            return Optional.empty();
        }
        return ifFound(
                s,
                new Candidates(s).ahead(),
                say(
                                s,
                                "releasing the leader key because another member has more WAL from the primary cluster")
                        .release());
    }

    /** A standby leader accepts no writes, so it was elected even beside a primary. */
    static Optional<Move> awaitOtherPrimary(Situation s) {
        return s.memory().followed().flatMap(any -> RespondingPrimaries.await(s));
    }

    private static Optional<Move> ifFound(Situation s, Check member, Move release) {
        return member instanceof Check.Ask ask
                ? Optional.of(Candidacy.asking(s, ask))
                : Optional.of(release).filter(any -> member instanceof Check.Yes);
    }
}
