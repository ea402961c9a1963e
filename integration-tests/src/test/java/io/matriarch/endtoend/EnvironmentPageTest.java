package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares docs/environment.md with the variable names in the sources. The page's last chapter is
 * generated and has its own test.
 */
class EnvironmentPageTest {
    private static final Path ROOT = Path.of("..");
    private static final List<String> MODULES =
            List.of(
                    "cli",
                    "daemon",
                    "engine",
                    "postgres",
                    "dcs-common",
                    "dcs-consul",
                    "dcs-etcd",
                    "dcs-kubernetes",
                    "dcs-raft",
                    "dcs-zookeeper");

    /** A name that is passed directly to a method that reads the environment. */
    private static final Pattern LOOKUP =
            Pattern.compile(
                    "(?:getenv|variable|(?:getenv\\(\\)|environment(?:\\(\\))?)\\s*\\.(?:get"
                            + "|getOrDefault|containsKey|remove))\\(\\s*\"([A-Z][A-Z0-9_]+)\"");

    /** A name in a constant or a list, recognized by its prefix. */
    private static final Pattern LITERAL =
            Pattern.compile(
                    "\"((?:PATRONI|MATRIARCH)(?:CTL)?_[A-Z_]*[A-Z]|PG[A-Z]+|PG_MAJOR|LOGLEVEL"
                            + "|(?:KUBERNETES|NOTIFY|WATCHDOG|XDG)_[A-Z_]+)\"");

    private static final Pattern SHELL = Pattern.compile("\\$\\{?(?!BASH_)([A-Z][A-Z_]+)");
    private static final Pattern DOCUMENTED = Pattern.compile("`([A-Z][A-Z0-9_]+)[`=]");
    private static final Pattern FIRST_CELL = Pattern.compile("(?m)^\\| (`[^|]*)\\|");

    @Test
    void namesEveryVariableInTheSources() throws IOException {
        assertThat(matches(DOCUMENTED, page())).containsAll(variablesInSources());
    }

    @Test
    void listsNoVariableThatTheSourcesLack() throws IOException {
        String handwritten = page().split("## All configuration variables")[0];
        String firstCells = String.join(" ", matches(FIRST_CELL, handwritten));
        assertThat(matches(DOCUMENTED, firstCells)).isNotEmpty().isSubsetOf(variablesInSources());
    }

    private static String page() throws IOException {
        return Files.readString(ROOT.resolve("docs/environment.md"));
    }

    private static Set<String> variablesInSources() throws IOException {
        Set<String> names = new TreeSet<>();
        for (String module : MODULES) {
            for (Path file : files(module + "/src/main/java")) {
                String text = Files.readString(file);
                names.addAll(matches(LOOKUP, text));
                names.addAll(matches(LITERAL, text));
            }
        }
        for (Path launcher : files("distribution/src/main/launchers")) {
            names.addAll(matches(SHELL, Files.readString(launcher)));
        }
        return names;
    }

    private static List<Path> files(String directory) throws IOException {
        try (Stream<Path> all = Files.walk(ROOT.resolve(directory))) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }
}
