package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Candidacy.LEADERLESS;
import static io.matriarch.engine.decide.rules.Move.say;

import io.matriarch.engine.decide.election.FormerLeader;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.Reason;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.ServerState;
import io.matriarch.engine.model.Settings.SynchronousMode;
import io.matriarch.engine.model.SyncState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** The wait for a leader that was not fenced because of maintenance mode. */
public final class UnfencedLeaders {

    private UnfencedLeaders() {}

    /**
     * Empty if no such leader can acknowledge commits after this member's promotion.
     *
     * @param otherwise turns the move that waits into what this member does instead
     */
    public static Optional<Move> await(Situation s, UnaryOperator<Move> otherwise) {
        FormerLeaders former = new FormerLeaders(s);
        Set<String> names = Maintenance.unfenced(s);
        names.removeIf(s::isThisMember);
        // A failover to another member does not count: that member may be the one that writes.
        if (names.isEmpty() || s.isForced(s.me().name())) {
            return Optional.empty();
        }
        Optional<List<Effect>> requests = former.requests(names, Set.of());
        if (requests.isPresent()) {
            return Optional.of(Candidacy.asking(s, requests.get()));
        }
        return names.stream()
                .flatMap(name -> mayStillWrite(s, former.describe(name)).stream())
                .findFirst()
                .map(otherwise);
    }

    /** Every commit of that leader waits for this standby, so its promotion stops them. */
    private static boolean isSynchronousStandbyOf(Situation s, String leader) {
        Predicate<SyncState> waitsForThisMember =
                set ->
                        set.leader().equals(Optional.of(leader))
                                && set.isVoter(s.me().name())
                                && set.quorum() == 0;
        return s.settings().synchronousMode() == SynchronousMode.ON
                && s.recorded().isConfirmedByEachSource(waitsForThisMember);
    }

    private static Optional<Move> mayStillWrite(Situation s, FormerLeader leader) {
        boolean writes = leader.daemonMayWrite().orElse(leader.server() == ServerState.PRIMARY);
        boolean stopped =
                leader.server() == ServerState.DOWN
                        || leader.server() == ServerState.STANDBY
                                && !mayBePromoting(s, leader.name());
        boolean unknown = leader.daemonMayWrite().isEmpty() && !stopped;
        boolean replaceable =
                isSynchronousStandbyOf(s, leader.name()) && !streamsFrom(s, leader.name());
        if (!writes && (!unknown || replaceable)) {
            return Optional.empty();
        }
        Reason reason = Reasons.mine(s).mayWrite(leader.name(), writes);
        return Optional.of(
                say(s, reason.sentence())
                        .adding(reason.remedy())
                        .because(reason)
                        .lookAgainAfter(LEADERLESS));
    }

    /** A primary that refuses new connections still serves the sessions that it has. */
    private static boolean streamsFrom(Situation s, String leader) {
        return s.streaming()
                && s.local().upstream().filter(it -> it.member().equals(leader)).isPresent();
    }

    /** In maintenance mode, the request for a candidate stays in the DCS until it is promoted. */
    private static boolean mayBePromoting(Situation s, String member) {
        return s.cluster()
                        .failover()
                        .flatMap(FailoverRequest::candidate)
                        .equals(Optional.of(member))
                || s.member(member).role().equals(Optional.of(Role.PROMOTED));
    }
}
