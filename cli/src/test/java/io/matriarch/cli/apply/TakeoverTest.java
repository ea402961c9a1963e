package io.matriarch.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.ConfigFile;
import io.matriarch.cli.generate.DynamicSettings;
import io.matriarch.cli.generate.StrictMode;
import io.matriarch.cli.generate.Takeover;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings and the plan for a server on the host h1. */
class TakeoverTest {
    private static final String NODES = "a1 b2 c3";
    private static final String DRAFT =
            """
            bootstrap: {dcs: {postgresql: {parameters: {max_connections: '150', wal_level: minimal, wal_log_hints: 'off', ssl: 'on'}}}}
            postgresql:
              bin_dir: /bin
              data_dir: /data
              parameters: {shared_preload_libraries: pg_cron, ssl_cert_file: /old.pem}
              pg_hba: ['%s', added, added]
            """;

    private final Map<String, ExistingServer.Parameter> parameters = new HashMap<>();
    private final Map<String, String> secrets = new HashMap<>(Map.of("postgres", ""));
    private String rule = "host shop app all md5";
    private ModelCluster cluster;

    @BeforeEach
    void createServer(@TempDir Path directory) {
        cluster = new ModelCluster(directory.resolve("demo"), NODES);
        cluster.hosts.values().forEach(Map::clear);
        cluster.hosts
                .get("h1")
                .putAll(
                        Map.of(
                                "system_id",
                                "7",
                                "data_version",
                                "15",
                                "foreign_server",
                                "yes",
                                "boot_conflict",
                                "mask",
                                "altered",
                                "max_connections\nwork_mem"));
        cluster.sections = List.of(new Takeover("a"));
        parameters.put(
                "max_connections", new ExistingServer.Parameter("150", "integer", "", false));
        parameters.put(
                "wal_keep_size", new ExistingServer.Parameter("128", "integer", "MB", false));
    }

    private void set(String name, String value) {
        parameters.put(name, new ExistingServer.Parameter(value, "string", "", false));
    }

    private ExistingServer server() {
        return new ExistingServer(
                ConfigFile.of(DRAFT.formatted(rule)),
                false,
                parameters,
                secrets,
                List.of(),
                List.of("barman", "a"));
    }

    private ConfigFile generated() {
        ClusterNode node = ClusterNode.parse("a=10.0.0.1", false, ClusterNode.Ports.DEFAULT);
        ClusterSpec spec =
                new ClusterSpec("demo", List.of(node), List.of(), Path.of("/etc"), "raft", Map.of())
                        .withDefaults(true);
        return StrictMode.members(new TakeoverSettings(server()).applyTo(spec, node)).getFirst();
    }

    private ApplyPlan plan() {
        Facts facts = cluster.facts(NODES);
        return Planner.plan(
                facts.with(
                        facts
                                .takeover()
                                .<SectionPlanner>map(
                                        node -> new TakeoverChecks(facts, node, server(), Map.of()))
                                .stream()
                                .toList()),
                false);
    }

    private List<String> steps() {
        return plan().steps.stream()
                .map(step -> step.getClass().getSimpleName())
                .filter(name -> !name.equals("WriteFiles"))
                .toList();
    }

    @Test
    void theClusterGetsTheServersSettingsAndNoTuning() {
        set("listen_addresses", "localhost,::1");
        secrets.put("replicator", "md5abc");
        ConfigFile config = generated();

        assertThat(
                        DynamicSettings.section(
                                config.document(), "bootstrap.dcs.postgresql.parameters"))
                .isEqualTo(Map.of("max_connections", "150"));
        assertThat(config.settings())
                .doesNotContainKeys("postgresql.auto_tune", "bootstrap.initdb")
                .containsEntry("postgresql.listen", "localhost,[::1],10.0.0.1:5432")
                .containsEntry("postgresql.parameters.shared_preload_libraries", "pg_cron")
                .containsEntry("postgresql.parameters.ssl_cert_file", "/etc/member.pem");
        assertThat(config.list("bootstrap.dcs.postgresql.pg_hba"))
                .containsExactly(
                        "hostssl replication matriarch_replicator all scram-sha-256",
                        "hostssl all rewind_user all scram-sha-256",
                        rule,
                        "hostssl all,replication postgres all scram-sha-256 clientcert=verify-ca");
    }

    @Test
    void commitsWaitForTheStandbyAndPhysicalSlotsFollowThePrimary() {
        set("synchronous_commit", "off");
        assertThat(generated().settings())
                .containsEntry("bootstrap.dcs.postgresql.parameters.synchronous_commit", "on")
                .containsEntry("bootstrap.dcs.slots.barman.type", "physical")
                .doesNotContainKey("bootstrap.dcs.slots.a.type");
    }

    @Test
    void aServerWithItsOwnClientCaGetsNoCertificateOfTheCluster() {
        set("ssl_ca_file", "/clients.crt");
        assertThat(generated().text()).doesNotContain("sslcert", "clientcert");
    }

    @ParameterizedTest
    @ValueSource(strings = {"host all @admins all md5", "include other.conf"})
    void refusesARuleThatReadsAnotherFile(String text) {
        rule = text;
        assertThatThrownBy(this::generated).hasMessageContaining("reads another file");
    }

    @Test
    void thePlanShowsEachChangeAndOneRestart() {
        assertThat(plan().lines("demo"))
                .contains(
                        "Change on a: max_connections: 150 -> 100",
                        "Change on a: the role \"postgres\" gets a password")
                .noneMatch(line -> line.contains("wal_keep_size"))
                .anyMatch(line -> line.contains("RESET for max_connections, which"));
        assertThat(steps())
                .containsExactly(
                        "Install",
                        "Start",
                        "Prepare",
                        "StartDaemon",
                        "Wait",
                        "Restart",
                        "AwaitStandbys",
                        "Complete",
                        "CheckLogins");
    }

    @Test
    void aRepeatedRunNeitherDisablesTheDaemonNorRestartsAgain() {
        Node node = cluster.facts(NODES).nodes().getFirst();
        cluster.run(new Step.Install(List.of(node)), cluster.facts(NODES));
        cluster.hosts.get("h1").putAll(Map.of("takeover", "yes", "running", "yes"));
        cluster.hosts.get("h1").remove("foreign_server");
        assertThat(steps())
                .as("after a reboot, with ALTER SYSTEM still in effect")
                .contains("Restart");
        cluster.hosts.get("h1").remove("altered");

        assertThat(steps())
                .contains("Complete")
                .doesNotContain("Prepare", "StartDaemon", "Restart");
    }

    @Test
    void refusesWhatWouldLockClientsOut() {
        secrets.put("postgres", "md5abc");
        set("ssl", "on");
        set("ssl_cert_file", "/own.pem");
        assertThat(plan().obstacles.toString())
                .contains(
                        "has a password, which clients may use",
                        "certificate /own.pem is replaced");
    }

    @Test
    void createsNoEmptyDatabaseInPlaceOfTheServer() {
        cluster.hosts.get("h1").clear();
        assertThat(plan().obstacles)
                .singleElement()
                .asString()
                .contains("that member has no database");
    }

    @Test
    void refusesASecondDatabase() {
        cluster.hosts.get("h2").put("system_id", "8");
        assertThat(plan().obstacles)
                .singleElement()
                .asString()
                .contains("(h2): /data has another database");
    }
}
