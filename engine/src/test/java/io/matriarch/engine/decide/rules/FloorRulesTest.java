package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Situations.member;
import static io.matriarch.engine.model.SampleTerms.floor;
import static io.matriarch.engine.model.SampleTerms.sync;
import static io.matriarch.engine.model.SampleTerms.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.matriarch.engine.decide.loop.Observations;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.Floor;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * How a leader measures and publishes its floor and its final position, and who is stopped by it.
 */
class FloorRulesTest {
    private static final List<String> BOTH = List.of("b", "c");

    private static Situations synchronous() {
        return member().configured("synchronous_mode", true).published("a", 0, "b");
    }

    private static Situations leader() {
        return synchronous().primary().ledBy("a").leaseProvenBefore(Duration.ZERO);
    }

    private static Optional<Long> published(Situation s) {
        return Floors.published(s).map(it -> it.position().end().bytes());
    }

    static Stream<Arguments> measured() {
        return Stream.of(
                arguments(
                        "one standby",
                        leader().awaiting(StandbyNames.all(List.of("b")), "b", 900, "c", 950),
                        900),
                arguments(
                        "the slower of two",
                        leader().awaiting(StandbyNames.all(BOTH), "b", 900, "c", 950),
                        900),
                arguments(
                        "any one of two",
                        leader().awaiting(StandbyNames.any(1, BOTH), "b", 900, "c", 950),
                        950),
                arguments(
                        "one of two is gone",
                        leader().awaiting(StandbyNames.all(BOTH), "b", 900),
                        0),
                arguments(
                        "commits do not wait", leader().awaiting(StandbyNames.OFF, "b", 900), 1000),
                arguments(
                        "commits are blocked",
                        leader().awaiting(StandbyNames.nobody(false), "b", 900),
                        0),
                arguments(
                        "the standby was observed after the primary",
                        leader().awaiting(StandbyNames.all(List.of("b")), "b", 1008),
                        1000),
                arguments(
                        "a page boundary",
                        leader().local(Situations.running(false, 1, 9000))
                                .awaiting(StandbyNames.all(List.of("b")), "b", 8192),
                        0));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("measured")
    void theFloorIsWhatEnoughStandbysHaveFlushed(String why, Situations leader, long expected) {
        assertThat(published(leader.now())).contains(expected);
    }

    @Test
    void thePositionOfAListedStandbyStaysWhileItIsGoneOrSetBack() {
        StandbyNames any = StandbyNames.any(1, BOTH);
        Situations leader = leader().published("a", 1, "b", "c").awaiting(any, "b", 900, "c", 950);
        leader.floor(Floors.published(leader.now()).orElseThrow());

        assertThat(flushed(leader.awaiting(any, "c", 990)))
                .isEqualTo(Map.of("a", 990L, "b", 900L, "c", 990L));
        assertThat(flushed(leader.awaiting(any, "b", 100, "c", 990))).containsEntry("b", 900L);
    }

    @Test
    void aStandbyThatIsListedWhileItLagsKeepsItsOwnPosition() {
        Situations leader = leader().awaiting(StandbyNames.any(1, List.of("b")), "b", 900);
        leader.floor(Floors.published(leader.now()).orElseThrow());
        leader.published("a", 1, "b", "c").awaiting(StandbyNames.any(1, BOTH), "b", 950, "c", 100);

        assertThat(flushed(leader)).containsEntry("c", 100L);
        assertThat(Floors.published(leader.now()).map(Floor::listed)).contains(new Lsn(100));
    }

    private static Map<String, Long> flushed(Situations leader) {
        return Floors.published(leader.now()).orElseThrow().flushed().entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, it -> it.getValue().bytes()));
    }

    @Test
    void thereIsNoFloorInAsynchronousMode() {
        assertThat(published(leader().configured("synchronous_mode", false).now())).isEmpty();
    }

    @Test
    void aRisingFloorDoesNotReviseTheTermEachTime() {
        Situations leader = leader().awaiting(StandbyNames.all(List.of("b")), "b", 900);
        Situation before = leader.now();
        Situation seen =
                leader.awaiting(StandbyNames.all(List.of("b")), "b", 950)
                        .remembering(before.memory())
                        .now();
        Situation after = seen.withMemory(Observations.remember(seen));

        assertThat(published(after)).contains(950L);
        assertThat(after.term()).isEqualTo(before.term());
        assertThat(after.term().orElseThrow().floor()).contains(new Lsn(900));
    }

    @Test
    void aManualFailoverBelowTheFloorResetsIt() {
        Situations winner = synchronous().standby(700).ledBy("a").leaseProvenBefore(Duration.ZERO);

        assertThat(published(winner.floor(floor(3, 600)).now())).contains(600L);
        assertThat(published(winner.floor(floor(3, 900)).now())).contains(0L);
    }

    static Stream<Arguments> rows() {
        Situations restarted = synchronous().primary().floor(floor(3, 1001));
        return Stream.of(
                arguments(
                        699,
                        "a primary from a snapshot finds the lease free",
                        restarted,
                        Effect.Fence.class),
                arguments(
                        699,
                        "or still has it",
                        leader().leaseFound().floor(floor(3, 1001)),
                        Effect.Fence.class),
                arguments(
                        705,
                        "a primary at the floor",
                        synchronous().primary().floor(floor(3, 1000)),
                        Effect.Acquire.class),
                arguments(
                        705,
                        "maintenance mode",
                        synchronous().primary().floor(floor(3, 1001)).paused(),
                        Effect.Acquire.class));
    }

    @ParameterizedTest(name = "rule {0}: {1}")
    @MethodSource("rows")
    void aPrimaryBelowTheFloorIsStopped(
            int rule, String why, Situations situation, Class<?> effect) {
        EveryRuleTest.assertLeads(rule, situation, effect);
    }

    @Test
    void crashRecoveryMustNotPadTheWalUpToTheFloor() {
        Situations crashed =
                synchronous()
                        .local(Situations.stopped(Role.PRIMARY, false, "in production"))
                        .knowing(term(3, "a", Branch.FIRST, sync("a", 0, "b")))
                        .floor(floor(3, 5000));

        assertThat(crashed.decide().effects())
                .containsExactly(new Effect.Start(new PostgresAction.CrashRecovery(new Lsn(5000))));
    }

    static Stream<Arguments> confirmed() {
        WalPosition position = new WalPosition(Branch.FIRST, new Lsn(5000));
        String systemId = floor(3, 0).systemId();
        Floor floor =
                new Floor(
                        systemId,
                        3,
                        position,
                        new Lsn(3000),
                        Map.of("a", new Lsn(4000), "c", new Lsn(3000)),
                        Optional.empty());
        Floor older = new Floor(systemId, 3, position, new Lsn(3000), Map.of(), Optional.empty());
        return Stream.of(
                arguments("the last leader", synchronous().floor(floor), 5000),
                arguments(
                        "a listed standby",
                        synchronous().published("b", 0, "a").floor(floor),
                        4000),
                arguments(
                        "a listed standby under release 602306fa",
                        synchronous().published("b", 0, "a").floor(older),
                        3000),
                arguments("another standby", synchronous().published("b", 0, "c").floor(floor), 0),
                arguments("no floor", synchronous(), 0),
                arguments("asynchronous mode", member().published("a", 0, "b").floor(floor), 0));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("confirmed")
    void aMemberNeedsTheWalThatTheLeaderHasSeenItFlush(
            String who, Situations member, long position) {
        assertThat(Floors.confirmed(member.now())).contains(new Lsn(position));
    }

    @Test
    void theConfirmedPositionIsUnknownWithoutTheDcs() {
        assertThat(Floors.confirmed(synchronous().floor(floor(3, 900)).storeDown().now()))
                .isEmpty();
    }

    private static Optional<Floor.End> finalPosition(Situations leader, Optional<Lsn> position) {
        Memory led = leader.now().memory().withLeader(it -> it.withLedEpoch(OptionalLong.of(7)));
        Situation stopped =
                leader.local(Situations.stopped(Role.DEMOTED, false, "shut down"))
                        .remembering(led)
                        .now();
        return Handovers.lastStatus(stopped, position).orElseThrow().floor().flatMap(Floor::end);
    }

    @Test
    void onlyACleanHandoverOutsideMaintenanceModePublishesAFinalPosition() {
        Optional<Lsn> checkpoint = Optional.of(new Lsn(2000));

        assertThat(finalPosition(leader(), checkpoint))
                .contains(new Floor.End(new Lsn(2000), new Version("s")));
        assertThat(finalPosition(leader(), Optional.empty())).isEmpty();
        assertThat(finalPosition(leader().paused(), checkpoint)).isEmpty();
    }

    @Test
    void aWriteOfTheSyncKeyMakesTheFinalPositionVoid() {
        Situations unlisted =
                member().configured("synchronous_mode", true)
                        .published("c", 0, "b")
                        .formerlyLedBy("c")
                        .silentPeer("b")
                        .silentPeer("c");

        assertThat(unlisted.floor(endingUnder("s")).decide().effects())
                .containsExactly(new Effect.Acquire());
        assertThat(unlisted.floor(endingUnder("earlier")).decide().effects()).isEmpty();
    }

    @Test
    void aResponseThatIsOlderThanTheFloorDoesNotPreventASwitchover() {
        StandbyNames names = StandbyNames.all(List.of("b"));
        Situations leader =
                leader().paused()
                        .requested(Optional.of("a"), Optional.of("b"))
                        .reporting("b", 800)
                        .silentPeer("c");
        leader.floor(Floors.published(leader.awaiting(names, "b", 900).now()).orElseThrow());

        assertThat(Candidates.forHandover(leader.now()).asRequested(Optional.empty()))
                .isEqualTo(new Check.Yes());
        assertThat(
                        Candidates.forHandover(leader.awaiting(names).now())
                                .asRequested(Optional.empty()))
                .isInstanceOf(Check.No.class);
    }

    private static Floor endingUnder(String syncVersion) {
        return floor(3, 900)
                .with(Optional.of(new Floor.End(new Lsn(1000), new Version(syncVersion))));
    }
}
