package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A seed that was printed with a violation is played again by another process, in which the sets
 * and maps of {@code Set.of} and {@code Map.of} may have another order.
 */
@Tag("long")
class ReplayTest {
    /**
     * Every second process has one of two orders, so one other process would often prove nothing.
     */
    private static final int OTHERS = 4;

    @Test
    void otherProcessesSeeTheSame() throws Exception {
        List<Process> others = new ArrayList<>();
        for (int i = 0; i < OTHERS; i++) {
            others.add(start());
        }
        List<String> here = traces();
        for (Process other : others) {
            try (var lines = other.inputReader()) {
                assertThat(lines.lines().toList()).isEqualTo(here);
            }
            assertThat(other.waitFor()).isZero();
        }
    }

    private static Process start() throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ReplayTest.class.getName())
                .directory(Path.of("..").toFile()) // as in "./test simulation"
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** The other process. */
    public static void main(String[] args) {
        traces().forEach(System.out::println);
    }

    /** In these two the members ask each other, and an operator changes the configuration. */
    private static List<String> traces() {
        Quiet.engine();
        return LongStream.of(7_000_003, 7_000_019)
                .mapToObj(seed -> Simulation.run(seed, Integer.MAX_VALUE).trace())
                .flatMap(List::stream)
                .toList();
    }
}
