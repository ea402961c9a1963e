package io.matriarch.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What can break a package and shows without one. PackageTest installs it. */
@Tag("real")
class PackagedFilesTest {
    private static final Path SOURCES = Path.of("../distribution/src/main/packages");
    private static final Path UNIT =
            Path.of("../cli/src/main/resources/io/matriarch/cli/generate/matriarch.service");

    @TempDir private Path folder;

    private static String said(String... words) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.environment().put("MATRIARCH_ARCHIVE", "no");
        builder.environment().put("MATRIARCHCTL_ARCHIVE", "no");
        Process process = builder.start();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(text).isZero();
        return text;
    }

    @Test
    @DisplayName("each jar has a licence")
    void licences() throws Exception {
        List<String> known =
                Files.readAllLines(SOURCES.resolve("licences.txt")).stream()
                        .filter(line -> !line.startsWith("#"))
                        .map(line -> line.split(" ", 2)[0])
                        .toList();
        try (Stream<Path> files = Files.walk(Product.home())) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .filteredOn(name -> name.endsWith(".jar") && !name.equals("jrt-fs.jar"))
                    .allSatisfy(name -> assertThat(known).anyMatch(name::startsWith));
        }
    }

    @Test
    @DisplayName("systemd understands the unit")
    void unit() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/systemd-analyze")), "no systemd-analyze");
        String text = Files.readString(UNIT);
        assertThat(text)
                .contains(
                        "Type=notify",
                        "KillMode=process",
                        "OOMPolicy=continue",
                        "Restart=always",
                        "LimitNICE=-20");
        Path unit = folder.resolve("matriarch.service");
        Files.writeString(unit, text.replace("@HOME@", Product.home().toString()));
        assertThat(said("systemd-analyze", "verify", "--man=no", unit.toString()))
                .doesNotContain("matriarch");
    }

    @Test
    @DisplayName("the programs run in a folder with a space in its name")
    void space() throws Exception {
        String home = folder.resolve("my matriarch").toString();
        said("cp", "-r", Product.home().toString(), home);
        assertThat(said(home + "/bin/matriarch", "--version")).startsWith("matriarch ");
        assertThat(said(home + "/bin/matriarchctl", "--help")).contains("switchover");
    }
}
