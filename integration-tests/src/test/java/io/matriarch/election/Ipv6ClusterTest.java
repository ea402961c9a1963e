package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.ToolRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster whose REST APIs and PostgreSQL servers listen only on ::1. */
@Tag("real")
@Tag("long")
class Ipv6ClusterTest {
    private static final Path HAPROXY = Path.of("/usr/sbin/haproxy");
    private static final String STREAMING =
            "select string_agg(application_name || ' ' || host(client_addr), ',')"
                    + " from pg_stat_replication where state = 'streaming'";

    @RegisterExtension final TestCluster cluster = new TestCluster();

    /** The listen addresses of node2 have no brackets, which Patroni also accepts. */
    private static String withIpv6(String member, String file) {
        String listen = member.equals("node2") ? "::1" : "[::1]";
        return file.replaceAll("listen: 127.0.0.1:(\\d+)", "listen: '" + listen + ":$1'")
                .replaceAll("connect_address: 127.0.0.1:(\\d+)", "connect_address: '[::1]:$1'")
                .replace("127.0.0.1/32", "::1/128")
                .replace("restapi:\n", "restapi:\n  allowlist: ['::1/128']\n")
                .replace("\npostgresql:\n", "\npostgresql:\n  proxy_address: '[::1]:6432'\n");
    }

    @Test
    void replicatesAndSwitchesOver() throws Exception {
        assumeTrue(
                Files.isExecutable(HAPROXY), "no haproxy found; dev/provision clients installs it");
        // No lease has to expire here, so the timeouts can suit a loaded machine.
        LabPlan plan = LabPlan.three().withMembers(2).timed(90, 2, 40);
        cluster.prepare(plan.customized(Ipv6ClusterTest::withIpv6));
        LabMember first = cluster.lab().member("node1");
        LabMember second = cluster.lab().member("node2");
        cluster.node("node1").start();
        cluster.await("a primary", () -> query(first.postgresPort(), "select 1").equals("1"));
        cluster.node("node2").start();
        awaitStreaming(first, "node2");

        assertThat(ctl("list")).contains("[::1]:" + second.postgresPort());
        assertThat(ctl("dsn")).contains("host=::1 port=" + first.postgresPort());
        int proxy = startHaproxy();
        awaitRouting(proxy, first);

        assertThat(ctl("switchover", "--candidate", "node2", "--force"))
                .contains("Successfully switched over");
        awaitStreaming(second, "node1");
        awaitRouting(proxy, second);

        assertThat(query(first.postgresPort(), "show primary_conninfo")).contains(" host=::1 ");
        assertThat(ctl("query", "-U", "postgres", "--password", "-c", "select inet_server_addr()"))
                .contains("::1")
                .doesNotContain("ERROR");
    }

    private void awaitStreaming(LabMember primary, String standby) {
        cluster.await(
                standby + " streams from " + primary.name(),
                () ->
                        (standby + " ::1").equals(query(primary.postgresPort(), STREAMING))
                                && ctl("list").contains("streaming"));
    }

    private void awaitRouting(int proxy, LabMember primary) {
        cluster.await(
                "HAProxy routes to " + primary.name(),
                () -> query(proxy, "show port").equals(Integer.toString(primary.postgresPort())));
    }

    /** Runs the generated configuration, with its IPv6 listeners restricted to the loopback. */
    private int startHaproxy() throws Exception {
        List<Integer> ports = LoopbackPorts.free(2);
        String text =
                ctl("generate", "haproxy", "--port", ports.get(0) + "," + ports.get(1))
                        .replaceAll(" +(user haproxy|group haproxy|bind \\*:\\d+)\n", "")
                        .replace("bind :::", "bind ::1:");
        Path file = Files.writeString(cluster.lab().directory().resolve("haproxy.cfg"), text);
        cluster.lab()
                .startBeside(
                        List.of(HAPROXY.toString(), "-db", "-f", file.toString()), "haproxy.log");
        return ports.get(0);
    }

    /** On a loaded machine, matriarchctl can time out on the DCS before it has done anything. */
    private String ctl(String... arguments) {
        ToolRun run =
                Awaitility.await("matriarchctl reaches the DCS")
                        .atMost(Duration.ofMinutes(3))
                        .until(
                                () ->
                                        cluster.lab()
                                                .tool(cluster.lab().password() + "\n", arguments),
                                result -> !result.output().startsWith("Error: The DCS is"));
        assertThat(run.code()).as(run.output()).isZero();
        return run.output();
    }

    private String query(int port, String sql) throws SQLException {
        String url = "jdbc:postgresql://[::1]:" + port + "/postgres?loginTimeout=20";
        try (Connection connection =
                        DriverManager.getConnection(url, "postgres", cluster.lab().password());
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            rows.next();
            return rows.getString(1);
        }
    }
}
