package io.matriarch.engine.decide.problems;

import static io.matriarch.engine.decide.problems.Incident.END;
import static io.matriarch.engine.decide.problems.Incident.onPrimary;
import static io.matriarch.engine.decide.problems.Incident.onReplica;
import static io.matriarch.engine.model.Records.with;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.api.DocumentCodec;
import io.matriarch.engine.api.ProblemsDocument;
import io.matriarch.engine.decide.explain.Foresight;
import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Explanation;
import io.matriarch.engine.model.Explanation.Prospect;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.Problem.Severity;
import io.matriarch.engine.model.Reason;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.SampleTerms;
import io.matriarch.engine.model.ServerState;
import io.matriarch.engine.port.DcsDiagnosis;
import io.matriarch.engine.port.PostgresAction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How findings become the list of a cluster, and what the list changes in an explanation. */
class ProblemListTest {

    private static Problem problem(String code, String member, int secondsAgo) {
        return new Problem(
                code,
                Severity.WARNING,
                Optional.ofNullable(member),
                Situations.WALL.minusSeconds(secondsAgo),
                "the cause",
                "",
                "the fix",
                Optional.of("the command"));
    }

    private static Explanation explain(Incident incident, Duration time) {
        return Foresight.explain(
                incident.situation(), List.of(), incident.after(time), DcsDiagnosis.UNKNOWN);
    }

    @Test
    void aFindingIsReportedAfterItsGracePeriodWithTheTimeOfItsStart() {
        Incident incident = onReplica().where(Situations::disconnected);
        assertThat(incident.after(ofSeconds(9))).isEmpty();
        assertThat(incident.after(ofSeconds(10)))
                .extracting(Problem::since)
                .containsExactly(Situations.WALL.minusSeconds(10));
    }

    @Test
    void aMissingPrimaryHasTheLeadersErrorBeforeThatIsAProblemOfItsOwn() {
        Incident incident =
                Incident.onPrimary()
                        .where(s -> s.local(Situations.mute()))
                        .queryError("out of shared memory");

        assertThat(incident.after(Duration.ZERO))
                .singleElement()
                .satisfies(
                        problem -> {
                            assertThat(problem.code()).isEqualTo("no_primary");
                            assertThat(problem.evidence()).endsWith("out of shared memory");
                            assertThat(problem.remedy()).startsWith("fix the cause");
                        });
    }

    @Test
    void aMissingPrimaryHasTheRemedyThatTheLeaderReports() {
        Incident incident =
                onReplica()
                        .where(s -> s.stoppedPeer("b"))
                        .reportedBy("b", problem("postgres_down", "b", 1));

        assertThat(incident.after(Duration.ZERO))
                .extracting(Problem::advice)
                .containsExactly("the fix: the command", "the fix: the command");
    }

    @Test
    void aStartThatIsRepeatedAfterAnErrorIsNotWorthWaitingFor() {
        Incident incident =
                Incident.onPrimary()
                        .where(s -> s.local(Situations.mute(MemberState.STARTING, Role.PRIMARY)))
                        .startError("PANIC: could not locate a valid checkpoint record");

        assertThat(incident.after(ofSeconds(10)))
                .hasSize(2)
                .noneMatch(problem -> problem.remedy().contains("wait"));
    }

    @Test
    void aFailingBootstrapIsNotWorthWaitingFor() {
        Incident incident = Incident.beforeBootstrap();
        assertThat(incident.after(Duration.ZERO).get(0).remedy())
                .startsWith("wait for the bootstrap");

        Problem problem = incident.startError("initdb: invalid locale").after(Duration.ZERO).get(0);
        assertThat(problem.evidence()).endsWith("invalid locale");
        assertThat(problem.remedy()).doesNotContain("wait");
    }

    @Test
    void theErrorOfTheLastBootstrapIsReportedAtOnceAndDuringTheNextAttempt() {
        String error = "the last bootstrap failed at noon: invalid locale";
        Incident incident =
                Incident.beforeBootstrap()
                        .where(
                                s ->
                                        s.local(with(Situations.empty(), "problem", error))
                                                .doing(
                                                        new PostgresAction.Bootstrap(),
                                                        Optional.empty()));

        assertThat(incident.after(Duration.ZERO))
                .hasSize(2)
                .allMatch(it -> it.evidence().endsWith(error) && !it.remedy().contains("wait"));
    }

    @Test
    void theErrorOfABootstrapStaysWhileThatDaemonRestarts() {
        String error = "the last bootstrap failed at noon: invalid locale";
        Problem reported = with(problem("postgres_down", "b", 1), "evidence", error);
        Incident failed =
                Incident.beforeBootstrap().where(s -> s.emptyPeer("b")).reportedBy("b", reported);

        ProblemTracker tracker =
                ProblemTracker.EMPTY
                        .next(failed.factsBefore(ofSeconds(2)))
                        .next(Incident.beforeBootstrap().factsBefore(ofSeconds(1)))
                        .next(Incident.beforeBootstrap().factsBefore(Duration.ZERO));

        assertThat(tracker.problems().get(0).evidence()).endsWith(error);
        assertThat(tracker.problems().get(0).remedy()).isEqualTo("the fix");
    }

    @Test
    void membersThatCannotStartNeedARepairAndNoFailover() {
        Incident incident =
                withoutLeader()
                        .where(s -> s.local(Situations.stopped(Role.REPLICA, true, "shut down")))
                        .where(s -> s.stoppedPeer("c"))
                        .startError("port 5432 is in use; stop that process: kill 7");

        Problem first = incident.after(Duration.ZERO).get(0);
        assertThat(first.evidence()).endsWith("port 5432 is in use");
        assertThat(first.advice()).isEqualTo("on a, stop that process: kill 7");
    }

    @Test
    void besideALaggingStandbyTheRepairOfTheLastLeaderComesFirst() {
        Incident incident = withoutLeader().reportedBy("b", problem("postgres_down", "b", 1));

        assertThat(incident.after(Duration.ZERO).get(0).advice())
                .startsWith("the fix: the command; only if that is impossible, accept data loss");
    }

    @Test
    void theErrorOfAnotherStandbyDoesNotExplainAMissingPrimary() {
        Incident incident =
                withoutLeader()
                        .where(s -> s.stoppedPeer("c"))
                        .reportedBy("c", problem("postgres_down", "c", 1));

        assertThat(incident.after(Duration.ZERO).get(0).advice()).doesNotContain("the fix:");
    }

    /** The last leader b is stopped, and the standbys are too far behind it. */
    private static Incident withoutLeader() {
        return new Incident(Situations.member().standby(END).knowing(SampleTerms.term(3, "b")))
                .where(s -> s.stoppedPeer("b").optime(END + (1 << 24)));
    }

    @Test
    void anInterruptionRestartsTheGracePeriod() {
        Incident incident = onReplica().where(Situations::disconnected);
        ProblemTracker tracker =
                ProblemTracker.EMPTY
                        .next(incident.factsBefore(ofSeconds(60)))
                        .next(onReplica().factsBefore(ofSeconds(30)))
                        .next(incident.factsBefore(Duration.ZERO));
        assertThat(tracker.problems()).isEmpty();
        assertThat(tracker.isEmpty()).isFalse();
    }

    @Test
    void otherMembersAddTheirOwnProblemsButNotTheirViewOfTheCluster() {
        Incident incident =
                onReplica()
                        .reportedBy("b", problem("no_failover_candidate", null, 1))
                        .reportedBy(
                                "c",
                                problem("of_a_later_release", "c", 1),
                                problem("wal_gone", "c", 1),
                                problem("no_primary", null, 1),
                                problem("member_unreachable", "b", 1));
        assertThat(incident.after(Duration.ZERO))
                .extracting(Problem::code)
                .containsExactly("wal_gone", "no_failover_candidate", "of_a_later_release");
    }

    @Test
    void aDcsProblemOfAllMembersIsListedOnceFromItsEarliestStart() {
        Incident incident =
                onReplica()
                        .dcs(null, "full", DcsDiagnosis.UNKNOWN)
                        .reportedBy("b", problem("dcs_refusing_writes", "b", 50))
                        .reportedBy("c");
        assertThat(incident.after(ofSeconds(10)))
                .flatExtracting(it -> it.member().stream().toList())
                .containsExactly("a", "b");

        incident.reportedBy("c", problem("dcs_refusing_writes", "c", 20));
        assertThat(incident.after(ofSeconds(10)))
                .singleElement()
                .returns(Optional.empty(), Problem::member)
                .returns(Situations.WALL.minusSeconds(50), Problem::since);
    }

    @Test
    void theTimeUntilTheFailoverCountsDownAndALeaseThatLastsShowsALivingLeader() {
        Incident incident = onReplica().where(s -> s.silentPeer("b"));
        assertThat(incident.after(ofSeconds(15)).get(0).remedy())
                .isEqualTo("wait: a or c takes over when the lease expires, normally within 15 s");
        assertThat(explain(incident, ofSeconds(15)).ifLeaderDies().sentence())
                .startsWith("a or c will take over when the lease of b expires");
        assertThat(incident.after(ofSeconds(61)))
                .extracting(Problem::code)
                .containsExactly("member_unreachable");
    }

    @Test
    void anOverdueTakeoverGetsNoTime() {
        Incident incident = onReplica().where(s -> s.silentPeer("b"));
        assertThat(incident.after(ofSeconds(49)).get(0).remedy())
                .startsWith("a or c should take over when the lease expires, but that is overdue");
    }

    @Test
    void theTimeWithoutTheDcsDoesNotMakeATakeoverOverdue() {
        Incident incident = onReplica().where(s -> s.silentPeer("b"));
        incident.dcs("connection refused", null, DcsDiagnosis.UNKNOWN);
        ProblemTracker outage =
                ProblemTracker.EMPTY
                        .next(incident.factsBefore(ofSeconds(49)))
                        .next(incident.factsBefore(ofSeconds(2)));

        incident.dcs(null, null, DcsDiagnosis.UNKNOWN);
        assertThat(outage.next(incident.factsBefore(Duration.ZERO)).problems().get(0).remedy())
                .endsWith("when the lease expires, normally within 28 s");
    }

    @Test
    void theCountdownGoesOnWithoutTheLeadersMemberKey() {
        Incident incident = onReplica().where(s -> s.silentPeer("b").withoutKey("b"));
        assertThat(incident.after(ofSeconds(20)).get(0).remedy()).endsWith("within 10 s");
    }

    @Test
    void noTimeIsPromisedBesideASlowVoter() {
        assertThat(explain(onPrimary().slowVoter(), ofSeconds(20)).ifLeaderDies().sentence())
                .contains("because a Raft voter is slow")
                .doesNotContain("within");

        Incident incident = onReplica().where(s -> s.silentPeer("b")).slowVoter();
        for (int seconds : List.of(5, 90)) {
            Problem first = incident.after(ofSeconds(seconds)).get(0);
            assertThat(first.evidence()).endsWith("c:1 has a slow disk: 900 ms");
            assertThat(first.remedy()).startsWith("a or c should take over");
        }
        assertThat(incident.after(ofSeconds(200)))
                .as("the leader must be renewing its lease")
                .extracting(Problem::code)
                .doesNotContain("no_primary");
    }

    @Test
    void aReplicaThatCannotCatchUpIsNotAdvisedToRaiseTheLagLimit() {
        Incident incident =
                onPrimary()
                        .where(s -> s.peer("c", false, END / 2, Map.of()))
                        .reportedBy("c", problem("wal_gone", "c", 1));
        Prospect replica = explain(incident, Duration.ZERO).prospects().get(1);
        assertThat(replica.reasons())
                .singleElement()
                .returns(Reason.Kind.LAG, Reason::kind)
                .returns("the fix: the command", Reason::remedy);
    }

    @Test
    void noFailoverIsPromisedIfEmbeddedRaftWouldLoseItsQuorum() {
        DcsDiagnosis oneDown = new DcsDiagnosis(DcsDiagnosis.State.NO_SPARE_VOTER, "w: down", true);
        Explanation explanation = explain(onPrimary().dcs(null, null, oneDown), ofSeconds(10));
        assertThat(explanation.ifLeaderDies().successors()).isEmpty();
        assertThat(explanation.ifLeaderDies().sentence()).contains("no member would take over");
    }

    @Test
    void aMemberThatCannotWriteToTheDcsIsNotPromisedAsASuccessor() {
        Incident incident = onPrimary().reportedBy("b", problem("dcs_refusing_writes", "b", 9));
        assertThat(explain(incident, Duration.ZERO).ifLeaderDies().successors())
                .containsExactly("c");
    }

    @Test
    void resumeIsNotOfferedWhileTheDaemonOfTheLeaderIsDown() {
        Incident incident =
                onReplica()
                        .where(s -> s.paused().silentPeer("b"))
                        .leaderServer(ServerState.PRIMARY);
        assertThat(explain(incident, ofSeconds(10)).toString())
                .contains("do not resume")
                .doesNotContain("matriarchctl resume");
    }

    @Test
    void passwordsInTheEvidenceAreMasked() {
        String error = "s3://u:p@ss@host/x failed, PGPASSWORD=abc password='a b' port=5";
        assertThat(onReplica().unprotected(error).after(ofSeconds(10)).get(0).evidence())
                .isEqualTo("s3://u:***@host/x failed, PGPASSWORD=*** password=*** port=5");
    }

    @Test
    void aCommandQuotesNamesForTheShell() {
        Situation s = onReplica().situation();
        Situation odd = with(s, "me", with(s.me(), "name", "a'; rm $HOME"));
        assertThat(Commands.reinit(odd)).isEqualTo("matriarchctl reinit demo 'a'\\''; rm $HOME'");
    }

    @Test
    void aProblemSurvivesJsonAndHasNoControlCharacters() {
        Problem problem =
                new Problem(
                        "diverged",
                        Severity.CRITICAL,
                        Optional.of("c"),
                        Situations.WALL,
                        "a\nb",
                        "\u001b[2Jerror",
                        "fix",
                        Optional.of("x"));
        String json = DocumentCodec.text(ProblemsDocument.of("demo", "a", List.of(problem)));
        assertThat(DocumentCodec.parse(ProblemsDocument.class, json).orElseThrow().problems())
                .containsExactly(problem);
        assertThat(problem.summary() + problem.evidence()).isEqualTo("a b[2Jerror");
        assertThat(
                        DocumentCodec.parse(
                                        ProblemsDocument.class,
                                        "{\"problems\": [1, {}, {\"code\": \"x\"}]}")
                                .orElseThrow()
                                .problems())
                .isEmpty();
    }
}
