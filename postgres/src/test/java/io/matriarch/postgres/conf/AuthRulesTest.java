package io.matriarch.postgres.conf;

import static io.matriarch.postgres.Standbys.LIMIT;
import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Cluster;
import io.matriarch.postgres.LogLines;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Invalid authentication rules never reach the server, and corrected ones always do. */
@Tag("real")
@Tag("long")
class AuthRulesTest {
    private static final String VALID = "host all all 127.0.0.1/32 scram-sha-256";

    @TempDir Path base;

    @Test
    void invalidRulesAreRefusedWithTheReason() throws Exception {
        try (Node node = started()) {
            Map<String, String> reasons =
                    Map.of(
                            "host all 10.0.0.0/8 md5", "end-of-line",
                            "hots all all 10.0.0.0/8 md5", "invalid connection type",
                            "host all all 10.0.0.0/33 md5", "invalid CIDR mask",
                            "host all all 10.0.0.0/8 scram", "invalid authentication method",
                            "host all all 10.0.0.0/8 md5 map=x", "only valid for");
            reasons.forEach(
                    (line, reason) ->
                            assertThat(problems(node, "pg_hba", VALID, line))
                                    .singleElement()
                                    .asString()
                                    .startsWith("postgresql.pg_hba is invalid: line 2: ")
                                    .contains(reason));
            assertThat(problems(node, "pg_hba_replica", "local all")).hasSize(1);
            assertThat(problems(node, "pg_hba", "# nothing")).hasSize(1);
            assertThat(problems(node, "pg_hba", VALID, "hostssl all all ::1/128 md5")).isEmpty();
            assertThat(problems(node, "pg_hba", VALID, "local all @admins md5")).hasSize(1);
            Files.writeString(node.data().resolve("admins"), "alice\n");
            assertThat(problems(node, "pg_hba", VALID, "local all @admins md5")).isEmpty();

            assertThat(problems(node, "pg_ident", "staff alice app")).isEmpty();
            assertThat(problems(node, "pg_ident", "staff alice app", "staff bob"))
                    .singleElement()
                    .asString()
                    .startsWith("postgresql.pg_ident is invalid: line 2: missing entry");
            assertThat(problems(node, "pg_ident", "staff /^(a app")).hasSize(1);
        }
    }

    @Test
    void aRestartUsesTheLastValidRules() throws Exception {
        try (Node node = started();
                LogLines log = new LogLines(AuthRules.class)) {
            Path file = node.data().resolve("pg_hba.conf");
            apply(node, document("pg_hba", VALID));
            eventually().until(() -> Files.readString(file).endsWith("\n" + VALID + "\n"));
            String valid = Files.readString(file);

            apply(node, document("pg_hba", VALID, "local all peer"));
            node.mustRun(new PostgresAction.Restart(LIMIT));
            assertThat(file).hasContent(valid);
            assertThat(log.lines()).singleElement().asString().contains("keeping the previous");

            // As an older release leaves it.
            Standbys.stop(node, StopMode.FAST);
            Files.writeString(file, valid + "local all peer\n");
            node.reopen();
            apply(node, document("pg_hba", VALID, "local all peer"));
            node.mustRun(new PostgresAction.StartPrimary(LIMIT));
            assertThat(file).hasContent(valid);
        }
    }

    @Test
    void aDaemonThatIsLockedOutWritesTheCorrectedRules() throws Exception {
        try (Node node = started()) {
            apply(node, document("pg_hba", "host all all 127.0.0.1/32 reject"));
            node.mustRun(new PostgresAction.Restart(LIMIT));
            node.reopen();
            assertThat(node.observe().status()).isEmpty();
            apply(node, document("pg_hba", VALID));
            eventually().until(() -> node.observe().status().isPresent());
        }
    }

    @Test
    void aBootstrapWithInvalidRulesFails() throws Exception {
        try (Node node = node()) {
            apply(node, document("pg_hba", "host all"));
            assertThat(node.run(new PostgresAction.Bootstrap()))
                    .isInstanceOfSatisfying(
                            ActionResult.Failed.class,
                            failed -> assertThat(failed.reason()).contains("pg_hba is invalid"));
        }
    }

    private Node node() throws Exception {
        Node node = new Node(base, "a");
        PostgresConfig own = node.config();
        node.section =
                Map.of(
                        "listen",
                        own.listen().toString(),
                        "data_dir",
                        own.dataDir(),
                        "bin_dir",
                        own.binDir(),
                        "bin_name",
                        own.binNames(),
                        "pgpass",
                        own.pgpass(),
                        "authentication",
                        Map.of(
                                "superuser",
                                own.superuser().values(),
                                "replication",
                                own.replication().values()),
                        "parameters",
                        Map.of("unix_socket_directories", node.home.toString()));
        node.reopen();
        return node;
    }

    private Node started() throws Exception {
        Node node = node();
        node.mustRun(new PostgresAction.Bootstrap());
        return node;
    }

    private static Map<String, Object> document(String setting, String... lines) {
        return Map.of("postgresql", Map.of(setting, List.of(lines)));
    }

    private static List<String> problems(Node node, String setting, String... lines) {
        return node.postgres.problems(Map.of(), document(setting, lines));
    }

    private static void apply(Node node, Map<String, Object> document) {
        new Cluster(node).apply(node, document);
    }
}
