package io.matriarch.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.LabPlan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A PgBouncer on each node, which connects to the PostgreSQL of that node, and HAProxy in front.
 */
@Tag("long")
class LocalPoolersTest {
    @RegisterExtension final UpgradeLab lab = new UpgradeLab().withMembers(2);
    private final TestCluster cluster = lab.cluster;

    /** Of the two poolers, of HAProxy's route to them, and of its route to PostgreSQL. */
    private List<Integer> ports;

    @Test
    void refusesOtherSettingsWithTheRemedyAndSwitchesOver() throws Exception {
        Node leader = start();
        String both =
                "hosts: ['127.0.0.1:%d', '127.0.0.1:%d']".formatted(ports.get(0), ports.get(1));
        SoftAssertions softly = new SoftAssertions();
        for (String marker : List.of("matriarch_primary", "through_poolers", "through_haproxy")) {
            configure(leader, both + ", database: " + marker);
            softly.assertThat(check(leader)).as(marker).contains("set poolers.local");
        }
        softly.assertAll();

        configureLocal();
        try (Connection open = connect(ports.get(2));
                Statement statement = open.createStatement()) {
            open.setAutoCommit(false);
            statement.execute("insert into commits values (-1)");
            UpgradeLab.Command switchover = lab.ctl("switchover", "demo", "--force");
            cluster.await(
                    "the pause",
                    () ->
                            Files.readString(lab.directory().resolve("node1-pooler.log"))
                                    .contains("PAUSE command issued"));
            open.commit();
            switchover.succeed();
        }
        assertThat(cluster.awaitHealthy()).isNotSameAs(leader);
        cluster.await(
                "a write",
                () ->
                        value(ports.get(2), "delete from commits where id = -1 returning id")
                                .equals("-1"));
        assertThat(value(ports.get(0), "select pg_is_in_recovery()")).isEqualTo("t");
    }

    @Test
    void clientsLearnTheVersionAfterAnUpgradeAndARollback() throws Exception {
        start();
        configureLocal();
        assertVersion(15, ports.subList(0, 2));
        try (Connection kept = connect(ports.get(0));
                Statement statement = kept.createStatement()) {
            lab.upgrade("--bin-dir", UpgradeLab.binDir(17), "--spare=node2").succeed();
            statement.execute("insert into commits values (-1)");
            assertVersion(17, ports.subList(0, 1));
        }
        lab.upgrade("--rollback").succeed();
        assertVersion(15, ports.subList(0, 2));
    }

    private void assertVersion(int major, List<Integer> poolers) throws SQLException {
        for (int port : poolers) {
            try (Connection client = connect(port)) {
                assertThat(client.getMetaData().getDatabaseMajorVersion()).isEqualTo(major);
            }
        }
    }

    private Node start() throws Exception {
        Node leader = lab.start(LabPlan.Store.ETCD3, 15);
        ports = LoopbackPorts.free(4);
        Files.writeString(
                lab.directory().resolve("users"),
                "\"postgres\" \"" + cluster.lab().password() + "\"\n");
        String listen =
                "listen l%1$d\n bind 127.0.0.1:%1$d\n option httpchk GET /primary\n default-server inter 300 fall 2 rise 1 on-marked-down shutdown-sessions\n";
        StringBuilder toPoolers = new StringBuilder(listen.formatted(ports.get(2)));
        StringBuilder toPostgres = new StringBuilder(listen.formatted(ports.get(3)));
        for (int i = 0; i < 2; i++) {
            LabMember member = cluster.lab().members().get(i);
            Files.writeString(
                    lab.directory().resolve(member.name() + ".ini"),
                    """
    [databases]
    postgres = host=127.0.0.1 port=%1$d
    matriarch_primary = host=127.0.0.1 port=%1$d dbname=postgres
    through_poolers = host=127.0.0.1 port=%2$d dbname=postgres
    through_haproxy = host=127.0.0.1 port=%3$d dbname=postgres
    [pgbouncer]
    listen_addr = 127.0.0.1
    listen_port = %4$d
    unix_socket_dir =
    auth_type = scram-sha-256
    auth_file = users
    admin_users = postgres
    pool_mode = transaction
    ignore_startup_parameters = extra_float_digits
    """
                            .formatted(
                                    member.postgresPort(),
                                    ports.get(2),
                                    ports.get(3),
                                    ports.get(i)));
            lab.background(
                    "PATH=$PATH:/usr/sbin; exec pgbouncer %1$s.ini 2>%1$s-pooler.log"
                            .formatted(member.name()));
            String server =
                    " server "
                            + member.name()
                            + " 127.0.0.1:%d check port "
                            + member.restPort()
                            + "\n";
            toPoolers.append(server.formatted(ports.get(i)));
            toPostgres.append(server.formatted(member.postgresPort()));
        }
        Files.writeString(
                lab.directory().resolve("haproxy.cfg"),
                "global\n maxconn 100\n" + toPoolers + toPostgres);
        lab.background("PATH=$PATH:/usr/sbin; exec haproxy -db -f haproxy.cfg");
        cluster.await(
                "HAProxy", () -> value(ports.get(2), "select pg_is_in_recovery()").equals("f"));
        return leader;
    }

    private void configureLocal() throws Exception {
        for (int i = 0; i < 2; i++) {
            configure(
                    cluster.nodes().get(i),
                    "local: true, hosts: ['127.0.0.1:" + ports.get(i) + "']");
        }
    }

    private void configure(Node node, String settings) throws Exception {
        Path file = lab.directory().resolve(node.name() + ".yml");
        Files.writeString(
                file,
                Files.readString(file).replaceAll("\npoolers:.*", "")
                        + "\npoolers: {username: postgres, password: '%s', %s}\n"
                                .formatted(cluster.lab().password(), settings));
        lab.ctl("reload", "demo", node.name(), "--force").succeed();
    }

    private String check(Node node) throws Exception {
        return lab.shell(
                "curl -s --noproxy '*' -u admin:secret 127.0.0.1:%d/poolers -d '{\"action\": \"check\"}'"
                        .formatted(cluster.lab().member(node.name()).restPort()));
    }

    private Connection connect(int port) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:"
                        + port
                        + "/postgres?socketTimeout=30&prepareThreshold=0",
                "postgres",
                cluster.lab().password());
    }

    private String value(int port, String query) throws SQLException {
        try (Connection client = connect(port);
                Statement statement = client.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getString(1);
        }
    }
}
