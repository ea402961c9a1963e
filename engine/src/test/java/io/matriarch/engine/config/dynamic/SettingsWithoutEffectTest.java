package io.matriarch.engine.config.dynamic;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.WatchdogConfig;
import io.matriarch.engine.config.load.ConfigLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an operator set and nothing comes of is told, and nothing else is. */
class SettingsWithoutEffectTest {
    private static final String SMALL =
            """
            scope: demo
            name: a
            restapi: {listen: '127.0.0.1:8008'}
            etcd3: {hosts: 'h:2379'}
            """;
    private static final String POSTGRES =
            "postgresql: {listen: '127.0.0.1:5432', data_dir: /data%s}\n";

    @TempDir private Path directory;

    private ConfigLoader.Loaded load(String line, String postgres) throws IOException {
        String text = SMALL + String.format(POSTGRES, postgres) + line + "\n";
        Path file = Files.writeString(directory.resolve("a.yml"), text);
        return ConfigLoader.load(Optional.of(file), Map.of(), true);
    }

    private static List<String> told(String json) {
        return DynamicConfig.settings(Json.object(json)).warnings();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    thread_stack_size: 1048576                  | thread_stack_size
                    thread_pool_size: 9                         | thread_pool_size
                    """)
    void inTheFile(String line, String path) throws IOException {
        assertThat(load(line, "").warnings())
                .singleElement()
                .asString()
                .startsWith("this setting has no effect: " + path + " (")
                .contains("a.yml:6");
    }

    /** All of it works. */
    @Test
    void nothingOfTheDynamicConfiguration() {
        assertThat(told("{\"failsafe_mode\":\"on\",\"primary_race_backoff\":3}")).isEmpty();
    }

    @Test
    void manyAreOneSentence() throws IOException {
        assertThat(load("thread_pool_size: 9\nthread_stack_size: 1048576", "").warnings())
                .singleElement()
                .asString()
                .startsWith("these settings have no effect: thread_pool_size (")
                .contains(", thread_stack_size (");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"off", "no", "false", "0", "'off'", "'Off'", "\"false\"", "'no'", "'0'"})
    void offIsOffHoweverItIsWritten(String off) throws IOException {
        ConfigLoader.Loaded loaded =
                load(
                        "watchdog: {mode: "
                                + off
                                + "}\nbootstrap: {dcs: {synchronous_mode: "
                                + off
                                + ", failsafe_mode: "
                                + off
                                + "}}",
                        "");
        assertThat(loaded.warnings()).isEmpty();
        assertThat(loaded.config().watchdog().mode()).isEqualTo(WatchdogConfig.Mode.OFF);
    }

    @Test
    void aParameterThatNoFileCanHoldIsRefusedOrLeftOut() throws IOException {
        String bad = "postgresql.parameters.search_path";
        Map<String, Object> document =
                Map.of("postgresql", Map.of("parameters", Map.of(bad, "a", "x.y", "1")));
        assertThat(ConfigChange.refusal(Map.of(), document).orElseThrow())
                .contains("\"" + bad + "\" is not a valid parameter name");
        assertThat(ConfigChange.refusal(document, document)).isEmpty();
        assertThat(DynamicConfig.settings(document).warnings())
                .singleElement()
                .asString()
                .contains(bad);
        assertThat(PostgresSettings.effective(load("", "").config(), document).parameters())
                .containsEntry("x.y", "1")
                .doesNotContainKey(bad);
    }
}
