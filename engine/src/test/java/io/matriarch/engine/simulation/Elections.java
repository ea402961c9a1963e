package io.matriarch.engine.simulation;

import io.matriarch.engine.decide.state.Vacancy;
import io.matriarch.engine.port.PostgresAction;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Records what a member could have known when it acquired the lease. */
final class Elections implements Observer {
    /** A member counts as reachable only if it has been reachable for this long. */
    private static final long STEADY = Duration.ofSeconds(4).toNanos();

    /** A member can act on a request of the operator that it read this long ago. */
    private static final long STALE_READ = Duration.ofSeconds(15).toNanos();

    private static final long SAMPLE = Duration.ofSeconds(1).toNanos();
    private static final long NEVER = Long.MIN_VALUE / 2;

    private final Cluster cluster;
    private final World world;
    private final Deque<Sample> samples = new ArrayDeque<>();
    private final Map<Node, Map<Node, WalEnd>> standbysAtElection = new HashMap<>();

    /** The standbys whose address each winner could not know at its election. */
    private final Map<Node, Set<Node>> unknownAtElection = new HashMap<>();

    private final Map<Node, Set<Node>> unknownAtPromotion = new HashMap<>();
    private final Map<Node, Long> namedAt = new HashMap<>();
    private final Map<Node, Long> restApiBlockedAt = new HashMap<>();
    private final Map<Node, Long> fetchingSince = new HashMap<>();
    private final Map<Node, Set<Node>> silentAtPromotion = new HashMap<>();

    /** The promotions that began since the last new primary. A member can have several. */
    private final List<Promotion> promotions = new ArrayList<>();

    private final Set<Node> forced = new HashSet<>();
    private final RecoveringLeader recovering;
    private final Map<Node, Map<Node, WalEnd>> leaderAtElection = new HashMap<>();
    private final Map<Node, Long> underreportedAt = new HashMap<>();
    private final Set<Node> underreportedAtElection = new HashSet<>();

    /** The members that have not read the DCS while the last leader's term was there. */
    private final Set<Node> missedTerm = new HashSet<>();

    private Optional<String> lastLeader = Optional.empty();

    /** The timeline of the last primary that held the lease and has been judged. */
    private Optional<Timeline> currentBranch = Optional.empty();

    /** When each member last read a DCS that was up to date, and knew the last leader's term. */
    private final Map<Node, Long> readAt = new HashMap<>();

    private Map<Node, Long> readBeforeRollback = Map.of();

    /** The DCS was rolled back, and no primary has written its state there since. */
    private boolean outOfDate;

    private long rolledBackAt = NEVER;
    private long slowCommitsAt = NEVER;

    /** The WAL of each running standby at one time. */
    private record Sample(long at, Map<Node, WalEnd> standbys) {}

    /** The start of a promotion, with the members that did not respond to the winner then. */
    private record Promotion(Node winner, long beganAt, Set<Node> silent) {}

    Elections(Cluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.recovering = new RecoveringLeader(cluster);
    }

    /** Call after each event. */
    void update() {
        StoreService store = cluster.store();
        if (store.rolledBackAt() != rolledBackAt) {
            rolledBackAt = store.rolledBackAt();
            readBeforeRollback = Map.copyOf(readAt);
            outOfDate = rolledBackAt > 0;
        }
        if (store.holder().isPresent() && !store.holder().equals(lastLeader)) {
            lastLeader = store.holder();
            missedTerm.addAll(cluster.nodes());
        }
        if (store.commitsSlowly()) {
            slowCommitsAt = world.nanos();
        }
        recovering.update();
        for (Node node : cluster.nodes()) {
            if (node.server().tempo().restApiBlocked) {
                restApiBlockedAt.put(node, world.nanos());
            }
        }
        store.holder().flatMap(cluster::find).ifPresent(Node::leads);
        if (store.awaitsForcedLeader()) {
            cluster.nodes().stream()
                    .filter(node -> store.isForced(node.name()))
                    .forEach(node -> namedAt.put(node, world.nanos()));
        }
        if (samples.isEmpty() || world.nanos() - samples.getFirst().at() >= SAMPLE) {
            sample();
        }
    }

    private void sample() {
        Map<Node, WalEnd> standbys = new LinkedHashMap<>();
        for (Node node : cluster.nodes()) {
            if (node.server().phase() == Server.Phase.STANDBY) {
                standbys.put(node, WalEnd.of(node.server()));
            }
            if (node.isPeer() && !node.server().reportsReceived()) {
                underreportedAt.put(node, world.nanos());
            }
        }
        samples.addFirst(new Sample(world.nanos(), standbys));
        if (samples.size() > STEADY / SAMPLE + 1) {
            samples.removeLast();
        }
    }

    @Override
    public void answered(Node node, StoreCall.Operation operation) {
        if (operation.verb() != StoreCall.Verb.READ || outOfDate) {
            return;
        }
        if (cluster.store().holder().isPresent()) {
            missedTerm.remove(node);
        }
        if (!missedTerm.contains(node)) {
            readAt.put(node, operation.sentAt());
        }
    }

    @Override
    public void atStore(Node node, StoreCall.Operation operation) {
        if (operation.verb() == StoreCall.Verb.RELEASE && operation.applied()) {
            recovering.released(node);
        }
        if (operation.proves() == 0) {
            return;
        }
        outOfDate &= node.server().phase() != Server.Phase.PRIMARY;
        if (operation.sentAt() - namedAt.getOrDefault(node, NEVER) < STALE_READ) {
            forced.add(node);
        }
        // A promotion that was signalled follows from the election before it.
        boolean elects = operation.holderBefore().isEmpty() && !node.server().isBeingPromoted();
        if (elects && !samples.isEmpty()) {
            Map<Node, WalEnd> standbys = new LinkedHashMap<>(samples.getLast().standbys());
            standbys.keySet().removeIf(other -> !isReachableStandby(node, other));
            standbysAtElection.put(node, standbys);
            unknownAtElection.put(
                    node,
                    standbys.keySet().stream()
                            .filter(other -> !canKnowAddress(node, other))
                            .collect(Collectors.toSet()));
            leaderAtElection.put(
                    node,
                    recovering
                            .awaitedBy(node, operation.sentAt() - STEADY)
                            .filter(leader -> responds(node, leader))
                            .map(leader -> Map.of(leader, WalEnd.of(leader.server())))
                            .orElse(Map.of()));
            recovering.forget();
            underreportedAtElection.clear();
            standbys.keySet().stream()
                    .filter(
                            it ->
                                    operation.sentAt() - underreportedAt.getOrDefault(it, NEVER)
                                            < STEADY)
                    .forEach(underreportedAtElection::add);
        }
    }

    @Override
    public void starts(Node node, PostgresAction action, boolean busy) {
        if (action instanceof PostgresAction.FetchWal) {
            fetchingSince.putIfAbsent(node, world.nanos());
        } else if (action instanceof PostgresAction.Promote) {
            unknownAtPromotion.put(
                    node,
                    unknownAtElection.getOrDefault(node, Set.of()).stream()
                            .filter(other -> !node.hasMet(other))
                            .collect(Collectors.toSet()));
            silentAtPromotion.put(
                    node,
                    cluster.nodes().stream()
                            .filter(other -> !responds(node, other))
                            .collect(Collectors.toSet()));
            promotions.add(new Promotion(node, world.nanos(), silentAtPromotion.get(node)));
        }
    }

    /** Whether the winner began to fetch WAL a whole time limit ago. Its clock may run 1% fast. */
    boolean hasCatchUpTimedOut(Node winner) {
        return world.nanos() - fetchingSince.getOrDefault(winner, world.nanos())
                >= Vacancy.CATCH_UP.toNanos() * 0.99;
    }

    /** Forgets the elections that led to this primary, once it has been judged. */
    void concluded(Node primary) {
        standbysAtElection.remove(primary);
        leaderAtElection.remove(primary);
        silentAtPromotion.remove(primary);
        unknownAtElection.remove(primary);
        unknownAtPromotion.remove(primary);
        promotions.clear();
        fetchingSince.clear();
        forced.removeIf(node -> !node.server().isBeingPromoted());
        if (cluster.servingPrimary().equals(Optional.of(primary))) {
            currentBranch = Optional.of(primary.server().timeline());
        }
    }

    /** Whether an earlier promotion has left this timeline out of the cluster's history. */
    boolean isAbandoned(Timeline timeline) {
        return currentBranch
                .filter(branch -> !branch.descendsFrom(timeline) && !timeline.descendsFrom(branch))
                .isPresent();
    }

    /** Whether Patroni did not report all WAL of this standby at the last election. */
    boolean reportedTooLittle(Node standby) {
        return underreportedAtElection.contains(standby);
    }

    /** Whether the winner could not know the standby's address when it acquired the lease. */
    boolean wasUnknownAtElection(Node winner, Node standby) {
        return unknownAtElection.getOrDefault(winner, Set.of()).contains(standby);
    }

    /** Whether the winner still had not read that address when its promotion began. */
    boolean wasUnknownAtPromotion(Node winner, Node standby) {
        return unknownAtPromotion.getOrDefault(winner, Set.of()).contains(standby);
    }

    /** Whether the member took the lease as the candidate of a forced failover. */
    boolean isForced(Node node) {
        return forced.contains(node);
    }

    /**
     * The standbys that the winner could reach from shortly before its election until now, each
     * with the WAL that it had at the start of that time. Also the last leader, if the winner had
     * to wait for its recovery.
     */
    Map<Node, WalEnd> reachableCopies(Node winner) {
        Map<Node, WalEnd> standbys =
                new LinkedHashMap<>(standbysAtElection.getOrDefault(winner, Map.of()));
        standbys.keySet().removeIf(other -> !isReachableStandby(winner, other));
        standbys.putAll(leaderAtElection.getOrDefault(winner, Map.of()));
        return standbys;
    }

    private boolean isReachableStandby(Node from, Node other) {
        return other != from
                && other.server().phase() == Server.Phase.STANDBY
                && world.nanos() - other.server().enteredAt() > STEADY + SAMPLE
                && !other.server().hang().wasOnWithin(STEADY + SAMPLE)
                && !from.gotLateResponseWithin(other, STEADY)
                && isReachable(from, other);
    }

    /** The other member's daemon runs, and this member can reach it and can know its address. */
    boolean responds(Node from, Node other) {
        return isReachable(from, other) && canKnowAddress(from, other);
    }

    private boolean canKnowAddress(Node from, Node other) {
        return from.hasMet(other)
                || !other.mayNotReachStore(STEADY) && world.nanos() - slowCommitsAt > STEADY;
    }

    private boolean isReachable(Node from, Node other) {
        return !other.isHelpless(STEADY, STEADY)
                && world.nanos() - restApiBlockedAt.getOrDefault(other, NEVER) > STEADY
                && cluster.network().talksFor(from.name(), other.name(), STEADY);
    }

    /**
     * Whether the DCS lost the state that it had at this time, and neither the winner nor a member
     * that has responded to it since its promotion began had read that state.
     */
    boolean isRollbackUndetectable(Node winner, long time) {
        Set<Node> silent = silentAtPromotion.getOrDefault(winner, Set.of());
        return isRollbackUndetectable(winner, silent, time);
    }

    private boolean isRollbackUndetectable(Node winner, Set<Node> silent, long time) {
        return rolledBackAt > time
                && cluster.nodes().stream()
                        .filter(
                                node ->
                                        node == winner
                                                || responds(winner, node) && !silent.contains(node))
                        .filter(node -> !node.lostDiskSince(time))
                        .noneMatch(node -> readBeforeRollback.getOrDefault(node, NEVER) >= time);
    }

    /**
     * Whether the rollback was undetectable in a promotion that did not finish, even by the same
     * member. Its term has abandoned the timelines that it could not know, and later elections
     * follow that term.
     */
    boolean wasRollbackUndetectableEarlier(long time) {
        return promotions.stream()
                .filter(it -> it.beganAt() > rolledBackAt)
                .anyMatch(it -> isRollbackUndetectable(it.winner(), it.silent(), time));
    }
}
