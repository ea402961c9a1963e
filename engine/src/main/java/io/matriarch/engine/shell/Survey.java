package io.matriarch.engine.shell;

import io.matriarch.engine.decide.problems.Problems;
import io.matriarch.engine.decide.state.PeerAnswer;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.ServerState;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.ObservationPort;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Collects fresh observations for problems, explanations and dry runs. They are kept apart from
 * those that decisions use; only the choice of synchronous standbys learns who did not respond.
 * Runs once, on the HA loop's thread.
 */
final class Survey {
    /** A member that has not responded after this time counts as unreachable. */
    private static final Duration RESPONSE = Duration.ofSeconds(2);

    /** A member without a member key is usually down, and must not delay each survey for long. */
    private static final Duration UNREGISTERED = Duration.ofMillis(800);

    private static final Duration TIMEOUT = Duration.ofMillis(2500);

    /** A leader whose daemon has not responded after this time is also asked directly. */
    private static final Duration LEADER_DELAY = Duration.ofMillis(500);

    private final Scheduler scheduler;
    private final Map<String, Optional<PeerStatus>> responses = new HashMap<>();
    private final Map<String, ServerState> unregisteredServers = new HashMap<>();
    private Optional<LocalState> local = Optional.empty();
    private Optional<ClusterView> viewAtStart = Optional.empty();
    private ServerState leaderServer = ServerState.UNKNOWN;
    private Optional<Runnable> done = Optional.empty();
    private int awaited;

    Survey(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Observes the local PostgreSQL, and asks all other members for their status. */
    void askMembers(Situation known, ObservationPort postgres, PeerPort peers) {
        viewAtStart = known.view();
        // A query to a server that does not respond would delay the HA loop's own observations.
        if (known.running() || !known.local().postmasterAlive()) {
            postgres.observe(await(state -> local = Optional.of(state)));
        }
        Map<String, Member> members = new TreeMap<>();
        known.view()
                .or(known::lastView)
                .map(ClusterView::members)
                .or(() -> known.term().map(Term::addresses))
                .ifPresent(members::putAll);
        members.remove(known.me().name());
        askUnregistered(known, members.keySet(), postgres, peers);
        Optional<Member> leader =
                Problems.lastLeader(known)
                        .filter(name -> !name.equals(known.me().name()))
                        .map(known::member);
        Runnable leaderResponded =
                leader.flatMap(Member::connUrl)
                        .map(url -> askServerSoon(postgres, url))
                        .orElse(() -> {});
        for (Member member : members.values()) {
            boolean leads = leader.filter(it -> it.name().equals(member.name())).isPresent();
            responses.put(member.name(), Optional.empty());
            Consumer<Optional<PeerStatus>> response =
                    await(status -> responses.put(member.name(), status));
            peers.probe(
                    member,
                    RESPONSE,
                    status -> {
                        response.accept(status);
                        if (leads && status.isPresent()) {
                            leaderResponded.run();
                        }
                    });
        }
    }

    /** A member without a member key may run a primary on another DCS, or without a daemon. */
    private void askUnregistered(
            Situation known, Set<String> registered, ObservationPort postgres, PeerPort peers) {
        for (Member member : known.term().map(Term::addresses).orElseGet(TreeMap::new).values()) {
            String name = member.name();
            if (registered.contains(name) || name.equals(known.me().name())) {
                continue;
            }
            peers.probe(member, UNREGISTERED, await(status -> keepIfPrimary(name, status)));
            if (member.connUrl().isPresent()) {
                Consumer<ServerState> keep = await(state -> unregisteredServers.put(name, state));
                postgres.probeServer(member.connUrl().get(), UNREGISTERED, keep);
            }
        }
    }

    private void keepIfPrimary(String name, Optional<PeerStatus> status) {
        if (status.filter(PeerStatus::runningAsPrimary).isPresent()) {
            responses.put(name, status);
        }
    }

    /** Connects to the leader's PostgreSQL after a delay, unless the returned task runs first. */
    private Runnable askServerSoon(ObservationPort postgres, String connUrl) {
        Consumer<ServerState> server = await(state -> leaderServer = state);
        Scheduler.Cancellable attempt =
                scheduler.after(
                        LEADER_DELAY,
                        () -> postgres.probeServer(connUrl, RESPONSE.minus(LEADER_DELAY), server));
        return () -> {
            attempt.cancel();
            server.accept(ServerState.UNKNOWN);
        };
    }

    /**
     * Makes the survey wait for one more result.
     *
     * @return receives the result on any thread; only its first call counts
     */
    <T> Consumer<T> await(Consumer<T> keep) {
        awaited++;
        boolean[] arrived = {false};
        return result ->
                scheduler.execute(
                        () -> {
                            if (!arrived[0]) {
                                arrived[0] = true;
                                keep.accept(result);
                                awaited--;
                                if (awaited == 0) {
                                    finish();
                                }
                            }
                        });
    }

    /** Runs the task when all results have arrived, or after the timeout. */
    void whenDone(Runnable task) {
        Scheduler.Cancellable timeout = scheduler.after(TIMEOUT, this::finish);
        done =
                Optional.of(
                        () -> {
                            timeout.cancel();
                            task.run();
                        });
        if (awaited == 0) {
            finish();
        }
    }

    private void finish() {
        Optional<Runnable> task = done;
        done = Optional.empty();
        task.ifPresent(Runnable::run);
    }

    /** The situation with this survey's observations in place of the HA loop's. */
    Situation appliedTo(Situation known) {
        Map<String, PeerAnswer> fresh = new HashMap<>();
        responses.forEach(
                (name, status) -> fresh.put(name, new PeerAnswer(known.now(), false, status)));
        return withStatusAtStart(known).asked(fresh, local.orElse(known.local()));
    }

    /**
     * The leader publishes newer positions while the survey waits for a slow member. Compared with
     * those, a standby that responded at once would seem to lack acknowledged commits.
     */
    private Situation withStatusAtStart(Situation known) {
        Optional<ClusterView> view = known.view();
        return viewAtStart
                .filter(start -> view.isPresent() && start.leader().equals(view.get().leader()))
                .map(start -> known.withView(view.get().withStatus(start.status())))
                .orElse(known);
    }

    ServerState leaderServer() {
        return leaderServer;
    }

    Map<String, ServerState> unregisteredServers() {
        return Map.copyOf(unregisteredServers);
    }
}
