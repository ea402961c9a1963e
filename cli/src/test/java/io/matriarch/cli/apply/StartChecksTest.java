package io.matriarch.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What refuses a new member or cluster is only a warning for a running one. */
class StartChecksTest {
    private static final String SAME = "a1 b2 c3";

    private ModelCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = new ModelCluster(directory.resolve("demo"), SAME);
    }

    private void loseAllData() {
        cluster.hosts
                .values()
                .forEach(host -> host.keySet().removeAll(List.of("running", "system_id")));
    }

    private static String outcome(ApplyPlan plan, String text) {
        if (!plan.obstacles.isEmpty()) {
            assertThat(plan.obstacles).allMatch(it -> it.contains(text));
            return "refused";
        }
        return plan.warnings.stream().anyMatch(it -> it.contains(text)) ? "warning" : "nothing";
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            obstacle      | h3 | running     | warning
            obstacle      | h4 | running     | refused
            obstacle      | h3 | new         | refused
            port_conflict | h3 | running     | warning
            port_conflict | h4 | running     | refused
            port_conflict | h3 | new         | refused
            port_conflict | h4 | own sockets | warning
            warning       | h4 | running     | warning
            """)
    void factsOfAHost(String fact, String host, String state, String expected) {
        cluster.hosts.get(host).put(fact, "the remedy");
        if (state.equals("new")) {
            loseAllData();
        } else if (state.equals("own sockets")) {
            cluster.settings =
                    Map.of(
                            "postgresql",
                            Map.of("parameters", Map.of("unix_socket_directories", "/run/demo")));
        }

        ApplyPlan plan = Planner.plan(cluster.facts(SAME + " d4"), false);

        assertThat(outcome(plan, "(" + host + "): the remedy")).isEqualTo(expected);
    }

    @Test
    void anExistingServerGetsNoAdviceThatKeepsItFromStarting() {
        loseAllData();
        cluster.hosts.get("h4").putAll(Map.of("system_id", "7", "obstacle", "mask its unit"));

        assertThat(Planner.plan(cluster.facts(SAME + " d4"), false).obstacles)
                .singleElement()
                .asString()
                .contains("has a database", "leave that server and its service as they are");
    }

    @ParameterizedTest
    @CsvSource({
        "true, '', admin, true, refused",
        "true, '', admin, false, warning",
        "true, '', h2, true, nothing",
        "true, 10.0.0.0/8, admin, true, nothing",
        "false, '', admin, true, nothing"
    })
    void allowlist(boolean members, String list, String admin, boolean isNew, String expected) {
        cluster.settings =
                Map.of(
                        "restapi",
                        Map.of(
                                "allowlist_include_members",
                                members,
                                "allowlist",
                                list.isEmpty() ? List.of() : List.of(list)));
        if (isNew) {
            loseAllData();
        }
        Facts facts = cluster.facts(SAME);

        ApplyPlan plan =
                Planner.plan(facts.with(List.of(AllowlistCheck.of(facts, admin::equals))), false);

        assertThat(outcome(plan, AllowlistCheck.REMEDY)).isEqualTo(expected);
    }

    @Test
    void aRefusalDuringAnOutageShowsTheRemedy() {
        cluster.hosts.get("h1").put("port_conflict", "the remedy");
        cluster.voters.addAll(List.of("h4:2222", "h5:2222", "h6:2222"));

        ApplyPlan plan = Planner.plan(cluster.facts(SAME), false);

        assertThat(plan.obstacles).isNotEmpty();
        assertThat(plan.lines("demo")).contains("Warning: a (h1): the remedy");
    }

    @Test
    void thePlanSaysThatItEnablesTheUnit() {
        cluster.hosts.get("h2").remove("enabled");

        assertThat(Planner.plan(cluster.facts(SAME), false).lines("demo"))
                .contains("Change on b: enable the unit matriarch, so that it starts at boot");
    }
}
