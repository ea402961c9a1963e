package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Tags;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.Upstream;
import io.matriarch.spi.EntryKind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Two sites in virtual time, of which one follows the other. All checks watch each test. */
class SecondSiteTest {
    private static final Timing TIMING = new Timing(30, 10, 10, 300);
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Three members and a second site that follows them. */
    private static final class Sites {
        private final Stage stage = new Stage(5, TIMING);
        private final Faults faults = new Faults(stage.cluster(), TIMING);
        private final SecondSite other = new SecondSite(stage.cluster(), faults);

        Sites() {
            stage.await(PATIENCE, "a second site", () -> other.server().isStreaming());
        }

        void moveThere() {
            other.move();
            stage.await(
                    PATIENCE,
                    "writes at the other site",
                    () -> other.server().phase() == Server.Phase.PRIMARY);
            awaitStandbyLeader();
        }

        Optional<Node> standbyLeader() {
            return stage.cluster()
                    .store()
                    .holder()
                    .flatMap(stage.cluster()::find)
                    .filter(node -> node.server().isStreaming())
                    .filter(node -> follows(node.server(), SecondSite.NAME));
        }

        void awaitStandbyLeader() {
            stage.await(
                    PATIENCE,
                    "a standby leader that all others follow",
                    () ->
                            standbyLeader().isPresent()
                                    && stage.cluster().nodes().stream()
                                            .filter(n -> n != standbyLeader().get())
                                            .filter(Node::isDaemonRunning)
                                            .allMatch(
                                                    n ->
                                                            n.server().isStreaming()
                                                                    && follows(
                                                                            n.server(),
                                                                            standbyLeader()
                                                                                    .get()
                                                                                    .name())));
        }
    }

    private static boolean follows(Server server, String name) {
        return server.upstream().map(Upstream::member).filter(name::equals).isPresent();
    }

    @Test
    void writesMoveThereAndBackAndNoneIsLost() {
        Sites sites = new Sites();
        sites.moveThere();
        long there = sites.other.server().timeline().begins();
        sites.stage.pass(20);
        assertThat(sites.stage.cluster().fleet().writers()).isZero();

        sites.other.move();
        sites.stage.await(
                PATIENCE,
                "writes at this site",
                () -> sites.stage.cluster().servingPrimary().isPresent());
        Server back = sites.stage.leader().server();
        assertThat(back.timeline().begins()).isGreaterThan(there);
        assertThat(back.timeline().descendsFrom(sites.other.server().timeline())).isTrue();
        sites.stage.pass(60);
    }

    /** Nobody is left who could tell it: only the store can. */
    @Test
    void whoSleptThroughAMoveThereAndBackFetchesWhatWasWrittenThere() {
        Sites sites = new Sites();
        Node sleeper = sites.stage.standby();
        sites.faults.cutOff(sleeper);
        sites.other.move();
        sites.stage.await(PATIENCE, "a standby leader", () -> sites.standbyLeader().isPresent());
        sites.stage.pass(3);
        sites.other.move();
        sites.stage.cluster().nodes().stream()
                .filter(n -> n != sleeper)
                .forEach(SecondSiteTest::lose);
        sites.stage.pass(10);
        assertThat(sites.other.stage()).isEqualTo(SecondSite.Stage.HERE);
        long written = sites.other.server().position();
        sites.faults.join(sleeper);
        sites.stage.await(PATIENCE, "writes at this site", sleeper.server()::takesWrites);

        assertThat(sleeper.server().timeline().begins()).isGreaterThanOrEqualTo(written);
    }

    /** The lease went to a member that lags while the one that has more was cut off. */
    @Test
    void whenTheOtherSiteIsLostTheMemberThatHasMostIsPromoted() {
        Sites sites = new Sites();
        sites.moveThere();
        sites.stage.await(
                PATIENCE,
                "all members on the timeline of the other site",
                () ->
                        sites.stage.cluster().nodes().stream()
                                .allMatch(node -> node.server().timeline().number() == 2));

        assertThat(walLostWithTheOtherSite(sites)).isZero();
    }

    @Test
    void aStandbyLeaderOnTheOldTimelineGivesWayToAMemberOnTheNewOne() {
        Sites sites = new Sites();
        sites.other.move();
        sites.stage.await(
                PATIENCE, "the demotion", () -> sites.other.stage() == SecondSite.Stage.THERE);
        String holder = sites.stage.cluster().store().holder().orElseThrow();
        for (Node node : sites.stage.cluster().nodes()) {
            node.server().tempo().mute = !node.name().equals(holder);
        }
        sites.awaitStandbyLeader();

        assertThat(walLostWithTheOtherSite(sites)).isZero();
    }

    /** Only the standby leader receives WAL, loses the lease, and then the other site is lost. */
    private static long walLostWithTheOtherSite(Sites sites) {
        Node best = sites.standbyLeader().orElseThrow();
        sites.stage.cluster().nodes().forEach(node -> node.server().tempo().mute = node != best);
        sites.stage.pass(10);
        sites.other.server().crash();
        sites.faults.cutOff(best);
        StoreService store = sites.stage.cluster().store();
        sites.stage.await(
                PATIENCE,
                "another holder",
                () -> store.holder().filter(name -> !name.equals(best.name())).isPresent());
        sites.stage.cluster().nodes().forEach(node -> Faults.heal(node.server().tempo()));
        sites.stage.pass(5);
        sites.faults.join(best);
        sites.stage.pass(30);
        long received = best.server().position();
        sites.other.burn();
        sites.stage.await(
                Duration.ofSeconds(10),
                "writes at this site",
                () -> sites.stage.cluster().servingPrimary().isPresent());

        sites.stage.awaitRules(697);
        return received - sites.stage.leader().server().timeline().begins();
    }

    /**
     * Two members went on beyond the begin of the other site's timeline, further than the limit of
     * lag. They seem to have most, and can fetch nothing.
     */
    @Test
    void whoHasLeftTheOtherSitesTimelineMakesWayForWhoHasFollowedIt() {
        Sites sites = new Sites();
        Stage stage = sites.stage;
        Server site = sites.other.server();
        Node faithful = stage.standby();
        List<Node> astray = stage.cluster().nodes().stream().filter(n -> n != faithful).toList();
        sites.other.end();
        faithful.server().tempo().mute = true;
        stage.pass(1);
        site.tempo().mute = true;
        stage.pass(90);
        astray.forEach(SecondSiteTest::lose);
        Stream.of(faithful.server(), site).forEach(server -> server.tempo().mute = false);
        sites.faults.configure(TIMING.with(SecondSite.SECTION));
        site.promote(0, site::checkpointNow);
        stage.await(PATIENCE, "its timeline", () -> faithful.server().timeline().number() == 2);

        faithful.killDaemon();
        site.stop(StopMode.FAST, () -> {});
        stage.await(PATIENCE, "the end of its writes", () -> !site.isAlive());
        site.configure(true, Optional.empty());
        site.launch(() -> {});
        astray.forEach(Node::startDaemon);
        stage.pass(60);
        faithful.startDaemon();
        stage.pass(5);
        assertThat(stage.cluster().store().holder())
                .isPresent()
                .get()
                .isNotEqualTo(faithful.name());
        sites.faults.configure(TIMING);

        stage.await(PATIENCE, "writes", faithful.server()::takesWrites);
        assertThat(faithful.server().timeline().begins()).isEqualTo(site.position());
        astray.forEach(node -> stage.awaitStandby(node, PATIENCE));
    }

    @Test
    void aStandbyLeaderThatCannotTurnToTheOtherSiteTriesAgain() {
        Sites sites = new Sites();
        sites.moveThere();
        sites.stage.cluster().nodes().forEach(node -> node.server().tempo().fixedUpstream = true);
        lose(sites.standbyLeader().orElseThrow());
        sites.stage.awaitRules(690);
        sites.stage.cluster().nodes().forEach(node -> node.server().tempo().fixedUpstream = false);
        sites.awaitStandbyLeader();
    }

    private static void lose(Node node) {
        node.killDaemon();
        node.server().crash();
    }

    /** Its lease passes on, and whoever takes it follows the other site, too. */
    @Test
    void aStandbyLeaderIsReplacedWithoutAPromotion() {
        Sites sites = new Sites();
        sites.moveThere();
        Node lost = sites.standbyLeader().orElseThrow();
        int timeline = sites.other.server().timeline().number();
        lost.killDaemon();
        lost.server().crash();
        sites.stage.await(
                PATIENCE,
                "another standby leader",
                () -> sites.standbyLeader().filter(node -> node != lost).isPresent());
        sites.awaitStandbyLeader();

        assertThat(sites.standbyLeader().orElseThrow().server().timeline().number())
                .isEqualTo(timeline);
    }

    @Test
    void theLeaseOfAStandbyClusterIsHandedOverWhileRowsArrive() {
        Sites sites = new Sites();
        sites.moveThere();
        Node old = sites.standbyLeader().orElseThrow();
        Node next = sites.stage.cluster().nodes().stream().filter(n -> n != old).findFirst().get();
        sites.faults.request(old, next);
        sites.stage.await(
                Duration.ofSeconds(10),
                "the candidate as standby leader",
                () -> sites.standbyLeader().filter(node -> node == next).isPresent());

        sites.stage.awaitRules(689);
        assertThat(old.server().isAlive()).isTrue();
        sites.awaitStandbyLeader();
        assertThat(sites.stage.cluster().store().text(EntryKind.FAILOVER).orElse("{}"))
                .isEqualTo("{}");
    }

    @Test
    void aStandbyClusterPutsItsHistoryBackIntoAStoreThatHasLostIt() {
        Sites sites = new Sites();
        Node first = sites.stage.leader();
        sites.faults.request(first, sites.stage.standby());
        sites.stage.awaitOtherLeader(first, PATIENCE);
        sites.stage.pass(30);
        sites.moveThere();
        StoreService store = sites.stage.cluster().store();
        String history = store.text(EntryKind.HISTORY).orElseThrow();

        store.wipe();
        sites.stage.pass(30);

        assertThat(store.text(EntryKind.HISTORY)).contains(history);
    }

    @Test
    void aStandbyLeaderGoesOnWithoutTheStore() {
        Sites sites = new Sites();
        sites.moveThere();
        Node leader = sites.standbyLeader().orElseThrow();
        long started = leader.server().startedAt();
        sites.stage.cluster().store().set(StoreService.State.FROZEN);
        sites.stage.pass(90);

        assertThat(leader.server().startedAt()).isEqualTo(started);
        assertThat(leader.server().isStreaming()).isTrue();
    }

    /**
     * The daemon that would stop the primary cannot act: its lease ends, and nobody is promoted.
     */
    @Test
    void aFrozenLeaderDoesNotKeepASiteFromBeingDemoted() {
        Sites sites = new Sites();
        Node frozen = sites.stage.leader();
        frozen.freezeDaemon();
        sites.other.move();
        sites.stage.await(
                Duration.ofSeconds(120),
                "writes at the other site",
                () -> sites.other.server().phase() == Server.Phase.PRIMARY);
        assertThat(sites.stage.cluster().fleet().writers()).isZero();
        frozen.thawDaemon();
        sites.awaitStandbyLeader();
    }

    @Test
    void aNewClusterBeginsAsACopyOfTheOtherSite() {
        Quiet.engine();
        World world = new World(7, 400);
        Cluster cluster =
                new Cluster(world, RealMember.FACTORY, Cluster.Wrapping.NONE, 20_000, false);
        Checks.install(cluster);
        Server other = cluster.fleet().addElsewhere(SecondSite.NAME);
        other.initialize(cluster.fleet().newSystemId());
        other.launch(() -> {});
        for (String name : List.of("a", "b")) {
            cluster.add(name, Tags.NONE, TIMING.with(SecondSite.SECTION).document(false))
                    .startDaemon();
        }
        boolean whole =
                world.runUntil(
                        () ->
                                cluster.nodes().stream().allMatch(n -> n.server().isStreaming())
                                        && cluster.nodes().stream()
                                                .anyMatch(n -> !n.server().standbys().isEmpty()),
                        PATIENCE);

        assertThat(world.violation()).as(() -> String.join("\n", world.traceLines())).isEmpty();
        assertThat(whole).as(() -> String.join("\n", world.traceLines())).isTrue();
        assertThat(cluster.store().systemId()).isEqualTo(other.systemId());
        assertThat(cluster.nodes())
                .extracting(node -> node.server().upstream().orElseThrow().member())
                .contains(SecondSite.NAME, cluster.store().holder().orElseThrow());
        assertThat(cluster.fleet().writers()).isZero();
    }
}
