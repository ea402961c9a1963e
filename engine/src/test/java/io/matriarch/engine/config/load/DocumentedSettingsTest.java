package io.matriarch.engine.config.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.engine.config.schema.ConfigSection;
import io.matriarch.engine.config.schema.ConfigValidator;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.Places;
import io.matriarch.engine.config.value.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each setting that a store's page has in its table is known, in the file and as a variable. */
class DocumentedSettingsTest {
    private static final Pattern HEAD = Pattern.compile("\\| (setting|key) \\|.*");
    private static final Pattern WORD = Pattern.compile("`([a-z_]+)`");

    /** Is a text, a whole number, a boolean, and an item of a list or a mapping. */
    private static final String ANY = "1";

    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"consul", "zookeeper", "kubernetes", "raft"})
    void isKnownToTheSchema(String store) throws IOException {
        assertThat(settings(store))
                .hasSizeGreaterThan(5)
                .allSatisfy(
                        key ->
                                assertThat(unknown(store, key))
                                        .describedAs("%s.%s", store, key)
                                        .isEmpty());
        assertThat(unknown(store, "zebra")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"consul", "zookeeper", "kubernetes", "raft"})
    void hasAVariable(String store) throws IOException {
        assertThat(settings(store))
                .allSatisfy(
                        key -> {
                            String variable = "PATRONI_" + store + "_" + key;
                            assertThat(
                                            EnvironmentVariables.read(
                                                            Map.of(
                                                                    variable.toUpperCase(
                                                                            Locale.ROOT),
                                                                    ANY),
                                                            Set.of(store))
                                                    .places())
                                    .describedAs(variable)
                                    .containsOnlyKeys(store + "." + key);
                        });
    }

    @Test
    void aMisspeltPasswordIsNoStoreThatAnybodyMayReach() throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("a.yml"),
                        """
                        scope: demo
                        name: a
                        restapi: {listen: '127.0.0.1:8008'}
                        raft: {self_addr: '10.0.0.1:1', partner_addrs: '10.0.0.2:1', pasword: s}
                        postgresql: {listen: '127.0.0.1:5432', data_dir: /data}
                        """);
        assertThat(ConfigLoader.load(Optional.of(file), Map.of(), false).warnings())
                .singleElement()
                .asString()
                .contains("raft.pasword: unknown key, did you mean password?");
        assertThatThrownBy(() -> ConfigLoader.load(Optional.of(file), Map.of(), true))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("raft.pasword: unknown key, did you mean password?");
    }

    private static List<Problem> unknown(String store, String key) {
        return ConfigValidator.validate(
                        ConfigSection.local(Map.of(store, Map.of(key, ANY)), Places.NONE),
                        Map.of(store, Set.of()))
                .stream()
                .filter(problem -> problem.grade() == Problem.Grade.UNKNOWN)
                .toList();
    }

    /** The words in the first column of the table whose head is "setting" or "key". */
    private static List<String> settings(String store) throws IOException {
        List<String> found = new ArrayList<>();
        boolean inside = false;
        for (String line : Files.readAllLines(Path.of("..", "docs", store + ".md"))) {
            inside = line.startsWith("|") && (inside || HEAD.matcher(line).matches());
            Matcher words = WORD.matcher(inside ? line.split("\\|")[1] : "");
            while (words.find()) {
                found.add(words.group(1));
            }
        }
        return found;
    }
}
