package io.matriarch.postgres.sql;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.Node;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who may connect, by the server's role, and how the daemon itself does. */
@Tag("real")
@Tag("version-dependent")
class RoleSettingsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final List<String> ALWAYS =
            List.of(
                    "local replication all scram-sha-256",
                    "host all all 127.0.0.1/32 scram-sha-256",
                    "host replication all 127.0.0.1/32 scram-sha-256");

    @TempDir Path base;

    @Test
    void rulesFollowTheRoleAndConnectionsTheSettings() throws Exception {
        try (Node a = new Node(base, "a");
                Node b = new Node(base, "b")) {
            b.useSlots = false;
            b.roleRules = Map.of("primary", rules("as_primary"), "replica", rules("as_replica"));
            b.krbsrvname = Optional.of("pg");
            b.postgres.close();
            b.open();
            a.bootstrap();
            b.mustRun(new PostgresAction.Clone(a.member(Role.PRIMARY), true, a.upstream()));
            assertThat(ruled(b)).isEqualTo("{as_replica}");
            assertThat(b.sql("SHOW primary_conninfo")).contains(" krbsrvname=pg ");

            b.mustRun(new PostgresAction.Promote(0));
            eventually()
                    .until(
                            () -> {
                                b.observe();
                                b.apply(Settings.defaults(), Optional.empty());
                                return ruled(b).equals("{as_primary}");
                            });
            b.useUnixSocketRepl = true;
            connects(b);
        }
    }

    private static List<String> rules(String user) {
        return List.of(
                ALWAYS.get(0), ALWAYS.get(1), ALWAYS.get(2), "host all " + user + " ::1/128 trust");
    }

    private static String ruled(Node node) throws SQLException {
        return node.sql(
                "SELECT user_name FROM pg_hba_file_rules ORDER BY line_number DESC LIMIT 1");
    }

    private static void connects(Node node) throws SQLException {
        Map<String, String> socket = Addresses.localReplication(node.config());
        assertThat(socket.get("host")).isEqualTo(node.home.toString());
        socket.put("channel_binding", "require");
        try (Connection replication = Sql.replication(socket);
                ResultSet row = replication.createStatement().executeQuery("IDENTIFY_SYSTEM")) {
            assertThat(row.next()).isTrue();
        }
        Map<String, String> tcp =
                new HashMap<>(Addresses.local(node.config(), node.config().superuser()));
        tcp.put("sslnegotiation", "direct");
        Sql.monitor(tcp).close();
        tcp.put("channel_binding", "require");
        assertThatThrownBy(() -> Sql.monitor(tcp)).hasMessageContaining("hannel");
    }
}
