package io.matriarch.conformance.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ServerProcessesTest {
    /** A run of tests that somebody interrupts while a server runs. */
    static final class Run {
        public static void main(String[] none) throws InterruptedException {
            ServerProcesses servers =
                    new ServerProcesses("interrupted", (server, home) -> List.of("sleep", "600"));
            servers.start(0);
            System.out.println(servers.process(0).pid());
            System.out.println(servers.directory());
            TimeUnit.MINUTES.sleep(10);
        }
    }

    /** A run of tests that comes to its end. */
    static final class WholeRun {
        public static void main(String[] none) {
            try (ServerProcesses servers =
                    new ServerProcesses("closed", (server, home) -> List.of("sleep", "600"))) {
                servers.start(0);
            }
        }
    }

    private static ProcessBuilder running(Class<?> run) {
        return new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                place(run) + File.pathSeparator + place(ServerProcesses.class),
                run.getName());
    }

    @Test
    void theEndOfARunThatClosedItsServersSaysNothing() throws IOException, InterruptedException {
        Process run = running(WholeRun.class).redirectErrorStream(true).start();
        try (BufferedReader said = run.inputReader()) {
            assertThat(said.lines()).isEmpty();
            assertThat(run.waitFor()).isZero();
        } finally {
            run.destroyForcibly();
        }
    }

    @Test
    void serversEndWithTheRunThatStartedThem() throws IOException, InterruptedException {
        Process run = running(Run.class).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        try (BufferedReader said = run.inputReader()) {
            ProcessHandle server = ProcessHandle.of(Long.parseLong(said.readLine())).orElseThrow();
            Path directory = Path.of(said.readLine());
            run.destroy();
            run.waitFor();
            try {
                assertThat(server.isAlive()).as("the server runs on").isFalse();
                assertThat(directory).doesNotExist();
            } finally {
                server.destroyForcibly();
            }
        } finally {
            run.destroyForcibly();
        }
    }

    private static String place(Class<?> type) {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().getPath())
                .toString();
    }
}
