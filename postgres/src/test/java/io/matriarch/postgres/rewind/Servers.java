package io.matriarch.postgres.rewind;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Steps that the rewind tests take on real servers. Each server has a table {@code t}. */
final class Servers {
    static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String ROWS = "SELECT string_agg(x, ',' ORDER BY x) FROM t";

    private Servers() {}

    static Node node(Path base, String name) throws IOException {
        Node node = new Node(base, name);
        node.useSlots = false;
        node.parameters.put("autovacuum", "off");
        node.reopen();
        return node;
    }

    static void bootstrap(Node primary, Node... standbys) throws SQLException {
        primary.mustRun(new PostgresAction.Bootstrap());
        primary.sql("CREATE TABLE t (x text)");
        for (Node standby : standbys) {
            standby.mustRun(
                    new PostgresAction.Clone(
                            primary.member(Role.PRIMARY), true, primary.upstream()));
        }
        insert(primary, "common", standbys);
    }

    /** Commits a row, and waits until the standbys have replayed it. */
    static void insert(Node primary, String value, Node... standbys) throws SQLException {
        primary.sql("INSERT INTO t VALUES ('" + value + "')");
        String rows = rows(primary);
        for (Node standby : standbys) {
            await().atMost(LIMIT).untilAsserted(() -> assertThat(rows(standby)).isEqualTo(rows));
        }
    }

    static String rows(Node node) throws SQLException {
        return node.sql(ROWS);
    }

    static void stop(Node node, StopMode mode) {
        node.mustRun(new PostgresAction.Stop(mode, false, Optional.empty(), "stop"));
    }

    static void startWithoutUpstream(Node node) {
        node.mustRun(new PostgresAction.StartStandby(Optional.empty(), LIMIT, "start"));
    }

    static void follow(Node node, Node leader) {
        node.mustRun(
                new PostgresAction.StartStandby(Optional.of(leader.upstream()), LIMIT, "start"));
    }

    /** With the checkpoint that pg_rewind needs on its source. */
    static void promote(Node node) throws SQLException {
        node.mustRun(new PostgresAction.Promote(0));
        node.sql("CHECKPOINT");
    }

    static void assertDiverged(Node node, Node leader, boolean expected) {
        assertThat(node.run(new PostgresAction.CheckDivergence(leader.member(Role.PRIMARY))))
                .as(node.name)
                .isEqualTo(new ActionResult.Divergence(expected));
    }

    /** Afterwards the node must stream, and have exactly the leader's rows and history files. */
    static void assertRewinds(Node node, Node leader) throws Exception {
        ActionResult result = node.run(new PostgresAction.Rewind(leader.member(Role.PRIMARY)));
        assertThat(result).as(node.name).isEqualTo(new ActionResult.Succeeded());
        assertThat(historyFiles(node)).isEqualTo(historyFiles(leader));
        assertDiverged(node, leader, false);
        assertStreams(node, leader);
    }

    static void assertStreams(Node node, Node leader) throws SQLException {
        follow(node, leader);
        insert(leader, "for " + node.name, node);
        assertThat(node.sql("SELECT status FROM pg_stat_wal_receiver")).isEqualTo("streaming");
    }

    static Map<String, String> historyFiles(Node node) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.list(node.data().resolve("pg_wal"))) {
            for (Path file : files.filter(f -> f.toString().endsWith(".history")).toList()) {
                contents.put(file.getFileName().toString(), Files.readString(file));
            }
        }
        return contents;
    }
}
