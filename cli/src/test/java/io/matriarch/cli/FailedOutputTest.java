package io.matriarch.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The exit code of a real process that cannot write to its standard output. */
@Tag("slow")
class FailedOutputTest {
    private final ProcessBuilder help =
            new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-cp",
                    System.getProperty("java.class.path"),
                    Ctl.class.getName(),
                    "--help");

    @Test
    void aFullDiskIsAnError() throws Exception {
        Process process = help.redirectOutput(new File("/dev/full")).start();
        assertThat(process.getErrorStream())
                .asString(StandardCharsets.UTF_8)
                .contains("could not write its output");
        assertThat(process.waitFor()).isEqualTo(1);
    }

    @Test
    void aClosedPipeIsNotAnError() throws Exception {
        Process process = help.start();
        process.getInputStream().close();
        assertThat(process.getErrorStream())
                .asString(StandardCharsets.UTF_8)
                .doesNotContain("Error");
        assertThat(process.waitFor()).isZero();
    }
}
