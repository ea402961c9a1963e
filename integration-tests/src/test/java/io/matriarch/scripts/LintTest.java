package io.matriarch.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which files {@code dev/lint} checks. */
class LintTest {
    private static final String EXEMPT = "dev/linters/exempt.txt";

    private SourceTree tree;

    @BeforeEach
    void createTree(@TempDir Path directory) throws Exception {
        tree = new SourceTree(directory);
        tree.copy("dev/lint");
        tree.write("m/Old.java", "class Old {}\n");
        tree.write("m/Cleaned.java", "interface Cleaned {}\n");
        tree.script("bin/mvn", "");
        tree.script("bin/shellcheck", "");
        tree.commit();
        String base = tree.run("git rev-parse HEAD").output();
        tree.write(EXEMPT, "# base: " + base + "bin/mvn\nbin/shellcheck\ndev/lint\nm/Old.java\n");
    }

    @Test
    void checksWhatIsNotExemptWithoutGit() throws Exception {
        tree.script("dev/new", "");
        tree.write("m/target/Generated.java", "");
        tree.write("LICENSE", "text\n");

        assertThat(tree.run("rm -rf .git; dev/lint --list").output().lines())
                .containsExactly("dev/new", "m/Cleaned.java");
        assertThat(tree.run("dev/lint").code()).isZero();
    }

    @Test
    void aMovedFileStaysExempt() throws Exception {
        tree.run("mkdir m/sub && git mv m/Old.java m/Cleaned.java m/sub");
        tree.write("m/sub/Old.java", "// Changed too much for git to see a rename.\n");
        tree.write("m/sub/New.java", "enum New {}\n");
        tree.commit();

        assertThat(tree.run("dev/lint").output()).contains("--update-exempt", "m/Old.java");
        assertThat(tree.run("dev/lint --update-exempt && dev/lint --list").output().lines())
                .containsExactly("m/sub/Cleaned.java", "m/sub/New.java");
        assertThat(tree.run("dev/lint").code()).isZero();
    }

    @Test
    void aNewFileCannotBeExempt() throws Exception {
        tree.write("m/New.java", "enum New {}\n");

        assertThat(tree.run("echo m/New.java >>" + EXEMPT + "; dev/lint").code()).isOne();
    }
}
