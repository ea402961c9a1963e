package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Crashes.END;
import static io.matriarch.engine.decide.rules.Crashes.MB;
import static io.matriarch.engine.decide.rules.Crashes.report;
import static io.matriarch.engine.decide.rules.Crashes.withBacklog;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.matriarch.engine.decide.loop.Decider;
import io.matriarch.engine.decide.loop.Decision;
import io.matriarch.engine.decide.loop.Event;
import io.matriarch.engine.decide.loop.HaLoop;
import io.matriarch.engine.decide.loop.Step;
import io.matriarch.engine.decide.state.CrashMemory;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.FinalPosition;
import io.matriarch.engine.model.HostDefect;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Records;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.SampleTerms;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.RecoveryFacts;
import io.matriarch.engine.port.WalOffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** When a crashed leader hands over, and each step of the leader and of its successor. */
class CrashHandoverRulesTest {
    private static final WalPosition FINAL = WalPosition.withoutHistory(1, new Lsn(END));
    private static final WalOffer OFFER = new WalOffer("a", FINAL);
    private static final PostgresAction STOP = new PostgresAction.StopAtEndOfWal();

    private static Situations crashed() {
        return Crashes.crashed(1500 * MB);
    }

    private static Situations strict() {
        return crashed()
                .configured("synchronous_mode", true, "synchronous_mode_strict", true)
                .published("a", 0, "b");
    }

    private static Situations withSlots(Set<String> physical, Set<String> logical) {
        return Crashes.crashed(new RecoveryFacts(true, 1500 * MB, new Lsn(END), physical, logical));
    }

    static Stream<Arguments> successors() {
        return Stream.of(
                arguments("equal standbys", crashed().now(), "b"),
                arguments(
                        "less WAL to fetch",
                        crashed().reporting("b", report("b", END - 100 * MB)).now(),
                        "c"),
                arguments("less WAL to replay", withBacklog(crashed().now(), 100 * MB, "b"), "c"),
                arguments(
                        "all lack more than maximum_lag_on_failover",
                        crashed()
                                .optime(END)
                                .reporting("b", report("b", END - 50 * MB))
                                .reporting("c", report("c", END - 60 * MB))
                                .now(),
                        "b"),
                arguments(
                        "the synchronous standby",
                        crashed().configured("synchronous_mode", true).published("a", 0, "c").now(),
                        "c"),
                arguments(
                        "the leader's site",
                        crashed().inSite("x", "a", "c").inSite("y", "b").now(),
                        "c"),
                arguments(
                        "failover_priority",
                        crashed().publishing("c", Map.of("failover_priority", 5)).now(),
                        "c"),
                arguments(
                        "nofailover",
                        crashed().publishing("b", Map.of("nofailover", true)).now(),
                        "c"),
                arguments(
                        "a host defect",
                        crashed().defects("b", HostDefect.ofVirtualIp("down")).now(),
                        "c"),
                arguments("strict mode with another standby", strict().now(), "b"),
                arguments(
                        "only one has a slot",
                        withSlots(Set.of("barman"), Set.of())
                                .reporting(
                                        "c",
                                        Records.with(
                                                report("c", END),
                                                "physicalSlots",
                                                Optional.of(Set.of("barman"))))
                                .now(),
                        "c"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("successors")
    void theLeaderStopsItsRecoveryForTheBestSuccessor(String why, Situation s, String successor) {
        Decision decision = Decider.decide(s);

        assertThat(decision.message()).contains("handing over to " + successor);
        assertThat(decision.effects()).containsExactly(new Effect.Start(STOP));
    }

    static Stream<Arguments> recoveries() {
        Situation s = crashed().now();
        return Stream.of(
                arguments("has only 100.0 MB", Crashes.crashed(100 * MB).silentPeer("b").now()),
                arguments("b lacks WAL, which a cannot send", lagging().withOpenApi().now()),
                arguments(
                        "would be no faster",
                        crashed()
                                .reporting("b", report("b", END - 200 * MB))
                                .reporting("c", report("c", END - 200 * MB))
                                .now()),
                arguments("would be no faster", withBacklog(s, 1400 * MB, "b", "c")),
                arguments(
                        "c runs Patroni or an earlier release",
                        crashed().reporting("c", END).now()),
                arguments(
                        "c runs Patroni or an earlier release",
                        crashed().peerOn(1, "c", END).now()),
                arguments("c does not respond", crashed().silentPeer("c").now()),
                arguments(
                        "b lacks the replication slot barman",
                        withSlots(Set.of("b", "barman"), Set.of()).now()),
                arguments(
                        "b lacks the replication slot cdc",
                        withSlots(Set.of(), Set.of("cdc")).now()),
                arguments("strict mode", strict().withoutKey("c").now()),
                arguments(
                        "strict mode",
                        strict().publishing("c", Map.of("nosync", true, "nofailover", true)).now()),
                arguments(
                        "is pending",
                        crashed().requested(Optional.of("a"), Optional.of("b")).now()),
                arguments(
                        "less than 5 minutes ago",
                        s.withMemory(
                                s.memory()
                                        .withCrash(
                                                it ->
                                                        it.withLimitedSince(
                                                                OptionalLong.of(s.now() - 1))))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("recoveries")
    void otherwiseItSaysWhyAndRestartsAsThePrimary(String reason, Situation s) {
        Decision decision = Decider.decide(s);

        assertThat(decision.message()).contains("recovering in place").contains(reason);
        assertThat(Decider.decide(s.withMemory(decision.memory())).rule()).isEqualTo(607);
    }

    @Test
    void aStartTimeoutOfZeroReleasesNoLeaseWithoutTheWal() {
        Situations leader = crashed().configured("primary_start_timeout", 0);
        assertThat(leader.decide().message()).contains("handing over to b");

        Situation s = leader.silentPeer("c").now();
        assertThat(Decider.decide(s.withMemory(Decider.decide(s).memory())).rule()).isEqualTo(607);
    }

    static Stream<Arguments> asWithoutTheSetting() {
        return Stream.of(
                arguments("the setting is off", crashed().configured("crash_handover", false), 607),
                arguments(
                        "the setting is off and primary_start_timeout is 0",
                        crashed()
                                .configured("crash_handover", false)
                                .configured("primary_start_timeout", 0),
                        605),
                arguments(
                        "no crash is known", Crashes.crashed(Crashes.facts(false, 1500 * MB)), 607),
                arguments("maintenance mode", crashed().paused(), 601));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("asWithoutTheSetting")
    void otherRulesHandleTheCrash(String why, Situations situation, int rule) {
        assertThat(situation.decide().rule()).isEqualTo(rule);
    }

    @Test
    void theLeaseIsReleasedAtOnceIfTheSuccessorHasAllWal() {
        Situation s = stopped(crashed(), new ActionResult.EndOfWal(FINAL));
        FinalPosition release =
                new FinalPosition(
                        s.term().orElseThrow().number(),
                        "a",
                        Optional.of(s.memory().terms().memberId()),
                        Optional.of("b"),
                        FINAL);

        assertThat(Decider.decide(s).effects())
                .containsExactly(
                        new Effect.Release(Optional.of(FINAL.end()), Optional.of(release)));
    }

    @Test
    void theSuccessorMustReportTheWalThatItSaysItHasFetched() {
        Situation s = answered(Optional.empty());

        assertThat(Decider.decide(s).has(Effect.Release.class)).isFalse();
        assertThat(crashed().remembering(s.memory()).decide().has(Effect.Release.class)).isTrue();
    }

    static Stream<Arguments> failures() {
        Memory stopped = stopped(crashed(), new ActionResult.EndOfWal(FINAL)).memory();
        return Stream.of(
                arguments("disk full", answered(Optional.of("disk full")), true),
                arguments(
                        "b does not respond",
                        lagging().remembering(sending().memory()).silentPeer("b").now(),
                        true),
                arguments("no WAL", stopped(crashed(), new ActionResult.Failed("no WAL")), true),
                arguments(
                        "is pending",
                        crashed()
                                .remembering(stopped)
                                .requested(Optional.empty(), Optional.of("c"))
                                .now(),
                        true),
                arguments("DCS", crashed().remembering(stopped).storeDown().now(), false),
                arguments("operator", crashed().remembering(stopped).paused().now(), true),
                arguments(
                        "operator",
                        crashed().remembering(stopped).ordered(new Order.Shutdown()).now(),
                        false));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("failures")
    void aFailureBeforeTheReleaseKeepsTheLease(String reason, Situation s, boolean restarts) {
        Decision decision = Decider.decide(s);

        assertThat(decision.message()).contains("cancelled the crash handover").contains(reason);
        assertThat(decision.effects())
                .containsExactly(
                        restarts
                                ? new Effect.Start(
                                        new PostgresAction.StartPrimary(s.startTimeout()))
                                : new Effect.DecideAgain());
    }

    @Test
    void aFailedHandoverDoesNotUseUpTheTimeForTheStart() {
        Situation s = answered(Optional.of("disk full"));
        OptionalLong longAgo = OptionalLong.of(s.now() - s.startTimeout().toNanos());

        Decision cancelled =
                Decider.decide(
                        s.withMemory(s.memory().withLeader(it -> it.withUselessSince(longAgo))));

        assertThat(cancelled.memory().leader().uselessSince()).isEmpty();
    }

    @Test
    void theTimeForTheTransferGrowsWithTheWalAlsoAfterASlowStop() {
        Situation s =
                crashed()
                        .reporting("b", report("b", END - 40 * MB))
                        .askedBefore(Duration.ofSeconds(2))
                        .now();

        assertThat(CrashChoices.transferLimit(s, "b", FINAL.end())).hasSeconds(25);
    }

    @Test
    void aStandbyFetchesFromItsLeaderAndRespondsWhenThatHasEnded() {
        Situation s = Situations.member().following().ledBy("b").now();
        WalOffer offer = new WalOffer(s.cluster().leader().orElseThrow(), FINAL);
        PostgresAction fetch = new PostgresAction.FetchOfferedWal(s.member(offer.leader()), FINAL);

        Step cycle = cycleAfterOffer(s, offer);
        Step end =
                HaLoop.step(
                        cycle.memory(),
                        new Event.ActionFinished(s, fetch, new ActionResult.Succeeded()));

        assertThat(cycle.effects())
                .contains(new Effect.Start(fetch))
                .noneMatch(Effect.Respond.class::isInstance);
        assertThat(end.effects())
                .containsExactly(new Effect.Respond(7, 200, "the fetch completed"));
    }

    @Test
    void anOfferOfAnyOtherMemberIsRefused() {
        Step cycle =
                cycleAfterOffer(
                        Situations.member().following().ledBy("b").now(), new WalOffer("c", FINAL));

        assertThat(cycle.effects())
                .containsExactly(
                        new Effect.Respond(
                                7, 503, "it is busy, or is not a running standby of this leader"));
    }

    /** One row for each rule of the handover, also for {@link EveryRuleTest}. */
    static Stream<Arguments> rules() {
        Situation stopped = stopped(lagging(), new ActionResult.EndOfWal(FINAL));
        Memory sending = Decider.decide(stopped).memory();
        Memory released =
                Decider.decide(stopped(crashed(), new ActionResult.EndOfWal(FINAL))).memory();
        Situation standby = Situations.member().following().ledBy("b").now();
        Event offer = new Event.WalOffered(7, new WalOffer("b", FINAL));
        return Stream.of(
                arguments(129, fenced().now()),
                arguments(131, crashed().now()),
                arguments(133, stopped(crashed(), new ActionResult.Failed("no WAL"))),
                arguments(135, stopped.withMemory(sending)),
                arguments(137, stopped),
                arguments(623, fenced().remembering(released).now()),
                arguments(829, standby.withMemory(HaLoop.step(standby.memory(), offer).memory())));
    }

    @ParameterizedTest(name = "rule {0}")
    @MethodSource("rules")
    void eachStepHasItsRule(int rule, Situation s) {
        Step cycle = HaLoop.step(s.memory(), new Event.Cycle(s, Set.of(), false));

        assertThat(cycle.decision().map(Decision::rule)).contains(rule);
    }

    static Stream<Arguments> lostLeases() {
        return Stream.of(
                arguments("the others wait for it", fenced(), true),
                arguments("the key still names it", fenced().ledBy("a"), true),
                arguments(
                        "a copy with its name leads",
                        fenced().ledBy("a").key("a", "elsewhere", "other", Optional.empty()),
                        false),
                arguments("the DCS is empty", fenced().initialize(Optional.empty()), false),
                arguments(
                        "the setting is off", fenced().configured("crash_handover", false), false),
                arguments(
                        "synchronous mode",
                        fenced().configured("synchronous_mode", true).published("a", 0, "b"),
                        false),
                arguments(
                        "a failover is requested",
                        fenced().requested(Optional.empty(), Optional.of("b")),
                        false),
                arguments("a member does not respond", fenced().silentPeer("c"), false),
                arguments(
                        "a member may accept writes",
                        fenced().reporting("c", Records.with(report("c", END), "mayWrite", true)),
                        false));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("lostLeases")
    void aFencedLeaderRequestsTheLeaseOnlyToHandOver(String why, Situations s, boolean requests) {
        assertThat(s.decide().message().contains("lease for a crash handover")).isEqualTo(requests);
    }

    @Test
    void aFencedLeaderWaitsOnlyTwoSecondsForASlowMember() {
        Situation s = fenced().slowPeer("c").now();
        assertThat(Decider.decide(s).rule()).isEqualTo(129);

        CrashMemory.Attempt old =
                CrashMemory.Attempt.begin(s.now() - Duration.ofSeconds(2).toNanos());
        Memory waited = s.memory().withCrash(it -> it.withAttempt(Optional.of(old)));
        assertThat(Decider.decide(s.withMemory(waited)).rule()).isNotEqualTo(129);
    }

    /** The lease of the crashed leader has expired. */
    private static Situations fenced() {
        return Situations.member()
                .configured("crash_handover", true)
                .knowing(SampleTerms.term(1, "a"))
                .reporting("b", report("b", END))
                .reporting("c", report("c", END))
                .local(
                        Crashes.with(
                                Situations.stopped(Role.DEMOTED, false, "in production"),
                                Crashes.facts(true, 1500 * MB)));
    }

    private static Situations lagging() {
        return crashed()
                .reporting("b", report("b", END - MB))
                .reporting("c", report("c", END - MB));
    }

    private static Step cycleAfterOffer(Situation s, WalOffer offer) {
        Memory offered = HaLoop.step(s.memory(), new Event.WalOffered(7, offer)).memory();
        return HaLoop.step(offered, new Event.Cycle(s, Set.of(), false));
    }

    private static Situation stopped(Situations leader, ActionResult result) {
        Situation s = leader.now();
        Event finished = new Event.ActionFinished(s, STOP, result);
        return s.withMemory(HaLoop.step(leader.decide().memory(), finished).memory());
    }

    /** The leader has offered its WAL to b. */
    private static Situation sending() {
        Situation s = stopped(lagging(), new ActionResult.EndOfWal(FINAL));
        Decision offer = Decider.decide(s);
        assertThat(offer.has(Effect.OfferWal.class)).isTrue();
        return s.withMemory(offer.memory());
    }

    private static Situation answered(Optional<String> failure) {
        Situation s = sending();
        Event answer = new Event.WalOfferAnswered(OFFER, failure, s.now());
        return s.withMemory(HaLoop.step(s.memory(), answer).memory());
    }
}
