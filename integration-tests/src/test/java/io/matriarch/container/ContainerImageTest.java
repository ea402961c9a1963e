package io.matriarch.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The image by itself, without Kubernetes. The root file system is read-only in every test. */
@Tag("real")
@Tag("long")
@ExtendWith(SharedImage.class)
class ContainerImageTest {
    private static final String SINGLE_MEMBER =
            """
            scope: demo
            name: node1
            restapi: {listen: '127.0.0.1:8008'}
            raft: {self_addr: '127.0.0.1:2222', data_dir: /pgdata/raft, password: a-password-of-this-test}
            bootstrap:
              initdb: [{auth-local: peer}, {auth-host: scram-sha-256}]
            postgresql:
              listen: 127.0.0.1:5432
              connect_address: 127.0.0.1:5432
              data_dir: /pgdata/data
              authentication:
                superuser: {username: postgres, password: a-password-of-this-test}
                replication: {username: replicator, password: a-password-of-this-test}
              pg_hba:
                - local all all peer
                - host all all 127.0.0.1/32 scram-sha-256
                - host replication all 127.0.0.1/32 scram-sha-256
            """;

    private final Image image;
    @TempDir private Path directory;

    ContainerImageTest(Image image) {
        this.image = image;
    }

    /** The first ID has the name nobody. The second, as on OpenShift, has no passwd entry. */
    @ParameterizedTest
    @ValueSource(strings = {"65534:65534", "1000700000:0"})
    void aMemberRunsAsAnyUser(String user) throws Exception {
        Path settings = Files.writeString(directory.resolve("matriarch.yml"), SINGLE_MEMBER);
        ContainerSpec spec =
                new ContainerSpec(image, List.of())
                        .user(user)
                        .bind(settings, "/etc/matriarch/matriarch.yml", true)
                        .tmpfs("/tmp")
                        .tmpfs("/pgdata")
                        .tmpfs("/var/run/postgresql");
        try (Container container = new Container(directory, "member", spec)) {
            await().atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(
                            () ->
                                    !container.isRunning()
                                            || Files.readString(directory.resolve("member.log"))
                                                    .contains("the leader with the lock"));
            assertThat(container.isRunning())
                    .as(Files.readString(directory.resolve("member.log")))
                    .isTrue();
            Command.Result list =
                    container.exec("env", "XDG_CACHE_HOME=/tmp/cache", "matriarchctl", "list");
            assertThat(list.checked()).contains("Leader");
            assertThat(container.exec("ls", "/tmp").checked().lines())
                    .as("matriarchctl has used the image's CDS archives")
                    .doesNotContain("cache");
            container.exec("psql", "-Upostgres", "-c", "CREATE TABLE t ()").checked();
            container.signal(image.stopSignal());
            assertThat(container.awaitExit().checked()).contains("database system is shut down");
        }
    }

    @Test
    void orphansAreReaped() throws Exception {
        // tail waits until the process is gone, and a zombie is not gone. The shell is replaced,
        // because a shell that runs as process 1 would reap the orphan itself.
        String script =
                """
                orphan=$(sleep 1 >/dev/null & echo $!)
                exec timeout 60 tail --pid="$orphan" -f /dev/null
                """;
        run(spec("bash", "-ec", script).tmpfs("/tmp")).checked();
    }

    @Test
    void theDefaultUserIsNotRoot() throws Exception {
        assertThat(run(spec("id").tmpfs("/tmp")).checked()).startsWith("uid=999(postgres)");
    }

    @Test
    void rootIsRefused() throws Exception {
        assertThat(run(spec().user("0:0").tmpfs("/tmp")))
                .isEqualTo(
                        new Command.Result(
                                1,
                                "could not start the container: PostgreSQL cannot run as root;"
                                        + " set another user with runAsUser or --user"));
    }

    @Test
    void aReadOnlyTmpIsExplained() throws Exception {
        Command.Result result = run(spec());
        assertThat(result.code()).isOne();
        assertThat(result.output()).endsWith("mount an emptyDir or a tmpfs at /tmp");
    }

    @Test
    void aBaseImageWithoutPostgresIsRefused() throws Exception {
        Command.Result result = image.buildOn("debian-root");
        assertThat(result.code()).isNotZero();
        assertThat(result.output()).contains("cannot use this base image: initdb not found");
    }

    private ContainerSpec spec(String... arguments) throws Exception {
        return new ContainerSpec(image, List.of(arguments));
    }

    private Command.Result run(ContainerSpec spec) throws Exception {
        try (Container container = new Container(directory, "command", spec)) {
            return container.awaitExit();
        }
    }
}
