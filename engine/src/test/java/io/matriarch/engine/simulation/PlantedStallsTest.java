package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.spi.EntryKind;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each liveness check finds a cluster that makes no progress. */
@Tag("slow")
class PlantedStallsTest {
    private static final Timing TIMING = new Timing(20, 2, 3, 300);

    @Test
    void p1NoMemberIsEverPromoted() {
        assertThat(violationsWithout(PostgresAction.Promote.class).filter("P1"::equals).findFirst())
                .isPresent();
    }

    @Test
    void p2AStandbyCannotFollowTheLeader() {
        Stage stage = new Stage(1, TIMING);
        stage.standby().server().tempo().fixedUpstream = true;
        stage.standby().server().configure(true, Optional.empty());
        stage.pass(30);
        new Aftermath(stage.cluster(), stage.checks().verdicts()).check();

        assertCaught(stage.world(), "P2");
    }

    @Test
    void p2AStandbyStaysOnAnotherBranch() {
        Script script = primaryAndStandby();
        script.server("b").promote(0, script.server("b")::crash);
        script.pass(2);
        new Aftermath(script.cluster(), script.checks().verdicts()).check();

        assertCaught(script.world(), "P2");
    }

    @Test
    void p10AStoppedPrimaryKeepsItsLease() {
        Script script = primaryAndStandby();
        script.act("a", new PostgresAction.Stop(StopMode.FAST, false, Optional.empty(), "stop"));
        new Expectations(script.cluster()).primary(script.node("b"), Duration.ofSeconds(60));
        for (int i = 0; i < 10; i++) {
            script.renew("a");
            script.pass(10);
        }

        assertCaught(script.world(), "P10");
    }

    @Test
    void p4ARequestIsIgnored() {
        Script script = primaryAndStandby();
        script.cluster().store().put(EntryKind.FAILOVER, "{\"leader\":\"a\"}");
        new Aftermath(script.cluster(), script.checks().verdicts()).check();

        assertCaught(script.world(), "P4");
    }

    @Test
    void p5NoBootstrapSucceeds() {
        assertThat(
                        violationsWithout(PostgresAction.Bootstrap.class)
                                .filter("P5"::equals)
                                .findFirst())
                .isPresent();
    }

    @Test
    void p7AMemberPollsTheDcsInABusyLoop() {
        Script script = new Script(3, "a");
        for (int i = 0; i < 100; i++) {
            script.renew("a"); // a read and a renewal
        }

        assertCaught(script.world(), "P7");
    }

    @Test
    void p8ThePrimaryStopsWithoutAFault() {
        Script script = primaryAndStandby();
        script.begin("a", new PostgresAction.Stop(StopMode.FAST, true, Optional.empty(), "stop"));
        new Aftermath(script.cluster(), script.checks().verdicts()).check();

        assertCaught(script.world(), "P8");
    }

    @Test
    void p9NoStandbyReplacesADeadPrimary() {
        Script script = primaryAndStandby();
        new LivenessCheck(script.cluster(), script.checks().verdicts(), TIMING).losePrimary();

        assertCaught(script.world(), "P9");
    }

    @Test
    void p9AcceptsAFailover() {
        Stage stage = new Stage(1, TIMING);
        new LivenessCheck(stage.cluster(), stage.checks().verdicts(), TIMING).losePrimary();

        assertThat(stage.world().violation()).isEmpty();
        assertThat(stage.leader().isLost()).isFalse();
    }

    private static Script primaryAndStandby() {
        Script script = new Script(3, "a", "b");
        script.makePrimary("a");
        script.makeStandby("b", "a");
        script.pass(3);
        script.renew("a");
        return script;
    }

    /** Runs seeds lazily, with members in which every action of this kind fails. */
    private static Stream<String> violationsWithout(Class<? extends PostgresAction> kind) {
        Quiet.engine();
        Cluster.Wrapping bug =
                Meddling.replacing(
                        action ->
                                kind.isInstance(action)
                                        ? new PostgresAction.CrashRecovery()
                                        : action);
        return LongStream.rangeClosed(1, 40)
                .mapToObj(seed -> Simulation.ofSeed(seed, 1, bug).run())
                .flatMap(result -> result.violation().stream())
                .map(Violation::invariant);
    }

    private static void assertCaught(World world, String check) {
        assertThat(world.violation().map(Violation::invariant)).contains(check);
    }
}
