package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Situations.member;
import static io.matriarch.engine.model.SampleTerms.sync;
import static io.matriarch.engine.model.SampleTerms.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.matriarch.engine.decide.loop.ActionResults;
import io.matriarch.engine.decide.loop.Decision;
import io.matriarch.engine.decide.state.ActionMemory;
import io.matriarch.engine.decide.state.LeaseWatch;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Vacancy;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.ServerState;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The rules around the election that prevent split-brain and waits without an end. */
class ElectionRulesTest {
    private static final Effect ACQUIRE = new Effect.Acquire();

    private static long ago(int seconds) {
        return Situations.NOW - Duration.ofSeconds(seconds).toNanos();
    }

    /** This member led in maintenance mode, which has ended. Member c does not respond. */
    private static Situations afterPause(String leader) {
        return member().knowing(term(3, leader).withUnfenced(Set.of(leader))).silentPeer("c");
    }

    private static Situations pausedLeaderIs(ServerState state) {
        return afterPause("b").publishingPause("b").silentPeer("b").server("b", state);
    }

    private static Situations unreachablePrimaryWith(SyncState setInTerm) {
        return pausedLeaderIs(ServerState.UNKNOWN)
                .disconnected()
                .knowing(term(3, "b", Branch.FIRST, setInTerm).withUnfenced(Set.of("b")));
    }

    private static Situations promotionFailed(int secondsAgo) {
        ActionMemory.FailedPromotion failed =
                new ActionMemory.FailedPromotion(ago(secondsAgo), false);
        return member().silentPeer("c")
                .remembering(
                        Memory.START.withActions(
                                it -> it.withFailedPromotion(Optional.of(failed))));
    }

    /** The promotion failed on timeline 2, which began at 500. Member b is on timeline 1. */
    private static Situations aheadOfB(long positionOfB, OptionalLong retriedAt) {
        ActionMemory actions =
                ActionMemory.START
                        .withFailedPromotion(
                                Optional.of(new ActionMemory.FailedPromotion(ago(5), false)))
                        .withRetriedPromotionAt(retriedAt);
        return member().silentPeer("c")
                .clusterLeft(1, 500)
                .standbyOn(2, 2000)
                .peerOn(1, "b", positionOfB)
                .remembering(Memory.START.withActions(it -> actions));
    }

    private static Situations waiting(Vacancy vacancy) {
        return member().silentPeer("c")
                .remembering(Memory.START.withElection(it -> it.withVacancy(vacancy)));
    }

    private static Situations renewedBlindly() {
        return member().primary().ledBy("a").leaseFound();
    }

    static Stream<Arguments> namesakes() {
        return Stream.of(
                arguments(
                        399,
                        "the leader's key has another address and ID",
                        member().ledBy("a").key("a", "elsewhere", "other", Optional.empty()),
                        Void.class),
                arguments(
                        399,
                        "the namesake has overwritten the leader's member key",
                        member().ledBy("a").withOtherData().knowing(movedTerm()),
                        Void.class),
                arguments(
                        710,
                        "a namesake of the paused leader responds",
                        afterPause("b")
                                .key("b", "elsewhere", "other", Optional.empty())
                                .stoppedPeer("b")
                                .server("b", ServerState.UNKNOWN),
                        Void.class),
                arguments(
                        710,
                        "this member is the namesake of the paused leader",
                        afterPause("a")
                                .withOtherData()
                                .knowing(movedTerm().withUnfenced(Set.of("a")))
                                .silentPeer("b")
                                .server("a", ServerState.UNKNOWN),
                        Void.class),
                arguments(
                        713,
                        "this member is the paused leader",
                        afterPause("a").silentPeer("b"),
                        Effect.Acquire.class));
    }

    /** A term of a member named a that runs on another host. */
    private static Term movedTerm() {
        Term term = term(3, "a");
        SortedMap<String, Term.Identity> members = new TreeMap<>(term.members());
        members.put(
                "a",
                new Term.Identity(
                        Optional.of("id-a"),
                        "http://old:8008/patroni",
                        "postgres://old:5432/postgres"));
        return new Term(
                term.systemId(),
                3,
                0,
                "a",
                term.timelines(),
                term.sync(),
                term.failsafe(),
                members,
                Optional.empty(),
                Duration.ZERO,
                Optional.empty(),
                Set.of());
    }

    static Stream<Arguments> pausedLeaders() {
        return Stream.of(
                arguments(
                        710,
                        "its server does not respond",
                        pausedLeaderIs(ServerState.UNKNOWN),
                        Void.class),
                arguments(
                        710,
                        "its server is a primary",
                        pausedLeaderIs(ServerState.PRIMARY),
                        Void.class),
                arguments(
                        713,
                        "its server is down",
                        pausedLeaderIs(ServerState.DOWN),
                        Effect.Acquire.class),
                arguments(
                        713,
                        "its server is in recovery",
                        pausedLeaderIs(ServerState.STANDBY),
                        Effect.Acquire.class),
                arguments(
                        713,
                        "it is unreachable, and its commits wait for this member",
                        unreachablePrimaryWith(sync("b", 0, "a"))
                                .configured("synchronous_mode", true)
                                .published("b", 0, "a"),
                        Effect.Acquire.class),
                arguments(
                        710,
                        "only the term lists this member",
                        unreachablePrimaryWith(sync("b", 0, "a"))
                                .configured("synchronous_mode", true),
                        Void.class),
                arguments(
                        710,
                        "only the /sync key lists this member",
                        unreachablePrimaryWith(SyncState.NONE)
                                .configured("synchronous_mode", true)
                                .published("b", 0, "a"),
                        Void.class),
                arguments(
                        710,
                        "its commits wait for c",
                        unreachablePrimaryWith(sync("b", 0, "c"))
                                .configured("synchronous_mode", true)
                                .published("b", 0, "c"),
                        Void.class),
                arguments(
                        710,
                        "c can acknowledge its commits too",
                        unreachablePrimaryWith(sync("b", 1, "a", "c"))
                                .configured("synchronous_mode", "quorum")
                                .published("b", 1, "a", "c"),
                        Void.class));
    }

    static Stream<Arguments> backOff() {
        return Stream.of(
                arguments(707, "b can lead", promotionFailed(5).peerOn(1, "b", 1000), Void.class),
                arguments(
                        707,
                        "b can fetch this member's WAL",
                        aheadOfB(400, OptionalLong.empty()),
                        Void.class),
                arguments(
                        713,
                        "b has diverged",
                        aheadOfB(600, OptionalLong.empty()),
                        Effect.Acquire.class),
                arguments(
                        707,
                        "b has diverged, but the retry has failed too",
                        aheadOfB(600, OptionalLong.of(ago(6))),
                        Void.class),
                arguments(
                        713,
                        "no other member can lead",
                        promotionFailed(5).stoppedPeer("b"),
                        Effect.Acquire.class),
                arguments(
                        707,
                        "the promotion has just failed",
                        promotionFailed(0).stoppedPeer("b"),
                        Void.class),
                arguments(
                        713,
                        "the back-off is over",
                        promotionFailed(30).peerOn(1, "b", 1000),
                        Effect.Acquire.class));
    }

    static Stream<Arguments> leasesThatEndedEarly() {
        Duration second = Duration.ofSeconds(1);
        return Stream.of(
                arguments(
                        702,
                        "a renewal re-created the key, and the view is older",
                        renewedBlindly().readBefore(second),
                        Effect.ReadDcs.class),
                arguments(
                        702,
                        "a newer view shows no other leader",
                        renewedBlindly().knowing(term(3, "a")).silentPeer("b").silentPeer("c"),
                        Effect.DecideAgain.class),
                arguments(
                        700,
                        "a newer view shows a promotion",
                        renewedBlindly().knowing(term(3, "a")).clusterLeft(1, 900),
                        Effect.Fence.class),
                arguments(
                        700,
                        "a newer view shows a term of b",
                        renewedBlindly()
                                .knowing(term(3, "a"))
                                .key("b", "b", "id-b", Optional.of(term(4, "b"))),
                        Effect.Fence.class),
                arguments(
                        105,
                        "a read after the renewal names b",
                        member().primary().leaseProvenBefore(second).ledBy("b"),
                        Effect.Fence.class),
                arguments(
                        713,
                        "the former leader still accepts writes",
                        member().knowing(term(3, "b"))
                                .silentPeer("b")
                                .silentPeer("c")
                                .server("b", ServerState.PRIMARY),
                        Void.class));
    }

    static Stream<Arguments> timeLimits() {
        Map<String, Object> preferred = Map.of("failover_priority", 2);
        Map<String, Object> nofailover = Map.of("nofailover", true);
        return Stream.of(
                arguments(
                        713,
                        "deferral before ttl",
                        waiting(Vacancy.NONE.deferringTo(List.of("b"), ago(29)))
                                .peer("b", false, 1000, preferred),
                        Void.class),
                arguments(
                        713,
                        "deferral after ttl",
                        waiting(Vacancy.NONE.deferringTo(List.of("b"), ago(30)))
                                .peer("b", false, 1000, preferred),
                        Effect.Acquire.class),
                arguments(
                        713,
                        "catch-up before its limit",
                        waiting(Vacancy.NONE.fetchingFrom("b", ago(19)))
                                .peer("b", false, 1100, nofailover),
                        Effect.Start.class),
                arguments(
                        713,
                        "catch-up after its limit",
                        waiting(Vacancy.NONE.fetchingFrom("b", ago(20)))
                                .peer("b", false, 1100, nofailover),
                        Effect.Acquire.class),
                arguments(
                        713,
                        "a quorum standby does not take over",
                        waiting(Vacancy.NONE.deferringTo(List.of("b"), ago(30)))
                                .configured("synchronous_mode", "quorum")
                                .published("c", 0, "b")
                                .peerOn(1, "b", 1000),
                        Effect.Acquire.class));
    }

    @ParameterizedTest(name = "rule {0}: {1}")
    @MethodSource({"namesakes", "pausedLeaders", "backOff", "leasesThatEndedEarly", "timeLimits"})
    void leadsToItsRule(int rule, String description, Situations situation, Class<?> effect) {
        EveryRuleTest.assertLeads(rule, situation, effect);
    }

    @Test
    void eachWaitStartsItsClock() {
        Situations behind = member().silentPeer("c").peerOn(1, "b", 1100);
        assertThat(behind.decide().memory().election().vacancy().deferredSince())
                .containsEntry("b", Situations.NOW);

        behind.peer("b", false, 1100, Map.of("nofailover", true));
        assertThat(behind.decide().memory().election().vacancy().fetchingSince())
                .containsEntry("b", Situations.NOW);
    }

    @Test
    void theWaitForAFormerLeaderEndsAfterOneLease() {
        LeaseWatch watch = LeaseWatch.freeSince(OptionalLong.of(ago(30)));
        Situations free =
                member().knowing(term(3, "b"))
                        .silentPeer("b")
                        .silentPeer("c")
                        .server("b", ServerState.UNKNOWN)
                        .remembering(Memory.START.withElection(it -> it.withLeaseWatch(watch)));

        assertThat(free.decide().effects()).containsExactly(ACQUIRE);
    }

    @Test
    void onlyAResponseFromAfterTheEarlyEndOfALeaseEndsTheWait() {
        LeaseWatch watch =
                new LeaseWatch(
                        Optional.empty(),
                        Optional.empty(),
                        OptionalLong.empty(),
                        false,
                        OptionalLong.of(Situations.NOW),
                        Map.of("b", Situations.NOW));
        Situations free =
                member().knowing(term(3, "b"))
                        .stoppedPeer("b")
                        .silentPeer("c")
                        .server("b", ServerState.STANDBY)
                        .remembering(Memory.START.withElection(it -> it.withLeaseWatch(watch)));

        assertThat(free.decide().effects()).containsExactly(ACQUIRE);
        assertThat(free.askedBefore(Duration.ofMillis(600)).decide().message())
                .contains("its lease ended before its time");
    }

    @Test
    void aStoppedStandbyThatHasDivergedIsRewound() {
        Situations stopped =
                member().local(Situations.stopped(Role.REPLICA, true, "shut down in recovery"))
                        .ledBy("b")
                        .publishing("b", Role.PRIMARY, 3);
        EveryRuleTest.assertLeads(615, stopped, Effect.Start.class);

        PostgresAction check = new PostgresAction.CheckDivergence(stopped.now().member("b"));
        stopped.remembering(
                ActionResults.remember(stopped.now(), check, new ActionResult.Divergence(true)));
        EveryRuleTest.assertLeads(617, stopped, Effect.Start.class);
    }

    @ParameterizedTest
    @CsvSource({"on, c", "quorum, ANY 1 (c)"})
    void inStrictModeCommitsWaitForTheFormerLeader(String mode, String names) {
        Situations winner =
                member().ledBy("a")
                        .leaseProvenBefore(Duration.ZERO)
                        .configured("synchronous_mode", mode, "synchronous_mode_strict", true)
                        .published("c", 0, "a");
        SyncState next = sync("a", 0, "c");
        Decision first = winner.decide();
        assertThat(first.effects())
                .containsExactly(new Effect.PublishSync(next, Optional.of(new Version("s"))));

        Memory written =
                first.memory()
                        .withSynchrony(first.memory().synchrony().written())
                        .withTerms(it -> it.afterWriting(next));
        assertThat(winner.published("a", 0, "c").remembering(written).decide().effects())
                .containsExactly(new Effect.AwaitStandbys(StandbyNames.parse(names)));
    }

    @Test
    void aListedMemberDoesNotRestoreABackupWithoutALeader() {
        Decision decision =
                member().local(Situations.empty())
                        .hasBackup()
                        .configured("synchronous_mode", true)
                        .published("a", 0, "b")
                        .decide();

        assertThat(decision.rule()).isEqualTo(417);
        assertThat(decision.message()).contains("-s synchronous_mode=off");
    }

    @Test
    void aTermFromBeforeThisMembersPromotionDoesNotStopIt() {
        Decision decision =
                member().primaryOnTimeline(3)
                        .ledBy("a")
                        .leaseFound()
                        .clusterTimeline(3)
                        .knowing(term(3, "b"))
                        .beforeItsTerm()
                        .decide();

        assertThat(decision.rule()).isEqualTo(702);
    }

    @Test
    void aPrimaryAtAnAddressThatOnlyTheTermKnowsBlocksTheElection() {
        Decision decision =
                member().knowing(term(3, "b"))
                        .optime(1000)
                        .withoutKey("c")
                        .formerlyLedBy("b")
                        .silentPeer("b")
                        .server("b", ServerState.DOWN)
                        .peer("c", true, 0, Map.of())
                        .server("c", ServerState.PRIMARY)
                        .decide();

        assertThat(decision.message()).contains("Primary (c) is still alive");
    }
}
