package io.matriarch.daemon.logging;

import static io.matriarch.daemon.Waits.awaitLogFiles;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.LogConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Libraries that speak through the Java runtime speak to the same log. */
class RuntimeLogTest {
    @TempDir Path dir;

    @Test
    void warningsArriveInTheFile() throws Exception {
        Logs.early();
        Logs.apply(
                new LogConfig("INFO", Map.of(), Optional.of(dir.toString()), 1_000_000, 4, false));
        Logger library = Logger.getLogger("org.example.library");
        library.log(Level.WARNING, "endpoint {0} is gone", "x");
        library.log(Level.INFO, "not heard");
        Logs.early();
        awaitLogFiles();
        assertThat(Files.readAllLines(dir.resolve("patroni.log")))
                .singleElement()
                .asString()
                .endsWith(" WARNING: endpoint x is gone");
    }
}
