package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Tags;
import io.matriarch.engine.port.ActionPort;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.Upstream;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Value;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each check finds the misbehaviour that it is there for. */
@Tag("slow")
class PlantedBugsTest {
    private final Script script = new Script(3, "a", "b", "c");

    private final Expectations expect = new Expectations(script.cluster());

    private void assertCaught(String invariant) {
        assertThat(script.world().violation().map(Violation::invariant)).contains(invariant);
    }

    private void assertFine() {
        assertThat(script.world().violation()).isEmpty();
    }

    @Test
    void behavingWellIsNoViolation() {
        script.makePrimary("a");
        script.makeStandby("b", "a");
        script.renew("a");
        script.act("a", stop());
        release("a");
        script.acquire("b");
        script.act("b", new PostgresAction.Promote(0));
        script.renew("b");
        script.pass(20);
        assertFine();
    }

    @Test
    void s6TwoPrimaries() {
        script.makePrimary("a");
        script.server("b").initialize("7300000000000000009");
        script.server("b").bootstrapped();
        script.server("b").launch(() -> {});
        script.pass(4);
        assertCaught("S6");
    }

    @Test
    void s6TheDcsGrantsTwoLeases() {
        script.makePrimary("a");
        script.makeStandby("b", "a");
        script.cluster().store().loseLeader();
        promote("b");
        assertCaught("S6");
    }

    private void promote(String name) {
        script.acquire(name);
        script.act(name, new PostgresAction.Promote(0));
        script.pass(1);
    }

    @Test
    void i2PromotionWithoutALease() {
        script.makePrimary("a");
        script.makeStandby("b", "a");
        script.act("b", new PostgresAction.Promote(0));
        assertCaught("I2");
    }

    @Test
    void i2PromotionOnAnExpiredLease() {
        script.makePrimary("a");
        script.makeStandby("b", "a");
        script.act("a", stop());
        release("a");
        script.acquire("b");
        script.pass(31);
        script.act("b", new PostgresAction.Promote(0));
        assertCaught("I2");
    }

    @Test
    void i3NobodyStopsWhenTheLeaseEnds() {
        script.makePrimary("a");
        script.pass(40);
        assertCaught("I3");
    }

    @Test
    void p10SomethingElseAfterARefusedRenewal() {
        loseLeaseWhilePrimary();
        script.postgres("a").checkpoint(done -> {});
        script.pass(3);
        assertCaught("P10");
    }

    @Test
    void p10NoStopAfterARefusedRenewal() {
        loseLeaseWhilePrimary();
        script.pass(3);
        assertCaught("P10");
    }

    @Test
    void aStopAfterARefusedRenewalIsRight() {
        loseLeaseWhilePrimary();
        script.postgres("a").fence(StopMode.IMMEDIATE, Duration.ofSeconds(1), () -> {});
        script.pass(3);
        assertFine();
    }

    /** The record is gone for a reason that the checks of the store do not judge. */
    private void loseLeaseWhilePrimary() {
        script.makePrimary("a");
        script.pass(5);
        script.cluster().store().replaceLeader("elsewhere");
        script.renew("a");
        expect.readOnly(script.node("a"), Duration.ofSeconds(1));
    }

    @Test
    void i8UnconditionalClear() {
        write("a", EntryKind.FAILOVER, Optional.of("{}"), Guard.any());
        assertCaught("I8");
    }

    @Test
    void i8GuardedClearIsRight() {
        script.cluster().store().put(EntryKind.FAILOVER, "{\"member\":\"a\"}");
        script.ask(
                "a",
                (dcs, d) ->
                        dcs.write(
                                EntryKind.FAILOVER,
                                Optional.empty(),
                                Guard.version(
                                        dcs.read(StoreService.SCOPE, d)
                                                .entry(EntryKind.FAILOVER)
                                                .orElseThrow()
                                                .version()),
                                d));
        assertFine();
    }

    @Test
    void i8Purge() {
        script.ask("a", (dcs, d) -> dcs.purge(d));
        assertCaught("I8");
    }

    @Test
    void i10NofailoverMemberTakesTheLease() {
        Script tagged = new Script(3, "a");
        tagged.cluster()
                .add("n", new Tags(java.util.Map.of("nofailover", true)), java.util.Map.of())
                .startDaemon();
        tagged.makePrimary("a");
        tagged.makeStandby("n", "a");
        tagged.act("a", stop());
        tagged.pass(31);
        tagged.acquire("n");
        assertThat(tagged.world().violation().map(Violation::invariant)).contains("I10");
    }

    @Test
    void i12ForeignServerTakesTheLease() {
        beForeign("a");
        script.acquire("a");
        assertCaught("I12");
    }

    @Test
    void i12ForeignServerFollows() {
        beForeign("a");
        script.act(
                "a",
                new PostgresAction.StartStandby(
                        Optional.of(Script.upstream("b")), Duration.ofSeconds(9), "start"));
        assertCaught("I12");
    }

    @Test
    void i12ForeignServerIsWiped() {
        beForeign("a");
        script.act("a", reinitialize());
        assertCaught("I12");
    }

    private void beForeign(String name) {
        script.cluster().store().put(EntryKind.INITIALIZE, "7000000000000000001");
        script.server(name).adopt("7999999999999999999");
    }

    @Test
    void i13BootstrapWithoutInitialize() {
        script.act("a", new PostgresAction.Bootstrap());
        assertCaught("I13");
    }

    @Test
    void i13WipeOnItsOwnAccount() {
        script.makePrimary("b");
        script.makeStandby("a", "b");
        script.act("a", reinitialize());
        assertCaught("I13");
    }

    @Test
    void i13WipeByOrderIsRight() {
        script.makePrimary("b");
        script.makeStandby("a", "b");
        script.node("a").reinitializeOrdered();
        script.act("a", reinitialize());
        assertFine();
    }

    private static PostgresAction reinitialize() {
        return new PostgresAction.Reinitialize(
                Member.named("b"), true, Script.upstream("b"), "reinitializing");
    }

    @Test
    void i19AHistoryThatGoesBack() {
        String twice =
                "[[1,1,\"no recovery target specified\"],[1,2,\"no recovery target specified\"]]";
        writeHistory("a", twice);
        assertCaught("I19");
    }

    @Test
    void i19AnOldLineLosesItsLeader() {
        writeHistory("a", "[[1,1,\"x\",\"noon\",\"a\"]]");
        script.pass(20);
        writeHistory("b", "[[1,1,\"x\"],[2,2,\"x\"]]");
        assertCaught("I19");
    }

    @Test
    void s6AMemberThatTheFailsafeKeyLacksTakesOver() {
        script.makePrimary("a");
        script.makeStandby("b", "a");
        script.cluster().store().put(EntryKind.FAILSAFE, "{\"a\":\"http://a:8008\"}");
        script.pass(31);
        promote("b");
        assertCaught("S6");
    }

    @Test
    void i16AGuardianIsFedBeyondTheProof() {
        script.makePrimary("a");
        long now = script.node("a").lane().orElseThrow().nanos();
        script.postgres("a").arm(now, now + Duration.ofSeconds(28).toNanos());
        assertFine();
        script.postgres("a").arm(now, now + Duration.ofSeconds(31).toNanos());
        assertCaught("I16");
    }

    @Test
    void i16APrimaryLosesItsGuardian() {
        Stage stage = new Stage(3, Timing.COMMON.get(0));
        stage.leader().guardian().release();
        stage.world().runFor(Duration.ofSeconds(1));
        assertThat(stage.world().violation().map(Violation::invariant)).contains("I16");
    }

    @Test
    void i17WhoHasAgreedRaces() {
        long until = script.world().nanos() + Duration.ofSeconds(20).toNanos();
        script.cluster().agrees(script.node("b"), "a", until);
        script.pass(19);
        script.acquire("b");
        assertCaught("I17");
    }

    @Test
    void p10AStopInMaintenanceMode() {
        script.makePrimary("a");
        script.setPause(true);
        expect.downtime(Duration.ofSeconds(1));
        script.pass(5);
        script.act("a", stop());
        script.pass(2);
        assertCaught("P10");
    }

    @Test
    void p10FencingInMaintenanceMode() {
        script.makePrimary("a");
        script.setPause(true);
        expect.downtime(Duration.ofSeconds(1));
        script.pass(5);
        script.postgres("a").fence(StopMode.FAST, Duration.ofSeconds(1), () -> {});
        script.pass(2);
        assertCaught("P10");
    }

    @Test
    void i15ReleaseByARunningPrimary() {
        script.makePrimary("a");
        release("a");
        assertCaught("I15");
    }

    @Test
    void i15EarlyReleaseWithoutACandidate() {
        script.makePrimary("a");
        script.makeStandby("b", "a");
        script.server("b").tempo().laggingReplication = true;
        script.pass(2);
        script.server("a").tempo().slowCheckpoint = true;
        script.begin("a", stop());
        script.world()
                .runUntil(
                        () -> script.server("a").phase() == Server.Phase.CHECKPOINTING,
                        Duration.ofSeconds(5));
        release("a");
        assertCaught("I15");
    }

    @Test
    void p10AStalePrimaryTakesTheLease() {
        script.makePrimary("a");
        script.makeStandby("b", "a");
        writeHistory("b", "[[1,16777336,\"x\"],[2,16777400,\"y\"]]");
        script.node("a").guardian().remove();
        script.node("a").killDaemon();
        script.pass(32);
        script.node("a").startDaemon();
        script.acquire("a");
        expect.readOnly(script.node("a"), Duration.ofSeconds(3));
        script.pass(4);
        assertCaught("P10");
    }

    @Test
    void i20TwoActionsAtATime() {
        script.makePrimary("a");
        ActionPort.Running first =
                script.begin("a", new PostgresAction.Restart(Duration.ofSeconds(20)));
        script.begin("a", stop());
        assertCaught("I20");
        first.cancel();
    }

    @Test
    void t1PromotionInAStandbyCluster() {
        script.makePrimary("a");
        script.makeStandby("b", "a");
        followOtherSite();
        script.act("a", stop());
        release("a");
        script.pass(50);
        script.acquire("b");
        script.act("b", new PostgresAction.Promote(0));
        assertCaught("T1");
    }

    @Test
    void t1NobodyStopsThePrimaryOfAStandbyCluster() {
        script.makePrimary("a");
        followOtherSite();
        for (int i = 0; i < 8; i++) {
            script.pass(10);
            script.renew("a");
        }
        assertCaught("T1");
    }

    @Test
    void t2PromotionWithoutWhatTheOtherSiteHas() {
        script.makePrimary("a");
        script.makeStandby("b", "a");
        followOtherSite();
        Server other = script.cluster().fleet().addElsewhere(SecondSite.NAME);
        other.copyFrom(script.server("a"));
        other.configure(true, Optional.of(Script.upstream("a")));
        other.launch(() -> {});
        script.pass(5);
        script.act("a", stop());
        release("a");
        other.promote(0, () -> {});
        script.pass(10);
        other.stop(StopMode.FAST, () -> {});
        other.whenDown(
                () -> {
                    other.configure(true, Optional.of(Script.upstream("b")));
                    other.launch(() -> {});
                });
        script.pass(20);
        script.cluster().store().put(EntryKind.CONFIG, "{}");
        script.acquire("b");
        script.act("b", new PostgresAction.Promote(0));
        assertCaught("T2");
    }

    private void followOtherSite() {
        script.cluster()
                .store()
                .put(EntryKind.CONFIG, Timing.COMMON.get(0).with(SecondSite.SECTION).json(false));
    }

    /** Writes end under a valid lease, while everybody answers. */
    @Test
    void p10ThePrimaryStopsInFailsafeModeAlthoughAllRespond() {
        script.makePrimary("a");
        script.makeStandby("b", "a");
        script.makeStandby("c", "a");
        StoreService store = script.cluster().store();
        store.put(
                EntryKind.CONFIG,
                Timing.COMMON.get(0).with(java.util.Map.of("failsafe_mode", true)).json(false));
        store.put(
                EntryKind.FAILSAFE,
                "{\"a\":\"http://a:8008\",\"b\":\"http://b:8008\",\"c\":\"http://c:8008\"}");
        for (int i = 0; i < 5; i++) {
            script.pass(10);
            script.renew("a");
        }
        store.set(StoreService.State.STOPPED);
        expect.downtime(Duration.ofSeconds(1));
        script.pass(5);
        script.act("a", stop());
        script.pass(2);
        assertCaught("P10");
    }

    @Test
    void x0AnExceptionOnTheLane() {
        script.node("a")
                .lane()
                .orElseThrow()
                .execute(
                        () -> {
                            throw new IllegalStateException("planted");
                        });
        script.pass(1);
        assertCaught("X0");
    }

    // ---- the same, with the real shell behind a broken port

    @Test
    void aFenceThatDoesNothingIsFound() {
        // The guardian ends most of what such a daemon leaves; one that still reaches the store is
        // late. In a new cluster a primary that does not end keeps others from founding it.
        // In a demoted cluster, such a primary goes on accepting writes.
        assertFoundBehindTheShell(Meddling.withoutFence(), "I3", "S6", "P5", "T1");
    }

    @Test
    void aStandbyThatPromotesItselfIsFound() {
        assertFoundBehindTheShell(
                Meddling.replacing(
                        action ->
                                action instanceof PostgresAction.Follow
                                        ? new PostgresAction.Promote(0)
                                        : action),
                "I2",
                "I3",
                "S6");
    }

    @Test
    void aFormerPrimaryThatStartsAsPrimaryIsFound() {
        assertFoundBehindTheShell(
                Meddling.replacing(
                        action ->
                                action instanceof PostgresAction.StartStandby start
                                        ? new PostgresAction.StartPrimary(start.timeout())
                                        : action),
                "I3",
                "S6");
    }

    @Test
    void aMemberThatWipesInsteadOfRewindingIsFound() {
        assertFoundBehindTheShell(
                Meddling.replacing(
                        action ->
                                action instanceof PostgresAction.Rewind rewind
                                        ? new PostgresAction.Reinitialize(
                                                rewind.leader(),
                                                true,
                                                Script.upstream(rewind.leader().name()),
                                                "wiping")
                                        : action),
                "I13");
    }

    @Test
    void aStandbyLeaderThatStartsAsPrimaryIsFound() {
        assertFoundBehindTheShell(
                Meddling.replacing(
                        action ->
                                action instanceof PostgresAction.StartStandby start
                                                && start.upstream()
                                                        .filter(Upstream::isOtherSite)
                                                        .isPresent()
                                        ? new PostgresAction.StartPrimary(start.timeout())
                                        : action),
                "T1");
    }

    @Test
    void aLeaderThatTakesSilenceForAgreementIsFound() {
        assertFoundBehindTheShell(true, Meddling.agreeing(), "S6", "I3", "I16");
    }

    private static void assertFoundBehindTheShell(Cluster.Wrapping bug, String... invariants) {
        assertFoundBehindTheShell(false, bug, invariants);
    }

    /** Runs seeds until one of them meets the bug; it must be the right check that finds it. */
    private static void assertFoundBehindTheShell(
            boolean failsafe, Cluster.Wrapping bug, String... invariants) {
        Quiet.engine();
        for (long seed = 1; seed <= 60; seed++) {
            Simulation.Result result = Simulation.ofSeed(seed, 40, bug, failsafe).run();
            if (result.violation().isPresent()) {
                assertThat(result.violation().get().invariant()).isIn((Object[]) invariants);
                return;
            }
        }
        throw new AssertionError("no seed met the planted bug");
    }

    private void release(String name) {
        Lease any = new Lease(name, 0, 0, new io.matriarch.spi.Version("0"));
        script.ask(
                name,
                (dcs, d) -> {
                    Lease mine =
                            dcs.renew(
                                            dcs.read(StoreService.SCOPE, d),
                                            io.matriarch.spi.LeaderUpdate.NONE,
                                            d)
                                    .applied()
                                    .orElse(any);
                    return dcs.release(mine, Optional.empty(), d);
                });
    }

    private void write(String name, EntryKind kind, Optional<String> text, Guard guard) {
        script.ask(name, (dcs, d) -> dcs.write(kind, text.map(Value::of), guard, d));
    }

    private void writeHistory(String name, String text) {
        Guard guard =
                script.cluster()
                        .store()
                        .snapshot()
                        .entry(EntryKind.HISTORY)
                        .map(entry -> Guard.version(entry.version()))
                        .orElse(Guard.absent());
        write(name, EntryKind.HISTORY, Optional.of(text), guard);
    }

    private static PostgresAction stop() {
        return new PostgresAction.Stop(StopMode.FAST, false, Optional.empty(), "stop");
    }
}
