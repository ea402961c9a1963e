package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Situations.empty;
import static io.matriarch.engine.decide.rules.Situations.member;
import static io.matriarch.engine.decide.rules.Situations.stopped;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.loop.Decision;
import io.matriarch.engine.decide.loop.Observations;
import io.matriarch.engine.decide.state.LeaderMemory;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.RewindMemory;
import io.matriarch.engine.decide.state.TermMemory;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.SampleTerms;
import io.matriarch.engine.model.ServerState;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.spi.Guard;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Rules that keep rows and clusters from being lost in ordinary events. */
class LossRulesTest {
    private static final Duration FRESH = Duration.ofSeconds(1);
    private static final Memory LED = Memory.START.withActions(it -> it.withLedOrFollowed(true));

    private static Arguments row(int rule, String why, Situations s, Class<?> effect) {
        return Arguments.of(rule, why, s, effect);
    }

    private static Memory uselessFor(Duration time) {
        return Memory.START.withLeader(
                it -> it.withUselessSince(OptionalLong.of(Situations.NOW - time.toNanos())));
    }

    private static Situations promoting(Optional<ActionProgress> progress) {
        return member().standby(1000)
                .ledBy("a")
                .leaseProvenBefore(FRESH)
                .remembering(uselessFor(Duration.ofSeconds(301)))
                .doing(new PostgresAction.Promote(0), progress);
    }

    /** In synchronous mode, by a key that names only this member. */
    private static Situations takingOver(Optional<SyncState> before) {
        Memory memory = uselessFor(Duration.ofSeconds(301));
        return promoting(Optional.of(new ActionProgress.Promoting()))
                .configured("synchronous_mode", true)
                .published("a", 0)
                .peer("b", false, 1000, Map.of())
                .remembering(
                        before.map(key -> memory.synchrony().replacing(Optional.of(key)))
                                .map(memory::withSynchrony)
                                .orElse(memory));
    }

    @Test
    void aSyncKeyThatNeedsNoRestoringDoesNotDelayTheRelease() {
        SyncState same = new SyncState(Optional.of("a"), List.of(), 0);

        assertThat(SynchronousRules.beforeRelease(takingOver(Optional.of(same)).now())).isEmpty();
    }

    static Stream<Arguments> cutOff() {
        Situations cut = member().alone().ledBy("a").leaseProvenBefore(Duration.ofSeconds(12));
        return Stream.of(
                row(
                        108,
                        "neither store nor standby for retry_timeout",
                        cut.storeSilentFor(Duration.ofSeconds(10)),
                        Effect.Fence.class),
                row(
                        351,
                        "not yet for so long",
                        member().alone()
                                .leaseProvenBefore(Duration.ofSeconds(12))
                                .storeSilentFor(Duration.ofSeconds(9)),
                        Void.class),
                row(
                        351,
                        "a standby receives what is written",
                        member().primary()
                                .leaseProvenBefore(Duration.ofSeconds(12))
                                .storeSilentFor(Duration.ofSeconds(11)),
                        Void.class),
                row(
                        353,
                        "maintenance mode stops nothing",
                        member().alone()
                                .paused()
                                .leaseProvenBefore(Duration.ofSeconds(12))
                                .storeSilentFor(Duration.ofSeconds(11)),
                        Void.class),
                row(
                        817,
                        "the standbys have fallen silent since the store last answered",
                        member().alone()
                                .ledBy("a")
                                .leaseProvenBefore(Duration.ofSeconds(8))
                                .remembering(
                                        Memory.START.withLeader(
                                                it ->
                                                        it.withConfirmed(
                                                                Optional.of(
                                                                        new LeaderMemory.Reached(
                                                                                new Lsn(900),
                                                                                Situations.NOW
                                                                                        - 4_000_000_000L))))),
                        Effect.Renew.class),
                row(
                        352,
                        "reads go on",
                        member().local(stopped(Role.DEMOTED, false, "shut down"))
                                .storeDown()
                                .remembering(LED),
                        Effect.Start.class),
                row(
                        353,
                        "a server that must be rewound first is not started",
                        member().local(stopped(Role.DEMOTED, false, "shut down"))
                                .storeDown()
                                .remembering(
                                        LED.withRewind(
                                                new RewindMemory(
                                                        RewindMemory.Divergence.YES, "b@2", 1))),
                        Void.class),
                row(
                        353,
                        "a server that this process has never run is left alone",
                        member().local(stopped(Role.DEMOTED, false, "shut down")).storeDown(),
                        Void.class));
    }

    static Stream<Arguments> useless() {
        return Stream.of(
                row(
                        151,
                        "a promotion that was signalled and does not end",
                        promoting(Optional.of(new ActionProgress.Promoting()))
                                .peer("b", false, 1000, Map.of()),
                        Effect.Fence.class),
                row(
                        151,
                        "a script before the promotion that does not end",
                        promoting(Optional.empty()).peer("b", false, 1000, Map.of()),
                        Effect.CancelAction.class),
                row(
                        151,
                        "who could lead is asked first",
                        promoting(Optional.of(new ActionProgress.Promoting())),
                        Effect.Probe.class),
                row(
                        151,
                        "whom the sync key named before this member wrote itself into it can lead",
                        takingOver(Optional.of(new SyncState(Optional.of("c"), List.of("b"), 0))),
                        Effect.Fence.class),
                row(
                        206,
                        "nobody else has what this member may have acknowledged",
                        takingOver(Optional.empty()).silentPeer("c"),
                        Effect.AwaitStandbys.class),
                row(
                        207,
                        "nobody else can lead",
                        promoting(Optional.of(new ActionProgress.Promoting()))
                                .silentPeer("b")
                                .silentPeer("c"),
                        Void.class));
    }

    static Stream<Arguments> founding() {
        Situations vacant = member().local(empty()).initialize(Optional.empty());
        Situations strangers =
                member().local(empty())
                        .initialize(Optional.empty())
                        .publishing("b", Role.UNINITIALIZED, 0)
                        .publishing("c", Role.UNINITIALIZED, 0);
        return Stream.of(
                row(412, "another member publishes that it has data", vacant, Void.class),
                row(
                        413,
                        "the member keys show that no member has data",
                        strangers,
                        Effect.ClaimInitialize.class),
                row(
                        414,
                        "a setting that would protect data does nothing",
                        member().local(empty())
                                .initialize(Optional.empty())
                                .publishing("b", Role.UNINITIALIZED, 0)
                                .publishing("c", Role.UNINITIALIZED, 0)
                                .stoppedPeer("b")
                                .stoppedPeer("c")
                                .unkept("synchronous_mode: true"),
                        Void.class));
    }

    private static Situations finder() {
        return member().standby(1000)
                .ledBy("a")
                .leaseProvenBefore(Duration.ofSeconds(1))
                .leaseFound();
    }

    static Stream<Arguments> racing() {
        Term afterPause = SampleTerms.term(3, "b").withUnfenced(Set.of("b"));
        return Stream.of(
                row(
                        708,
                        "a setting that would protect data does nothing",
                        member().standby(1000).unkept("synchronous_mode: true"),
                        Void.class),
                row(
                        708,
                        "an operator's word for another member is none for this one",
                        member().standby(1000)
                                .unkept("synchronous_mode: true")
                                .requested(Optional.empty(), Optional.of("b")),
                        Void.class),
                row(
                        710,
                        "nor does it say that the one it names has stopped",
                        member().standby(1000)
                                .publishingPause("b")
                                .knowing(afterPause)
                                .silentPeer("b")
                                .requested(Optional.empty(), Optional.of("b"))
                                .server("b", ServerState.UNKNOWN),
                        Void.class),
                row(
                        713,
                        "who led last leads on",
                        member().standby(1000)
                                .remembering(
                                        Memory.START.withElection(it -> it.withWasPrimary(true)))
                                .unkept("synchronous_mode: true"),
                        Effect.Probe.class),
                row(
                        713,
                        "and an operator's word is stronger",
                        member().standby(1000)
                                .unkept("synchronous_mode: true")
                                .requested(Optional.empty(), Optional.of("a"))
                                .silentPeer("b")
                                .silentPeer("c"),
                        Effect.Acquire.class),
                row(
                        713,
                        "priorities do not count against whom the operator named",
                        member().standby(1000)
                                .stoppedPeer("b")
                                .peer("c", false, 1000, Map.of("failover_priority", 2))
                                .requested(Optional.of("b"), Optional.of("a")),
                        Effect.Acquire.class),
                row(
                        800,
                        "one that finds a lease in its name asks who led in maintenance mode",
                        finder().knowing(afterPause).publishingPause("b"),
                        Effect.Probe.class),
                row(
                        800,
                        "which lets it go if that one is silent",
                        finder().knowing(afterPause)
                                .publishingPause("b")
                                .silentPeer("b")
                                .server("b", ServerState.UNKNOWN),
                        Effect.Release.class),
                row(
                        800,
                        "or if a leader without the store would not ask it",
                        finder().failsafe("b", "c"),
                        Effect.Release.class),
                row(
                        710,
                        "who led in maintenance mode is asked",
                        member().standby(1000).publishingPause("b").knowing(afterPause),
                        Effect.Probe.class),
                row(
                        710,
                        "and may still write if it is silent",
                        member().standby(1000)
                                .publishingPause("b")
                                .knowing(afterPause)
                                .silentPeer("b")
                                .server("b", ServerState.UNKNOWN),
                        Void.class),
                row(
                        710,
                        "also if it has not heard that the cluster follows another site",
                        member().standby(1000)
                                .following()
                                .publishing("b", Role.PRIMARY, 1)
                                .formerlyLedBy("b")
                                .knowing(afterPause)
                                .silentPeer("b")
                                .server("b", ServerState.UNKNOWN),
                        Void.class),
                row(
                        713,
                        "its daemon answers, so it knows",
                        member().standby(1000)
                                .publishingPause("b")
                                .knowing(afterPause)
                                .stoppedPeer("b")
                                .silentPeer("c"),
                        Effect.Acquire.class),
                row(
                        713,
                        "the operator has named a leader",
                        member().standby(1000)
                                .publishingPause("b")
                                .knowing(afterPause)
                                .silentPeer("b")
                                .requested(Optional.empty(), Optional.of("a"))
                                .silentPeer("c"),
                        Effect.Acquire.class),
                row(
                        713,
                        "the candidate of a switchover has not caught up in time",
                        member().standby(1000)
                                .requested(Optional.of("b"), Optional.of("c"))
                                .silentPeer("b")
                                .peer("c", false, 900, Map.of())
                                .remembering(SynchronousRulesTest.waitedFor("c")),
                        Effect.Acquire.class),
                row(
                        713,
                        "the candidate of a switchover fetches the WAL that it lacks",
                        member().standby(900)
                                .requested(Optional.of("b"), Optional.of("a"))
                                .silentPeer("b")
                                .peer("c", false, 1000, Map.of()),
                        Effect.Start.class),
                row(
                        713,
                        "a switchover without a candidate is cancelled after ttl",
                        member().standby(900)
                                .requested(Optional.of("b"), Optional.empty())
                                .silentPeer("b")
                                .peer("c", false, 1000, Map.of())
                                .remembering(SynchronousRulesTest.LONG_FREE),
                        Effect.ClearFailover.class),
                row(
                        713,
                        "a switchover is cancelled after ttl if no member can lead",
                        member().standby(900)
                                .requested(Optional.of("b"), Optional.of("c"))
                                .stoppedPeer("c")
                                .peer("b", false, 1000, Map.of())
                                .configured("synchronous_mode", true)
                                .published("c", 0)
                                .remembering(SynchronousRulesTest.LONG_FREE),
                        Effect.ClearFailover.class),
                row(
                        706,
                        "the same by a candidate that the failsafe key lacks",
                        member().failsafe("b")
                                .requested(Optional.of("b"), Optional.of("a"))
                                .remembering(SynchronousRulesTest.LONG_FREE),
                        Effect.ClearFailover.class),
                row(
                        708,
                        "and by one that cannot keep a setting",
                        member().unkept("watchdog.mode")
                                .requested(Optional.of("b"), Optional.of("a"))
                                .remembering(SynchronousRulesTest.LONG_FREE),
                        Effect.ClearFailover.class),
                row(
                        713,
                        "before ttl has passed, a switchover is not cancelled",
                        member().standby(900)
                                .formerlyLedBy("b")
                                .requested(Optional.of("b"), Optional.empty())
                                .silentPeer("b")
                                .peer("c", false, 1000, Map.of()),
                        Void.class));
    }

    @ParameterizedTest(name = "rule {0}: {1}")
    @MethodSource({"cutOff", "useless", "founding", "racing"})
    void leadsToItsRule(int rule, String why, Situations situation, Class<?> effect) {
        Decision decision = situation.decide();

        assertThat(decision.rule()).as(decision.message()).isEqualTo(rule);
        if (effect == Void.class) {
            assertThat(decision.effects()).isEmpty();
        } else {
            assertThat(decision.effects()).hasAtLeastOneElementOfType(effect);
        }
    }

    @Test
    void aMalformedInitializeKeyIsReplacedAndNotWaitedFor() {
        Decision decision =
                member().standby(1000)
                        .remembering(LED)
                        .initialize(Optional.of("oops"), "7")
                        .decide();

        assertThat(decision.effects())
                .containsExactly(
                        new Effect.WriteInitialize(
                                Situations.SYSTEM_ID,
                                Guard.version(new io.matriarch.spi.Version("7"))));
    }

    @Test
    void aPositionThatWasReachedStaysReachedHoweverSlowTheAnswer() {
        Decision decision =
                member().local(stopped(Role.PRIMARY, false, "shut down"))
                        .ledBy("a")
                        .leaseProvenBefore(FRESH)
                        .peer("b", false, 2000, Map.of())
                        .askedBefore(Duration.ofMillis(400))
                        .ordered(new Order.Shutdown())
                        .decide();

        assertThat(decision.effects()).hasAtLeastOneElementOfType(Effect.Release.class);
    }

    /** An empty one was started under its addresses, and the others are about to fill it. */
    @Test
    void nobodyFoundsAClusterInTheMomentInWhichTheStoreIsBack() {
        Memory unheard = Observations.remember(member().local(empty()).storeDown().now());
        Situations alone =
                member().local(empty())
                        .initialize(Optional.empty())
                        .withoutRecord("b")
                        .withoutRecord("c");

        assertThat(alone.decide().effects()).containsExactly(new Effect.ClaimInitialize());
        assertThat(alone.remembering(unheard).decide().effects()).isEmpty();
    }

    /** The store has ended the lease early. The sync key is the other leader's by then. */
    @Test
    void aStandbyThatBelievesInItsLeaseIsNotPromotedWhileTheStoreNamesAnother() {
        Situations deceived = member().ledBy("b").leaseProvenBefore(Duration.ofSeconds(1));

        EveryRuleTest.assertLeads(106, deceived, Effect.Renew.class);
        EveryRuleTest.assertLeads(106, deceived.paused(), Effect.Renew.class);
    }

    @Test
    void aRequestThatStoodWhileALeaseWasFoundEndsWithThePromotion() {
        Situations named =
                member().ledBy("a")
                        .leaseFound()
                        .requested(Optional.empty(), Optional.of("a"))
                        .silentPeer("b")
                        .silentPeer("c");
        TermMemory begun = named.decide().memory().terms();
        named.remembering(Memory.START.withTerms(it -> begun.withAnnounced(begun.newest())));

        assertThat(named.decide().effects())
                .hasExactlyElementsOfTypes(Effect.Start.class, Effect.ClearFailover.class);
        assertThat(named.paused().decideAfterAnnouncing().effects())
                .hasExactlyElementsOfTypes(Effect.Start.class);
    }

    @Test
    void aServerThatRefusesOnlyItsDaemonIsNoUselessLeader() {
        Decision decision =
                member().local(Situations.mute())
                        .ledBy("a")
                        .leaseProvenBefore(FRESH)
                        .remembering(uselessFor(Duration.ofHours(1)))
                        .decide();

        assertThat(decision.rule()).isEqualTo(654);
        assertThat(decision.memory().leader().uselessSince()).isEmpty();
    }

    @Test
    void aLeaseIsLeftToRunOutWhereNobodyHasEverything() {
        Decision decision =
                member().local(stopped(Role.PRIMARY, false, "shut down"))
                        .ledBy("a")
                        .leaseProvenBefore(FRESH)
                        .peer("b", false, 1999, Map.of())
                        .silentPeer("c")
                        .ordered(new Order.Shutdown())
                        .decide();

        assertThat(decision.rule()).isEqualTo(305);
        assertThat(decision.message()).contains("no other member is known to have all WAL");
        assertThat(decision.effects()).isEmpty();
        assertThat(decision.memory().leader().handover()).isPresent();
    }

    /** It has not been removed yet, or the store has not shown that. */
    @Test
    void aFailoverThatIsDoneWithAcceptsNoLossWhenTheDaemonEnds() {
        Situations ending =
                member().local(stopped(Role.PRIMARY, false, "shut down"))
                        .ledBy("a")
                        .leaseProvenBefore(Duration.ZERO)
                        .ordered(new Order.Shutdown())
                        .silentPeer("b")
                        .silentPeer("c");

        assertThat(ending.requested(Optional.empty(), Optional.of("a")).decide().effects())
                .isEmpty();
        assertThat(ending.requested(Optional.empty(), Optional.of("b")).decide().effects())
                .isEmpty();
    }

    @Test
    void aStoreThatWasRebuiltGetsBackWhatWasInForce() {
        Situations rebuilt = member().primary().ledBy("a").leaseProvenBefore(FRESH).paused();

        assertThat(rebuilt.withoutConfig().decide().effects())
                .containsExactly(new Effect.WriteConfig(Map.of("pause", true)));
    }

    /** Somebody may have joined since, who would take the lease without the last rows. */
    @Test
    void aDaemonThatEndsKnowsOnlyFromAFreshReadThatItIsAlone() {
        Situations ending =
                member().publishing("b", Map.of("nofailover", true))
                        .publishing("c", Map.of("nofailover", true))
                        .local(Situations.stopped(Role.DEMOTED, false, "shut down"))
                        .ledBy("a")
                        .leaseProvenBefore(Duration.ofSeconds(1))
                        .ordered(new Order.Shutdown());
        assertThat(ending.decide().effects()).hasExactlyElementsOfTypes(Effect.Release.class);
        assertThat(ending.readBefore(Duration.ofSeconds(7)).decide().effects()).isEmpty();
    }
}
