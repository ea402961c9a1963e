package io.matriarch.postgres.conf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.dynamic.ConfigChange;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.CachedInitdb;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.sql.Sql;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whatever somebody writes for a parameter, as its name or as its value: it is in force as SHOW
 * gives it, or it was refused. The server runs in both cases, also if it was stored all the same.
 */
@Tag("real")
@Tag("version-dependent")
class AnyParameterTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int CASES = 40;

    /** What quoting is about, in the file, on a command line and in SQL. */
    private static final List<String> PIECES =
            List.of(
                    "'",
                    "''",
                    "\"",
                    "\\",
                    "\\n",
                    "\n",
                    "\r\n",
                    "\t",
                    "\0",
                    " ",
                    "#",
                    "=",
                    ",",
                    ".",
                    "$",
                    "%",
                    "a",
                    "B",
                    "7",
                    "-",
                    "\u00e9",
                    "\ud83d\ude00",
                    "\ud83d",
                    "include",
                    "{}",
                    "null");

    private static final List<String> TEXTS = List.of("search_path", "log_line_prefix", "a.b", "");

    @TempDir Path base;

    @Test
    void isInForceOrRefusedAndTheServerRuns() throws Exception {
        long seed = System.nanoTime();
        Random random = new Random(seed);
        try (Node a = new Node(base, "a")) {
            LocalConfig local = local(a);
            a.section = local.postgresqlSection();
            a.postgres.close();
            a.open();
            a.bootstrap();
            a.observe();
            Map<String, Object> all = new TreeMap<>();
            Map<String, String> taken = new TreeMap<>();
            for (int i = 0; i < CASES; i++) {
                String name = TEXTS.get(random.nextInt(TEXTS.size()));
                name = name.isEmpty() ? text(random) : name.equals("a.b") ? "a.b" + i : name;
                String value = text(random);
                all.put(name, value);
                if (refusal(a, Map.of(name, value))) {
                    taken.remove(name);
                } else {
                    taken.put(name, value);
                }
            }
            a.apply(DynamicConfig.settings(document(all)).settings(), Optional.empty());
            await("seed " + seed)
                    .atMost(LIMIT)
                    .untilAsserted(() -> assertThat(shown(a, taken)).isEqualTo(taken));
            a.mustRun(new PostgresAction.Restart(LIMIT));
            assertThat(shown(a, taken)).as("seed " + seed).isEqualTo(taken);
            assertThat(taken).as("seed " + seed).isNotEmpty();
        }
    }

    private static String text(Random random) {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(6); i >= 0; i--) {
            text.append(PIECES.get(random.nextInt(PIECES.size())));
        }
        return text.toString();
    }

    private static Map<String, Object> document(Map<String, Object> parameters) {
        return Map.of("postgresql", Map.of("parameters", parameters));
    }

    private static boolean refusal(Node node, Map<String, Object> parameters) {
        Map<String, Object> after = document(parameters);
        return ConfigChange.refusal(Map.of(), after).isPresent()
                || !node.postgres.problems(Map.of(), after).isEmpty();
    }

    private static Map<String, String> shown(Node node, Map<String, String> names)
            throws SQLException {
        Map<String, String> shown = new TreeMap<>();
        for (String name : names.keySet()) {
            shown.put(name, node.sql("SELECT current_setting(" + Sql.literal(name) + ", true)"));
        }
        return shown;
    }

    private LocalConfig local(Node node) throws Exception {
        Path file = base.resolve("a.yml");
        Files.writeString(
                file,
                """
                scope: demo
                name: a
                restapi: {listen: '127.0.0.1:8008'}
                etcd3: {host: '127.0.0.1:2379'}
                postgresql:
                  listen: 127.0.0.1:%d
                  data_dir: %s
                  bin_dir: %s
                  bin_name: {initdb: %s}
                  pgpass: %s
                  authentication:
                    superuser: {username: postgres, password: 'it''s \\secret'}
                    replication: {username: replicator, password: rep}
                  parameters: {unix_socket_directories: %s}
                """
                        .formatted(
                                node.port,
                                node.data(),
                                Node.binaries(),
                                CachedInitdb.program(),
                                node.home.resolve("pgpass"),
                                node.home));
        return ConfigLoader.load(Optional.of(file), Map.of(), false).config();
    }
}
