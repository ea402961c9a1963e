package io.matriarch.postgres.conf;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** PostgreSQL's messages are in German, or its log settings hide them. */
@Tag("real")
@Tag("long")
class TranslatedMessagesTest {
    private static final String GERMAN = "de_DE.UTF-8";

    @TempDir Path base;

    @Test
    void anInvalidParameterIsStillLeftOut() throws Exception {
        Process localedef =
                new ProcessBuilder(
                                "localedef",
                                "-i",
                                "de_DE",
                                "-f",
                                "UTF-8",
                                base.resolve(GERMAN).toString())
                        .inheritIO()
                        .start();
        assertThat(localedef.waitFor()).as("localedef, from the package locales").isZero();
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
