package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.endtoend.BareMachines.Said;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The files that {@code dev/package} has written to a directory. */
public record Release(Path directory) {
    /** The packages that {@code ./test long} has built, or else new ones in {@code scratch}. */
    public static Release ofThisCheckout(Path scratch) throws Exception {
        String built = System.getProperty("matriarch.packages", "");
        if (!built.isEmpty()) {
            return new Release(Path.of(built));
        }
        shell("../dev/package \"$1\"", scratch.resolve("packages"));
        return new Release(scratch.resolve("packages"));
    }

    /** The only file whose name ends so. */
    Path file(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            List<Path> found = files.filter(file -> file.toString().endsWith(suffix)).toList();
            assertThat(found).as("files named *%s in %s", suffix, directory).hasSize(1);
            return found.get(0);
        }
    }

    /** Unpacks the archive as the installation page does. */
    Path unpackArchive(Path into) throws Exception {
        shell(
                "mkdir \"$2\"; tar -xzf \"$1\" --strip-components=1 -C \"$2\"",
                file(".tar.gz"),
                into);
        return into;
    }

    Path unpackDeb(Path into) throws Exception {
        shell("dpkg-deb --extract \"$1\" \"$2\"", file(".deb"), into);
        return into;
    }

    /** Runs a script that must succeed, and returns its output. */
    static String shell(String script, Path... arguments) throws Exception {
        List<String> words = new ArrayList<>(List.of("bash", "-eo", "pipefail", "-c", script, "-"));
        Stream.of(arguments).map(Path::toString).forEach(words::add);
        return succeeded(BareMachines.run(words));
    }

    static String succeeded(Said result) {
        assertThat(result.code()).as(result.text()).isZero();
        return result.text();
    }

    /** Runs the demo's drill with this launcher, from the directory that contains it. */
    static void assertDrillPasses(Path launcher) throws Exception {
        assertThat(shell("cd \"$(dirname \"$1\")\"; \"$1\" demo --drill", launcher))
                .contains("drill results", "no split-brain")
                .doesNotContain("WARNING");
    }
}
