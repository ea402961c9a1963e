package io.matriarch.cli.generate;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.cli.client.ConfiguredSessions;
import io.matriarch.cli.client.GlobalOptions;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.engine.config.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The credentials that {@code query --superuser} finds. */
class SuperuserLoginTest {
    private static final Map<String, Object> ROLES =
            Map.of("superuser", Map.of("username", "dba", "password", "secret"));

    private Path directory;

    @BeforeEach
    void generate(@TempDir Path scratch) {
        directory = scratch.resolve("demo");
        ClusterSpec cluster =
                new ClusterSpec(
                        "demo",
                        List.of(ClusterNode.parse("a=h1", false, ClusterNode.Ports.DEFAULT)),
                        List.of(),
                        directory.resolve("a"),
                        "raft",
                        Map.of("postgresql", Map.of("data_dir", "/data", "authentication", ROLES)));
        new ClusterDirectory(directory, Instant.now(), Duration.ofDays(100))
                .create(cluster.withDefaults(true));
    }

    private static Optional<Credentials> inFile(Path file) {
        return new ConfiguredSessions(
                        Map.of("MATRIARCHCTL_CONFIG_FILE", file.toString()),
                        Surroundings.ofNobody().console(),
                        Optional.empty())
                .superuser(new GlobalOptions(), Optional.of("demo"));
    }

    private static void assertComplete(Credentials login, Path pem) {
        assertThat(login.values())
                .containsEntry("username", "dba")
                .containsEntry("password", "secret")
                .containsEntry("sslmode", "verify-full")
                .containsEntry("sslcert", pem.toString())
                .containsEntry("sslkey", pem.toString());
        assertThat(pem).exists();
        assertThat(Path.of(login.get("sslrootcert").orElseThrow())).exists();
    }

    @Test
    void theAdminHostUsesClusterYmlAndItsOwnCertificate() {
        assertComplete(
                SuperuserLogin.of(directory.resolve("matriarchctl.yml")).orElseThrow(),
                directory.resolve("matriarchctl.pem"));
    }

    @Test
    void aMemberUsesItsOwnFile() {
        Path file = directory.resolve("a/matriarch.yml");
        assertThat(SuperuserLogin.of(file)).isEmpty();
        assertComplete(inFile(file).orElseThrow(), directory.resolve("a/member.pem"));
    }

    @Test
    void aFileWithoutTheSuperuserLeavesTheOperatorsCredentials() throws IOException {
        Files.delete(directory.resolve("cluster.yml"));
        Path file = directory.resolve("matriarchctl.yml");
        assertThat(SuperuserLogin.of(file)).isEmpty();
        assertThat(inFile(file)).isEmpty();
    }
}
