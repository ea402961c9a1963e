package io.matriarch.daemon.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.load.ConfigCheck;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.engine.config.value.Problem;
import io.matriarch.engine.config.value.Problem.Grade;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What speaks against a good file on this machine. All ports and programs are the test's own. */
class MachineCheckTest {
    @TempDir private Path directory;

    private ConfigCheck check(int rest, int postgres, String store, String more)
            throws IOException {
        Path bin = Files.createDirectories(directory.resolve("bin"));
        for (String program : List.of("initdb", "pg_controldata", "pg_basebackup", "postgres")) {
            Path file = bin.resolve(program);
            Files.writeString(file, "#!/bin/sh\necho 'postgres (PostgreSQL) 16.4'\n");
            assertThat(file.toFile().setExecutable(true)).isTrue();
        }
        String text =
                """
                scope: demo
                name: a
                restapi: {listen: '127.0.0.1:%d'}
                etcd3: {hosts: [%s]}
                postgresql:
                  listen: 127.0.0.1:%d
                  data_dir: %s/data
                  bin_dir: %s
                  %s
                """
                        .formatted(rest, store, postgres, directory, bin, more);
        Path file = Files.writeString(directory.resolve("a.yml"), text);
        ConfigCheck check = ConfigLoader.check(Optional.of(file), Map.of(), PlugIns.NONE);
        assertThat(check.problems()).isEmpty();
        return check;
    }

    private static ServerSocket busy() throws IOException {
        return new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    }

    private static int free() throws IOException {
        try (ServerSocket socket = busy()) {
            return socket.getLocalPort();
        }
    }

    private static List<String> told(List<Problem> problems) {
        return problems.stream().map(Problem::text).toList();
    }

    @Test
    void aMachineThatIsReadyHasNoProblems() throws IOException {
        try (ServerSocket store = busy()) {
            ConfigCheck check = check(free(), free(), "127.0.0.1:" + store.getLocalPort(), "");
            assertThat(MachineCheck.problems(check, true)).isEmpty();
        }
    }

    @Test
    void aDcsAtAnIpv6AddressIsFound() throws IOException {
        try (ServerSocket store = new ServerSocket(0, 10, InetAddress.getByName("::1"))) {
            ConfigCheck check = check(free(), free(), "'[::1]:" + store.getLocalPort() + "'", "");
            assertThat(MachineCheck.problems(check, true)).isEmpty();
        }
    }

    @Test
    void aServerThatListensOnlyOnLoopbackIsAWarningIfItPublishesAnotherAddress()
            throws IOException {
        try (ServerSocket store = busy()) {
            String dcs = "127.0.0.1:" + store.getLocalPort();
            ConfigCheck check = check(free(), free(), dcs, "connect_address: 192.0.2.1:5432");
            assertThat(MachineCheck.problems(check, false))
                    .singleElement()
                    .matches(problem -> problem.grade() == Grade.WARNING)
                    .extracting(Problem::text)
                    .asString()
                    .contains("postgresql.listen", "has only loopback addresses", "192.0.2.1");
        }
    }

    @Test
    void takenPortsAreNamedUnlessTheyAreToBeIgnored() throws IOException {
        try (ServerSocket store = busy();
                ServerSocket other = busy()) {
            int port = other.getLocalPort();
            ConfigCheck check = check(free(), port, "127.0.0.1:" + store.getLocalPort(), "");
            assertThat(told(MachineCheck.problems(check, true)))
                    .containsExactly(
                            "postgresql.listen 127.0.0.1:%1$d didn't pass validation: Port %1$d is already in use."
                                    .formatted(port));
            assertThat(MachineCheck.problems(check, false)).isEmpty();
            // The server of this very member is no obstacle.
            Files.createDirectory(directory.resolve("data"));
            Files.writeString(
                    directory.resolve("data/postmaster.pid"),
                    "%d\n/data\n1\n%d\n".formatted(ProcessHandle.current().pid(), port));
            Files.writeString(directory.resolve("data/PG_VERSION"), "16\n");
            assertThat(MachineCheck.problems(check, true)).isEmpty();
        }
    }

    @Test
    void anUnverifiedDcsIsAnError() throws IOException {
        try (ServerSocket store = busy()) {
            String url = "'https://127.0.0.1:" + store.getLocalPort() + "'";
            assertThat(MachineCheck.problems(check(free(), free(), url, ""), false))
                    .singleElement()
                    .matches(problem -> problem.grade() == Grade.ERROR)
                    .matches(problem -> problem.text().contains("uses TLS without cacert"));
        }
    }

    @Test
    void oneSilentServerOfAStoreIsAWarningAndAllAreAnError() throws IOException {
        try (ServerSocket store = busy()) {
            String silent = "127.0.0.1:" + free();
            String both = silent + ", 127.0.0.1:" + store.getLocalPort();
            assertThat(MachineCheck.problems(check(free(), free(), both, ""), false))
                    .singleElement()
                    .matches(problem -> problem.grade() == Grade.WARNING)
                    .matches(problem -> problem.text().endsWith(silent + " is not reachable"));
            assertThat(MachineCheck.problems(check(free(), free(), silent, ""), false))
                    .singleElement()
                    .matches(problem -> problem.grade() == Grade.ERROR);
        }
    }

    @Test
    void programsAndDataThatDoNotFitAreNamed() throws IOException {
        try (ServerSocket store = busy()) {
            String address = "127.0.0.1:" + store.getLocalPort();
            ConfigCheck check =
                    check(
                            free(),
                            free(),
                            address,
                            "bin_name: {initdb: initdb-x}\n  custom_conf: /x/y");
            Files.createDirectory(directory.resolve("data"));
            Files.writeString(directory.resolve("data/PG_VERSION"), "15\n");
            assertThat(told(MachineCheck.problems(check, true)))
                    .satisfiesExactly(
                            text ->
                                    assertThat(text)
                                            .startsWith("postgresql.custom_conf /x/y ")
                                            .endsWith("the file does not exist"),
                            text -> assertThat(text).contains("does not contain 'initdb-x' in '"),
                            text ->
                                    assertThat(text)
                                            .endsWith(
                                                    "postgresql version (15) doesn't match with"
                                                            + " 'postgres --version' output (16)"));
            Files.delete(directory.resolve("data/PG_VERSION"));
            Files.writeString(directory.resolve("data/letter"), "dear");
            assertThat(told(MachineCheck.problems(check, true)))
                    .anyMatch(text -> text.endsWith("doesn't look like a valid data directory"));
        }
    }
}
