package io.matriarch.postgres.conf;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import io.matriarch.postgres.server.MessageCatalogs;
import io.matriarch.postgres.server.ServerLog;
import io.matriarch.postgres.server.ServerParts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** PostgreSQL's messages are translated, or its log settings hide them. */
@Tag("real")
@Tag("long")
class TranslatedMessagesTest {
    private static final String GERMAN = "de_DE.UTF-8";
    private static final String RUSSIAN = "ru_RU.UTF-8";

    @TempDir Path base;

    private void defineLocale(String name) throws Exception {
        Process localedef =
                new ProcessBuilder(
                                "localedef",
                                "-i",
                                name.split("\\.")[0],
                                "-f",
                                "UTF-8",
                                base.resolve(name).toString())
                        .inheritIO()
                        .start();
        assertThat(localedef.waitFor()).as("localedef, from the package locales").isZero();
    }

    @Test
    void errorsAreTakenFromARussianLog() throws Exception {
        defineLocale(RUSSIAN);
        try (Node node = new Node(base, "a")) {
            node.prefix = new ArrayList<>(Node.PREFIX);
            node.prefix.addAll(List.of("env", "LOCPATH=" + base, "LANG=" + RUSSIAN));
            node.parameters.putAll(
                    Map.of(
                            "lc_messages",
                            RUSSIAN,
                            "archive_mode",
                            "on",
                            "archive_command",
                            "echo no tape >&2; exit 3"));
            node.reopen();
            node.bootstrap();
            node.sql("ALTER SYSTEM SET shared_preload_libraries = absent");
            node.sql("ALTER SYSTEM SET lc_messages = '" + RUSSIAN + "'");
            node.sql("SELECT pg_switch_wal()");
            MessageCatalogs catalogs = new MessageCatalogs(new ServerParts(node).installation);
            Path log = node.home.resolve("server.log");
            eventually()
                    .untilAsserted(
                            () ->
                                    assertThat(
                                                    ServerLog.of(log)
                                                            .archiverError(catalogs.translations())
                                                            .orElse(""))
                                            .startsWith("no tape; LOG: команда архивации"));
            Standbys.stop(node, StopMode.IMMEDIATE);
            node.parameters.put("no_such_parameter", "1");
            node.reopen();

            PostgresAction start =
                    new PostgresAction.StartStandby(Optional.empty(), Standbys.LIMIT, "starting");
            node.run(start); // The output is recorded from the second attempt on.
            assertThat(node.run(start).toString()).contains("FATAL: ", "файлу \"absent\"");

            Files.writeString(node.data().resolve("postgresql.auto.conf"), "");
            Files.writeString(node.data().resolve("pg_hba.conf"), "local all all wrong\n");
            assertThat(node.run(start).toString())
                    .contains("\"wrong\"; FATAL: не удалось загрузить");
        }
    }

    @Test
    void anInvalidParameterIsStillLeftOut() throws Exception {
        defineLocale(GERMAN);
        try (Node node = new Node(base, "a")) {
            node.prefix = new ArrayList<>(Node.PREFIX);
            node.prefix.addAll(List.of("env", "LOCPATH=" + base, "LANG=" + GERMAN, "LANGUAGE=de"));
            node.parameters.put("lc_messages", GERMAN);
            node.parameters.put("log_min_messages", "panic");
            node.parameters.put("log_line_prefix", "FATAL: %m ");
            node.parameters.put("work_mem", "plenty");
            node.parameters.put("lc_time", "xx_XX");
            node.reopen();
            node.mustRun(new PostgresAction.Bootstrap());

            assertThat(node.sql("SHOW lc_messages")).isEqualTo(GERMAN);
            assertThat(node.sql("SHOW work_mem")).isEqualTo("4MB");
            try (Stream<Path> files = Files.list(node.home)) {
                assertThat(files).noneMatch(file -> file.toString().contains(".matriarch-"));
            }
        }
    }
}
