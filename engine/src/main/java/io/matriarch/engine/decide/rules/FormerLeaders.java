package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.election.FormerLeader;
import io.matriarch.engine.decide.state.Answers;
import io.matriarch.engine.decide.state.LeaseWatch;
import io.matriarch.engine.decide.state.PeerAnswer;
import io.matriarch.engine.decide.state.ServerAnswer;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.ServerState;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Finds out whether a former leader can still accept writes, although it has no lease. */
final class FormerLeaders {
    private final Situation s;
    private final Answers answers;
    private final LeaseWatch watch;

    FormerLeaders(Situation situation) {
        this.s = situation;
        this.answers = new Answers(situation, Answers.FRESH);
        this.watch = situation.memory().election().leaseWatch();
    }

    /**
     * The members whose lease may have ended early. The wait protects only against a Matriarch
     * primary outside maintenance mode, because no other is stopped within a lease. Patroni and
     * older releases also leave no sign of a clean handover.
     */
    Set<String> inLockDelay() {
        if (!StandbyCluster.allowsWrites(s)) {
            return Set.of();
        }
        Set<String> names = new TreeSet<>(watch.endedEarly().keySet());
        if (watch.isFreeForLessThanALease(s)) {
            watch.holder().ifPresent(key -> names.add(key.text()));
            s.term().ifPresent(term -> names.add(term.leader()));
            s.cluster().members().values().stream()
                    .filter(member -> member.isPrimary() && member.isRunning())
                    .forEach(member -> names.add(member.name()));
        }
        names.removeAll(Maintenance.unfenced(s));
        names.removeIf(name -> s.isThisMember(name) || s.hasReleased(name) || !hasId(name));
        return names;
    }

    private boolean hasId(String name) {
        return s.member(name).id().or(() -> s.term().flatMap(t -> t.idOf(name))).isPresent();
    }

    /**
     * The requests that must be answered before {@link #describe} is called for these members.
     *
     * @param also other members whose daemons are asked at the same time
     * @return empty if all responses are there; an empty list if some are pending
     */
    Optional<List<Effect>> requests(Set<String> names, Set<Member> also) {
        Set<Member> daemons = new LinkedHashSet<>(also);
        Set<String> servers = new TreeSet<>();
        boolean pending = false;
        for (String name : names) {
            if (!name.equals(s.me().name())) {
                daemons.add(s.member(name));
            }
            // The server is asked together with the daemon, so that two timeouts do not add up.
            if (daemonMayWrite(name).orElse(true) && s.serverAddress(name).isPresent()) {
                Optional<ServerAnswer> answer = answers.freshOfServer(name);
                if (answer.isEmpty()) {
                    servers.add(name);
                }
                pending |= answer.flatMap(ServerAnswer::state).isEmpty();
            }
        }
        Set<String> missing = answers.missing(daemons);
        List<Effect> effects = new ArrayList<>();
        if (!missing.isEmpty()) {
            effects.add(new Effect.Probe(missing));
        }
        if (!servers.isEmpty()) {
            effects.add(new Effect.ProbeServers(servers));
        }
        return pending || !missing.isEmpty() || answers.pending(daemons)
                ? Optional.of(effects)
                : Optional.empty();
    }

    FormerLeader describe(String name) {
        return new FormerLeader(
                name,
                daemonMayWrite(name),
                answers.freshOfServer(name)
                        .flatMap(ServerAnswer::state)
                        .orElse(ServerState.UNKNOWN),
                watch.endedEarly().containsKey(name),
                isSessionAlive(name));
    }

    /**
     * The response of another member with the same name says nothing about the former leader. Nor
     * does one that may be from before its lease began.
     */
    private Optional<Boolean> daemonMayWrite(String name) {
        Member member = s.member(name);
        return answers.fresh(member)
                .filter(answer -> !watch.endedEarlyAfter(name, answer.askedAt()))
                .flatMap(PeerAnswer::status)
                .filter(status -> !s.isNamesake(member))
                .map(PeerStatus::mayWrite);
    }

    private boolean isSessionAlive(String name) {
        Optional<String> session =
                Optional.ofNullable(s.cluster().snapshot().members().get(name))
                        .flatMap(key -> key.session());
        // A daemon that has not seen the leader key assumes that both keys share one session.
        return session.isPresent()
                && watch.holder()
                        .filter(key -> key.text().equals(name) && !key.session().equals(session))
                        .isEmpty();
    }
}
