package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.FailsafeReport;
import io.matriarch.spi.EntryKind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failsafe mode in virtual time, with the times that leave the least room. */
@Tag("slow")
class FailsafeScenarioTest {
    private static final Timing TIMING =
            new Timing(20, 10, 5, 300).with(Map.of("failsafe_mode", true));

    private final Stage stage = new Stage(11, TIMING);
    private final Node leader = stage.leader();
    private final List<Node> others =
            stage.cluster().nodes().stream().filter(node -> node != leader).toList();

    private void store(StoreService.State state) {
        stage.cluster().store().set(state);
    }

    private void assertWritesFor(int seconds) {
        for (int i = 0; i < seconds * 10; i++) {
            stage.pass(0.1);
            assertThat(leader.server().takesWrites())
                    .as(() -> String.join("\n", stage.world().traceLines()))
                    .isTrue();
        }
    }

    private static FailsafeReport told(Node node) {
        return node.control().orElseThrow().report().failsafe();
    }

    @Test
    void aStoreThatIsGoneForTenMinutesEndsNoWrites() {
        store(StoreService.State.FROZEN);
        assertWritesFor(300);
        assertThat(told(leader))
                .isEqualTo(
                        new FailsafeReport(
                                true,
                                true,
                                leader.name()
                                        + " stays the leader without the DCS, acknowledged by all members: "
                                        + others.get(0).name()
                                        + ", "
                                        + others.get(1).name()));
        assertThat(told(others.get(0)).active()).isTrue();
        store(StoreService.State.STOPPED);
        assertWritesFor(300);
        store(StoreService.State.HEALTHY);
        assertWritesFor(60);
        assertThat(stage.leader()).isSameAs(leader);
        assertThat(leader.server().timeline().number()).isEqualTo(1);
        assertThat(told(leader).active()).isFalse();
    }

    /** Its word is kept by whoever comes after the daemon that gave it. */
    @Test
    void aLeaderThatIsCutOffFromTheStoreAloneGoesOnWhileAllRestart() {
        leader.storeLink().cutRequests();
        assertWritesFor(30);
        for (int i = 0; i < 6; i++) {
            Node node = others.get(i % 2);
            node.killDaemon();
            stage.pass(0.5);
            node.startDaemon();
            assertWritesFor(15);
        }
        leader.killDaemon();
        stage.pass(1);
        leader.startDaemon();
        assertWritesFor(60);
        assertThat(stage.cluster().store().text(EntryKind.LEADER)).isEmpty();
        leader.storeLink().mend();
        leader.storeReconnected();
        assertWritesFor(30);
        assertThat(stage.leader()).isSameAs(leader);
    }

    /** It has seen no member's record, and knows of the others only by whom it asks. */
    @Test
    void aDaemonThatHasReadNothingStopsAsSoonWhenNobodyHearsOfItsRows() {
        store(StoreService.State.STOPPED);
        assertWritesFor(30);
        leader.killDaemon();
        stage.pass(1);
        leader.startDaemon();
        assertWritesFor(60);
        others.forEach(other -> stage.cluster().network().cutBoth(leader.name(), other.name()));
        stage.awaitRules(108);
    }

    /** It hears nothing of the store, which hears it. */
    @Test
    void aDaemonThatHasReadNothingLeavesTheKeyAsItIs() {
        String named = stage.cluster().store().text(EntryKind.FAILSAFE).orElseThrow();
        leader.storeLink().cutReplies();
        leader.killDaemon();
        stage.pass(1);
        leader.startDaemon();
        assertWritesFor(60);
        assertThat(stage.cluster().store().text(EntryKind.FAILSAFE)).contains(named);
    }

    @Test
    void writesEndIfOneMemberIsCutOffAndReturnWithTheStore() {
        store(StoreService.State.FROZEN);
        assertWritesFor(60);
        stage.cluster().network().cutBoth(leader.name(), others.get(0).name());
        Duration went =
                stage.await(
                        Duration.ofSeconds(20),
                        "the end of writes",
                        () -> !leader.server().takesWrites());
        assertThat(went).isGreaterThan(Duration.ofSeconds(8));
        store(StoreService.State.HEALTHY);
        // A script may refuse the first promotion.
        stage.await(
                Duration.ofSeconds(60),
                "writes",
                () -> stage.cluster().servingPrimary().isPresent());
    }

    /** A question that runs out just after the next round has begun must not cost that round. */
    @ParameterizedTest
    @ValueSource(ints = {4, 5, 6, 7})
    void aSilentMemberIsAskedEveryTwoSeconds(int silentSeconds) {
        leader.haveQuickNetwork();
        store(StoreService.State.FROZEN);
        assertWritesFor(30);
        stage.cluster().network().cutBoth(leader.name(), others.get(0).name());
        assertWritesFor(silentSeconds);
        assertThat(told(leader).sentence()).contains("does not respond");
        stage.cluster().network().mendAll();

        stage.await(
                Duration.ofMillis(2_500),
                "its word",
                () -> !told(leader).sentence().contains("does not respond"));
    }

    @Test
    void theModeHoldsAsSoonAsTheLeaderHasReadItsNameInTheKey() {
        StoreService store = stage.cluster().store();
        store.put(EntryKind.CONFIG, TIMING.without("failsafe_mode").json(false));
        stage.pass(15);
        store.delete(EntryKind.FAILSAFE);
        stage.pass(15);
        store.put(EntryKind.CONFIG, TIMING.json(false));
        stage.await(Duration.ofSeconds(15), "the key", () -> !store.failsafe().isEmpty());
        stage.pass(1.5);
        store(StoreService.State.FROZEN);

        assertWritesFor(60);
    }

    @Test
    void writesReturnWithTheMemberThatWasCutOff() {
        store(StoreService.State.FROZEN);
        assertWritesFor(60);
        stage.cluster().network().cutBoth(leader.name(), others.get(0).name());
        stage.pass(60);
        assertThat(leader.server().takesWrites()).isFalse();
        stage.cluster().network().mendAll();
        stage.await(Duration.ofSeconds(10), "writes", () -> leader.server().takesWrites());
        assertWritesFor(60);
        store(StoreService.State.HEALTHY);
        assertWritesFor(60);
        assertThat(stage.leader()).isSameAs(leader);
        stage.awaitStandby(others.get(0), Duration.ofSeconds(30));
    }

    /** Without the store nobody can be named whom its commits would wait for. */
    @Test
    void whereCommitsWaitForStandbysWritesReturnWithTheStoreOnly() {
        Timing synchronous = TIMING.with(Map.of("synchronous_mode", true));
        stage.cluster().store().put(EntryKind.CONFIG, synchronous.json(false));
        stage.pass(30);
        assertThat(leader.server().commits().names().count()).isOne();
        store(StoreService.State.FROZEN);
        assertWritesFor(60);
        stage.cluster().network().cutBoth(leader.name(), others.get(0).name());
        stage.pass(60);
        stage.cluster().network().mendAll();
        for (int i = 0; i < 60; i++) {
            stage.pass(0.5);
            assertThat(leader.server().takesWrites()).isFalse();
        }
        store(StoreService.State.HEALTHY);
        stage.await(
                Duration.ofSeconds(60),
                "writes",
                () -> stage.cluster().servingPrimary().isPresent());
        stage.pass(30);
        assertThat(stage.leader().server().commits().names().count()).isOne();
    }

    @Test
    void slotsGoOnAdvancingWithoutTheStore() {
        store(StoreService.State.STOPPED);
        assertWritesFor(40);
        long before = leader.server().position();
        assertWritesFor(10);
        for (Node node : stage.cluster().nodes()) {
            assertThat(node.server().slotTargets().get(others.get(0).name()).bytes())
                    .as(node.name())
                    .isGreaterThan(before);
        }
    }

    /** The sync key still names it, so it may lead next. */
    @Test
    void commitsGoOnWaitingForASilentStandbyUntilTheStoreIsBack() {
        Timing synchronous = TIMING.with(Map.of("synchronous_mode", true));
        stage.cluster().store().put(EntryKind.CONFIG, synchronous.json(false));
        stage.pass(30);
        String name = leader.server().commits().names().names().iterator().next();
        Server awaited = stage.cluster().find(name).orElseThrow().server();
        store(StoreService.State.STOPPED);
        awaited.tempo().mute = true;
        assertWritesFor(60);
        assertThat(leader.server().acknowledged()).isEqualTo(awaited.position());
        store(StoreService.State.HEALTHY);
        assertWritesFor(30);
        assertThat(leader.server().acknowledged()).isGreaterThan(awaited.position());
    }

    /** It has left the key while it could not reach the store, and went on receiving. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nobodyWaitsForAMemberThatHasMoreAndMayNotLead(boolean silent) {
        Node unnamed = others.get(0);
        unnamed.storeLink().cutRequests();
        stage.pass(50);
        assertThat(stage.cluster().store().failsafe()).doesNotContain(unnamed.name());
        others.get(1).server().tempo().laggingReplication = true;
        stage.pass(3);
        leader.killDaemon();
        leader.server().crash();
        unnamed.storeLink().mend();
        if (silent) {
            stage.cluster().network().cutBoth(unnamed.name(), others.get(1).name());
        }
        stage.awaitOtherLeader(leader, Duration.ofSeconds(35));
        assertThat(stage.leader()).isSameAs(others.get(1));
    }

    /** It cannot read that itself. */
    @Test
    void writesEndWhereTheOthersKnowThatTheClusterFollowsAnotherSite() {
        leader.storeLink().cutRequests();
        assertWritesFor(60);
        String follows = TIMING.with(SecondSite.SECTION).json(false);
        stage.cluster().store().put(EntryKind.CONFIG, follows);
        stage.await(
                Duration.ofSeconds(25), "the end of writes", () -> !leader.server().takesWrites());
        stage.pass(60);
        assertThat(stage.cluster().fleet().writers()).isZero();
    }

    /** Its former leader has no part in what was written since. */
    @Test
    void whoeverLedBeforeDoesNotReturnAfterAnother() {
        leader.storeLink().cutRequests();
        stage.pass(30);
        stage.cluster().network().cutBoth(leader.name(), others.get(0).name());
        stage.cluster().network().cutBoth(leader.name(), others.get(1).name());
        stage.awaitOtherLeader(leader, Duration.ofSeconds(90));
        stage.pass(20);
        store(StoreService.State.STOPPED);
        stage.pass(5);
        stage.cluster().network().mendAll();
        stage.pass(120);
        assertThat(leader.server().takesWrites()).isFalse();
    }

    /** Whoever leads when this site takes writes again may be needed at once. */
    @Test
    void theKeyNamesWhoJoinsAClusterThatFollowsAnotherSite() {
        SecondSite site = new SecondSite(stage.cluster(), new Faults(stage.cluster(), TIMING));
        Duration patience = Duration.ofSeconds(60);
        stage.await(patience, "another site", () -> site.server().isStreaming());
        site.move();
        stage.await(
                patience,
                "writes at the other site",
                () -> site.server().phase() == Server.Phase.PRIMARY);
        Node joining =
                stage.cluster()
                        .add("d", io.matriarch.engine.model.Tags.NONE, TIMING.document(false));
        joining.server().copyFrom(others.get(0).server());
        joining.startDaemon();
        stage.await(patience, "d", () -> stage.cluster().store().failsafe().contains("d"));
    }

    /** It has asked all whom the key may name by then, or it stops. */
    @Test
    void aMemberThatJoinsMeanwhileDoesNotTakeOver() {
        leader.storeLink().cutRequests();
        Node joining =
                stage.cluster()
                        .add("d", io.matriarch.engine.model.Tags.NONE, TIMING.document(false));
        joining.server().copyFrom(others.get(0).server());
        joining.server().configure(true, java.util.Optional.of(Script.upstream(leader.name())));
        joining.startDaemon();
        stage.cluster().network().cutBoth(leader.name(), joining.name());
        assertWritesFor(120);
        assertThat(stage.cluster().store().text(EntryKind.LEADER)).isEmpty();
        assertThat(told(joining).sentence()).isEqualTo("the /failsafe key does not list d yet");
    }
}
