package io.matriarch.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.cli.flow.PauseFlow;
import io.matriarch.cli.generate.Renewal;
import io.matriarch.cli.generate.Revision;
import io.matriarch.cli.generate.StrictMode;
import io.matriarch.engine.model.ClusterView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The plans for a running cluster of a, b and c, whose leader is a. */
class PlannerTest {
    private static final String SAME = "a1 b2 c3";

    private ModelCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = new ModelCluster(directory.resolve("demo"), SAME);
    }

    private ApplyPlan plan(String nodes) {
        return Planner.plan(cluster.facts(nodes), false);
    }

    /** Without the steps that only wait or check. */
    private String steps(String nodes) {
        ApplyPlan plan = plan(nodes);
        assertThat(plan.obstacles).isEmpty();
        return plan.steps.stream()
                .filter(
                        it ->
                                !Set.of(
                                                Step.WriteFiles.class,
                                                Step.Wait.class,
                                                Step.CheckLogins.class)
                                        .contains(it.getClass()))
                .map(PlannerTest::shortTitle)
                .collect(Collectors.joining(", "));
    }

    /** The type of the step, and the nodes, hosts and roles in its title. */
    private static String shortTitle(Step step) {
        String targets =
                Pattern.compile("\\b([a-f]|h\\d|rewind_user)\\b")
                        .matcher(step.title())
                        .results()
                        .map(MatchResult::group)
                        .collect(Collectors.joining());
        return (step.getClass().getSimpleName() + " " + targets).strip();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            a1 b2 c3 d4 | none | Install d, Start d, AddVoter h4, Install abc
            a1 b2 d4    | none | Install d, Start d, AddVoter h4, RemoveVoter h3, Retire h3, Install ab
            a1 b2 c4    | h3   | RemoveVoter h3, Install c, Start c, AddVoter h4, Install ab
            a4 b2 c3    | none | SwitchOver a, RemoveVoter h1, Retire h1, Install a, Start a, AddVoter h4, Install bc
            a1 b2 c3w   | none | RemoveVoter h3, Retire h3, Install c, Start c, AddVoter h3, Install ab
            """)
    void changesMembersInASafeOrder(String nodes, String lost, String expected) {
        cluster.hosts.remove(lost);
        assertThat(steps(nodes)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            a1 b2 c9   | h9: timed out
            a1 b3 c2   | has the configuration of c
            a4 b5 c6   | no node would keep
            a4 b2w c3w | no member could take over
            """)
    void refusesMembers(String nodes, String message) {
        assertThat(plan(nodes).obstacles).anyMatch(it -> it.contains(message));
    }

    @ParameterizedTest
    @CsvSource({
        "a1 b2 d4, the member key of c has not expired yet",
        "a1 b2 c4, ''",
        "a1 b2 c3, ''"
    })
    void waitsForTheKeyOfARemovedMemberButNotOfAMovedOne(String nodes, String obstacle) {
        Facts facts = cluster.facts(nodes);
        ClusterView before = facts.cluster().view().orElseThrow();
        assertThat(MembershipSteps.unexpiredMemberKey(facts, before).orElse(""))
                .isEqualTo(obstacle);

        Planner.plan(facts, false).steps.forEach(step -> cluster.run(step, facts));
        ClusterView after = cluster.facts(nodes).cluster().view().orElseThrow();
        assertThat(MembershipSteps.unexpiredMemberKey(facts, after)).isEmpty();
    }

    @Test
    void warnsAboutTwoVotersAndKeepsAStandbyInStrictMode() {
        assertThat(plan("a1 b2").warnings).anyMatch(it -> it.contains("add a witness"));
        assertThat(plan("a1 b2w c3w").obstacles).anyMatch(it -> it.contains("commits would wait"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            a1@e b2@f c3@g           | a1@e b2@f c3@g d4@e      | loss of site e stops all writes: only 2 of 4 Raft voters
            a1@e b2@f c3@g           | a1@e b2@f c3@f           | loss of site f stops all writes: only 1 of 3
            a1@e b2@f c3w@g          | a1@e b2w@f c3w@g d4@e e5w | loss of site e stops all writes: no member elsewhere
            a1 b2 c3 d4 e5           | a1 b2 c3 d4              | falls from 2 to 1
            a1@e b2@f c3@g           | a1@e b2@f c3@g d4@e e5@f | ''
            a1@e b2@e c3@f           | a1@e b2@e c3@f d4@e      | ''
            a1 b2 c3 d4 e5           | a1 b2 c3 d4 e5w          | ''
            """)
    void warnsIfTheClusterWouldSurviveLess(
            String before, String after, String warning, @TempDir Path directory) {
        cluster = new ModelCluster(directory.resolve("other"), before);
        List<String> warnings =
                plan(after).warnings.stream().filter(it -> it.contains("all writes")).toList();
        assertThat(warnings)
                .hasSize(warning.isEmpty() ? 0 : 1)
                .allMatch(it -> it.contains(warning));
    }

    @Test
    void skipsAHostThatIsDownAndCompletesItLater() {
        Map<String, String> down = cluster.hosts.remove("h3");
        cluster.renewal = Renewal.CERTIFICATES;
        cluster.skipped = Set.of("c");
        cluster.hosts.get("h2").put("outdated", "yes");
        assertThat(steps(SAME))
                .as("c keeps its vote, and nothing restarts")
                .isEqualTo("Install ab");
        Facts facts = cluster.facts(SAME);
        Planner.plan(facts, false).steps.forEach(step -> cluster.run(step, facts));

        cluster.hosts.put("h3", down);
        cluster.renewal = Renewal.NONE;
        cluster.skipped = Set.of();
        assertThat(steps(SAME)).isEqualTo("Install c, Pause, RestartDaemon b, Resume");
    }

    @Test
    void refusesToSkipWhereThatIsNotSafe() {
        cluster.skipped = Set.of("a");
        assertThat(plan(SAME).obstacles).anyMatch(it -> it.contains("a is the leader"));
        cluster.skipped = Set.of("c");
        assertThat(plan("a1 c3").obstacles)
                .anyMatch(it -> it.contains("cannot be removed while c"));
        cluster.staleRoles = List.of("rewind_user");
        assertThat(plan(SAME).obstacles)
                .anyMatch(it -> it.contains("would keep the old passwords"));
        cluster.hosts.values().forEach(Map::clear);
        assertThat(plan(SAME).obstacles).anyMatch(it -> it.contains("the only copy"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            2 x | 2 x | false | none
            3 y | 2 x | false | none
            1 w | 2 x | false | refusal
            2 y | 2 x | false | refusal
            1 w | 2 x | true  | warning
            ''  | 2 x | false | warning
            """)
    void anOutdatedDirectoryUndoesNothing(
            String directory, String host, boolean allowed, String result) throws IOException {
        Files.delete(cluster.file(Revision.FILE));
        if (!directory.isEmpty()) {
            Files.writeString(cluster.file(Revision.FILE), directory);
        }
        cluster.hosts.get("h1").put("revision", host);
        for (String nodes : List.of(SAME, SAME + " d4")) {
            ApplyPlan plan = plan(nodes);
            cluster.applied(nodes).check(plan, allowed);
            String expected = nodes.equals(SAME) ? "none" : result;
            assertThat(plan.obstacles.toString().contains("another copy"))
                    .isEqualTo(expected.equals("refusal"));
            assertThat(plan.warnings.toString().contains("another copy"))
                    .isEqualTo(expected.equals("warning"));
        }
    }

    @Test
    void warnsOfStrictModeWithOneStandbyAlsoIfTheRemovedHostIsLost() {
        cluster.hosts.remove("h3");
        assertThat(plan("a1 b2").warnings).anyMatch(it -> it.contains(StrictMode.TURN_OFF));
    }

    @Test
    void createsNoDatabaseWhileAnyHostHasData() {
        cluster.hosts.get("h1").clear();
        cluster.hosts.get("h2").clear();
        assertThat(plan(SAME).obstacles).anyMatch(it -> it.contains("no quorum"));
        cluster.hosts.get("h3").keySet().retainAll(Set.of("system_id"));
        assertThat(plan(SAME).obstacles).anyMatch(it -> it.contains("has a database"));
    }

    @Test
    void changesRolesBeforeFilesAndPrintsNoPassword() {
        cluster.settings =
                Map.of(
                        "postgresql",
                        Map.of("authentication", Map.of("rewind", Map.of("password", "s3cret"))));
        cluster.staleRoles = List.of("rewind_user");
        assertThat(steps(SAME)).isEqualTo("SetPasswords rewind_user, Install abc");
        assertThat(plan(SAME).lines("demo").toString())
                .contains("rewind.password")
                .doesNotContain("s3cret");

        cluster.hosts.get("h1").remove("running");
        assertThat(steps(SAME)).as("without a leader").isEqualTo("Start a");
        cluster.staleRoles = List.of();
        assertThat(steps(SAME))
                .as("after the roles have changed")
                .isEqualTo("Install abc, Start a");
    }

    @Test
    void refusesToMoveTheData() {
        cluster.settings = Map.of("postgresql", Map.of("data_dir", "/other"));
        assertThat(plan(SAME).obstacles).anyMatch(it -> it.contains("postgresql.data_dir"));
    }

    @Test
    void endsOnlyItsOwnMaintenanceMode() {
        List.of("h1", "h3").forEach(host -> cluster.hosts.get(host).put("outdated", "yes"));
        assertThat(steps(SAME)).isEqualTo("Pause, RestartDaemon c, RestartDaemon a, Resume");
        cluster.dynamic.put("pause", true);
        assertThat(steps(SAME)).isEqualTo("RestartDaemon c, RestartDaemon a");
        assertThat(plan("a1 b2").obstacles).anyMatch(it -> it.contains("maintenance mode"));
        cluster.hosts.get("h2").put("paused", "yes");
        assertThat(steps(SAME)).doesNotContain("Resume");
        cluster.dynamic.put("pause", PauseFlow.BY_APPLY);
        assertThat(steps(SAME)).endsWith("Resume");
    }

    @Test
    void usesANewCaOnlyWhenAllHostsTrustIt() {
        cluster.renewal = Renewal.ADD_CA;
        Facts facts = cluster.facts(SAME);
        List<Step> steps = Planner.plan(facts, false).steps;
        cluster.run(steps.get(0), facts);
        cluster.renewal = Renewal.SWITCH_CA;
        assertThat(plan(SAME).obstacles).anyMatch(it -> it.contains("--add-ca"));
        cluster.run(steps.get(1), facts);
        assertThat(steps(SAME)).isEqualTo("Install abc, DropOldCa abc");
    }

    /** Member b stays, so that each of these lists can be reached. */
    @RepeatedTest(20)
    void interruptedRunsReachAnyListOfMembersWithoutAnOutage(RepetitionInfo run) {
        // A strict cluster refuses each list that leaves the primary without a standby.
        cluster.dynamic.put("synchronous_mode_strict", false);
        Random random = new Random(run.getCurrentRepetition() * 7919L);
        List<String> nodes = new ArrayList<>(List.of("b2"));
        for (String choices : List.of("a1 a1w a4 e1", "c3 c3w c5 f3", "d6 d6w")) {
            Stream.of(choices.split(" ")).skip(random.nextInt(5)).limit(1).forEach(nodes::add);
        }
        String wanted = String.join(" ", nodes);
        if (random.nextBoolean()) {
            cluster.hosts
                    .get("h3")
                    .keySet()
                    .removeIf(random.nextBoolean() ? any -> true : "running"::equals);
        }
        for (int attempt = 0; attempt < 4; attempt++) {
            Facts facts = cluster.facts(wanted);
            ApplyPlan plan = Planner.plan(facts, false);
            assertThat(plan.obstacles).as(wanted).isEmpty();
            for (Step step :
                    plan.steps.stream()
                            .limit(attempt < 3 ? 1 + random.nextInt(5) : plan.steps.size())
                            .toList()) {
                cluster.run(step, facts);
                assertThat(cluster.isAvailable()).as("%s after %s", wanted, step).isTrue();
            }
        }
        assertThat(plan(wanted).steps).as(wanted).isEmpty();
        assertThat(cluster.running())
                .hasSameSizeAs(nodes)
                .extracting(Identity::raft)
                .containsExactlyElementsOf(cluster.voters);
    }

    @Test
    void triesAccessRulesOnAStandbyFirst() {
        cluster.settings =
                Map.of(
                        "postgresql",
                        Map.of("pg_hba", List.of("host all all all ldap ldapbindpasswd=s3cret")));
        assertThat(steps(SAME)).isEqualTo("Install b, CheckLocalRules b, Install ac");
        assertThat(plan(SAME).lines("demo").toString()).contains("ldap").doesNotContain("s3cret");
    }
}
