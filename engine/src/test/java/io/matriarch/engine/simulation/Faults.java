package io.matriarch.engine.simulation;

import io.matriarch.engine.port.MemberControl.RestartOrder;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Snapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The effects of those {@link FaultKinds} that need state or several calls. Nothing is random. */
final class Faults {
    private final Cluster cluster;
    private final World world;
    private final Map<String, Snapshot> backups = new HashMap<>();
    private final Map<Node, DataImage> snapshots = new HashMap<>();
    private final List<SnapshotCopy> copies = new ArrayList<>();
    private final Expectations expectations;
    private Timing timing;
    private Optional<SecondSite> secondSite = Optional.empty();
    private boolean ended;

    Faults(Cluster cluster, Timing timing) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.timing = timing;
        this.expectations = new Expectations(cluster);
    }

    Timing timing() {
        return timing;
    }

    /** The time in which all members register again in a DCS that has lost its keys. */
    Duration untilKnownAgain() {
        return Duration.ofSeconds(timing.loopWait()).plusMillis(1_500);
    }

    void backUpDcs(String name) {
        backups.put(name, cluster.store().snapshot());
    }

    void restoreDcsKeys(String backup) {
        cluster.store().restore(backups.get(backup));
        cluster.store().set(StoreService.State.HEALTHY);
    }

    void restoreDcs(String backup) {
        cluster.store().set(StoreService.State.STOPPED);
        cluster.store().restoreWithVersions(backups.get(backup));
        cluster.store().set(StoreService.State.HEALTHY);
    }

    Expectations expectations() {
        return expectations;
    }

    /** From now on, each member has a replica creation method that restores this backup. */
    void takeBaseBackup(Node node) {
        if (node.server().isUp()) {
            cluster.fleet().storeBaseBackup(node.server().image());
            cluster.nodes().forEach(Node::reload);
        }
    }

    void takeSnapshot(Node node) {
        snapshots.put(node, node.server().image());
    }

    void restoreSnapshot(Node node) {
        withSnapshot(node, node::restoreSnapshot);
    }

    void startCopy(Node node) {
        withSnapshot(node, image -> copies.add(new SnapshotCopy(cluster, node, image)));
    }

    void stopCopies() {
        copies.forEach(SnapshotCopy::stop);
        copies.clear();
    }

    private void withSnapshot(Node node, Consumer<DataImage> action) {
        if (snapshots.containsKey(node)) {
            action.accept(snapshots.get(node));
        } else {
            world.violated(ScenarioPlayer.NOT_PLAYABLE, node.name() + " has no snapshot");
        }
    }

    /** A primary has more WAL to replay after a power loss than its standbys. */
    void powerOffAll() {
        for (Node node : cluster.nodes()) {
            if (node.server().phase() == Server.Phase.PRIMARY) {
                node.server().prolongNextRecovery();
            }
            powerOff(node);
        }
    }

    void writeHistory(long megabytes) {
        for (Node node : cluster.nodes()) {
            node.server().history().setHistory(megabytes * WriteHistory.MEGABYTE);
        }
    }

    void runCrashingQuery(boolean on) {
        for (Node node : cluster.nodes()) {
            node.server().tempo().crashingQuery = on;
            node.server().runCrashingQuery();
        }
    }

    static void repairDcsLink(Node node) {
        node.storeLink().mend();
        node.storeReconnected();
    }

    void cutOff(Node node) {
        cutOff(List.of(node));
    }

    /** These members reach only each other. */
    void cutOff(List<Node> group) {
        cluster.fleet().settle();
        for (Node node : group) {
            node.storeLink().cutRequests();
            cluster.fleet().servers().stream()
                    .filter(other -> group.stream().noneMatch(it -> it.server() == other))
                    .forEach(other -> cluster.network().cutBoth(node.name(), other.name()));
        }
    }

    void join(Node node) {
        cluster.fleet().settle();
        cluster.fleet().servers().forEach(o -> cluster.network().mendBoth(node.name(), o.name()));
        repairDcsLink(node);
    }

    /** The model of Patroni has no hung server. */
    static void hang(Node node, Hang.Kind kind) {
        if (!node.isPeer() && node.server().isUp()) {
            node.server().beginHang(kind);
        }
    }

    static void heal(Server.Tempo tempo) {
        tempo.slowStop = false;
        tempo.slowCheckpoint = false;
        tempo.slowStart = false;
        tempo.slowQueries = false;
        tempo.failsToStart = false;
        tempo.prePromoteFails = false;
        tempo.laggingReplication = false;
        tempo.mute = false;
        tempo.throttled = false;
        tempo.stuck = false;
        tempo.restApiBlocked = false;
        tempo.crashingQuery = false;
        tempo.failsWalTransfer = false;
        tempo.failsWalScan = false;
    }

    static void powerOff(Node node) {
        node.killDaemon();
        node.server().crash();
    }

    static void shutDown(Node node) {
        if (node.isDaemonRunning() && !node.isPeer()) {
            node.ordered();
            node.shutDownDaemon();
        }
    }

    /** Starts a daemon that was asked to shut down, as soon as it has exited. */
    void startAfterShutdown(Node node) {
        if (!node.isLeaving()) {
            return;
        }
        if (node.lane().isEmpty()) {
            node.startDaemon();
        } else {
            world.after(Duration.ofSeconds(1), () -> startAfterShutdown(node));
        }
    }

    void request(Node leader, Node candidate) {
        writeRequest(
                "{\"leader\":\"%s\",\"member\":\"%s\"}".formatted(leader.name(), candidate.name()));
    }

    void requestSwitchoverFrom(Node leader) {
        writeRequest("{\"leader\":\"" + leader.name() + "\"}");
    }

    void requestSwitchoverToSite(Node leader, Node inSite) {
        writeRequest(
                "{\"leader\":\"%s\",\"site\":\"%s\"}"
                        .formatted(leader.name(), inSite.site().orElse("nowhere")));
    }

    void requestFailoverTo(Node candidate) {
        writeRequest("{\"member\":\"" + candidate.name() + "\"}");
    }

    private void writeRequest(String text) {
        world.trace("##", "operator writes failover = " + text);
        cluster.nodes().forEach(Node::ordered);
        cluster.store().put(EntryKind.FAILOVER, text);
    }

    /** A switchover whose time comes in no run. */
    void schedule(Node leader, Node candidate) {
        String text =
                "{\"leader\":\"%s\",\"member\":\"%s\",\"scheduled_at\":\"2099-01-01T00:00:00+00:00\"}";
        cluster.store().put(EntryKind.FAILOVER, text.formatted(leader.name(), candidate.name()));
    }

    void pause(boolean on) {
        cluster.store().put(EntryKind.CONFIG, timing.json(on));
    }

    void editConfig(Map<String, Object> settings) {
        settings.forEach(
                (name, value) -> {
                    if (value instanceof Integer number) {
                        cluster.edits(name).accept(number);
                    }
                });
        if (settings.get("short_ttl") instanceof Integer) {
            cluster.nodes().forEach(Node::haveQuickNetwork);
        }
        configure(timing.with(settings));
    }

    void configure(Timing next) {
        timing = next;
        cluster.store().put(EntryKind.CONFIG, next.json(cluster.store().pausedWithin(0)));
    }

    static void restart(Node node) {
        if (node.lane().isPresent() && !node.isPeer()) {
            node.ordered();
            node.lane()
                    .orElseThrow()
                    .execute(
                            () ->
                                    node.control()
                                            .orElseThrow()
                                            .restart(RestartOrder.UNCONDITIONAL, Optional.empty()));
        }
    }

    static void reinitialize(Node node) {
        reinitialize(node, true);
    }

    /**
     * @param fromLeader skips the replica creation method that restores a backup
     */
    static void reinitialize(Node node, boolean fromLeader) {
        if (node.isDaemonRunning() && !node.isPeer()) {
            node.reinitializeOrdered();
            node.lane()
                    .orElseThrow()
                    .execute(() -> node.control().orElseThrow().reinitialize(false, fromLeader));
        }
    }

    void addSecondSite() {
        if (secondSite.isEmpty()) {
            secondSite = Optional.of(new SecondSite(cluster, this));
        }
    }

    Optional<SecondSite> secondSite() {
        return secondSite;
    }

    boolean haveEnded() {
        return ended;
    }

    /** Everything works again, and every daemon runs. Only a lost machine stays lost. */
    void end() {
        ended = true;
        expectations.end();
        stopCopies();
        secondSite.ifPresent(SecondSite::end);
        timing = timing.without("standby_cluster");
        cluster.fleet().settle();
        cluster.network().mendAll();
        cluster.poolers().setBusy(false);
        cluster.fleet().archive().hang(false);
        cluster.fleet().permanentSlots().renameDatabase(false);
        cluster.store().prolongLeases(Duration.ZERO);
        cluster.store().set(StoreService.State.HEALTHY);
        cluster.store().commitSlowly(false);
        pause(false);
        writeHistory(0);
        for (Node node : cluster.nodes()) {
            heal(node.server().tempo());
            cluster.fleet().stopCopyOf(node.server());
            node.useEmptyDcs(false);
            node.server().commits().stallCheckpointer(false);
            node.server().slot().stall(false);
            repairDcsLink(node);
            node.thawMachine();
            node.thawDaemon();
            if (node.isLeaving()) {
                startAfterShutdown(node);
            } else if (cluster.store().wipedWithin(untilKnownAgain().toNanos())) {
                world.after(untilKnownAgain(), node::startDaemon);
            } else {
                node.startDaemon();
            }
            node.server().readers().finish();
            node.server().resumeReplay();
            node.server().endHang();
        }
    }
}
