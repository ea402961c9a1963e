package io.matriarch.postgres.lifecycle;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What keeps a server from starting is told in one sentence, costs no file, and is forgotten when
 * it is gone.
 */
@Tag("real")
@Tag("version-dependent")
class FailedStartTest {
    private static final PostgresAction START =
            new PostgresAction.StartPrimary(Duration.ofSeconds(60));

    @TempDir Path base;

    @Test
    void eachCauseIsNamedAndTheServerStartsOnceItIsGone() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.bootstrap();
            a.sql("CREATE TABLE kept AS SELECT 7");
            a.mustRun(new PostgresAction.Stop(StopMode.FAST, true, Optional.empty(), "stop"));

            a.programs = Map.of("postgres", "no-such-postgres");
            a.reopen();
            isRefused(a, Node.binaries() + "/no-such-postgres was not found", "bin_dir");
            a.programs = Map.of();
            a.reopen();

            anotherOwner(a);
            Files.setPosixFilePermissions(a.data(), PosixFilePermissions.fromString("rwxr-xr-x"));
            isRefused(a, "run: chmod 700 " + a.data());
            Files.setPosixFilePermissions(a.data(), PosixFilePermissions.fromString("rwx------"));
            anotherVersion(a);
            damagedControlFile(a);
            try (ServerSocket busy =
                    new ServerSocket(a.port, 1, InetAddress.getByName("127.0.0.1"))) {
                isRefused(
                        a,
                        "port " + busy.getLocalPort() + " on 127.0.0.1 is in use",
                        "process " + ProcessHandle.current().pid() + " (java)");
            }
            anotherServerOnTheSocket(a);

            a.mustRun(START);
            assertThat(a.sql("SELECT * FROM kept")).isEqualTo("7");
            assertThat(a.observe().problem()).isEmpty();
        }
    }

    /** Debian's default cluster listens on localhost, so only the Unix sockets collide. */
    private void anotherServerOnTheSocket(Node node) throws Exception {
        try (Node other = new Node(base, "other")) {
            other.bootstrap();
            Path lock = node.home.resolve(".s.PGSQL." + node.port + ".lock");
            Files.copy(other.home.resolve(".s.PGSQL." + other.port + ".lock"), lock);
            Files.setOwner(lock, Files.getOwner(node.data()));
            isRefused(
                    node,
                    "the Unix socket of port " + node.port + " is in use",
                    "process %d (postgres in %s)"
                            .formatted(other.postmaster().pid(), other.data()));
            Files.delete(lock);
        }
    }

    private static void anotherOwner(Node node) throws Exception {
        if (Node.PREFIX.isEmpty()) {
            return; // only root can give it away
        }
        UserPrincipal owner = Files.getOwner(node.data());
        Files.setOwner(node.data(), Files.getOwner(Path.of("/")));
        isRefused(node, "is owned by root", "run: chown -R " + owner.getName() + " " + node.data());
        Files.setOwner(node.data(), owner);
    }

    private static void anotherVersion(Node node) throws Exception {
        Path file = node.data().resolve("PG_VERSION");
        String own = Files.readString(file);
        String other = own.strip().equals("14") ? "13" : "14";
        Files.writeString(file, other + "\n");
        isRefused(
                node, "initialized by PostgreSQL " + other, "is version " + own.strip(), "bin_dir");
        Files.writeString(file, own);
    }

    private static void damagedControlFile(Node node) throws Exception {
        Path file = node.data().resolve("global/pg_control");
        byte[] whole = Files.readAllBytes(file);
        byte[] damaged = whole.clone();
        damaged[150] ^= 1;
        Files.write(file, damaged);
        isRefused(node, file + " is corrupt", "matriarchctl reinit demo a");
        Files.write(file, whole);
    }

    private static void isRefused(Node node, String... words) {
        ActionResult result = node.run(START);
        assertThat(result).isInstanceOf(ActionResult.Failed.class);
        assertThat(((ActionResult.Failed) result).reason()).contains(words).hasLineCount(1);
        assertThat(node.observe().problem()).contains(words);
    }

    /** Scripts move an address that clients use; one call is enough, however often it is tried. */
    @Test
    void aPrimaryThatDoesNotComeBackIsNoPrimaryForTheScripts() throws Exception {
        try (Node a = new Node(base, "a")) {
            Path calls = a.home.resolve("calls");
            a.callbacks.put("on_role_change", "sh -c 'echo \"$@\" >> " + calls + "' sh");
            a.reopen();
            a.bootstrap();
            a.postmaster().kill();
            eventually().until(() -> !a.observe().postmasterAlive());
            Files.setPosixFilePermissions(a.data(), PosixFilePermissions.fromString("rwxrwxrwx"));
            isRefused(a, "chmod 700");
            isRefused(a, "chmod 700");
            eventually().until(() -> Files.exists(calls) && Files.size(calls) > 0);
            Files.setPosixFilePermissions(a.data(), PosixFilePermissions.fromString("rwx------"));
            a.mustRun(START);
            assertThat(Files.readAllLines(calls)).containsExactly("on_role_change demoted demo");
        }
    }
}
