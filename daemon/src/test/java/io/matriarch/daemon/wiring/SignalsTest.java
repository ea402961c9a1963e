package io.matriarch.daemon.wiring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SignalsTest {
    /** The process under test. */
    public static void main(String[] arguments) {
        System.out.println(Signals.handle("HUP", () -> {}));
    }

    @ParameterizedTest
    @CsvSource({"--ignore-signal=HUP, IGNORED", "--default-signal=HUP, HANDLED"})
    void anIgnoredSighupIsReported(String option, String result) throws Exception {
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
        assertThat(output.lines()).contains(result);
    }
}
