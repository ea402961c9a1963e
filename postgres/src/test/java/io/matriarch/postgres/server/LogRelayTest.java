package io.matriarch.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.postgres.Node;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The program matriarch-relay, with this test as the reader of the log. */
@Tag("slow")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LogRelayTest {
    private static final Path RELAY = Node.GUARDIAN.resolveSibling("matriarch-relay");

    /** About 7 MB, which is more than the buffer of the relay. */
    private static final int LINES = 1_000_000;

    private final List<Process> processes = new ArrayList<>();

    @BeforeEach
    void needsTheProgram() {
        assumeTrue(Files.isExecutable(Node.GUARDIAN), "no C compiler here");
    }

    @AfterEach
    void stopProcesses() {
        processes.forEach(Process::destroyForcibly);
    }

    @Test
    void aReaderThatWorksGetsEveryLineInOrder() throws Exception {
        BufferedReader log = logMany().errorReader();
        int count = 0;
        for (String line = log.readLine(); line != null; line = log.readLine()) {
            if (Integer.parseInt(line) != ++count) {
                break;
            }
        }
        assertThat(count).isEqualTo(LINES);
    }

    @Test
    void aReaderThatHangsLosesLinesAndIsToldHowMany() throws Exception {
        Process process = logMany();
        assertThat(process.inputReader().readLine()).isEqualTo("exit code 0");

        List<String> lines = process.errorReader().lines().toList();
        String notice = lines.get(lines.size() - 1);
        assertThat(notice).matches("matriarch-relay: \\d+ lines of this log were lost here, .*");
        // The last line before the notice can be incomplete, and then counts as lost too.
        assertThat(lines.size() - 1 + Integer.parseInt(notice.split(" ")[1]))
                .isBetween(LINES, LINES + 1);
    }

    @Test
    void aRunningProcessGetsAnErrorFromAFullSocket() throws Exception {
        try (ServerSocket unread = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String script = "exec 2>/dev/tcp/127.0.0.1/$0; echo; read -r; exec cat /dev/zero >&2";
            Process writer = start("bash", "-c", script, "" + unread.getLocalPort());
            writer.inputReader().readLine();

            Process relay = start(RELAY.toString(), "--running", "" + writer.pid());
            String error =
                    new String(relay.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
            assumeFalse(
                    error.contains("not permitted") || error.contains("not implemented"),
                    "pidfd_getfd is not available");
            assertThat(relay.waitFor()).as(error).isZero();

            writer.getOutputStream().close();
            assertThat(writer.waitFor(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    /** The outer shell stays, because the JDK closes the pipes of a child that has exited. */
    private Process logMany() throws IOException {
        String script = "\"$0\" sh -c \"seq $1 >&2\"; echo \"exit code $?\"; exec sleep 60 2>&-";
        return start("sh", "-c", script, RELAY.toString(), "" + LINES);
    }

    private Process start(String... words) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(words);
        builder.environment().put("LC_ALL", "C");
        Process process = builder.start();
        processes.add(process);
        return process;
    }
}
