package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.election.Obstacle;
import io.matriarch.engine.decide.state.Answers;
import io.matriarch.engine.decide.state.PeerAnswer;
import io.matriarch.engine.decide.state.ServerAnswer;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Reason;
import io.matriarch.engine.model.ServerState;
import io.matriarch.engine.model.Term;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Tracks the other members that respond as a primary. No member is promoted beside one. */
public final class RespondingPrimaries {

    private RespondingPrimaries() {}

    /**
     * When each member last responded as a primary. It counts as one for a lease after that, so
     * that a single timeout does not cause split-brain.
     */
    public static Map<String, Long> update(Situation s) {
        if (s.namesOtherLeader() || s.primary() || !StandbyCluster.allowsWrites(s)) {
            return Map.of();
        }
        Map<String, Long> seen = new TreeMap<>(s.memory().election().primaries());
        seen.values().removeIf(at -> s.now() - at >= s.leaderLease().toNanos());
        for (String name : s.peers().keySet()) {
            isPrimary(s, name)
                    .ifPresent(
                            primary -> seen.compute(name, (any, at) -> primary ? s.now() : null));
        }
        return seen;
    }

    /** Empty if neither the member's daemon nor its PostgreSQL has responded recently. */
    private static Optional<Boolean> isPrimary(Situation s, String name) {
        Answers answers = new Answers(s, Answers.FRESH);
        return answers.fresh(Member.named(name))
                .flatMap(PeerAnswer::status)
                // A daemon that could not query its primary has not shown that it is gone.
                .filter(status -> status.running() || !status.mayWrite())
                .map(status -> status.runningAsPrimary() && !Ballots.isOtherCluster(s, status))
                .or(
                        () ->
                                answers.freshOfServer(name)
                                        .flatMap(ServerAnswer::state)
                                        .filter(state -> state != ServerState.UNKNOWN)
                                        .map(state -> state == ServerState.PRIMARY));
    }

    /**
     * The members whose PostgreSQL is asked too, because it may be a primary without a daemon. A
     * clean handover is not delayed for that.
     */
    static Set<String> suspects(Situation s) {
        Set<String> names = new TreeSet<>();
        if (StandbyCluster.allowsWrites(s)
                && s.term().map(Term::leader).filter(s::hasReleased).isEmpty()) {
            for (Member member : Ballots.electorate(s)) {
                if (member.isPrimary() || !s.cluster().members().containsKey(member.name())) {
                    names.add(member.name());
                }
            }
        }
        return names;
    }

    /**
     * The check of the election, for a standby leader whose cluster is being promoted.
     *
     * @return empty if no other member responds as a primary
     */
    public static Optional<Move> await(Situation s) {
        Set<String> names = suspects(s);
        names.addAll(s.memory().election().primaries().keySet());
        return new FormerLeaders(s)
                .requests(names, Set.of())
                .map(requests -> Candidacy.asking(s, requests))
                .or(
                        () ->
                                names.stream()
                                        .filter(name -> blocks(s, name))
                                        .findFirst()
                                        .map(name -> waiting(s, name)));
    }

    private static Move waiting(Situation s, String primary) {
        Reason reason = ElectionReasons.of(s, s.me().name(), new Obstacle.OtherPrimary(primary));
        return Move.say(
                        s,
                        reason.words()
                                + "; not promoting until its daemon runs or its PostgreSQL is stopped")
                .because(reason)
                .lookAgainAfter(Candidacy.LEADERLESS);
    }

    /** Whether this member must not be promoted, because the other one runs a primary. */
    static boolean blocks(Situation s, String name) {
        return s.memory().election().primaries().containsKey(name);
    }
}
