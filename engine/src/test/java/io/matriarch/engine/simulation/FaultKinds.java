package io.matriarch.engine.simulation;

import static io.matriarch.engine.simulation.FaultKind.of;

import io.matriarch.engine.simulation.FaultKind.Call;
import io.matriarch.spi.EntryKind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Every fault and operator action of the simulator. One entry here gives a new kind its syntax, its
 * effect and its place in seeds. {@code dev/docs/simulator.md} describes each kind.
 */
final class FaultKinds {
    /** The last step of every scenario. */
    static final String END = "end-faults";

    private static final Map<String, FaultKind> BY_NAME = new TreeMap<>();

    static {
        Stream.of(
                        network(),
                        dcs(),
                        postgres(),
                        crashes(),
                        replication(),
                        machines(),
                        data(),
                        operator(),
                        expectations())
                .flatMap(List::stream)
                .forEach(kind -> BY_NAME.put(kind.name(), kind));
    }

    private FaultKinds() {}

    static List<FaultKind> all() {
        return List.copyOf(BY_NAME.values());
    }

    static FaultKind named(String name) {
        if (!BY_NAME.containsKey(name)) {
            throw ScenarioText.expected(ScenarioText.oneOf(BY_NAME.keySet()), name);
        }
        return BY_NAME.get(name);
    }

    private static List<FaultKind> network() {
        return List.of(
                dcsLink("drop-dcs-requests", StoreLink::cutRequests),
                dcsLink("drop-dcs-replies", StoreLink::cutReplies),
                dcsLink("drop-some-dcs-replies", link -> link.lose(0.3)),
                dcsLink("refuse-dcs-connections", StoreLink::refuse),
                dcsLink("slow-dcs-link", StoreLink::slowDown),
                delay("delay-lease-requests", StoreLink::delayLease),
                delay("apply-ttl-late", StoreLink::applyTtlLate),
                delay("report-ttl-late", StoreLink::reportTtlLate),
                dcsLink(
                        "cut-dcs-link",
                        link -> {
                            link.cutRequests();
                            link.cutReplies();
                        }),
                memberLink("partition", Network::cutBoth).inSeeds(18, 1_000, 60_000),
                memberLink("drop-packets", Network::cut).inSeeds(12, 1_000, 60_000),
                of("isolate-site MEMBER", c -> c.faults().cutOff(c.node().siteMembers()))
                        .endedBy(c -> c.node().siteMembers().forEach(c.faults()::join)),
                of("isolate MEMBER", c -> c.faults().cutOff(c.node()))
                        .endedBy(c -> c.faults().join(c.node()))
                        .inSeeds(30, 1_000, 60_000));
    }

    private static List<FaultKind> dcs() {
        return List.of(
                dcsOutage("slow-dcs", StoreService.State.SLOW),
                dcsOutage("stop-dcs", StoreService.State.STOPPED),
                dcsOutage("freeze-dcs", StoreService.State.FROZEN),
                of("slow-dcs-commits", c -> c.dcs().commitSlowly(true))
                        .endedBy(c -> c.dcs().commitSlowly(false)),
                of("expire-lease", c -> c.dcs().endLeaseEarly()),
                of("extend-leases SECONDS", c -> c.dcs().prolongLeases(c.seconds())),
                of("back-up-dcs NEW_BACKUP", c -> c.faults().backUpDcs(c.argument())),
                of("restore-dcs-keys BACKUP", c -> c.faults().restoreDcsKeys(c.argument())),
                of("restore-dcs BACKUP", c -> c.faults().restoreDcs(c.argument())),
                of("delete-leader-key", c -> c.dcs().deleteLeaderKey()),
                of("overwrite-leader-key", c -> c.dcs().replaceLeader("elsewhere"))
                        .endedBy(c -> c.dcs().loseLeader()),
                onNode(
                        "use-empty-dcs",
                        node -> node.useEmptyDcs(true),
                        node -> node.useEmptyDcs(false)),
                of("delete-cluster-keys", c -> c.dcs().wipe()),
                of("replace-dcs-with-empty", c -> c.dcs().replaceWithEmpty()),
                of("corrupt-initialize-key", c -> c.dcs().put(EntryKind.INITIALIZE, "oops")));
    }

    private static List<FaultKind> postgres() {
        return List.of(
                of("crash-postgres MEMBER", c -> c.server().crash()),
                flag("lack-locale", (tempo, on) -> tempo.lacksLocale = on),
                flag("block-rest-api", (tempo, on) -> tempo.restApiBlocked = on),
                flag("fail-start", (tempo, on) -> tempo.failsToStart = on),
                flag("fail-pre-promote", (tempo, on) -> tempo.prePromoteFails = on),
                flag("throttle-replication", (tempo, on) -> tempo.throttled = on),
                flag("slow-queries", (tempo, on) -> tempo.slowQueries = on),
                slowness("slow-start", (tempo, on) -> tempo.slowStart = on),
                slowness("slow-stop", (tempo, on) -> tempo.slowStop = on),
                slowness("slow-checkpoint", (tempo, on) -> tempo.slowCheckpoint = on),
                slowness("lag-replication", (tempo, on) -> tempo.laggingReplication = on),
                slowness("stall-replication", (tempo, on) -> tempo.mute = on),
                onNode(
                        "stall-checkpointer",
                        node -> node.server().commits().stallCheckpointer(true),
                        node -> node.server().commits().stallCheckpointer(false)),
                onNode(
                        "stall-slot-sync",
                        node -> node.server().slot().stall(true),
                        node -> node.server().slot().stall(false)),
                stall("stall-promotion", false),
                stall("stall-promotion-early", true),
                of("pause-replay MEMBER", c -> c.server().holdReplay())
                        .endedBy(c -> c.server().resumeReplay()),
                of("delay-replay MEMBER", c -> c.server().delayReplay())
                        .endedBy(c -> c.server().resumeReplay()),
                of("hang-postgres MEMBER", c -> Faults.hang(c.node(), Hang.Kind.PROCESSES))
                        .endedBy(c -> c.server().endHang()),
                of("hang-disk MEMBER", c -> Faults.hang(c.node(), Hang.Kind.DISK))
                        .endedBy(c -> c.server().endHang()));
    }

    private static List<FaultKind> crashes() {
        return List.of(
                of("crash-backend MEMBER", c -> c.server().crashBackend()),
                of(
                                "write-history MEGABYTES",
                                c -> c.faults().writeHistory(ScenarioText.megabytes(c.argument())))
                        .endedBy(c -> c.faults().writeHistory(0)),
                of("run-crashing-query", c -> c.faults().runCrashingQuery(true))
                        .endedBy(c -> c.faults().runCrashingQuery(false)),
                flag("fail-wal-transfer", (tempo, on) -> tempo.failsWalTransfer = on),
                flag("fail-wal-scan", (tempo, on) -> tempo.failsWalScan = on));
    }

    private static List<FaultKind> replication() {
        return List.of(
                of("add-logical-slot", c -> c.faults().editConfig(c.slots().add()))
                        .inSeeds(30, 0, 0),
                of("change-slot-plugin", c -> c.faults().editConfig(c.slots().changePlugin())),
                of("rename-database", c -> c.slots().renameDatabase(true))
                        .endedBy(c -> c.slots().renameDatabase(false)),
                onStandby("hang-wal-receiver", node -> node.server().stalls().hangReceiver()),
                onStandby("block-replay", node -> node.server().readers().blockReplay())
                        .endedBy(c -> c.server().readers().finish()),
                onStandby("raise-limits", node -> node.server().stalls().raiseLimits()),
                onStandby("replace-programs", node -> node.server().stalls().replacePrograms()),
                onStandby("remove-wal", node -> node.server().stalls().removeWal()),
                onStandby("forbid-rewind", node -> node.configure(Node.Mending.NONE)));
    }

    /** Has no effect on other servers, or on a member that runs Patroni. */
    private static FaultKind onStandby(String name, Consumer<Node> begin) {
        return of(
                name + " MEMBER",
                c -> {
                    if (c.server().phase() == Server.Phase.STANDBY && !c.node().isPeer()) {
                        c.cluster().fleet().settle();
                        begin.accept(c.node());
                    }
                });
    }

    private static List<FaultKind> machines() {
        return List.of(
                onNode("kill-daemon", Node::killDaemon, Node::startDaemon).inSeeds(30, 500, 40_000),
                onNode("freeze-daemon", Node::freezeDaemon, Node::thawDaemon),
                onNode("power-off", Faults::powerOff, Node::startDaemon).inSeeds(30, 5_000, 60_000),
                onNode("freeze-machine", Node::freezeMachine, Node::thawMachine),
                onNode("lose-disk", Node::loseDisk, Node::startDaemon),
                of("lose-machine MEMBER", c -> c.node().loseMachine()),
                onNode("change-address", Node::changeAddress, Node::startDaemon),
                of("power-off-site MEMBER", c -> c.node().siteMembers().forEach(Faults::powerOff))
                        .endedBy(c -> c.node().siteMembers().forEach(Node::startDaemon)),
                of("power-off-all", c -> c.faults().powerOffAll())
                        .endedBy(c -> c.cluster().nodes().forEach(Node::startDaemon)),
                of("stop-all-daemons", c -> c.cluster().nodes().forEach(Faults::shutDown))
                        .endedBy(c -> c.cluster().nodes().forEach(c.faults()::startAfterShutdown)),
                of("stop-daemon MEMBER", c -> Faults.shutDown(c.node()))
                        .endedBy(c -> c.faults().startAfterShutdown(c.node()))
                        .inSeeds(30, 3_000, 20_000));
    }

    private static List<FaultKind> data() {
        return List.of(
                of("take-base-backup MEMBER", c -> c.faults().takeBaseBackup(c.node())),
                of("reinit-from-backup MEMBER", c -> Faults.reinitialize(c.node(), false)),
                of(
                        "promote-restored-copy",
                        c -> c.cluster().fleet().archive().promoteRestoredCopy()),
                of("hang-archive", c -> c.cluster().fleet().archive().hang(true))
                        .endedBy(c -> c.cluster().fleet().archive().hang(false)),
                of("lose-saved-config MEMBER", c -> c.server().remember(Map.of())),
                of("take-snapshot MEMBER", c -> c.faults().takeSnapshot(c.node())),
                of("start-snapshot-elsewhere MEMBER", c -> c.faults().startCopy(c.node()))
                        .endedBy(c -> c.faults().stopCopies()),
                of("start-standby-copy MEMBER", c -> c.cluster().fleet().startCopyOf(c.server()))
                        .endedBy(c -> c.cluster().fleet().stopCopyOf(c.server())),
                of("restore-snapshot MEMBER", c -> c.faults().restoreSnapshot(c.node()))
                        .endedBy(c -> c.node().startDaemon()));
    }

    private static List<FaultKind> expectations() {
        return List.of(
                of(
                        "expect-primary MEMBER SECONDS",
                        c -> c.expectations().primary(c.node(), c.seconds())),
                of(
                        "expect-read-only MEMBER SECONDS",
                        c -> c.expectations().readOnly(c.node(), c.seconds())),
                of("expect-commit SECONDS", c -> c.expectations().commit(c.seconds())),
                of("expect-downtime-below SECONDS", c -> c.expectations().downtime(c.seconds()))
                        .endedBy(c -> c.expectations().endDowntimeLimit()),
                of("expect-sessions MEMBER", c -> c.expectations().sessions(Optional.of(c.node())))
                        .endedBy(c -> c.expectations().sessions(Optional.empty())),
                of("expect-down MEMBER SECONDS", c -> c.expectations().down(c.node(), c.seconds())),
                of("expect-leader MEMBER", c -> c.expectations().leader(Optional.of(c.node())))
                        .endedBy(c -> c.expectations().leader(Optional.empty())));
    }

    private static List<FaultKind> operator() {
        return List.of(
                of("switchover MEMBER MEMBER", c -> c.faults().request(c.node(), c.secondNode())),
                of("check-problems", c -> c.cluster().nodes().forEach(Node::checkProblems)),
                of("add-poolers", c -> c.cluster().poolers().configure()),
                of("busy-poolers", c -> c.cluster().poolers().setBusy(true))
                        .endedBy(c -> c.cluster().poolers().setBusy(false)),
                of("switchover-from MEMBER", c -> c.faults().requestSwitchoverFrom(c.node())),
                of(
                        "switchover-to-site MEMBER MEMBER",
                        c -> c.faults().requestSwitchoverToSite(c.node(), c.secondNode())),
                of("failover-to MEMBER", c -> c.faults().requestFailoverTo(c.node())),
                of("pause", c -> c.faults().pause(true))
                        .endedBy(c -> c.faults().pause(false))
                        .inSeeds(30, 5_000, 60_000),
                of("restart MEMBER", c -> Faults.restart(c.node())).inSeeds(30, 0, 0),
                of("reinit MEMBER", c -> Faults.reinitialize(c.node())),
                of(
                                "replicate-from MEMBER MEMBER",
                                c -> c.node().replicateFrom(Optional.of(c.secondNode())))
                        .endedBy(c -> c.node().replicateFrom(Optional.empty())),
                of(
                        "edit-config SETTINGS",
                        c -> c.faults().editConfig(ScenarioText.settings(c.arguments()))),
                of("add-standby-cluster", c -> c.faults().addSecondSite()),
                onSecondSite("swap-clusters", SecondSite::move),
                onSecondSite("cancel-swap", SecondSite::changeMind),
                onSecondSite("lose-other-cluster", SecondSite::burn),
                of(END, c -> c.faults().end()));
    }

    private static FaultKind onNode(String name, Consumer<Node> begin, Consumer<Node> end) {
        return of(name + " MEMBER", c -> begin.accept(c.node())).endedBy(c -> end.accept(c.node()));
    }

    private static FaultKind dcsLink(String name, Consumer<StoreLink> begin) {
        return onNode(name, node -> begin.accept(node.storeLink()), Faults::repairDcsLink)
                .inSeeds(10, 500, 60_000);
    }

    private static FaultKind delay(String name, BiConsumer<StoreLink, Duration> set) {
        return of(name + " MEMBER SECONDS", c -> set.accept(c.node().storeLink(), c.seconds()))
                .endedBy(c -> set.accept(c.node().storeLink(), Duration.ZERO));
    }

    private interface LinkChange {
        void apply(Network network, String from, String to);
    }

    private static FaultKind memberLink(String name, LinkChange begin) {
        return of(name + " MEMBER MEMBER", c -> changeLink(c, begin))
                .endedBy(c -> changeLink(c, Network::mendBoth));
    }

    private static void changeLink(Call call, LinkChange change) {
        call.cluster().fleet().settle();
        change.apply(call.cluster().network(), call.node().name(), call.secondNode().name());
    }

    private static FaultKind dcsOutage(String name, StoreService.State state) {
        return of(name, c -> c.dcs().set(state))
                .endedBy(c -> c.dcs().set(StoreService.State.HEALTHY))
                .inSeeds(10, 500, 50_000);
    }

    private static FaultKind flag(String name, BiConsumer<Server.Tempo, Boolean> set) {
        return onNode(
                name,
                node -> set.accept(node.server().tempo(), true),
                node -> set.accept(node.server().tempo(), false));
    }

    private static FaultKind slowness(String name, BiConsumer<Server.Tempo, Boolean> set) {
        return flag(name, set).inSeeds(12, 5_000, 60_000);
    }

    private static FaultKind stall(String name, boolean early) {
        BiConsumer<Server.Tempo, Boolean> set =
                (tempo, on) -> {
                    tempo.stuck = on;
                    tempo.stuckEarly = early;
                };
        return flag(name, set).inSeeds(15, 60_000, 150_000);
    }

    private static FaultKind onSecondSite(String name, Consumer<SecondSite> action) {
        return of(name, c -> c.faults().secondSite().ifPresent(action));
    }
}
