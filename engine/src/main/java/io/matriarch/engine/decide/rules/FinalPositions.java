package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.election.Ballot;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.FinalPosition;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.model.WalPosition;
import java.util.Optional;

/**
 * The final position of a handover in {@code /status}. It binds every election from the release of
 * the lease until a second member has reached it, because the successor can be lost before that.
 */
public final class FinalPositions {
    private FinalPositions() {}

    /** What this leader publishes when the successor has fetched its WAL after a crash. */
    public static FinalPosition afterCrash(Situation s, String successor, WalPosition end) {
        return own(s, s.term().orElseThrow(), Optional.of(successor), end);
    }

    /** What this leader publishes after a clean shutdown; empty unless a successor has all WAL. */
    static Optional<FinalPosition> afterShutdown(Situation s, Lsn position) {
        return s.term()
                .filter(term -> s.view().isPresent() && StandbyCluster.allowsWrites(s))
                .filter(term -> s.isThisMember(term.leader()))
                .filter(term -> Handovers.successorHas(s, position) instanceof Check.Yes)
                .map(
                        term ->
                                own(
                                        s,
                                        term,
                                        Optional.empty(),
                                        new WalPosition(term.timelines().current(), position)));
    }

    private static FinalPosition own(
            Situation s, Term term, Optional<String> successor, WalPosition end) {
        Optional<String> id = Optional.of(s.memory().terms().memberId());
        return new FinalPosition(term.number(), s.me().name(), id, successor, end);
    }

    /** The final position in the last read of the DCS, if any. */
    static Optional<FinalPosition> published(Situation s) {
        return s.view()
                .or(s::lastView)
                .flatMap(view -> view.status().finalPosition())
                .filter(any -> StandbyCluster.allowsWrites(s));
    }

    /** What this leader keeps of the published one when it renews its lease. */
    static Optional<FinalPosition> kept(Situation s) {
        return s.primary()
                ? published(s).filter(it -> isStillNeeded(s, it)).map(FinalPosition::afterPromotion)
                : published(s);
    }

    /** This primary has taken over with that WAL, and none of its standbys has flushed it. */
    private static boolean isStillNeeded(Situation s, FinalPosition release) {
        WalPosition end = release.end();
        return !s.isThisMember(release.leader())
                && s.myWal().filter(wal -> !contains(wal, end)).isEmpty()
                && s.term().stream()
                        .flatMap(term -> term.members().keySet().stream())
                        .allMatch(member -> end.end().after(Floors.flushedBy(s, member)));
    }

    private static boolean contains(WalPosition wal, WalPosition end) {
        return wal.branch().shareOf(end).equals(Optional.of(end.end()))
                && !end.end().after(wal.end());
    }

    static Optional<Ballot.Handover> forBallot(Situation s) {
        long lastTerm = s.term().map(Term::number).orElse(0L);
        return published(s)
                .map(it -> new Ballot.Handover(it, it.term() >= lastTerm, leaderResponds(s, it)));
    }

    private static boolean leaderResponds(Situation s, FinalPosition release) {
        // A later term can record new data under the former leader's name.
        Optional<String> id =
                release.leaderId().or(() -> s.term().flatMap(it -> it.idOf(release.leader())));
        return Ballots.response(s, release.leader())
                .flatMap(PeerStatus::election)
                .filter(ElectionReport::hasData)
                .filter(report -> id.map(report.id()::equals).orElse(true))
                .filter(
                        report ->
                                report.wal()
                                        .filter(wal -> release.end().end().after(wal.end()))
                                        .isEmpty())
                .isPresent();
    }
}
