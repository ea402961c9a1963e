package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Move.say;
import static io.matriarch.engine.decide.rules.Rule.maybe;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.election.RecordedState;
import io.matriarch.engine.decide.rules.Floors;
import io.matriarch.engine.decide.rules.Maintenance;
import io.matriarch.engine.decide.rules.Move;
import io.matriarch.engine.decide.rules.Rule;
import io.matriarch.engine.decide.rules.StandbyCluster;
import io.matriarch.engine.decide.rules.SynchronousRules;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.WalPosition;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The rules that check whether a running server may keep its role, and a leader its key. */
final class RunningServer {

    // spotless:off
    static final List<Rule> RULES = List.of(
        Maintenance.AWAIT_ABANDONED_PROMOTION,
        StandbyCluster.STOP_PRIMARY,
        maybe(699, "In synchronous mode, the primary has less WAL than the floor, so its data was set back: stop PostgreSQL immediately",
            s -> Floors.missedByPrimary(s).map(floor -> fenceOutdatedPrimary(s, floor))).unlessInMaintenance(),
        rule(700, "Another member has been the leader since this primary last renewed its lease: stop PostgreSQL immediately",
            s -> s.leading() && s.primary() && (s.unlocked() || !s.hasOwnTerm()) && isSuperseded(s),
            RunningServer::fenceStalePrimary).unlessInMaintenance(),
        rule(701, "The leader key has disappeared while the lease is valid: renew the lease to restore the key",
            s -> s.unlocked() && s.leading(),
            s -> say(s, "renewing the leader lease because the leader key has disappeared").renew()),
        rule(703, "A primary without the lease has been superseded by a later leader: stop it immediately",
            s -> s.unlocked() && s.primary() && isSuperseded(s),
            RunningServer::fenceStalePrimary).unlessInMaintenance());
    // spotless:on

    private RunningServer() {}

    /** Whether another member has been promoted, or was about to be, since this primary led. */
    static boolean isSuperseded(Situation s) {
        RecordedState recorded = s.recorded();
        Optional<Branch> own = s.myWal().map(WalPosition::branch);
        if (own.isEmpty() || own.get().timeline() > recorded.highestTimeline()) {
            return false;
        }
        boolean otherBranch = recorded.branch().filter(b -> !own.get().includes(b)).isPresent();
        Stream<String> leaders =
                Stream.concat(
                        recorded.lastLeader().stream(),
                        recorded.syncSets().stream()
                                .filter(set -> SynchronousRules.isOn(s))
                                .flatMap(set -> set.leader().stream()));
        return otherBranch
                || Maintenance.allowsFencing(s)
                        && leaders.anyMatch(name -> !name.equals(s.me().name()));
    }

    private static Move fenceStalePrimary(Situation s) {
        return say(s, "demoting self because i am not the healthiest node").fenceNow();
    }

    /** Its term ends, so it needs an election to accept writes again. */
    private static Move fenceOutdatedPrimary(Situation s, Lsn floor) {
        return say(
                        s,
                        "stopping PostgreSQL because its WAL ends at %s, but commits were acknowledged up to %s; its data is from a backup or a snapshot"
                                .formatted(s.myPosition(), floor))
                .fenceNow()
                .remembering(s.memory().withoutLeadership());
    }
}
