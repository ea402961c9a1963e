package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.LabPlan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What happens to the passwords between the configuration file and PostgreSQL. */
@Tag("real")
@Tag("long")
class CredentialsTest {
    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void aMissingSocketDirectoryIsCreated() throws Exception {
        cluster.start(
                Plans.replace(
                        Plans.asynchronous().withMembers(1),
                        "unix_socket_directories: ''",
                        "unix_socket_directories: " + TestCluster.DIRECTORY + "/run"));
        assertThat(cluster.lab().directory().resolve("run")).isNotEmptyDirectory();
    }

    @Test
    void aRemovedPasswordFileIsRestored() throws Exception {
        Node primary = cluster.start(withPasswords());
        Node standby = cluster.others(primary).get(0);

        Files.delete(cluster.lab().directory().resolve(standby.name() + ".pgpass"));
        primary.execute("select pg_terminate_backend(pid) from pg_stat_replication");
        primary.commitRows("after");
        cluster.awaitReplication(primary, List.of(standby));
    }

    @Test
    void inheritedVariablesDoNotOverrideTheConfiguration() throws Exception {
        cluster.prepare(withPasswords());
        Node primary = cluster.node("node1");
        Node standby = cluster.node("node2");
        primary.start();
        cluster.awaitPrimary(List.of(primary));
        cluster.lab()
                .startDaemon(
                        cluster.lab().member(standby.name()),
                        List.of(
                                "env",
                                "PGPASSWORD=wrong",
                                "PGHOSTADDR=127.0.0.2",
                                "PGSERVICE=missing",
                                "PGHOST=/for/wal-g",
                                "WALG_FILE_PREFIX=/backups"));
        cluster.awaitHealthy();

        Path copy = cluster.lab().directory().resolve("environment.txt");
        standby.execute("copy (select 1) to program 'cat >/dev/null; env >" + copy + "'");
        assertThat(Files.readAllLines(copy))
                .contains("PGHOST=/for/wal-g", "WALG_FILE_PREFIX=/backups")
                .noneMatch(line -> line.matches("(PGPASSWORD|MALLOC_ARENA_MAX)=.*"));
    }

    @Test
    void aReloadAppliesACorrectedPassword() throws Exception {
        Node primary = cluster.start(withPasswords());
        Node standby = cluster.others(primary).get(0);
        Path file = cluster.lab().directory().resolve(standby.name() + ".yml");
        String correct = Files.readString(file);
        Files.writeString(file, correct.replace("postgres, password: ", "postgres, password: x"));
        assertThat(standby.request("POST", "/reload", "").statusCode()).isEqualTo(202);
        cluster.await(
                "the lockout", () -> !standby.logLines("password authentication failed").isEmpty());
        cluster.await("a failed health check", () -> standby.status("/replica") == 503);

        Files.writeString(file, correct);
        assertThat(standby.request("POST", "/reload", "").statusCode()).isEqualTo(202);
        cluster.await("the corrected password", () -> standby.status("/replica") == 200);
    }

    /** The lab trusts local connections, and then no password is ever checked. */
    private static LabPlan withPasswords() {
        return Plans.replace(
                Plans.asynchronous().withMembers(2), "- data-checksums", "- auth: md5");
    }
}
