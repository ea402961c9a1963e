package io.matriarch.engine.config.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.declared.Declarations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Generates the last chapter of docs/environment.md, and checks that it is up to date. */
class EnvironmentTablesTest {
    private static final Path PAGE = Path.of("..", "docs", "environment.md");
    private static final String BEGIN = "## All configuration variables\n";
    private static final String INTRODUCTION =
            """

            This chapter is generated from the source code. The name of a variable ends with the \
            setting that it sets: `PATRONI_LOG_FILE_SIZE` sets `file_size` in the section `log`.

            | Section | Variables |
            |---|---|
            """;

    @Test
    void listsEveryVariableThatSetsASetting() throws IOException {
        String page = Files.readString(PAGE);
        String written = page.substring(page.indexOf(BEGIN));
        String generated = BEGIN + tables();
        if (Boolean.getBoolean("settings.write")) {
            Files.writeString(PAGE, page.replace(written, generated));
            return;
        }
        assertThat(written)
                .as(
                        "docs/environment.md is out of date; regenerate it with mvn -pl engine -am"
                                + " test -Dtest=EnvironmentTablesTest -Dsettings.write=true"
                                + " -Dsurefire.failIfNoSpecifiedTests=false")
                .isEqualTo(generated);
    }

    private static String tables() {
        Map<String, String> paths = new TreeMap<>(EnvironmentVariables.paths());
        for (String dcs : Declarations.stores()) {
            if (!dcs.equals("exhibitor")) {
                paths.putAll(variablesOf(dcs));
            }
        }
        Map<String, List<String>> bySection = new TreeMap<>();
        StringBuilder irregular = new StringBuilder();
        paths.forEach(
                (name, path) -> {
                    String variable = "`PATRONI_" + name + "`";
                    int dot = path.lastIndexOf('.');
                    String key = path.substring(dot + 1).toUpperCase(Locale.ROOT);
                    if (("_" + name).endsWith("_" + key)) {
                        String section = path.substring(0, Math.max(dot, 0));
                        bySection.computeIfAbsent(section, any -> new ArrayList<>()).add(variable);
                    } else {
                        irregular.append(
                                "- " + variable + " is an old name, and sets `" + path + "`.\n");
                    }
                });
        StringBuilder text = new StringBuilder(INTRODUCTION);
        bySection.forEach(
                (section, variables) -> {
                    String title = section.isEmpty() ? "Top level" : "`" + section + "`";
                    text.append("| " + title + " | " + String.join(", ", variables) + " |\n");
                });
        return text + "\n" + irregular;
    }

    /** Sets each variable, to prove that it reaches its setting. */
    private static Map<String, String> variablesOf(String dcs) {
        Map<String, String> paths = new TreeMap<>();
        for (String key : Declarations.section(dcs).keySet()) {
            String name = (dcs + "_" + key).toUpperCase(Locale.ROOT);
            String path = dcs + "." + key;
            Map<String, String> environment = Map.of("PATRONI_" + name, "1");
            assertThat(EnvironmentVariables.read(environment, Set.of(dcs)).places())
                    .containsOnlyKeys(path);
            paths.put(name, path);
        }
        return paths;
    }
}
