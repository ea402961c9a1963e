package io.matriarch.engine.simulation;

import io.matriarch.engine.port.MemberControl.RestartOrder;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Snapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What can happen to a cluster from outside: things that break, and operators. */
final class Faults {
    private final Cluster cluster;
    private final World world;
    private Timing timing;
    private final Mishaps mishaps;
    private List<Integer> kinds = IntStream.range(0, 31).boxed().toList();
    private boolean ended;

    Faults(Cluster cluster, Timing timing) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.timing = timing;
        this.mishaps = new Mishaps(cluster, this);
    }

    Timing timing() {
        return timing;
    }

    /**
     * Within a loop members publish themselves again in a store that has forgotten them. Nobody
     * could know of them before.
     */
    Duration untilKnownAgain() {
        return Duration.ofSeconds(timing.loopWait()).plusMillis(1_500);
    }

    void configure(Timing next) {
        timing = next;
        cluster.store().put(EntryKind.CONFIG, next.json(cluster.store().pausedWithin(0)));
    }

    /** Something random happens now, and later ends. */
    void strike() {
        if (ended) {
            return;
        }
        Node node = target();
        if (!timing.more().isEmpty()
                && cluster.nodes().stream().noneMatch(Node::isPeer)
                && world.chance(0.15)) {
            mishaps.changeSynchronousMode();
            return;
        }
        switch (world.pick(kinds)) {
            case 0, 1 -> cutFromStore(node);
            case 2 -> storeOutage();
            case 3, 4 -> crashPostgres(node);
            case 5, 6 -> slowPostgres(node);
            case 7 -> cutPair(node);
            case 8 -> isolate(node);
            case 9 -> freeze(node);
            case 10 -> killDaemon(node);
            case 11 -> crashMachine(node);
            case 12, 13 -> handover();
            case 14 -> pause();
            case 15 -> restart(node);
            case 16 -> reinitialize();
            case 17 -> mishaps.resumeWhileParted();
            case 18 -> mishaps.restartInPauseWithoutStore();
            case 19 -> mishaps.wipeStoreBesideAnEmptyMember();
            case 20 -> mishaps.spoilInitialize();
            case 21 -> mishaps.hang(node);
            case 22 -> mishaps.endWhileNobodyHasAll();
            case 23 -> mishaps.dieInASwitchover();
            case 24 -> mishaps.dieAfterAPause();
            case 25 -> addLogicalSlot();
            case 26 -> mishaps.holdReplay();
            case 27, 28 -> endLeaseOutOfTime(node);
            case 29 -> restoreStore();
            default -> shutDown(node);
        }
    }

    /**
     * From here on faults come also in the moments after the lease was taken or given up, and are
     * of a few kinds: in a mixture of all, one keeps the next from showing.
     */
    void crowd() {
        kinds = Stream.generate(() -> world.pick(kinds)).limit(5 + world.pick(10)).toList();
        cluster.observe(
                new Observer() {
                    @Override
                    public void atStore(Node node, StoreCall.Operation operation) {
                        if (!operation.holderBefore().equals(operation.holderAfter())) {
                            for (int i = world.pick(4); i > 0; i--) {
                                lasting(0, i * i * 1_000L, Faults.this::strike);
                            }
                        }
                    }
                });
    }

    /** Each standby restarts itself for it. */
    private void addLogicalSlot() {
        trace("somebody adds a logical slot");
        cluster.nodes().forEach(node -> node.server().slotAdded());
    }

    /** More often the primary than chance would have it. */
    private Node target() {
        Optional<Node> primary = cluster.servingPrimary();
        if (primary.isPresent() && world.chance(0.5)) {
            return primary.get();
        }
        return world.pick(List.copyOf(cluster.nodes()));
    }

    void lasting(long leastMillis, long mostMillis, Runnable end) {
        world.after(
                world.millis(leastMillis, mostMillis),
                () -> {
                    if (!ended) {
                        end.run();
                    }
                });
    }

    void trace(String what) {
        world.trace("##", what);
    }

    // ---- the store

    private void cutFromStore(Node node) {
        StoreLink link = node.storeLink();
        int how = world.pick(6);
        switch (how) {
            case 0 -> link.cutRequests();
            case 1 -> link.cutReplies();
            case 2 -> link.refuse();
            case 3 -> link.slowDown();
            case 4 -> link.lose(0.3);
            default -> {
                link.cutRequests();
                link.cutReplies();
            }
        }
        trace(
                node.name()
                        + " to the store: "
                        + List.of(
                                        "requests vanish",
                                        "replies vanish",
                                        "refused",
                                        "slow",
                                        "replies get lost",
                                        "cut")
                                .get(how));
        lasting(500, 60_000, () -> mendStoreLink(node));
    }

    private void mendStoreLink(Node node) {
        trace(node.name() + " to the store: mended");
        node.storeLink().mend();
        node.storeReconnected();
    }

    private void storeOutage() {
        StoreService.State state =
                world.pick(
                        List.of(
                                StoreService.State.SLOW,
                                StoreService.State.STOPPED,
                                StoreService.State.FROZEN));
        trace("the store is " + state);
        cluster.store().set(state);
        lasting(
                500,
                50_000,
                () -> {
                    trace("the store is well");
                    cluster.store().set(StoreService.State.HEALTHY);
                });
    }

    private void endLeaseOutOfTime(Node node) {
        StoreService store = cluster.store();
        if (store.kind().mayEndEarly() && store.serves() && world.chance(0.7)) {
            trace("the store ends the lease early");
            store.endLeaseEarly();
        } else {
            trace("the store ends leases late");
            store.prolongLeases(Duration.ofNanos(world.millis(0, 2_000L * timing.ttl())));
        }
        if (world.chance(0.5)) {
            isolate(node);
        }
    }

    private void restoreStore() {
        StoreService store = cluster.store();
        Snapshot backup = store.snapshot();
        trace("the store is backed up");
        Runnable comeBack =
                () -> {
                    trace("the store is well, with older data");
                    store.restore(backup);
                    store.set(StoreService.State.HEALTHY);
                };
        lasting(
                5_000,
                60_000,
                () -> {
                    trace("the store is stopped");
                    store.set(StoreService.State.STOPPED);
                    lasting(5_000, 60_000, comeBack);
                });
    }

    /** Long enough for members to come, go and be cut off meanwhile. */
    void loseStoreForMinutes() {
        StoreService.State state =
                world.chance(0.5) ? StoreService.State.STOPPED : StoreService.State.FROZEN;
        trace("the store is " + state + " for minutes");
        cluster.store().set(state);
        for (int i = world.pick(3); i > 0; i--) {
            lasting(5_000, 200_000, this::strikeMember);
        }
        lasting(
                60_000,
                300_000,
                () -> {
                    trace("the store is well");
                    cluster.store().set(StoreService.State.HEALTHY);
                });
    }

    private void strikeMember() {
        Node node = target();
        switch (world.pick(5)) {
            case 0 -> isolate(node);
            case 1 -> cutPair(node);
            case 2 -> freeze(node);
            case 3 -> killDaemon(node);
            default -> crashPostgres(node);
        }
    }

    // ---- PostgreSQL

    private void crashPostgres(Node node) {
        trace("PostgreSQL of " + node.name() + " is killed");
        if (world.chance(0.2)) {
            node.server().tempo().failsToStart = true;
            lasting(2_000, 40_000, () -> node.server().tempo().failsToStart = false);
        }
        node.server().crash();
    }

    private void slowPostgres(Node node) {
        Server.Tempo tempo = node.server().tempo();
        int how = world.pick(5);
        trace(
                node.name()
                        + " has become slow: "
                        + List.of("sessions", "checkpoint", "start", "replication", "confirming")
                                .get(how));
        switch (how) {
            case 0 -> tempo.slowStop = true;
            case 1 -> tempo.slowCheckpoint = true;
            case 2 -> tempo.slowStart = true;
            case 3 -> tempo.laggingReplication = true;
            default -> tempo.mute = true;
        }
        lasting(5_000, 60_000, () -> heal(tempo));
    }

    static void heal(Server.Tempo tempo) {
        tempo.slowStop = false;
        tempo.slowCheckpoint = false;
        tempo.slowStart = false;
        tempo.failsToStart = false;
        tempo.laggingReplication = false;
        tempo.mute = false;
        tempo.stuck = false;
    }

    // ---- the network

    private void cutPair(Node node) {
        Node other = world.pick(List.copyOf(cluster.nodes()));
        boolean oneWay = world.chance(0.4);
        cluster.fleet().settle();
        cluster.network().cut(node.name(), other.name());
        if (!oneWay) {
            cluster.network().cut(other.name(), node.name());
        }
        trace(node.name() + " to " + other.name() + ": cut" + (oneWay ? " one way" : ""));
        lasting(
                1_000,
                60_000,
                () -> {
                    cluster.fleet().settle();
                    trace(node.name() + " to " + other.name() + ": mended");
                    cluster.network().mendBoth(node.name(), other.name());
                });
    }

    private void isolate(Node node) {
        cutOff(node);
        lasting(1_000, 60_000, () -> join(node));
    }

    void cutOff(Node node) {
        trace(node.name() + " is cut off from everybody");
        cluster.fleet().settle();
        node.storeLink().cutRequests();
        cluster.fleet().servers().stream()
                .filter(other -> other != node.server())
                .forEach(other -> cluster.network().cutBoth(node.name(), other.name()));
    }

    void join(Node node) {
        cluster.fleet().settle();
        cluster.fleet().servers().forEach(o -> cluster.network().mendBoth(node.name(), o.name()));
        mendStoreLink(node);
    }

    // ---- daemons and machines

    private void freeze(Node node) {
        node.freezeDaemon();
        lasting(100, world.chance(0.5) ? 2_000 : 45_000, node::thawDaemon);
    }

    private void killDaemon(Node node) {
        node.killDaemon();
        lasting(500, 40_000, node::startDaemon);
    }

    void crashMachine(Node node) {
        trace(node.name() + " loses power");
        node.killDaemon();
        node.server().crash();
        lasting(5_000, 60_000, node::startDaemon);
    }

    void shutDown(Node node) {
        if (node.isDaemonRunning() && !node.isPeer()) {
            node.ordered();
            node.shutDownDaemon();
            restartWhenGone(node);
        }
    }

    private void restartWhenGone(Node node) {
        lasting(
                3_000,
                20_000,
                () -> {
                    if (node.lane().isEmpty()) {
                        node.startDaemon();
                    } else {
                        restartWhenGone(node);
                    }
                });
    }

    // ---- operators

    private void handover() {
        Optional<Node> primary = cluster.servingPrimary();
        List<Node> others =
                new ArrayList<>(
                        cluster.nodes().stream()
                                .filter(n -> primary.stream().noneMatch(p -> p == n))
                                .toList());
        if (primary.isEmpty() || others.isEmpty()) {
            return;
        }
        String candidate = world.pick(others).name();
        String leader = primary.get().name();
        String text =
                switch (world.pick(3)) {
                    case 0 -> "{\"leader\":\"" + leader + "\"}";
                    case 1 -> "{\"leader\":\"" + leader + "\",\"member\":\"" + candidate + "\"}";
                    default -> "{\"member\":\"" + candidate + "\"}";
                };
        trace("operator writes failover = " + text);
        cluster.nodes().forEach(Node::ordered);
        cluster.store().put(EntryKind.FAILOVER, text);
    }

    void request(Node leader, Node candidate) {
        String text =
                "{\"leader\":\"" + leader.name() + "\",\"member\":\"" + candidate.name() + "\"}";
        trace("operator writes failover = " + text);
        cluster.nodes().forEach(Node::ordered);
        cluster.store().put(EntryKind.FAILOVER, text);
    }

    /** A switchover whose time comes in no run. */
    void schedule(Node leader, Node candidate) {
        String text =
                "{\"leader\":\"%s\",\"member\":\"%s\",\"scheduled_at\":\"2099-01-01T00:00:00+00:00\"}";
        cluster.store().put(EntryKind.FAILOVER, text.formatted(leader.name(), candidate.name()));
    }

    private void pause() {
        trace("operator: pause");
        cluster.store().put(EntryKind.CONFIG, timing.json(true));
        lasting(
                5_000,
                60_000,
                () -> {
                    trace("operator: resume");
                    cluster.store().put(EntryKind.CONFIG, timing.json(false));
                });
    }

    private void restart(Node node) {
        node.lane()
                .filter(lane -> !node.isPeer())
                .ifPresent(
                        lane -> {
                            trace("operator restarts PostgreSQL of " + node.name());
                            node.ordered();
                            lane.execute(
                                    () ->
                                            node.control()
                                                    .orElseThrow()
                                                    .restart(
                                                            RestartOrder.UNCONDITIONAL,
                                                            Optional.empty()));
                        });
    }

    private void reinitialize() {
        List<Node> standbys =
                cluster.nodes().stream()
                        .filter(n -> n.server().phase() == Server.Phase.STANDBY)
                        .filter(n -> n.isDaemonRunning() && !n.isPeer())
                        .toList();
        if (!standbys.isEmpty()) {
            Node node = world.pick(standbys);
            trace("operator reinitialises " + node.name());
            node.reinitializeOrdered();
            node.lane()
                    .orElseThrow()
                    .execute(() -> node.control().orElseThrow().reinitialize(false, true));
        }
    }

    // ---- the end

    /** Everything works again, and every daemon runs. */
    void end() {
        ended = true;
        trace("all faults end");
        timing = timing.without("standby_cluster");
        cluster.fleet().settle();
        cluster.network().mendAll();
        cluster.store().prolongLeases(Duration.ZERO);
        cluster.store().set(StoreService.State.HEALTHY);
        cluster.store().put(EntryKind.CONFIG, timing.json(false));
        for (Node node : cluster.nodes()) {
            heal(node.server().tempo());
            mendStoreLink(node);
            node.thawMachine();
            node.thawDaemon();
            if (node.isLeaving()) {
                startAfterShutdown(node);
            } else if (cluster.store().wipedWithin(untilKnownAgain().toNanos())) {
                world.after(untilKnownAgain(), node::startDaemon);
            } else {
                node.startDaemon();
            }
        }
    }

    private void startAfterShutdown(Node node) {
        if (node.lane().isEmpty()) {
            node.startDaemon();
        } else {
            world.after(world.millis(1_000, 1_000), () -> startAfterShutdown(node));
        }
    }
}
