package io.matriarch.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.scripts.SourceTree.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks {@code ./test long --changed} on a small repository, and its paths on this one. */
@Tag("slow")
class ChangedSuitesTest {
    private static final String SUITES =
            """
            [first]
            about = one
            minutes = 10
            covers = core
            tests = OneTest#first

            [second]
            about = two
            minutes = 5
            covers = m/src/main/*/two/
            tests = b.TwoTest

            [pattern]
            about = three
            minutes = 1
            fallback = yes
            tests = a.**.*Test
            """;
    private static final String TESTS = "m/src/test/java/";
    private static final String CHECKS =
            """
            source dev/tests/long.sh && source dev/tests/changed.sh || exit
            files=$(find . \\( -name target -o -name .git \\) -prune -o -type f -printf '%P\\n')
            stale_paths <<<"$files" | sed 's/^/unused: /'
            unclaimed_files <<<"$files" | sed 's/^/not covered: /'
            """;

    private SourceTree tree;

    @BeforeEach
    void createTree(@TempDir Path directory) throws Exception {
        tree = new SourceTree(directory);
        tree.copy("test", "dev/tests");
        tree.write("dev/tests/long-suites.ini", SUITES);
        tree.write("dev/tests/long-paths.ini", "[core]\nm/src/main/java/. m/src/main/*/one/\n");
        tree.write("m/src/main/java/Main.java", "");
        tree.write("m/src/main/java/one/One.java", "class One {}");
        tree.write("m/src/main/java/two/Two.java", "");
        tree.write(TESTS + "a/OneTest.java", "@Tag(\"long\")");
        tree.write(TESTS + "a/ShortTest.java", "");
        tree.write(TESTS + "b/TwoTest.java", "Fixture fixture;");
        tree.write(TESTS + "b/Fixture.java", "import c.Page;");
        tree.write(TESTS + "c/Page.java", "read(\"install.md\");");
        tree.write("docs/install.md", "");
        tree.commit();
    }

    @Test
    void everyPathExistsAndEveryProductFileIsCovered() throws Exception {
        tree.setVariable("SOURCES", Path.of("..").toRealPath().toString());

        assertThat(tree.run("cd \"$SOURCES\"\n" + CHECKS).output())
                .as("correct dev/tests/long-paths.ini, or \"covers\" in long-suites.ini")
                .isEmpty();
        List<String> lines = Files.readAllLines(Path.of("../dev/tests/long-suites.ini"));
        assertThat(lines.stream().filter(line -> line.startsWith("covers = ")))
                .hasSameSizeAs(lines.stream().filter(line -> line.startsWith("[")).toList());
    }

    @Test
    void theCheckFindsAMovedDirectory() throws Exception {
        assertThat(tree.run("mv m/src/main/java/{one,new}\n" + CHECKS).output().lines())
                .containsExactly(
                        "unused: m/src/main/*/one/", "not covered: m/src/main/java/new/One.java");
    }

    @Test
    void committedUncommittedAndUntrackedFilesCount() throws Exception {
        assertThat(suitesAfter("echo >>m/src/main/java/Main.java")).containsExactly("first");
        assertThat(suitesAfter("touch m/src/main/java/two/New.java")).containsExactly("second");

        tree.run("git mv m/src/main/java/{one,two}/One.java");
        tree.commit();
        assertThat(tree.run("./test long --changed HEAD~ --list").output())
                .containsSubsequence("first", "10 min", "second", "5 min")
                .endsWith("total: 2 of 3 suites, about 15 min\n");
    }

    @Test
    void aTestSelectsTheSuitesThatRunIt() throws Exception {
        assertThat(suitesAfter("echo >>" + TESTS + "a/OneTest.java")).containsExactly("first");
        assertThat(suitesAfter("echo >>" + TESTS + "a/ShortTest.java")).containsExactly("pattern");
    }

    @Test
    void aPageSelectsTheSuitesWhoseHelpersReadIt() throws Exception {
        assertThat(suitesAfter("echo >>docs/install.md")).containsExactly("second");
    }

    @Test
    void aProductFileWithoutASuiteIsReported() throws Exception {
        tree.write("m/src/main/java/new/New.java", "");

        assertThat(tree.run("./test long --changed HEAD --list").output())
                .containsSubsequence("WARNING", "m/src/main/java/new/New.java", "pattern");
    }

    @Test
    void anEmptySelectionRunsNothing() throws Exception {
        Result result = tree.run("touch docs/faq.md; ./test long --changed HEAD");

        assertThat(result.code()).isZero();
        assertThat(result.output()).startsWith("no long suite covers the changes since HEAD\n");
    }

    @Test
    void anUnknownCommitIsAnError() throws Exception {
        Result result = tree.run("./test long --changed mian");

        assertThat(result.code()).isEqualTo(2);
        assertThat(result.output()).startsWith("could not find commit \"mian\"");
        assertThat(tree.run("./test long --changed --list").code()).isEqualTo(2);
    }

    /** Makes the change, lists its suites, and undoes the change. */
    private List<String> suitesAfter(String change) throws Exception {
        Result result = tree.run(change + " && ./test long --changed HEAD --list");
        assertThat(result.code()).as(result.output()).isZero();
        tree.run("git checkout -q . && git clean -qfd");
        return result.output()
                .lines()
                .filter(line -> !line.startsWith("total: "))
                .map(line -> line.split(" ")[0])
                .toList();
    }
}
