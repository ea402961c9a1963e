package io.matriarch.engine.decide.explain;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.model.Explanation;
import io.matriarch.engine.model.Explanation.Prospect;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.GeneratedCluster;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Reason;
import io.matriarch.engine.model.Reason.Kind;
import io.matriarch.engine.model.Records;
import io.matriarch.engine.model.Rehearsal;
import io.matriarch.engine.model.RoleChange;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.port.DcsDiagnosis;
import io.matriarch.engine.port.PostgresAction;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Who reads nothing but the answer must be able to name reason and way out, so the texts are held
 * word by word. a leads, b is well, and c is what the row says.
 */
class ForesightTest {
    private static final int END = 80_000_000;

    private static Situations leading() {
        return Situations.member()
                .local(Situations.running(false, 1, END))
                .ledBy("a")
                .leaseProvenBefore(Duration.ofSeconds(2))
                .optime(END)
                .peer("b", false, END, Map.of())
                .peer("c", false, END, Map.of());
    }

    private static Explanation explain(Situations situations) {
        return Foresight.explain(situations.now(), List.of(), List.of(), DcsDiagnosis.UNKNOWN);
    }

    private static Prospect prospect(Explanation told, String name) {
        return told.prospects().stream()
                .filter(p -> p.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    static Stream<Arguments> obstacles() {
        return Stream.of(
                Arguments.of(
                        Kind.LAG,
                        leading().peer("c", false, END - 73_400_320, Map.of()),
                        "c is 73400320 bytes behind the leader, and"
                                + " maximum_lag_on_failover is 1048576",
                        "wait until it has caught up, or let a failover lose that much: matriarchctl edit-config"
                                + " demo -s maximum_lag_on_failover=73400320"),
                Arguments.of(
                        Kind.NOFAILOVER,
                        leading().peer("c", false, END, Map.of("nofailover", true)),
                        "c has the nofailover tag (or failover_priority: 0), so it is"
                                + " never promoted",
                        "remove the tag from the configuration file of c"
                                + GeneratedCluster.USE_APPLY
                                + ", then run:"
                                + " matriarchctl reload demo c"),
                Arguments.of(
                        Kind.TIMELINE,
                        leading()
                                .configured("check_timeline", true)
                                .local(Situations.running(false, 2, END))
                                .clusterLeft(1, END),
                        "c is on timeline 1, but the cluster is on timeline 2",
                        "if it does not start streaming, reinitialize it: matriarchctl"
                                + " reinit demo c"),
                Arguments.of(
                        Kind.SYNCHRONOUS,
                        leading()
                                .configured("synchronous_mode", true)
                                .published("a", 0, "b")
                                .awaiting(StandbyNames.all(List.of("b")), "b", END, "c", END),
                        "c is not a synchronous standby (the /sync key lists b), so it"
                                + " may lack acknowledged commits",
                        "use more synchronous standbys: matriarchctl edit-config demo -s"
                                + " synchronous_node_count=2"),
                Arguments.of(
                        Kind.PAUSE,
                        leading().paused(),
                        "maintenance mode is on, so there is no automatic failover",
                        "matriarchctl resume demo, or fail over manually: matriarchctl failover"
                                + " demo --candidate c"),
                Arguments.of(
                        Kind.STORE,
                        leading().storeSilentFor(Duration.ofSeconds(12)),
                        "the DCS has not responded for 12 s, so no member can acquire"
                                + " the leader lease",
                        "check that the DCS is running and that c can reach it"),
                Arguments.of(
                        Kind.UNREACHABLE,
                        leading().silentPeer("c"),
                        "c does not respond, so its WAL position is unknown",
                        "check that its daemon is running and that other members can"
                                + " reach its restapi.connect_address"),
                Arguments.of(
                        Kind.UNREACHABLE,
                        leading().others("creating replica").silentPeer("c"),
                        "c does not report a WAL position; its state is \"creating replica\"",
                        "wait until it is running, or check that its daemon is running"
                                + " and that other members can reach its restapi.connect_address"),
                Arguments.of(
                        Kind.STOPPED,
                        leading().stoppedPeer("c"),
                        "PostgreSQL is not running on c",
                        "check the log of c for the cause"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("obstacles")
    void eachObstacleIsNamedWithItsWayOut(
            Kind kind, Situations situations, String sentence, String remedy) {
        Explanation told = explain(situations);

        Prospect c = prospect(told, "c");
        assertThat(c.eligible()).isFalse();
        assertThat(c.reasons()).hasSize(1);
        Reason reason = c.reasons().get(0);
        assertThat(reason.kind()).isEqualTo(kind);
        assertThat(reason.sentence()).isEqualTo(sentence);
        assertThat(reason.remedy()).isEqualTo(remedy);
        assertThat(told.ifLeaderDies().successors()).doesNotContain("c");
    }

    @Test
    void theNextObstacleIsToldWithTheFirst() {
        Explanation told =
                explain(
                        leading()
                                .paused()
                                .storeDown()
                                .peer("c", false, END - 73_400_320, Map.of("nofailover", true)));

        assertThat(prospect(told, "c").reasons())
                .extracting(Reason::kind)
                .containsExactly(Kind.STORE, Kind.PAUSE, Kind.NOFAILOVER, Kind.LAG);
    }

    @Test
    void theEarlyStopInADcsOutageIsNamedAsTheRuleAppliesIt() {
        Situations shortTimeout = leading().configured("short_ttl", 10);
        Situations synchronous =
                leading().configured("synchronous_mode", true).published("a", 0, "b");

        assertThat(explain(shortTimeout).ifStoreIsSilent())
                .contains("s more (3 s if no standby is streaming), then");
        assertThat(explain(synchronous).ifStoreIsSilent()).contains("23 s more, then");
        assertThat(explain(synchronous.published("a", 0)).ifStoreIsSilent())
                .contains("(10 s if no standby is streaming)");
    }

    @Test
    void theLossOfTheLeaderIsForeseen() {
        Explanation told = explain(leading().peer("c", false, END - 500, Map.of()));

        assertThat(told.ifLeaderDies().successors()).containsExactly("b");
        assertThat(told.ifLeaderDies().atRisk()).isEqualTo(OptionalLong.of(0));
        assertThat(told.ifLeaderDies().sentence())
                .isEqualTo(
                        "If the host of a failed now, b (or c, if it has more WAL by"
                                + " then) would take over when the leader lease expires, within"
                                + " 30 s (ttl). At the current lag, 0 bytes of WAL would be lost");
        assertThat(told.ifStoreIsSilent())
                .isEqualTo(
                        "If the DCS became unreachable now, a would accept writes for"
                                + " at most 23 s more (10 s if no standby is streaming), then"
                                + " become read-only. No member can take over until the DCS is"
                                + " back");
        assertThat(prospect(told, "c").eligible()).isTrue();
        assertThat(prospect(told, "c").reasons().get(0).sentence())
                .isEqualTo("b has 500 bytes more WAL than c, so it is preferred");
    }

    @Test
    void anOldTimelineIsWarnedOfWhereItIsAllowed() {
        Prospect c = prospect(explain(leading().clusterTimeline(2)), "c");

        assertThat(c.eligible()).isTrue();
        assertThat(c.warning().orElseThrow().sentence())
                .isEqualTo("c is on timeline 1, but the cluster is on timeline 2");
    }

    @Test
    void aStandbyTellsOfItselfAndOfOthers() {
        Explanation told =
                explain(
                        Situations.member()
                                .standby(END)
                                .ledBy("b")
                                .optime(END)
                                .tagged("nofailover", true)
                                .peer("b", true, 0, Map.of())
                                .peer("c", false, END, Map.of()));

        assertThat(told.leader().orElseThrow().name()).isEqualTo("b");
        assertThat(prospect(told, "a").reasons())
                .extracting(Reason::kind)
                .containsExactly(Kind.NOFAILOVER);
        assertThat(told.ifLeaderDies().successors()).containsExactly("c");
    }

    @Test
    void theLeaderKnowsSinceWhenAndByWhichRule() {
        Instant promoted = Instant.parse("2026-11-23T01:00:00Z");
        List<RoleChange> journal =
                List.of(
                        became(
                                promoted.minusSeconds(9),
                                RoleChange.STOPPED,
                                RoleChange.REPLICA,
                                415),
                        became(promoted, RoleChange.REPLICA, RoleChange.PRIMARY, 713),
                        became(
                                promoted.plusSeconds(60),
                                RoleChange.PRIMARY,
                                RoleChange.STOPPED,
                                501),
                        became(
                                promoted.plusSeconds(61),
                                RoleChange.STOPPED,
                                RoleChange.PRIMARY,
                                501),
                        became(
                                promoted.plusSeconds(600),
                                RoleChange.UNKNOWN,
                                RoleChange.PRIMARY,
                                0));

        Explanation told =
                Foresight.explain(leading().now(), journal, List.of(), DcsDiagnosis.UNKNOWN);

        assertThat(told.leader().orElseThrow())
                .isEqualTo(
                        new Explanation.Leadership(
                                "a", Optional.of(promoted), 713, "it won the leader election"));
    }

    @Test
    void theLeaderSaysThatItsPredecessorHasCrashed() {
        Instant at = Instant.EPOCH;
        RoleChange elected =
                Records.with(
                        became(at, RoleChange.REPLICA, RoleChange.PRIMARY, 713),
                        "before",
                        Optional.of("b"));
        RoleChange.Step step =
                new RoleChange.Step(
                        at,
                        "trying to acquire the leader lease after b crashed and handed over [rule 713]");
        List<RoleChange> journal = List.of(Records.with(elected, "steps", List.of(step)));

        assertThat(
                        Foresight.explain(leading().now(), journal, List.of(), DcsDiagnosis.UNKNOWN)
                                .leader()
                                .orElseThrow()
                                .because())
                .isEqualTo("it won the leader election after b crashed and handed over");
    }

    private static RoleChange became(Instant at, String from, String to, int rule) {
        return new RoleChange(
                at,
                "a",
                from,
                to,
                rule,
                "",
                List.of(),
                7,
                Optional.empty(),
                1,
                Lsn.ZERO,
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty());
    }

    private static Rehearsal rehearse(Situations situations, String from, String to) {
        return Rehearsals.of(
                situations.now(),
                FailoverRequest.of(Optional.ofNullable(from), Optional.ofNullable(to)),
                List.of());
    }

    @Test
    void aDryRunOnABusyLeaderNamesTheActionThatItWouldWaitFor() {
        Situations busy =
                leading().doing(new PostgresAction.Restart(Duration.ZERO), Optional.empty());

        Rehearsal dryRun = rehearse(busy, "a", "b");

        assertThat(dryRun.possible()).isTrue();
        assertThat(dryRun.sentence()).endsWith("first wait for the running action: restart");
    }

    @Test
    void aSwitchoverIsRehearsedByTheLeadersOwnRule() {
        Rehearsal good = rehearse(leading(), "a", "b");
        assertThat(good.possible()).isTrue();
        assertThat(good.sentence())
                .isEqualTo(
                        "a would run a checkpoint, stop PostgreSQL and release the"
                                + " leader lease; b would be promoted, and a would follow it");
        assertThat(good.loss()).startsWith("nothing in logged tables: ").contains("unlogged");

        Rehearsal unstreamed = rehearse(leading(), "a", "c");
        assertThat(unstreamed.possible()).isFalse();
        assertThat(unstreamed.sentence())
                .isEqualTo(
                        "no candidate is streaming from a; a switchover waits 12 s for"
                                + " one and is then cancelled");

        Rehearsal lagging =
                rehearse(leading().peer("b", false, END - 73_400_320, Map.of()), "a", "b");
        assertThat(lagging.possible()).isFalse();
        assertThat(lagging.sentence()).startsWith("b is 73400320 bytes behind the leader");
    }

    @Test
    void withoutALeaderThePublishedPositionIsOnlyALowerBoundOfTheLoss() {
        Situations unlisted =
                Situations.member()
                        .standby(END)
                        .optime(END)
                        .configured("synchronous_mode", true)
                        .published("b", 0, "c")
                        .formerlyLedBy("b")
                        .silentPeer("b")
                        .silentPeer("c");

        assertThat(rehearse(unlisted, null, "a").loss())
                .contains("at least 0 bytes", "acknowledged commits", "not a synchronous standby");
    }

    @Test
    void withoutALeaderNoMemberIsToldToCatchUp() {
        Situations leaderless =
                Situations.member().standby(1000).optime(END).formerlyLedBy("b").silentPeer("b");

        assertThat(prospect(explain(leaderless), "a").reasons().get(0).remedy())
                .startsWith("start a member that has more WAL");
    }

    @Test
    void aFailoverTellsWhatItMayLose() {
        Rehearsal led = rehearse(leading().peer("c", false, END - 500, Map.of()), null, "c");
        assertThat(led.possible()).isTrue();
        assertThat(led.atRisk()).isEqualTo(OptionalLong.of(500));
        assertThat(led.loss())
                .startsWith("the WAL that the candidate has not received, currently 500 bytes");

        Situations leaderless =
                Situations.member()
                        .standby(END)
                        .optime(END)
                        .formerlyLedBy("b")
                        .silentPeer("b")
                        .peer("c", false, END - 73_400_320, Map.of());
        Rehearsal forced = rehearse(leaderless, null, "c");
        assertThat(forced.possible()).isTrue();
        assertThat(forced.atRisk()).isEqualTo(OptionalLong.of(0));
        assertThat(forced.sentence()).contains("c would fetch the WAL that it lacks from a");
        assertThat(rehearse(leaderless.standby(1000), null, "c").atRisk())
                .isEqualTo(OptionalLong.of(73_400_320));
        Rehearsal refused =
                rehearse(leaderless.peer("c", false, END, Map.of("nofailover", true)), null, "c");
        assertThat(refused.possible()).isFalse();
        assertThat(refused.prospects().get(0).reasons().get(0).kind()).isEqualTo(Kind.NOFAILOVER);
    }

    @Test
    void aFailoverBesideARunningPrimaryWouldWait() {
        Situations leaderless =
                Situations.member().standby(END).formerlyLedBy("b").peer("b", true, END, Map.of());
        Rehearsal pending = rehearse(leaderless, null, "a");
        assertThat(pending.possible()).isFalse();
        assertThat(pending.sentence()).contains("would be accepted", "would wait");
        assertThat(pending.loss()).doesNotContain("refused");
    }
}
