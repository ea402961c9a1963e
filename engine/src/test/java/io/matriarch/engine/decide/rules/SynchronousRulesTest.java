package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Situations.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.loop.Decision;
import io.matriarch.engine.decide.state.ActionMemory;
import io.matriarch.engine.decide.state.LeaderMemory;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.StandbyReachability;
import io.matriarch.engine.decide.state.Synchrony;
import io.matriarch.engine.decide.state.Vacancy;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/** Whom a leader's commits wait for, and who may lead when it is gone. */
class SynchronousRulesTest {
    private static final Duration FRESH = Duration.ofSeconds(1);
    private static final Optional<Version> KEY = Optional.of(new Version("s"));

    static final Memory LONG_FREE =
            Memory.START.withElection(
                    it ->
                            it.withVacancy(
                                    new Vacancy(
                                            OptionalLong.of(
                                                    Situations.NOW
                                                            - Duration.ofMinutes(2).toNanos()),
                                            OptionalLong.empty(),
                                            OptionalLong.empty(),
                                            OptionalLong.empty(),
                                            Map.of(),
                                            Map.of())));

    /** The wait for this preferred member has run out. */
    static Memory waitedFor(String member) {
        long since = Situations.NOW - Duration.ofSeconds(30).toNanos();
        return Memory.START.withElection(
                it -> it.withVacancy(Vacancy.NONE.deferringTo(List.of(member), since)));
    }

    private static Situations leader(Object mode) {
        return member().primary()
                .ledBy("a")
                .leaseProvenBefore(FRESH)
                .configured("synchronous_mode", mode);
    }

    private static Situations heir(Object mode) {
        return member().standby(1000)
                .formerlyLedBy("c")
                .configured("synchronous_mode", mode)
                .silentPeer("c");
    }

    private static SyncState sync(int quorum, String... voters) {
        return new SyncState(Optional.of("a"), List.of(voters), quorum);
    }

    @Test
    void aLeaderPublishesItselfBeforeItWaitsForAnybody() {
        Decision decision =
                leader(true).awaiting(StandbyNames.OFF, "b", 1000).decideAfterAnnouncing();

        assertThat(decision.result()).contains("Enabled synchronous replication");
        assertThat(decision.effects())
                .containsExactly(new Effect.PublishSync(sync(0), Optional.empty()));
        assertThat(
                        leader(true)
                                .awaiting(StandbyNames.OFF, "b", 1000)
                                .remembering(decision.memory())
                                .decide()
                                .effects())
                .as("while the write is under way nothing else is begun")
                .noneMatch(effect -> effect instanceof Effect.PublishSync);
    }

    /** It would pass for one that has every acknowledged commit. */
    @Test
    void whomTheKeyNamesIsCopiedOnlyFromTheLeaderOfThatKey() {
        Situations named =
                member().configured("synchronous_mode", true)
                        .publishing("c", Map.of("clonefrom", true))
                        .local(Situations.empty())
                        .ledBy("b");
        assertThat(source(named.published("b", 0))).as("b may write the key back").contains("b");
        named.publishing("b", Role.PRIMARY, 1);
        assertThat(source(named.published("b", 0, "c"))).contains("c");
        assertThat(source(named.published("b", 0, "a"))).contains("b");
        assertThat(source(named.published("d", 0, "a"))).as("b has a lease and no more").isEmpty();
        assertThat(source(named.published("a", 0, "c"))).isEmpty();

        named.standby(1000).ordered(new Order.Reinitialize(false, true));
        assertThat(named.published("d", 0, "a").decide().effects())
                .hasExactlyElementsOfTypes(Effect.Respond.class);
    }

    private static Optional<String> source(Situations empty) {
        return empty.decide().effects().stream()
                .map(effect -> (PostgresAction.Clone) ((Effect.Start) effect).action())
                .map(copy -> copy.source().name())
                .findFirst();
    }

    /** The look may be older than the change, or PostgreSQL may take it only in a moment. */
    @Test
    void whomPostgreSqlWasToldToLeaveIsNotPublishedByWhatIsStillInForce() {
        StandbyNames old = StandbyNames.all(List.of("c"));
        Synchrony.Mark mark = new Synchrony.Mark(old, new Lsn(500));
        LongFunction<List<Effect>> toldBefore =
                millis -> {
                    Synchrony.Asked asked =
                            new Synchrony.Asked(
                                    StandbyNames.all(List.of("b")),
                                    Situations.NOW - millis * 1_000_000);
                    Synchrony memory =
                            new Synchrony(
                                    Memory.START.synchrony().key(),
                                    Optional.empty(),
                                    OptionalLong.empty(),
                                    Optional.of(asked),
                                    Optional.of(mark),
                                    OptionalLong.empty(),
                                    Map.of(),
                                    StandbyReachability.NONE,
                                    OptionalLong.empty());
                    return leader(true)
                            .published("a", 0)
                            .awaiting(old, "b", 900, "c", 1000)
                            .enforced()
                            .remembering(Memory.START.withSynchrony(memory))
                            .decide()
                            .effects();
                };

        assertThat(toldBefore.apply(900)).isEmpty();
        assertThat(toldBefore.apply(5_000)).containsExactly(new Effect.AwaitStandbys(old));
    }

    @Test
    void aStandbyIsListedOnlyWhenCommitsAreKnownToWaitForIt() {
        Situations named =
                leader(true)
                        .published("a", 0)
                        .awaiting(StandbyNames.all(List.of("b")), "b", 1_000_000_000);

        assertThat(named.decide().effects()).isEmpty();
        assertThat(named.enforced().decideAfterAnnouncing().effects())
                .singleElement()
                .isInstanceOf(Effect.PublishSync.class);
    }

    @Test
    void theTermListsAStandbyBeforeTheKeyDoes() {
        Situations leader =
                leader(true)
                        .published("a", 0)
                        .awaiting(StandbyNames.all(List.of("b")), "b", 1_000_000_000)
                        .enforced();
        Memory recorded = leader.decide().memory();

        assertThat(recorded.terms().newest().orElseThrow().sync()).isEqualTo(sync(0, "b"));
        assertThat(leader.remembering(recorded).decide().effects())
                .as("the term is not published yet")
                .isEmpty();
    }

    @Test
    void itWaitsForTheBestOfThoseThatAreFit() {
        Situations three =
                leader(true)
                        .published("a", 0)
                        .awaiting(StandbyNames.OFF, "b", 900, "c", 1000, "x", 1000);

        assertThat(three.decide().effects())
                .containsExactly(new Effect.AwaitStandbys(StandbyNames.all(List.of("c"))));
        assertThat(three.configured("synchronous_node_count", 2).decide().effects())
                .containsExactly(new Effect.AwaitStandbys(StandbyNames.all(List.of("b", "c"))));
        Decision near = three.configured("maximum_lag_on_syncnode", 50).decide();
        assertThat(near.effects())
                .containsExactly(new Effect.AwaitStandbys(StandbyNames.all(List.of("c"))));
        assertThat(near.message())
                .isEqualTo(
                        "setting synchronous_standby_names to 'c' (b is 100 bytes"
                                + " behind, x is not a cluster member)");
    }

    @Test
    void aStandbyThatConfirmsNothingIsNotWaitedFor() {
        Synchrony waiting =
                new Synchrony(
                        Memory.START.synchrony().key(),
                        Optional.empty(),
                        OptionalLong.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        OptionalLong.empty(),
                        Map.of(
                                "b",
                                new LeaderMemory.Reached(
                                        new Lsn(900),
                                        Situations.NOW - Duration.ofSeconds(6).toNanos())),
                        StandbyReachability.NONE,
                        OptionalLong.empty());
        Decision decision =
                leader(true)
                        .published("a", 0, "b")
                        .awaiting(StandbyNames.all(List.of("b")), "b", 900, "c", 950)
                        .remembering(Memory.START.withSynchrony(waiting))
                        .decideAfterAnnouncing();

        assertThat(decision.effects()).containsExactly(new Effect.PublishSync(sync(0), KEY));
    }

    @Test
    void withNobodyLeftStrictModeHoldsCommitsAndTheOtherDoesNot() {
        StandbyNames b = StandbyNames.all(List.of("b"));
        Situations alone = leader(true).published("a", 0, "b").awaiting(b);

        assertThat(alone.decideAfterAnnouncing().effects())
                .as("a new primary first waits for its standbys")
                .hasExactlyElementsOfTypes(Effect.Probe.class);
        alone.silentPeer("b").silentPeer("c");
        assertThat(alone.decideAfterAnnouncing().effects())
                .containsExactly(new Effect.PublishSync(sync(0), KEY));
        assertThat(alone.configured("synchronous_mode_strict", true).decide().effects()).isEmpty();
        assertThat(
                        leader("quorum")
                                .published("a", 0)
                                .configured("synchronous_mode_strict", true)
                                .awaiting(StandbyNames.OFF)
                                .decide()
                                .effects())
                .containsExactly(new Effect.AwaitStandbys(StandbyNames.nobody(true)));
    }

    /** Either one may have acknowledged a commit alone. */
    @Test
    void noStandbyIsListedWhileOneOfSeveralIsEnough() {
        StandbyNames either = StandbyNames.oneOf(List.of("b", "c"), false);

        assertThat(SyncStep.next("a", sync(0), either, either, Set.of("b")))
                .isEqualTo(new SyncStep.Rest());
    }

    @Test
    void aWriteWithoutAnAnswerIsOvertakenByAnother() {
        Memory doubtful = Memory.START.withSynchrony(Memory.START.synchrony().unanswered(true));
        Situations unsure =
                leader(true).published("a", 0).awaiting(StandbyNames.OFF).remembering(doubtful);

        assertThat(unsure.decide().effects())
                .as("not the text that stands there: a store may take that for no write")
                .containsExactly(new Effect.PublishSync(sync(1), KEY));
    }

    @Test
    void theKeyGoesWithTheMode() {
        assertThat(leader(false).published("a", 0, "b").decide().effects())
                .containsExactly(new Effect.DropSync(KEY));
    }

    @Test
    void onlyAMemberOfTheSetTakesOver() {
        Situations outside = heir(true).published("c", 0, "b").peer("b", false, 900, Map.of());

        assertThat(outside.decide().message())
                .contains("not a synchronous standby; the /sync key lists b)");
        assertThat(outside.published("c", 0, "a").decide().effects())
                .as("although the former leader had written more")
                .containsExactly(new Effect.Acquire());
    }

    @Test
    void inQuorumModeOthersHaveToHaveNoMore() {
        Situations one = heir("quorum").published("c", 1, "a", "b");

        assertThat(one.silentPeer("b").decide().message())
                .contains(
                        "1 of the other synchronous standbys must confirm that they"
                                + " have no more WAL than this member, but 0 did");
        assertThat(one.peer("b", false, 1000, Map.of()).decide().effects())
                .containsExactly(new Effect.Acquire());
        assertThat(one.peer("b", false, 1001, Map.of()).decide().effects()).isEmpty();
    }

    /** The candidate can catch up from the synchronous standby, and then has every commit. */
    @Test
    void aSynchronousStandbyWaitsForAnAsynchronousCandidateForALimitedTime() {
        Situations asked =
                heir(true)
                        .readBefore(Duration.ofSeconds(2))
                        .published("c", 0, "a")
                        .requested(Optional.of("c"), Optional.of("b"))
                        .peer("b", false, 1000, Map.of());

        assertThat(asked.decide().message()).contains("the requested candidate is b");
        assertThat(asked.remembering(waitedFor("b")).decide().effects())
                .containsExactly(new Effect.Acquire());
    }

    @Test
    void anAsynchronousStandbyWaitsForASynchronousOneForALimitedTime() {
        Situations ahead = heir("quorum").published("c", 0, "b").peer("b", false, 900, Map.of());
        assertThat(ahead.decide().effects()).isEmpty();
        assertThat(ahead.standby(900).decide().effects()).isEmpty();

        assertThat(ahead.peer("b", false, 900, Map.of("nofailover", true)).decide().effects())
                .as("b never leads")
                .containsExactly(new Effect.Acquire());
        ahead.peer("b", false, 900, Map.of()).remembering(waitedFor("b"));
        assertThat(ahead.decide().effects()).containsExactly(new Effect.Acquire());
    }

    @Test
    void thePriorityOfAMemberThatTheKeyLacksHoldsUpNoVoter() {
        for (Object mode : List.of(true, "quorum")) {
            Situations voter =
                    heir(mode)
                            .published("c", 0, "a")
                            .peer("b", false, 1000, Map.of("failover_priority", 5));
            assertThat(voter.decide().effects()).containsExactly(new Effect.Acquire());
        }
    }

    /** It ran on without a daemon, and another member has begun a timeline of its number. */
    @Test
    void aPrimaryThatAnotherHasFollowedUnderTheSameNumberTakesNoLease() {
        Situations twin =
                member().primaryOnTimeline(2)
                        .configured("synchronous_mode", true)
                        .clusterTimeline(2, "b");
        EveryRuleTest.assertLeads(703, twin.published("b", 0), Effect.Fence.class);
        EveryRuleTest.assertLeads(705, twin.published("a", 0), Effect.Acquire.class);
        EveryRuleTest.assertLeads(705, twin.published("b", 0).paused(), Effect.Acquire.class);
    }

    /** The store ended its lease early, and then that of the next leader. */
    @Test
    void norDoesOneThatStillHasAProof() {
        Situations unaware =
                member().primary()
                        .leaseProvenBefore(FRESH)
                        .configured("synchronous_mode", true)
                        .clusterTimeline(1);
        EveryRuleTest.assertLeads(701, unaware.published("a", 0, "b"), Effect.Renew.class);
        EveryRuleTest.assertLeads(700, unaware.published("b", 0), Effect.Fence.class);
        EveryRuleTest.assertLeads(700, unaware.ledBy("a").leaseFound(), Effect.Fence.class);
        assertThat(unaware.primaryOnTimeline(2).decide().rule())
                .as("the key is a backup's, from before it led")
                .isEqualTo(702);
    }

    @Test
    void whoTakesOverWritesItselfIntoTheKeyBeforeItTakesWrites() {
        Situations chosen =
                member().standby(1000)
                        .ledBy("a")
                        .leaseProvenBefore(FRESH)
                        .configured("synchronous_mode", true)
                        .published("c", 0, "a");

        Decision first = chosen.decide();
        assertThat(first.effects()).containsExactly(new Effect.PublishSync(sync(0), KEY));
        Memory written =
                first.memory()
                        .withSynchrony(first.memory().synchrony().written())
                        .withTerms(it -> it.afterWriting(sync(0)))
                        .withTerms(it -> it.withAnnounced(it.newest()));
        Situations named = chosen.published("a", 0).remembering(written);
        assertThat(named.publishing("c", Role.PRIMARY, 1).decide().effects())
                .as("commits will wait for the healthy standby")
                .containsExactly(new Effect.AwaitStandbys(StandbyNames.all(List.of("b"))));
        assertThat(named.silentPeer("b").decide().effects())
                .containsExactly(new Effect.Start(new PostgresAction.Promote(1)));
        assertThat(named.configured("synchronous_mode_strict", true).decide().effects())
                .as("in strict mode, commits wait for the former leader")
                .containsExactly(new Effect.PublishSync(sync(0, "c"), KEY));
        Memory withoutFormer = written.withSynchrony(written.synchrony().opened());
        assertThat(named.remembering(withoutFormer).decide().effects())
                .as("no commit is acknowledged before a standby is there")
                .containsExactly(new Effect.AwaitStandbys(StandbyNames.nobody(false)));
        Memory failed =
                written.withActions(
                        it ->
                                it.withFailedPromotion(
                                        Optional.of(
                                                new ActionMemory.FailedPromotion(
                                                        Situations.NOW, false))));
        assertThat(
                        chosen.configured("synchronous_mode_strict", false)
                                .remembering(failed)
                                .decide()
                                .effects())
                .as("it writes back who else may lead")
                .containsExactly(
                        new Effect.PublishSync(
                                new SyncState(Optional.of("c"), List.of("a"), 0), KEY));
    }

    /** Else a voter that lacks what was acknowledged meanwhile could lead. */
    @Test
    void whoeverMayHaveTakenWritesWritesNothingBack() {
        SyncState former = new SyncState(Optional.of("c"), List.of("b"), 0);
        SyncState later = new SyncState(Optional.of("b"), List.of("c"), 0);
        Synchrony replaced =
                Memory.START
                        .synchrony()
                        .replacing(Optional.of(former))
                        .replacing(Optional.of(later));
        Situations down =
                member().ledBy("a")
                        .leaseProvenBefore(FRESH)
                        .configured("synchronous_mode", true)
                        .published("a", 0)
                        .remembering(Memory.START.withSynchrony(replaced));

        assertThat(replaced.before()).contains(later);
        assertThat(
                        down.local(Situations.stopped(Role.REPLICA, true, "in archive recovery"))
                                .decide()
                                .memory()
                                .synchrony()
                                .before())
                .contains(later);
        assertThat(
                        down.local(Situations.stopped(Role.PRIMARY, false, "in production"))
                                .decide()
                                .memory()
                                .synchrony()
                                .before())
                .isEmpty();
    }

    @Test
    void aStandbyThatStopsIsReleasedFirst() {
        Situations leaving =
                member().standby(1000)
                        .ledBy("b")
                        .configured("synchronous_mode", true)
                        .published("b", 0, "a")
                        .ordered(new Order.Shutdown());
        Decision first = leaving.decide();

        assertThat(first.rule()).isEqualTo(302);
        assertThat(first.memory().synchrony().leavingSince()).isPresent();
        assertThat(leaving.published("b", 0, "c").decide().rule()).isEqualTo(303);
    }
}
