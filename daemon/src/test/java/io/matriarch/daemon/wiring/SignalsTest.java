package io.matriarch.daemon.wiring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.daemon.logging.Logs;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SignalsTest {
    /** The process under test. */
    public static void main(String[] arguments) {
        Logs.early();
        Signals.handle("HUP", () -> {});
        Logs.drain();
    }

    @ParameterizedTest
    @CsvSource({"--ignore-signal=HUP, true", "--default-signal=HUP, false"})
    void anIgnoredSighupIsReported(String option, boolean reported) throws Exception {
        Process process =
                new ProcessBuilder(
                                "env",
                                option,
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                SignalsTest.class.getName())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        assertThat(output.contains("SIGHUP has no effect")).as(output).isEqualTo(reported);
    }
}
