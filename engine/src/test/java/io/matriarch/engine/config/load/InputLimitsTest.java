package io.matriarch.engine.config.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.value.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A configuration that exceeds a limit is refused with the reason, wherever it comes from. */
class InputLimitsTest {
    @TempDir private Path directory;

    static Stream<Arguments> documents() {
        StringBuilder doubling = new StringBuilder("a0: &a0 [x, x]\n");
        StringBuilder nesting = new StringBuilder("a0: &a0 [x]\n");
        for (int i = 1; i < 60; i++) {
            doubling.append("a%1$d: &a%1$d [*a%2$d, *a%2$d]\n".formatted(i, i - 1));
            nesting.append("a%1$d: &a%1$d [*a%2$d]\n".formatted(i, i - 1));
        }
        String copies = "a: &a " + "x".repeat(20_000) + "\nb: [" + "*a, ".repeat(60) + "]";
        return Stream.of(
                document("long text", "# comment\n".repeat(110_000), "limit of 1 MB"),
                document("many values", "a: [" + "1,".repeat(20_000) + "]", "limit of 20000"),
                document("deep lists", "a: " + "[".repeat(5000), "limit of 40 levels at line 1"),
                document("doubling aliases", doubling, "limit of 20000 at the alias in line 13"),
                document("nesting aliases", nesting, "limit of 40 levels at the alias in line 40"),
                document("aliases of a long text", copies, "limit of 1 MB at the alias in line 2"),
                document("recursive key", "? &a [*a]\n: 1", "a value contains itself"));
    }

    private static Arguments document(String name, CharSequence text, String reason) {
        return Arguments.of(Named.of(name, text.toString()), reason);
    }

    private static ConfigCheck check(Path path) {
        return ConfigLoader.check(Optional.of(path), Map.of(), PlugIns.NONE);
    }

    @ParameterizedTest
    @MethodSource("documents")
    void filesAndVariablesAreRefused(String text, String reason) throws IOException {
        Path file = Files.writeString(directory.resolve("a.yml"), text);
        assertThatThrownBy(() -> check(file))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(file + ": ", reason);
        assertThatThrownBy(
                        () ->
                                ConfigLoader.environment(
                                        Map.of("PATRONI_CONFIGURATION", text), PlugIns.NONE))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("PATRONI_CONFIGURATION: ", reason);
    }

    @Test
    void theFilesOfADirectoryCountTogether() throws IOException {
        for (String name : new String[] {"a", "b"}) {
            Files.writeString(
                    directory.resolve(name + ".yml"), name + ": [" + "1,".repeat(10_001) + "]");
        }
        assertThatThrownBy(() -> check(directory))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("the files in " + directory, "limit of 20000");
    }

    @Test
    void aliasesWithinTheLimitsWork() throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("a.yml"),
                        "a: &a {username: x}\nb: {<<: *a, password: y}\nc: ["
                                + "*a,".repeat(2000)
                                + "]");
        assertThat(check(file).text("b.username")).contains("x");
    }
}
