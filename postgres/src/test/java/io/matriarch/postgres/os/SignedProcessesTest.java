package io.matriarch.postgres.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SignedProcessesTest {
    private static final String VARIABLE = "MATRIARCH_TEST_SIGN";

    /** Each {@code env} executes the next one, so the process is in {@code execve} very often. */
    private static final String EXECUTES_MANY_PROGRAMS = "env ".repeat(200) + "sleep 600";

    @Test
    void aProcessIsFoundWhileItExecutesAnotherProgram() throws Exception {
        String value = UUID.randomUUID().toString();
        SignedProcesses processes = new SignedProcesses(VARIABLE + "=" + value);
        ProcessBuilder builder = new ProcessBuilder(EXECUTES_MANY_PROGRAMS.split(" "));
        builder.environment().put(VARIABLE, value);

        for (int round = 0; round < 40; round++) {
            Process process = builder.start();
            try {
                assertThat(processes.any()).as("round %d", round).isTrue();
                processes.end();
                assertThat(process.waitFor(60, TimeUnit.SECONDS)).as("round %d", round).isTrue();
            } finally {
                process.destroyForcibly();
            }
        }
    }
}
