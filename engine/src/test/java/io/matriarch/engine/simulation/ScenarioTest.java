package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.matriarch.engine.model.Explanation;
import io.matriarch.engine.model.RoleChange;
import io.matriarch.engine.port.MemberControl.Reply;
import io.matriarch.engine.port.MemberControl.RestartOrder;
import io.matriarch.spi.EntryKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** Named scenarios in virtual time. All checks watch each of them. */
class ScenarioTest {
    private static final Timing TIMING = new Timing(30, 10, 10, 300);

    private final Stage stage = new Stage(5, TIMING);
    private final Node old = stage.leader();

    @Test
    void aLeaderCutOffFromTheStoreStopsBeforeItsLeaseCanPassOn() {
        old.storeLink().cutRequests();
        long cut = stage.world().nanos();
        stage.await(
                Duration.ofSeconds(30),
                "the end of writes on " + old.name(),
                () -> !old.server().takesWrites());
        long stopped = stage.world().nanos();
        stage.awaitOtherLeader(old, Duration.ofSeconds(40));

        assertThat(seconds(stopped - cut)).as("seconds until it stopped").isLessThan(30);
        old.storeLink().mend();
        old.storeReconnected();
        stage.awaitStandby(old, Duration.ofSeconds(60));
    }

    @Test
    void aCrashedPrimaryComesBackOnItsTimeline() {
        old.server().crash();
        Duration outage =
                stage.await(
                        Duration.ofSeconds(20),
                        "a primary",
                        () -> stage.cluster().servingPrimary().isPresent());

        assertThat(stage.leader()).isSameAs(old);
        assertThat(old.server().timeline().number()).isEqualTo(1);
        assertThat(outage).isLessThan(Duration.ofSeconds(5));
    }

    /** Its server went down while it could not see the store, and others led meanwhile. */
    @Test
    void aCrashedPrimaryWhoseLeaseRanOutDoesNotGoOnWhereItWas() {
        old.storeLink().cutRequests();
        stage.pass(15);
        old.server().crash();
        stage.awaitOtherLeader(old, Duration.ofSeconds(60));
        stage.pass(20);
        for (Node other : stage.cluster().nodes()) {
            if (other != old) {
                other.killDaemon();
                other.server().crash();
            }
        }
        // Far more than maximum_lag_on_failover.
        stage.cluster().store().put(EntryKind.STATUS, "{\"optime\":1000000000}");
        // The records go; the next renewal of the old one is never far away.
        old.storeLink().refuse();
        stage.pass(45);
        old.storeLink().mend();
        stage.pass(30);

        assertThat(old.server().takesWrites()).isFalse();
        assertThat(stage.cluster().store().text(EntryKind.LEADER)).isEmpty();
    }

    /** What a member tells about the future comes true, and what it wrote down was so. */
    @Test
    void theLossOfALeaderIsForeseenAndWrittenDown() {
        Node next = stage.standby();
        for (Node other : stage.cluster().nodes()) {
            if (other != old && other != next) {
                other.killDaemon();
                other.server().crash();
            }
        }
        CompletableFuture<Explanation> told =
                old.control().orElseThrow().insight().explain().toCompletableFuture();
        stage.pass(5);
        // It is worked out in real time, and the virtual time does not wait for that.
        assertThat(told).succeedsWithin(Duration.ofSeconds(60));
        assertThat(told.join().leader().orElseThrow().name()).isEqualTo(old.name());

        old.killDaemon();
        old.server().crash();
        Duration outage = stage.awaitOtherLeader(old, Duration.ofSeconds(60));
        assertThat(told.join().ifLeaderDies().successors()).containsExactly(next.name());
        assertThat(stage.leader()).isSameAs(next);
        assertThat(outage).isLessThan(told.join().ifLeaderDies().within().plusSeconds(5));

        stage.pass(1);
        List<RoleChange> changes = next.control().orElseThrow().insight().changes();
        RoleChange last = changes.get(changes.size() - 1);
        assertThat(last.to()).isEqualTo(RoleChange.PRIMARY);
        assertThat(last.before()).contains(old.name());
        assertThat(last.outage().orElseThrow().least()).isLessThan(outage.plusSeconds(1));
        assertThat(last.outage().orElseThrow().most()).isGreaterThanOrEqualTo(outage);
    }

    @Test
    void aCrashedPrimaryHandsOverIfTheOperatorPrefersIt() {
        Stage eager = new Stage(6, new Timing(30, 10, 10, 0));
        Node crashed = eager.leader();
        crashed.server().crash();
        Duration outage = eager.awaitOtherLeader(crashed, Duration.ofSeconds(15));

        assertThat(outage).isLessThan(Duration.ofSeconds(5));
        eager.awaitStandby(crashed, Duration.ofSeconds(60));
    }

    @Test
    void aSwitchoverLosesNothingAndIsShort() {
        Node candidate = stage.standby();
        stage.cluster().nodes().forEach(Node::ordered);
        stage.cluster()
                .store()
                .put(
                        EntryKind.FAILOVER,
                        "{\"leader\":\""
                                + old.name()
                                + "\",\"member\":\""
                                + candidate.name()
                                + "\"}");
        stage.await(Duration.ofSeconds(15), "the stop", () -> !old.server().takesWrites());
        Duration outage = stage.awaitOtherLeader(old, Duration.ofSeconds(15));
        long handedOver = old.server().checkpoint();

        assertThat(stage.leader()).isSameAs(candidate);
        assertThat(candidate.server().timeline().begins()).isGreaterThanOrEqualTo(handedOver);
        assertThat(outage).isLessThan(Duration.ofSeconds(5));
        stage.awaitStandby(old, Duration.ofSeconds(30));
        assertThat(stage.cluster().store().text(EntryKind.FAILOVER).orElse("{}")).isEqualTo("{}");
    }

    @Test
    void aFrozenDaemonsPrimaryEndsWithItsLease() {
        old.freezeDaemon();
        stage.awaitOtherLeader(old, Duration.ofSeconds(50));
        stage.pass(5);
        assertThat(stage.helplessOverlap()).isZero();
        assertThat(old.server().isAlive()).isFalse();
        old.thawDaemon();
        stage.awaitStandby(old, Duration.ofSeconds(90));
    }

    @Test
    void withoutAGuardianItIsFencedWhenItThaws() {
        old.guardian().remove();
        old.freezeDaemon();

        stage.pass(120);
        stage.assertOnlyWriter(old);

        stage.hide(old);
        stage.awaitOtherLeader(old, Duration.ofSeconds(80));
        stage.pass(5);
        old.thawDaemon();
        stage.await(Duration.ofSeconds(1), "the fence", () -> !old.server().takesWrites());

        // What a daemon alone cannot prevent, and why a guardian stands beside it.
        assertThat(stage.helplessOverlap()).isPositive();
        stage.cluster().network().mendAll();
        stage.awaitStandby(old, Duration.ofSeconds(90));
    }

    @Test
    void anOutageOfTheStoreStopsThePrimaryAndTheSameOneReturns() {
        stage.cluster().store().set(StoreService.State.FROZEN);
        stage.await(Duration.ofSeconds(30), "the end of writes", () -> !old.server().takesWrites());
        stage.pass(30);
        assertThat(stage.cluster().fleet().writers()).isZero();

        stage.cluster().store().set(StoreService.State.HEALTHY);
        stage.await(
                Duration.ofSeconds(60),
                "a primary",
                () -> stage.cluster().servingPrimary().isPresent());
    }

    @ParameterizedTest
    @EnumSource(
            value = StoreService.State.class,
            names = {"STOPPED", "FROZEN"})
    void readsGoOnWhileTheStoreIsGone(StoreService.State gone) {
        Stage slow = new Stage(1, new Timing(30, 10, 10, 300));
        Node former = slow.leader();
        slow.cluster().store().set(gone);
        slow.await(
                Duration.ofSeconds(40), "the end of writes", () -> !former.server().takesWrites());
        slow.await(
                Duration.ofSeconds(3),
                "a server that answers reads",
                () -> former.server().phase() == Server.Phase.STANDBY);
    }

    @Test
    void aShortOutageOfTheStoreIsNotNoticedByClients() {
        stage.cluster().store().set(StoreService.State.STOPPED);
        stage.pass(8);
        stage.cluster().store().set(StoreService.State.HEALTHY);
        stage.pass(20);

        assertThat(stage.leader()).isSameAs(old);
        assertThat(old.server().timeline().number()).isEqualTo(1);
    }

    @Test
    void aLostMachineIsReplacedWhenItsLeaseEnds() {
        old.killDaemon();
        old.server().crash();
        Duration outage = stage.awaitOtherLeader(old, Duration.ofSeconds(40));

        assertThat(outage).isLessThan(Duration.ofSeconds(35));
        old.startDaemon();
        stage.awaitStandby(old, Duration.ofSeconds(60));
    }

    @Test
    void aDaemonThatEndsHandsItsLeaseOver() {
        old.ordered();
        old.shutDownDaemon();
        Duration outage = stage.awaitOtherLeader(old, Duration.ofSeconds(15));

        assertThat(outage).isLessThan(Duration.ofSeconds(8));
        stage.await(Duration.ofSeconds(10), "its end", () -> old.lane().isEmpty());
        assertThat(old.server().isAlive()).isFalse();
    }

    /** A position that a standby knows of itself may be a loop old: no reason to stand back. */
    @Test
    void aRaceUnderWritesCostsNoNap() {
        List<Duration> outages = new ArrayList<>();
        for (long seed = 100; seed < 120; seed++) {
            Stage busy = new Stage(seed, TIMING);
            Node leaving = busy.leader();
            leaving.ordered();
            leaving.shutDownDaemon();
            busy.await(
                    Duration.ofSeconds(15),
                    "a free lease",
                    () -> busy.cluster().store().text(EntryKind.LEADER).isEmpty());
            outages.add(
                    busy.await(
                            Duration.ofSeconds(5),
                            "a new lease",
                            () -> busy.cluster().store().text(EntryKind.LEADER).isPresent()));
        }
        Collections.sort(outages);
        assertThat(outages.get(outages.size() / 2)).isLessThan(Duration.ofMillis(250));
    }

    @Test
    void inPauseNobodyReplacesAPrimary() {
        stage.cluster().store().put(EntryKind.CONFIG, TIMING.json(true));
        stage.pass(15);
        old.server().crash();
        stage.pass(60);

        assertThat(stage.cluster().fleet().writers()).isZero();
        stage.cluster().store().put(EntryKind.CONFIG, TIMING.json(false));
        stage.await(
                Duration.ofSeconds(30),
                "a primary",
                () -> stage.cluster().servingPrimary().isPresent());
    }

    @Test
    void anOperatorRestartsThePrimaryInPlace() {
        old.ordered();
        CompletableFuture<Reply> reply =
                old.control()
                        .orElseThrow()
                        .restart(RestartOrder.UNCONDITIONAL, Optional.empty())
                        .toCompletableFuture();
        stage.await(Duration.ofSeconds(20), "the reply", reply::isDone);

        assertThat(reply.join().status()).isEqualTo(200);
        assertThat(stage.leader()).isSameAs(old);
        assertThat(old.server().timeline().number()).isEqualTo(1);
    }

    @Test
    void aRestartOfAStoppedFormerPrimaryBringsUpAStandby() {
        old.storeLink().cutRequests();
        stage.awaitOtherLeader(old, Duration.ofSeconds(60));
        old.storeLink().mend();
        old.ordered();
        old.control().orElseThrow().restart(RestartOrder.UNCONDITIONAL, Optional.empty());
        old.storeReconnected();
        stage.awaitStandby(old, Duration.ofSeconds(60));
    }

    @Test
    void aMemberIsReinitialised() {
        Node standby = stage.standby();
        standby.reinitializeOrdered();
        CompletableFuture<Reply> reply =
                standby.control().orElseThrow().reinitialize(false, true).toCompletableFuture();
        stage.await(
                Duration.ofSeconds(10), "an empty directory", () -> !standby.server().hasData());
        stage.awaitStandby(standby, Duration.ofSeconds(30));

        assertThat(reply.join().status()).isEqualTo(200);
    }

    /** Each member has an operator of its own. */
    @Test
    void membersTellWhatTheStoreDeclaresOfItself() {
        Logger terms = (Logger) LoggerFactory.getLogger("io.matriarch.engine.shell.StoreTerms");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        terms.addAppender(lines);
        terms.setLevel(Level.INFO);
        try {
            stage.cluster().store().declares("leases may end early");
            stage.pass(60);
        } finally {
            terms.setLevel(null);
            terms.detachAppender(lines);
        }
        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactlyElementsOf(Collections.nCopies(3, "DCS: leases may end early"));
    }

    @Test
    void aHistoryThatTheStoreLostIsWrittenAgain() {
        String history = historyOfTwoTimelines();
        stage.cluster().store().delete(EntryKind.HISTORY);
        stage.await(
                Duration.ofSeconds(15),
                "the history",
                () -> stage.cluster().store().text(EntryKind.HISTORY).isPresent());

        assertThat(stage.cluster().store().text(EntryKind.HISTORY)).contains(history);
    }

    @Test
    void anIllegibleHistoryFileEmptiesNothing() {
        String history = historyOfTwoTimelines();
        stage.cluster().nodes().forEach(node -> node.server().tempo().illegibleHistory = true);
        Node second = stage.leader();
        second.killDaemon();
        second.server().crash();
        stage.awaitOtherLeader(second, Duration.ofSeconds(40));
        stage.pass(30);

        assertThat(stage.cluster().store().text(EntryKind.HISTORY)).contains(history);
        stage.cluster().nodes().forEach(node -> node.server().tempo().illegibleHistory = false);
        stage.await(
                Duration.ofSeconds(90),
                "both lines",
                () ->
                        stage.cluster()
                                .store()
                                .text(EntryKind.HISTORY)
                                .filter(text -> text.contains("],[2,"))
                                .isPresent());
    }

    private String historyOfTwoTimelines() {
        old.killDaemon();
        old.server().crash();
        stage.awaitOtherLeader(old, Duration.ofSeconds(40));
        old.startDaemon();
        stage.awaitStandby(old, Duration.ofSeconds(60));
        return stage.cluster().store().text(EntryKind.HISTORY).orElseThrow();
    }

    private static double seconds(long nanos) {
        return nanos / 1e9;
    }
}
