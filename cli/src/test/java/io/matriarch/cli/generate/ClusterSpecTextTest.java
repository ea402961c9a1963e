package io.matriarch.cli.generate;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.value.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The text of a generated {@code cluster.yml}. */
class ClusterSpecTextTest {
    private static final ClusterSpec CLUSTER =
            new ClusterSpec(
                            "demo",
                            List.of(ClusterNode.parse("a=h1", false, ClusterNode.Ports.DEFAULT)),
                            List.of(),
                            Path.of("/etc/matriarch"),
                            ClusterSpec.RAFT,
                            Map.of("postgresql", Map.of("bin_dir", "/bin", "data_dir", "/data")))
                    .withDefaults(true);

    @TempDir private Path directory;

    @Test
    void hasANaturalOrderAndNoDefaultValues() throws IOException {
        ClusterNode witness =
                new ClusterNode(
                        "01",
                        "h2",
                        Optional.of("east"),
                        true,
                        new ClusterNode.Ports(5432, 8008, 2223),
                        Map.of("log", Map.of("level", "DEBUG")));
        ClusterSpec cluster =
                CLUSTER.with(witness)
                        .with(
                                List.of(
                                        BackupSection.of("h9:/backups"),
                                        new Databases(
                                                List.of(
                                                        Databases.Database.parse("app"),
                                                        Databases.Database.parse("007"),
                                                        Databases.Database.parse("shop=admin")),
                                                Set.of(),
                                                Set.of())));
        String text = ClusterSpecFile.text(cluster);
        assertThat(text.replaceAll("(?m)^(#.*)?\n", ""))
                .startsWith(
                        """
                cluster: demo
                dcs: raft
                config_dir: /etc/matriarch
                members:
                - name: a
                  host: h1
                - name: '01'
                  host: h2
                  site: east
                  witness: true
                  raft_port: 2223
                  settings:
                    log:
                      level: DEBUG
                databases:
                - app
                - '007'
                - name: shop
                  owner: admin
                backup:
                  host: h9
                  path: /backups
                  keep_days: 14
                settings:
                """);
        assertThat(text).doesNotContain("#backup:", "#databases:");
        assertThat(read(text)).isEqualTo(cluster);
    }

    /** Existing files omit these ports, so another default would move their members. */
    @Test
    void theOmittedPortsNeverChange() throws IOException {
        assertThat(read(ClusterSpecFile.text(CLUSTER)).nodes().get(0).ports())
                .isEqualTo(new ClusterNode.Ports(5432, 8008, 2222));
    }

    @Test
    void eachExampleWorksWhenUncommented() throws IOException {
        ClusterSpec cluster = read(ClusterSpecFile.text(CLUSTER).replaceAll("(?m)^#(?! \\S)", ""));
        assertThat(cluster.clientHosts()).isNotEmpty();
        assertThat(cluster.sections())
                .flatMap(section -> section.document().keySet())
                .containsExactlyInAnyOrderElementsOf(
                        ClusterSpecFile.KEYS.stream()
                                .filter(
                                        key ->
                                                !key.matches(
                                                        "cluster|dcs|config_dir|members|client_hosts|settings|take_over"))
                                .toList());
    }

    /** Scripts append indented lines to the file. */
    @Test
    void endsWithTheSettings() throws IOException {
        assertThat(read(ClusterSpecFile.text(CLUSTER) + "  namespace: /mine/\n").settings())
                .containsEntry("namespace", "/mine/");
    }

    /** {@code generate member} writes the file again. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "602306fa/generated",
                "2509132e/generated",
                "41ff4aca/generated",
                "41ff4aca/applied",
                "b2202e93/generated",
                "b2202e93/applied"
            })
    void aFileOfAReleaseKeepsItsValues(String sample) throws IOException {
        ClusterSpec cluster =
                read(Files.readString(Path.of("../dev/release-samples", sample, "cluster.yml")));
        assertThat(read(ClusterSpecFile.text(cluster))).isEqualTo(cluster);
    }

    private ClusterSpec read(String text) throws IOException {
        return ClusterSpecFile.read(
                Files.writeString(directory.resolve("cluster.yml"), text),
                Set.of(Problem.Grade.values()),
                Assertions::fail);
    }
}
