package io.matriarch.daemon.generate;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.load.ConfigCheck;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.postgres.bootstrap.RunningServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is generated passes validation, apart from the passwords to fill in. */
class GenerationTest {
    @TempDir private Path directory;

    private ConfigCheck checked(Path file) {
        ConfigCheck check = ConfigLoader.check(Optional.of(file), Map.of(), PlugIns.NONE);
        assertThat(check.problems())
                .allMatch(problem -> problem.text().contains("password is still the placeholder"));
        return check;
    }

    @Test
    void theSampleHasAShortLease() {
        Path file = directory.resolve("a.yml");
        new Generation(Optional.of(file), Map.of(), Map.of()).sample(System.out);
        assertThat(checked(file).value("bootstrap.dcs.short_ttl")).contains(10);
    }

    @Test
    void theSampleIsAGoodFileThatOthersMayNotRead() throws IOException {
        Path file = directory.resolve("new/a.yml");
        Map<String, String> variables =
                Map.of("PATRONI_SCOPE", "demo", "PATRONI_CONSUL_HOST", "c:8500");
        Generation generation =
                new Generation(
                        Optional.of(file),
                        variables,
                        ConfigLoader.environment(variables, PlugIns.NONE));
        generation.sample(System.out);
        ConfigCheck check = checked(file);
        assertThat(check.remarks()).isEmpty();
        assertThat(check.document()).containsEntry("scope", "demo").containsKey("consul");
        assertThat(check.document()).doesNotContainKey("etcd3");
        assertThat(check.value("bootstrap.dcs.ttl")).contains(30);
        assertThat(check.value("bootstrap.dcs.short_ttl")).as("on Consul").isEmpty();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        String first = Files.readString(file);
        generation.sample(System.out);
        assertThat(directory.resolve("new/a.yml~")).hasContent(first);
        assertThat(file.getParent()).isDirectoryContaining(each -> each.equals(file));
        try (var files = Files.list(file.getParent())) {
            assertThat(files).hasSize(2);
        }
    }

    @Test
    void ipv6ListenAddressesGetBrackets() {
        Map<String, String> settings = Map.of("port", "5499", "listen_addresses", "::1, 10.0.0.1");
        RunningServer server =
                new RunningServer(Map.of(), settings, "/bin", List.of(), List.of(), List.of());
        Map<String, Object> sample =
                Map.of("postgresql", Map.of("connect_address", "[fd00::7]:5432"));
        assertThat(new ServerDraft(server).over(sample, Map.of()).get("postgresql").toString())
                .contains("listen=[::1],10.0.0.1:5499", "connect_address=[fd00::7]:5499");
    }

    @Test
    void whatIsSetOnAServerBecomesTheClusters() throws IOException {
        RunningServer server =
                new RunningServer(
                        Map.of("user", "dba", "password", "p", "host", "/tmp", "port", "5499"),
                        Map.of(
                                "cluster_name",
                                "sales",
                                "data_directory",
                                "/d",
                                "port",
                                "5499",
                                "listen_addresses",
                                "*",
                                "config_file",
                                "/etc/p.conf",
                                "work_mem",
                                "8MB",
                                "output_plugin_libraries",
                                "wal2json",
                                "max_connections",
                                "222",
                                "archive_command",
                                "cp %p /a/%f",
                                "primary_conninfo",
                                "password=x"),
                        "/b",
                        List.of("local all all peer"),
                        List.of(),
                        List.of("db.example db.crt db.key"));
        Map<String, Object> environment =
                ConfigLoader.environment(
                        Map.of("PATRONI_REPLICATION_PASSWORD", "rep"), PlugIns.NONE);
        Map<String, Object> document =
                new ServerDraft(server).over(new Draft().sample(Map.of()), environment);
        Path file =
                Files.writeString(
                        directory.resolve("a.yml"),
                        io.matriarch.engine.config.dynamic.ConfigText.yaml(document));
        ConfigCheck check = checked(file);
        PostgresConfig postgres = check.config().orElseThrow().postgresql().orElseThrow();
        assertThat(check.text("scope")).contains("sales");
        assertThat(check.value("bootstrap.dcs.synchronous_mode")).contains(false);
        assertThat(postgres.listen().port()).isEqualTo(5499);
        assertThat(postgres.superuser().values()).containsOnlyKeys("username", "password");
        assertThat(postgres.replication().password()).contains("rep");
        assertThat(postgres.dataDir()).isEqualTo("/d");
        assertThat(postgres.pgHba())
                .containsExactly(
                        "local all all peer",
                        "host replication replicator samenet scram-sha-256",
                        "host all dba samenet scram-sha-256");
        assertThat(check.value("postgresql.parameters"))
                .contains(Map.of("archive_command", "cp %p /a/%f"));
        assertThat(check.text("bootstrap.dcs.postgresql.parameters.max_connections"))
                .contains("222");
        assertThat(check.text("bootstrap.dcs.postgresql.parameters.work_mem")).contains("8MB");
        assertThat(check.text("bootstrap.dcs.postgresql.parameters.output_plugin_libraries"))
                .contains("wal2json");
        assertThat(postgres.pgHosts()).containsExactly("db.example db.crt db.key");
        assertThat(Files.readString(file)).doesNotContain("primary_conninfo", "p.conf");
    }
}
