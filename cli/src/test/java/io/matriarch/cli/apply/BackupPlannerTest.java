package io.matriarch.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.cli.generate.BackupKey;
import io.matriarch.cli.generate.BackupSection;
import io.matriarch.cli.generate.ClusterSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Plans for a running {@link ModelCluster}. The repository host is h6. */
class BackupPlannerTest {
    private static final String SYSTEM_ID = "7711187191231420287";
    private static final String CONFIG = "/etc/matriarch/backup-demo/pgbackrest.conf";

    private static final String S3 =
            "{s3: {endpoint: s3.test, bucket: b, access_key: a, secret_key: s}%s}";

    /** What the agent reports, by the host's address. */
    private final Map<String, Map<String, String>> found = new TreeMap<>();

    private ModelCluster cluster;
    private String nodes = "a1 b2 c3";
    private List<String> others = List.of("h6");
    private String stanza = "";
    private String backups = "";
    private boolean overwrite;

    @BeforeEach
    void createCluster(@TempDir Path scratch) {
        cluster = new ModelCluster(scratch.resolve("demo"), nodes);
        use("h6");
    }

    private void use(String repository) {
        cluster.sections = List.of(BackupSection.of(repository));
    }

    private Map<String, String> on(String host) {
        return found.computeIfAbsent(host, any -> new HashMap<>());
    }

    private Facts facts() {
        Facts facts = cluster.facts(nodes);
        List<BackupHost> hosts =
                Stream.concat(
                                facts.nodes().stream().map(node -> node.spec().host()),
                                others.stream())
                        .map(
                                address ->
                                        new BackupSurvey(null, facts)
                                                .host(address, values(address)))
                        .toList();
        return facts.with(
                List.of(
                        new BackupPlanner(
                                new BackupSetup(
                                        facts,
                                        hosts,
                                        RepositoryListingTest.time("20T12:00").toInstant()))));
    }

    private Map<String, String> values(String address) {
        Map<String, String> values = new HashMap<>(on(address));
        if (values.containsKey("unreachable")) {
            values.keySet().retainAll(Set.of("unreachable"));
        } else if (!values.containsKey("unreadable")) {
            values.put("info", RepositoryListingTest.info(stanza, backups));
            values.put("directories", RepositoryListingTest.directories(backups));
        }
        return values;
    }

    private ApplyPlan plan() {
        return Planner.plan(facts(), overwrite);
    }

    /** Runs the plan on the model. */
    private void apply() {
        Facts facts = facts();
        for (Step step :
                Planner.plan(facts, false).steps.stream().map(BackupPlannerTest::unwrap).toList()) {
            if (step instanceof BackupSteps.Install install) {
                install.hosts().forEach(this::install);
            } else if (step instanceof BackupSteps.StartTimers timers) {
                timers.hosts()
                        .forEach(
                                it ->
                                        on(it.address())
                                                .put(
                                                        "timers",
                                                        it.files().wanted().keySet().toString()));
            } else if (step instanceof BackupSteps.CreateStanza) {
                stanza = SYSTEM_ID;
            } else if (step instanceof BackupSteps.TakeBackup) {
                backups = "F20T11:00";
            } else if (step instanceof BackupSteps.TestRestore) {
                cluster.dynamic.put("restore_test", Map.of("last_success", 1));
            } else if (step.getClass().getEnclosingClass() == Step.class
                    && !(step instanceof Step.RestartPostgres)) {
                cluster.run(step, facts);
            }
        }
    }

    private void install(BackupHost host) {
        on(host.address()).put("config", host.wanted().orElseThrow().config());
        on(host.address()).putAll(ModelCluster.installed(host.files().wanted()));
        on(host.address())
                .put("repository", host.wanted().orElseThrow().section().repository().location());
    }

    private void loseAllMembers() {
        List.of("h1", "h2", "h3")
                .forEach(
                        host -> {
                            cluster.hosts.get(host).clear();
                            on(host).clear();
                        });
    }

    @Test
    void newAccessRulesAreCheckedWithPgBackRest() {
        apply();
        cluster.settings = Map.of("postgresql", Map.of("pg_hba", List.of("local all all md5")));

        assertThat(plan().titles()).last().isEqualTo("check that the primary archives its WAL");
    }

    private Optional<ClusterSpec> completed() {
        return facts().sections().get(0).completed();
    }

    @Test
    void aNewS3RepositoryGetsAKeyThatARebuildUses() throws IOException {
        cluster.sections = cluster.readBackup(S3.formatted(""));
        cluster.sections = completed().orElseThrow().sections();
        assertThat(completed()).isEmpty();
        assertThat(plan().warnings).anyMatch(it -> it.contains("keep a copy of that file"));
        apply();
        String option = "repo1-cipher-pass=" + Files.readString(cluster.file(BackupKey.FILE));
        assertThat(on("h1").get("config")).contains(option).containsPattern("pass=\\w{48}\n");
        assertThat(facts().sections().get(0).summary()).anyMatch(it -> it.contains(BackupKey.FILE));

        loseAllMembers();
        cluster.sections = cluster.readBackup(S3.formatted(""));
        assertThat(completed()).isEmpty();
        assertThat(plan().awaitsRestore).isTrue();
        apply();
        assertThat(on("h1").get("config")).contains(option);
    }

    @Test
    void aDirectoryWithoutTheKeyDoesNotReplaceItOnTheHosts() throws IOException {
        cluster.sections = cluster.readBackup(S3.formatted(""));
        cluster.sections = completed().orElseThrow().sections();
        apply();
        Files.delete(cluster.file(BackupKey.FILE));
        cluster.sections = cluster.readBackup(S3.formatted(""));
        List.of("h1", "h2", "h3").forEach(host -> on(host).put("unreadable", "FormatError"));

        assertThat(completed()).isEmpty();
        assertThat(plan().obstacles).anyMatch(it -> it.contains("this directory lacks its key"));
    }

    @Test
    void noKeyIsGeneratedForAnExistingRepositoryOrAgainstTheOperatorsChoice() throws IOException {
        assertThat(completed()).as("on a repository host").isEmpty();
        for (String choice : List.of("encryption_key: mine", "unencrypted: true")) {
            cluster.sections = cluster.readBackup(S3.formatted(", " + choice));
            assertThat(completed()).isEmpty();
        }
        apply();
        assertThat(on("h1").get("config")).doesNotContain("cipher");

        cluster.sections = cluster.readBackup(S3.formatted(""));
        assertThat(completed()).isEmpty();
        assertThat(plan().steps).isEmpty();
    }

    private static Arguments row(
            String name, Consumer<BackupPlannerTest> change, String steps, String text) {
        return Arguments.of(name, change, steps, text);
    }

    /** Like {@link #row}, after backups to h6 were set up. */
    private static Arguments later(
            String name, Consumer<BackupPlannerTest> change, String steps, String text) {
        Consumer<BackupPlannerTest> setUp = BackupPlannerTest::apply;
        return row(name, setUp.andThen(change), steps, text);
    }

    static Stream<Arguments> firstRuns() {
        String rest = "CheckArchiving TakeBackup StartTimers TestRestore";
        return Stream.of(
                row(
                        "a running cluster",
                        t -> {},
                        "Install CheckAccess Install CreateStanza restart " + rest,
                        ""),
                row(
                        "a new cluster",
                        BackupPlannerTest::loseAllMembers,
                        "Install CheckAccess Install start CreateStanza " + rest,
                        "new, empty database"),
                row(
                        "a shared directory",
                        t -> t.use("/mnt"),
                        "CheckSharing Install CreateStanza restart " + rest,
                        ""),
                row(
                        "a skipped member",
                        t -> t.cluster.skipped = Set.of("c"),
                        "Install CheckAccess Install CreateStanza StartTimers",
                        "no backup is taken now"),
                row(
                        "existing backups",
                        t -> {
                            t.stanza = SYSTEM_ID;
                            t.backups = "F01T02:00 D02T02:00 F05T02:00";
                        },
                        "Install CheckAccess Install restart " + rest,
                        "deletes these backups and their WAL: F01T02:00, D02T02:00"),
                row(
                        "an own archive_command, overwritten",
                        t -> {
                            t.on("h1").put("archive_command", "yes");
                            t.on("h6").put("cron", "/etc/cron.d/pgbackrest");
                            t.overwrite = true;
                        },
                        "Install CheckAccess Install CreateStanza restart " + rest,
                        "/etc/cron.d/pgbackrest on h6"));
    }

    static Stream<Arguments> laterRuns() {
        return Stream.of(
                later("no change", t -> {}, "", "Nothing to do"),
                later(
                        "files that were never checked",
                        t -> t.on("h1").put("check_due", "installed"),
                        "CheckArchiving",
                        ""),
                later(
                        "a failed check of archiving",
                        t -> t.on("h1").put("check_due", "archiving"),
                        "CheckArchiving",
                        ""),
                later(
                        "a restore test that apply has begun",
                        t -> t.on("h1").put("check_due", "restore"),
                        "CheckArchiving TestRestore",
                        ""),
                later(
                        "a failed check, and a new member during an outage",
                        t -> {
                            t.on("h1").put("check_due", "archiving");
                            t.on("h6").put("unreachable", "timed out");
                            t.nodes = "a1 b2 c3 d4";
                        },
                        "Install start CheckArchiving StartTimers",
                        ""),
                later(
                        "new defaults during an outage",
                        t -> {
                            t.installedWith("", "archive-async=y\n");
                            t.on("h6").put("unreachable", "timed out");
                        },
                        "Install",
                        "timed out; run apply again"),
                later(
                        "a lower keep_days",
                        t -> {
                            t.installedWith("retention-full=30", "retention-full=14");
                            t.backups = "F01T02:00 D02T02:00 F05T02:00 F20T11:00";
                        },
                        "Expire Install Install CheckAccess CheckArchiving",
                        "with their WAL: F01T02:00, D02T02:00"),
                later(
                        "a lower keep_days that expires nothing",
                        t -> t.installedWith("retention-full=30", "retention-full=14"),
                        "Install Install CheckAccess CheckArchiving",
                        "new pgbackrest.conf (repo1-retention-full=14)"),
                later(
                        "a removal during a backup",
                        t -> {
                            t.cluster.sections = List.of();
                            t.on("h6").put("backup_running", "yes");
                        },
                        "restart Remove Remove",
                        "this plan can abort it"),
                later(
                        "a stopped timer",
                        t -> t.on("h6").remove("timers"),
                        "CheckArchiving TakeBackup StartTimers TestRestore",
                        "take a backup\n"),
                later(
                        "a stopped server",
                        t -> t.on("h2").put("server_due", "yes"),
                        "Install CheckAccess CheckArchiving",
                        "units on b"),
                later(
                        "an interrupted first backup",
                        t -> t.found.values().forEach(it -> it.remove("timers")),
                        "CheckArchiving TakeBackup StartTimers TestRestore",
                        ""),
                later(
                        "an interrupted test",
                        t -> t.cluster.dynamic.remove("restore_test"),
                        "TestRestore",
                        ""),
                later(
                        "a failed test",
                        t ->
                                t.cluster.dynamic.put(
                                        "restore_test", Map.of("last_success", 1, "error", "x")),
                        "",
                        "the last restore test has failed"),
                row(
                        "a new member while the share is not mounted",
                        t -> {
                            t.use("/mnt");
                            t.apply();
                            t.nodes = "a1 b2 c3 d4";
                            Stream.of("h1", "h2", "h3", "h4")
                                    .forEach(host -> t.on(host).put("local_disk", "xfs"));
                        },
                        "Install start StartTimers",
                        "mount shared storage"),
                later(
                        "an earlier repository",
                        t -> {
                            t.use("h6:/srv");
                            t.backups = "F20T03:00";
                        },
                        "Install CheckAccess Install CheckArchiving TakeBackup StartTimers TestRestore",
                        "take a backup\n"),
                later(
                        "an earlier archive_command",
                        t -> {
                            t.cluster.sections = List.of();
                            t.cluster.dynamic.putAll(parameter("archive_command", "cp"));
                        },
                        "restart Remove Remove",
                        "is in effect again"),
                later(
                        "another name of the repository host",
                        t -> {
                            t.on("h6").put("directory_id", "7");
                            t.on("alias").putAll(t.on("h6"));
                            t.use("alias");
                            t.others = List.of("alias", "h6");
                        },
                        "Install CheckAccess Install CheckArchiving TakeBackup StartTimers TestRestore",
                        ""),
                later(
                        "an interrupted move to an empty repository",
                        t -> {
                            t.on("h6").remove("timers");
                            t.stanza = "";
                            t.backups = "";
                        },
                        "CreateStanza CheckArchiving TakeBackup StartTimers TestRestore",
                        ""),
                later(
                        "a deleted backup",
                        t -> t.backups += "x",
                        "CheckArchiving TakeBackup TestRestore",
                        ""),
                later(
                        "a replaced host",
                        t -> t.nodes = "a1 b2 c4",
                        "Install Install CheckAccess Remove start CheckArchiving StartTimers",
                        "units from h3"),
                later(
                        "a new name on the same host",
                        t -> t.nodes = "a1 b2 d3",
                        "Install CheckAccess start CheckArchiving",
                        ""),
                later(
                        "a new member during an outage",
                        t -> {
                            t.on("h6").put("unreachable", "timed out");
                            t.nodes = "a1 b2 c3 d4";
                        },
                        "Install start StartTimers",
                        "timed out; run apply again"),
                later(
                        "an upgrade without stanza-upgrade",
                        t -> t.stanza = "42",
                        "",
                        "stanza-upgrade"),
                later(
                        "another repository",
                        t -> {
                            t.use("/mnt");
                            t.stanza = "";
                            t.backups = "";
                        },
                        "CheckSharing Remove Install CreateStanza CheckArchiving TakeBackup StartTimers TestRestore",
                        "h6:/var/lib/pgbackrest is kept"),
                later(
                        "no section",
                        t -> t.cluster.sections = List.of(),
                        "restart Remove Remove",
                        "gets no more backups"),
                later(
                        "all members lost",
                        BackupPlannerTest::loseAllMembers,
                        "CheckAccess Install start StartTimers AwaitDaemons",
                        "wait for a restore"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource({"firstRuns", "laterRuns"})
    void plans(String name, Consumer<BackupPlannerTest> change, String steps, String text) {
        change.accept(this);
        ApplyPlan plan = plan();
        assertThat(plan.obstacles).isEmpty();
        assertThat(
                        plan.steps.stream()
                                .flatMap(step -> word(unwrap(step)).stream())
                                .collect(Collectors.joining(" ")))
                .isEqualTo(steps);
        assertThat(String.join("\n", plan.lines("demo"))).contains(text);
    }

    private static Step unwrap(Step step) {
        return step instanceof BackupSteps.Recorded recorded ? recorded.step() : step;
    }

    /** As if the hosts had been set up with this text in place of that one. */
    private void installedWith(String old, String current) {
        found.values()
                .forEach(
                        facts -> {
                            facts.put("config", facts.get("config").replace(current, old));
                            Stream.of("checksums", "installed_checksums")
                                    .forEach(
                                            name ->
                                                    facts.put(
                                                            name,
                                                            facts.get(name)
                                                                    .replaceAll(
                                                                            "\\w+(  \\S+pgbackrest.conf)",
                                                                            "0$1")));
                        });
    }

    private static Optional<String> word(Step step) {
        return step.getClass().getEnclosingClass() == BackupSteps.class
                ? Optional.of(step.getClass().getSimpleName())
                : Optional.ofNullable(
                        Map.of(Step.Start.class, "start", Step.RestartPostgres.class, "restart")
                                .get(step.getClass()));
    }

    private static Map<String, Object> parameter(String name, String value) {
        return Map.of("postgresql", Map.of("parameters", Map.of(name, value)));
    }

    static Stream<Arguments> obstacles() {
        return Stream.of(
                row(
                        "a missing package",
                        t -> t.on("h2").put("error", "no package"),
                        "",
                        "b: no package"),
                row(
                        "two versions",
                        t -> List.of("h1", "h6").forEach(it -> t.on(it).put("version", it)),
                        "",
                        "a has h1, h6 has h6"),
                row(
                        "an unreachable host",
                        t -> t.on("h6").put("unreachable", "timed out"),
                        "",
                        "h6 could not use the repository"),
                row("another database", t -> t.stanza = "42", "", "belongs to another database"),
                row(
                        "a stanza without backups",
                        t -> {
                            t.stanza = "42";
                            t.loseAllMembers();
                        },
                        "",
                        "belongs to another database"),
                row(
                        "another cluster of this name",
                        t -> t.on("h6").put("cluster_ca", "BEGIN CERTIFICATE-----AAAA"),
                        "",
                        "this name and another CA"),
                row(
                        "a local disk",
                        t -> {
                            t.use("/mnt");
                            t.on("h3").put("local_disk", "xfs");
                        },
                        "",
                        "c could not use the repository /mnt: it is on a local disk (xfs)"),
                row(
                        "a command in PostgreSQL's files",
                        t -> t.on("h1").put("archive_command", "yes"),
                        "",
                        "its own postgresql.parameters.archive_command"),
                row(
                        "a dynamic command",
                        t -> t.cluster.dynamic.putAll(parameter("archive_command", "cp")),
                        "",
                        "its own postgresql.parameters.archive_command"),
                row(
                        "a dynamic delay",
                        t ->
                                t.cluster.dynamic.put(
                                        "postgresql",
                                        Map.of(
                                                "recovery_conf",
                                                Map.of("recovery_min_apply_delay", "1h"))),
                        "",
                        "its own postgresql.recovery_conf.recovery_min_apply_delay"),
                row(
                        "a command in cluster.yml",
                        t -> t.cluster.settings = parameter("archive_command", "cp"),
                        "",
                        "archive_command in cluster.yml conflicts"),
                row(
                        "archiving on standbys",
                        t -> t.cluster.settings = parameter("archive_mode", "always"),
                        "",
                        "takes no backup with archive_mode: always"),
                later(
                        "a rebuild beside the running cluster",
                        t -> {
                            t.loseAllMembers();
                            t.on("h6").put("former_members", "h7\nh8");
                        },
                        "",
                        "backs up h7, h8, where PostgreSQL still runs"),
                row(
                        "another tool",
                        t -> t.cluster.settings = Map.of("restore", Map.of("tool", "barman")),
                        "",
                        "restore.tool in cluster.yml conflicts"),
                later(
                        "an edited file",
                        t -> t.on("h6").put("checksums", "0  " + CONFIG),
                        "",
                        CONFIG + " on h6 was edited"),
                later(
                        "an emptied repository",
                        t -> {
                            t.stanza = "";
                            t.backups = "";
                        },
                        "",
                        "check that its storage is mounted"),
                later(
                        "a copy of the cluster",
                        t -> {
                            t.loseAllMembers();
                            t.use("h6:/srv");
                            t.stanza = "";
                            t.backups = "";
                        },
                        "",
                        "which would stop"),
                later(
                        "a new CA during an outage",
                        t -> {
                            t.on("h6").put("unreachable", "timed out");
                            t.on("h1").put("checksums", "0  /x/tls-ca.crt");
                        },
                        "",
                        "timed out"),
                later(
                        "a wrong new path",
                        t -> {
                            t.use("h6:/srv");
                            t.on("h6").put("unreadable", "denied");
                        },
                        "",
                        "h6:/srv: denied"),
                later(
                        "a rebuild without the repository",
                        t -> {
                            t.loseAllMembers();
                            t.on("h6").put("unreadable", "denied");
                        },
                        "",
                        "could not use the repository"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("obstacles")
    void refuses(String name, Consumer<BackupPlannerTest> change, String steps, String text) {
        change.accept(this);
        ApplyPlan plan = plan();
        assertThat(plan.obstacles).singleElement().asString().contains(text);
        assertThat(plan.steps).isEmpty();
    }

    @Test
    void theOperatorsOptionsWinOverTheDefaultsOfACommand() {
        Facts facts = cluster.facts(nodes);
        BackupSection plain = BackupSection.of("h6");
        BackupSection tuned =
                new BackupSection(
                        plain.document(),
                        plain.repository(),
                        14,
                        2,
                        7,
                        Map.of("process-max", "1", "archive-async", "n"));
        Function<BackupSection, Map<String, String>> options =
                section ->
                        PgBackRestConfig.options(
                                new BackupFiles(
                                                facts.files(),
                                                section,
                                                Optional.of(facts.nodes().get(0).spec()),
                                                16,
                                                true)
                                        .config());

        assertThat(options.apply(plain))
                .containsEntry("archive-push:archive-async", "y")
                .containsEntry("backup:process-max", "4")
                .containsEntry("restore:process-max", "8")
                .containsEntry("tls-server-address", "::");
        assertThat(options.apply(tuned).keySet())
                .filteredOn(it -> it.matches(".*(process-max|archive-async)"))
                .containsExactly("archive-async", "process-max");
    }

    @Test
    void aFailedRestoreTestIsForgottenWhenTestsAreTurnedOff() {
        BackupSection plain = BackupSection.of("h6");
        cluster.sections =
                List.of(
                        new BackupSection(
                                plain.document(), plain.repository(), 14, 2, 0, Map.of()));
        apply();
        on("h1").put("check_due", "restore");

        assertThat(plan().steps)
                .singleElement()
                .isInstanceOfSatisfying(
                        BackupSteps.Recorded.class, step -> assertThat(step.hosts()).hasSize(4));
    }

    @Test
    void anOutageOfTheRepositoryEndsWithoutAPromise() {
        apply();
        assertThat(facts().sections().get(0).summary())
                .singleElement()
                .asString()
                .startsWith("Backups go to h6");
        on("h6").put("unreachable", "timed out");
        assertThat(facts().sections().get(0).summary())
                .singleElement()
                .asString()
                .startsWith("No backups or WAL go to h6");
    }

    @Test
    void aRebuildWaitsForNoLeaderAndEndsWithTheRestoreCommand() {
        apply();
        loseAllMembers();
        assertThat(plan().has(Step.Wait.class, Step.CheckLogins.class)).isFalse();
        assertThat(facts().sections().get(0).summary())
                .last()
                .asString()
                .endsWith("demo/matriarchctl.yml restore demo --to-end --promote");
    }
}
