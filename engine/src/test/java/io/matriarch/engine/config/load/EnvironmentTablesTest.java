package io.matriarch.engine.config.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.declared.Declarations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Generates the last chapter of docs/environment.md, and checks that it is up to date. */
class EnvironmentTablesTest {
    private static final Path PAGE = Path.of("..", "docs", "environment.md");
    private static final String BEGIN = "## All configuration variables\n";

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
        StringBuilder text =
                new StringBuilder(
                        "\nThis chapter is generated from the source code. Each variable also"
                                + " works with the prefix `MATRIARCH_`.\n");
        table("Member", EnvironmentVariables.paths(), text);
        for (String dcs : Declarations.stores()) {
            if (!dcs.equals("exhibitor")) {
                table("`" + dcs + "`", variablesOf(dcs), text);
            }
        }
        return text.toString();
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

    private static void table(String title, Map<String, String> paths, StringBuilder text) {
        text.append("\n### ").append(title).append("\n\n| Variable | Setting |\n|---|---|\n");
        new TreeMap<>(paths)
                .forEach(
                        (name, path) ->
                                text.append("| `PATRONI_" + name + "` | `" + path + "` |\n"));
    }
}
