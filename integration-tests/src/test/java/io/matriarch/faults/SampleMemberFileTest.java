package io.matriarch.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.lab.MemberWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The member.yml of each plug-in sample starts a cluster. Only the DCS, the paths and the ports
 * differ.
 */
@Tag("long")
@Tag("real")
class SampleMemberFileTest {
    @ParameterizedTest
    @ValueSource(strings = {"template", "dcs-plugin"})
    void aPrimaryBootstrapsAndAReplicaStreams(String sample) throws Exception {
        String file = Files.readString(Path.of("../examples", sample, "member.yml"));
        try (Workbench first = Workbench.open();
                Workbench second = Workbench.open()) {
            first.startEtcd();
            String yaml =
                    file.replaceFirst(
                            "(?m)^(store|sql):\n(  .*\n)+",
                            "etcd3: {hosts: '127.0.0.1:%d'}\n"
                                    .formatted(first.member().storePort()));

            Daemon primary = first.run(adapted(yaml, first));
            awaitRow(first, primary, "SELECT WHERE NOT pg_is_in_recovery()");
            Daemon replica =
                    second.run(adapted(yaml, second).replace("name: node1", "name: node2"));

            awaitRow(
                    first,
                    replica,
                    "SELECT FROM pg_stat_replication WHERE application_name = 'node2' AND state = 'streaming'");
        }
    }

    private static String adapted(String yaml, Workbench host) {
        return yaml.replace(":8008", ":" + host.member().restPort())
                .replace(":5433", ":" + host.member().postgresPort())
                .replace("/var/lib/postgresql/batman", host.dataDirectory().toString())
                .replace("/usr/lib/postgresql/15/bin", host.binaries().postgres().toString());
    }

    private static void awaitRow(Workbench host, Daemon daemon, String query) throws IOException {
        await().atMost(Duration.ofMinutes(2))
                .ignoreExceptionsInstanceOf(SQLException.class)
                .until(() -> !daemon.process().isAlive() || hasRow(host, query));
        assertThat(daemon.process().isAlive()).as(daemon.text()).isTrue();
    }

    private static boolean hasRow(Workbench host, String query) throws SQLException {
        try (Connection connection =
                        MemberWriter.connect(host.member().postgresPort(), "trial-superuser");
                Statement statement = connection.createStatement()) {
            return statement.executeQuery(query).next();
        }
    }
}
