package io.matriarch.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.cli.terminal.YamlText;
import io.matriarch.engine.config.dynamic.ConfigText;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The dynamic configuration of a running cluster of a, b and c, whose leader is a. */
class DynamicPlannerTest {
    private static final String SAME = "a1 b2 c3";
    private static final String MATCHES = "Nothing to do: cluster demo matches cluster.yml.";
    private static final String DIFFERS =
            "Nothing to do, but cluster demo differs from cluster.yml.";

    private ModelCluster cluster;
    private Path directory;

    @BeforeEach
    void start(@TempDir Path parent) {
        directory = parent.resolve("demo");
        cluster = new ModelCluster(directory, SAME);
    }

    private static Map<String, Object> yaml(String text) {
        return YamlText.parseMapping("{" + text + "}", "the test");
    }

    private void editConfig(String patch) {
        cluster.dynamic.putAll(DynamicConfig.patch(cluster.dynamic, yaml(patch)));
    }

    private ApplyPlan plan(String nodes) {
        return Planner.plan(cluster.facts(nodes), false);
    }

    private String output() {
        return String.join("\n", plan(SAME).lines("demo"));
    }

    private static String steps(ApplyPlan plan) {
        return plan.steps.stream()
                .map(step -> step.getClass().getSimpleName())
                .filter(name -> !name.matches("WriteFiles|Install|Wait|CheckLogins"))
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            bootstrap: {dcs: {short_ttl: 12}}                      | short_ttl: 10 -> 12 | Change
            bootstrap: {dcs: {short_ttl: null}}                    | short_ttl: 10 -> (not set) | Change
            bootstrap: {dcs: {slots: {s: {type: physical}}}}       | slots.s: (not set) -> {type: physical} | Change
            check_timeline: true                                   | check_timeline: (not set) -> true | Change
            postgresql: {parameters: {max_connections: 200}}       | postgresql.parameters.max_connections: (not set) -> 200 | Change RestartPostgres
            bootstrap: {dcs: {postgresql: {parameters: {timezone: UTC}}}} | postgresql.parameters.timezone: (not set) -> UTC | Change
            bootstrap: {dcs: {postgresql: {parameters: {a.b: 1}}}} | postgresql.parameters.a.b: (not set) -> 1 | Change RestartPostgres
            postgresql: {parameters: {work_mem: 8MB}}              | postgresql.parameters.work_mem: (not set) -> 8MB | ''
            bootstrap: {dcs: {postgresql: {pg_hba: [local all all peer, "host all all all ldap ldapbindpasswd=x"]}}} | -> [..., host all all all ldap ldapbindpasswd=******] | TryRules Change
            """)
    void oneEditTakesOneRun(String edit, String change, String steps) {
        assertThat(output()).isEqualTo(MATCHES);
        cluster.settings = yaml(edit);

        assertThat(output()).containsOnlyOnce(change);
        assertThat(steps(cluster.apply(SAME))).isEqualTo(steps);
        assertThat(output()).isEqualTo(MATCHES);
    }

    @Test
    void thePlanShowsThePositionOfANewRule() {
        cluster.settings = yaml("bootstrap: {dcs: {postgresql: {pg_hba: [a, b, c]}}}");
        cluster.apply(SAME);
        cluster.settings = yaml("bootstrap: {dcs: {postgresql: {pg_hba: [a, b, new, c]}}}");

        assertThat(output()).contains("[...] -> [..., new, ...]");
    }

    @ParameterizedTest
    @CsvSource({"replica, true", "logical, false"})
    void aLogicalSlotNeedsItsWalLevel(String level, boolean warns) {
        cluster.settings =
                yaml(
                        "bootstrap: {dcs: {slots: {s: {database: app, plugin: pgoutput}}, postgresql: {parameters: {wal_level: %s}}}}"
                                .formatted(level));

        assertThat(output().contains("slots.s is a logical slot")).isEqualTo(warns);
    }

    @Test
    void aFileWithWarningsDoesNotMatch() {
        ApplyPlan plan = plan(SAME);
        plan.warnOfFile(List.of("loop_wait is too large"));

        assertThat(plan.lines("demo").get(0)).contains("Nothing to do").doesNotContain("matches");
    }

    @Test
    void keepsAnEditConfigUntilTheOperatorDecides() {
        cluster.apply(SAME);
        editConfig("short_ttl: 5");
        assertThat(cluster.apply(SAME).steps).isEmpty();
        assertThat(output())
                .contains(DIFFERS, "short_ttl is 5 in the cluster, but 10 in cluster.yml");

        cluster.settings = yaml("bootstrap: {dcs: {short_ttl: 7}}");
        assertThat(plan(SAME).obstacles).singleElement().asString().contains("both have changed");

        cluster.overwriteDynamic = true;
        cluster.apply(SAME);
        assertThat(cluster.dynamic).containsEntry("short_ttl", 7);
    }

    @Test
    void anEditOutlivesTheInstallationOfTheFiles() {
        cluster.apply(SAME);
        cluster.settings = yaml("bootstrap: {dcs: {short_ttl: 12}}");
        installOnly();

        assertThat(steps(plan(SAME))).isEqualTo("Change");
    }

    /** As an earlier release does, or a run that is interrupted. */
    private void installOnly() {
        Facts facts = cluster.facts(SAME);
        cluster.run(new Step.WriteFiles(), facts);
        cluster.run(new Step.Install(facts.nodes()), facts);
    }

    @Test
    void aValueThatAnEarlierReleaseHasOnlyInstalledIsADifference() {
        cluster.settings = yaml("bootstrap: {dcs: {short_ttl: 12}}");
        installOnly();
        cluster.settings = yaml("bootstrap: {dcs: {short_ttl: 12, loop_wait: 5}}");

        assertThat(cluster.apply(SAME).dynamicChanges).containsExactly("loop_wait: (not set) -> 5");
        assertThat(output()).contains(DIFFERS, "short_ttl is 10 in the cluster, but 12");
    }

    @ParameterizedTest
    @CsvSource({"'postgresql: {parameters: {max_connections: 300}}', 200", "'', 300"})
    void aLineThatAnEarlierReleaseHasIgnoredChangesNothing(String file, int live) {
        cluster.hosts
                .values()
                .forEach(
                        host ->
                                host.computeIfPresent(
                                        "config",
                                        (key, text) ->
                                                text.substring(text.indexOf('\n') + 1)
                                                        .replace(
                                                                "    ssl: ",
                                                                "    max_connections: 300\n    ssl: ")));
        editConfig("postgresql: {parameters: {max_connections: " + live + "}}");
        cluster.settings = yaml(file);

        ApplyPlan plan = Planner.plan(cluster.facts(SAME), true);

        assertThat(plan.has(Step.Install.class)).isTrue();
        assertThat(steps(plan)).isEmpty();
        assertThat(plan.warnings).anyMatch(it -> it.contains("max_connections is " + live));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            bootstrap: {initdb: [data-checksums]}             | counts only when the database is created
            bootstrap: {dcs: {pause: true}}                   | matriarchctl pause
            bootstrap: {dcs: {standby_cluster: {host: east}}} | matriarchctl demote-cluster
            postgresql: {pg_hba: [local all all peer]}        | overrides it on all members
            postgresql: {parameters: {port: 5999}}            | parameters.port is ignored
            postgresql: {parameters: {Max_Connections: 200}}  | Max_Connections is ignored
            postgresql: {parameters_replica: {wal_level: logical}} | parameters_replica.wal_level is ignored
            """)
    void neverSaysThatAnIneffectiveLineMatches(String edit, String warning) {
        cluster.apply(SAME);
        Map<String, Object> before = Map.copyOf(cluster.dynamic);
        cluster.settings = yaml(edit);
        cluster.apply(SAME);

        assertThat(output()).contains(DIFFERS, warning);
        assertThat(cluster.dynamic).isEqualTo(before);
    }

    @Test
    void alterSystemIsADifferenceOnlyForAParameterOfTheFile() {
        cluster.hosts.get("h2").put("altered", "work_mem");
        assertThat(output()).isEqualTo(MATCHES);
        cluster.hosts.get("h2").put("altered", "work_mem\nlog_lock_waits");
        assertThat(output()).contains(DIFFERS, "ALTER SYSTEM overrides log_lock_waits on b");
    }

    @Test
    void strictModeComesAfterANewStandbyAndEndsBeforeTheLastOneLeaves(@TempDir Path parent) {
        cluster = new ModelCluster(parent.resolve("one"), "a1 b2w c3w");
        cluster.settings = yaml("bootstrap: {dcs: {synchronous_mode_strict: true}}");
        assertThat(plan("a1 b2w c3w").obstacles).anyMatch(it -> it.contains("commits would wait"));
        assertThat(steps(cluster.apply("a1 b2w c3w d4"))).isEqualTo("Start AddVoter Change");

        cluster.settings = Map.of();
        assertThat(steps(cluster.apply("a1 b2w c3w"))).isEqualTo("Change RemoveVoter Retire");
    }

    @Test
    void aClusterKeepsItsModeWhenItShrinksOrGrows() {
        assertThat(cluster.apply("a1 b2 c3w").warnings)
                .anyMatch(it -> it.contains("set synchronous_mode_strict: false"));
        assertThat(cluster.dynamic).containsEntry("synchronous_mode_strict", true);

        // As in a file of release 0.4.0.
        cluster.settings = yaml("bootstrap: {dcs: {synchronous_mode_strict: null}}");
        assertThat(cluster.apply("a1 b2 c3w").warnings).isEmpty();
        assertThat(cluster.apply(SAME).warnings)
                .anyMatch(it -> it.contains("set synchronous_mode_strict: true"));
        assertThat(cluster.dynamic).doesNotContainKey("synchronous_mode_strict");
        assertThat(output()).isEqualTo(MATCHES);
    }

    @Test
    void aStrictClusterNeedsAStandbyThatCanBeSynchronous() {
        cluster.settings = yaml("tags: {nosync: true}");
        assertThat(plan(SAME).obstacles).anyMatch(it -> it.contains("all commits would wait"));

        cluster.settings = Map.of();
        cluster.hosts.values().forEach(Map::clear);
        assertThat(plan(SAME).obstacles).as("at the first start").isEmpty();
        assertThat(plan("a1").obstacles).anyMatch(it -> it.contains("all commits would wait"));
    }

    @Test
    void aRebuildGetsTheConfigurationOfTheLastRunAndTheEditsSince() throws IOException {
        editConfig("pause: true, postgresql: {parameters: {max_connections: 300}}");
        cluster.apply(SAME);
        cluster.hosts.values().forEach(Map::clear);
        cluster.settings = yaml("bootstrap: {dcs: {short_ttl: 12}}");

        ApplyPlan plan = new ApplyPlan();
        DynamicPlanner.planRebuild(cluster.facts(SAME), plan);

        assertThat(ConfigText.flat(((DynamicSteps.StoreSaved) plan.steps.get(0)).config()))
                .containsEntry("postgresql.parameters.max_connections", 300)
                .containsEntry("short_ttl", 12)
                .doesNotContainKey("pause");

        Files.delete(directory.resolve(DynamicHistory.SAVED_FILE));
        plan = new ApplyPlan();
        DynamicPlanner.planRebuild(cluster.facts(SAME), plan);
        assertThat(plan.steps).isEmpty();
        assertThat(plan.warnings).anyMatch(it -> it.contains("from the backup"));
    }
}
