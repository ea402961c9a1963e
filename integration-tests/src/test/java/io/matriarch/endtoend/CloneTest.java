package io.matriarch.endtoend;

import static io.matriarch.endtoend.Release.shell;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds the last commit in fresh clones. Changes that are not committed are not tested. */
@Tag("real")
@Tag("long")
class CloneTest {
    private static final String BUILD_BOTH =
            """
            TZ=UTC "$1"/dev/package &
            trap wait EXIT
            TZ=Asia/Tokyo XDG_CACHE_HOME=$3 "$2"/dev/package
            wait $!
            """;

    @TempDir private Path scratch;

    /** The demo's members run as the user postgres. */
    @BeforeEach
    void letOtherUsersRead() throws Exception {
        shell("chmod 755 \"$1\"", scratch);
    }

    private Path cloneTo(String directory) throws Exception {
        Path clone = scratch.resolve(directory);
        shell(
                "git clone --quiet --depth 1 \"file://$(git rev-parse --show-toplevel)\" \"$1\"",
                clone);
        return clone;
    }

    @Test
    void theDrillPassesFromAClone() throws Exception {
        Release.assertDrillPasses(cloneTo("matriarch").resolve("matriarch"));
    }

    /** The second build has another directory and time zone, and links its own Java runtime. */
    @Test
    void twoBuildsGiveTheSameBytes() throws Exception {
        Path first = cloneTo("first");
        Path second = cloneTo("elsewhere/second");

        shell(BUILD_BOTH, first, second, scratch.resolve("cache"));

        String checksums = "target/packages/SHA256SUMS";
        assertThat(Files.readString(second.resolve(checksums)))
                .contains(".tar.gz", ".deb", ".rpm", ".cdx.json")
                .isEqualTo(Files.readString(first.resolve(checksums)));
    }
}
