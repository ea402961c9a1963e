package io.matriarch.postgres;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.port.Fault;
import io.matriarch.engine.port.ServerDiagnostics;
import io.matriarch.postgres.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A duty that fails is reported, stops no other duty, and recovers without a reload. */
@Tag("real")
class RoutineDutiesTest {
    private static final String SLOTS =
            "SELECT coalesce(string_agg(slot_name, ','), '') FROM pg_replication_slots";
    private static final String STANDBYS = "SHOW synchronous_standby_names";

    @TempDir Path base;

    private Node node;
    private Cluster cluster;

    @Test
    void filesThatCannotBeWrittenStopNothingElse() throws Exception {
        try (Node a = start(base)) {
            Path ident = a.data().resolve("pg_ident.conf");
            Path cache = a.data().resolve("patroni.dynamic.json");
            Files.delete(ident);
            Files.createDirectory(ident);
            Files.createDirectory(cache);
            a.ident = List.of("map alice postgres");
            a.parameters.put("work_mem", "5MB");
            cluster.with("b");

            await(() -> a.sql("SHOW work_mem").equals("5MB") && a.sql(SLOTS).equals("b"));
            replaceStandby("b");
            assertThat(faults())
                    .contains("could not write the configuration files: " + ident)
                    .contains("could not cache the dynamic configuration: " + cache);

            Files.delete(ident);
            Files.delete(cache);
            await(() -> faults().isEmpty());
            assertThat(ident).content().contains("alice");
            assertThat(cache).isRegularFile();

            // Maintenance mode must not undo the operator's emergency edit.
            Files.writeString(ident, "map bob postgres\n");
            Map<String, Object> paused = Map.of("pause", true);
            cluster.apply(a, paused);
            eventually()
                    .until(
                            () ->
                                    a.ports()
                                            .observation()
                                            .appliedConfig()
                                            .filter(it -> it.containsKey("pause"))
                                            .isPresent());
            assertThat(ident).content().contains("bob");
        }
    }

    @Test
    void theOtherDutiesAreReportedAndRecover() throws Exception {
        try (Node a = start(base)) {
            List<Path> obstacles =
                    List.of(
                            a.home.resolve("data.external"),
                            a.data().resolve("matriarch.reserve.1"));
            for (Path obstacle : obstacles) {
                Files.deleteIfExists(obstacle);
                Files.createDirectory(obstacle);
            }
            a.database = "later";
            a.parameters.put("work_mem", "5MB");
            cluster.with("b");
            await(() -> a.sql("SHOW work_mem").equals("5MB") && a.sql(SLOTS).equals("b"));
            await(() -> faults().contains("could not reserve disk space"));
            assertThat(faults())
                    .contains(
                            "could not check the WAL and tablespace directories: "
                                    + obstacles.get(0))
                    .contains("could not change the daemon's database", "\"later\" does not exist");

            for (Path obstacle : obstacles) {
                Files.delete(obstacle);
            }
            a.sql("CREATE DATABASE later");
            await(() -> faults().isEmpty());
            assertThat(a.ports().observation().connUrl()).get().asString().endsWith("/later");
        }
    }

    @Test
    void pendingRestartsAndSlotsAreCheckedAgainWhenLoginsWork() throws Exception {
        try (Node a = start(base);
                Connection open = a.connect();
                Statement sql = open.createStatement()) {
            a.observe();
            sql.execute("ALTER ROLE postgres NOLOGIN");
            a.parameters.put("wal_buffers", "8MB");
            a.parameters.put("work_mem", "5MB");
            await(() -> Sql.column(open, "SHOW work_mem").contains("5MB"));
            await(() -> faults().contains("could not maintain replication slots"));
            assertThat(faults()).contains("could not check for parameters that need a restart");

            sql.execute("ALTER ROLE postgres LOGIN");
            await(() -> a.observe().pendingRestart().containsKey("wal_buffers"));
            await(() -> faults().isEmpty());
        }
    }

    @Test
    @Tag("long")
    void standbysAreReplacedAndSlotsAreDroppedOnAFullDisk() throws Exception {
        Files.setPosixFilePermissions(base, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path disk = Files.createDirectory(base.resolve("disk"));
        String image = base.resolve("image").toString();
        assumeTrue(
                run("mkfs.ext4", "-q", "-b", "4096", image, "120M")
                        && run("mount", "-o", "loop", image, disk.toString()),
                "this machine does not allow to mount a file as an ext4 file system");
        try (Node a = start(disk)) {
            a.sql("SELECT pg_create_physical_replication_slot('gone', true)");
            Cluster withoutStandby = cluster;
            cluster = new Cluster(a).with("gone");
            await(() -> a.ports().observation().appliedConfig().isPresent());
            replaceStandby("gone");

            for (String standby : List.of("b", "c", "d", "e", "f")) {
                fill(disk.resolve("before-" + standby));
                replaceStandby(standby);
            }
            fill(disk.resolve("last"));
            a.hba = a.rules;
            cluster = withoutStandby;
            await(() -> a.sql(SLOTS).isEmpty());
            assertThat(faults()).contains("No space left on device");
        } finally {
            assertThat(run("umount", "--lazy", disk.toString())).isTrue();
        }
    }

    private Node start(Path directory) throws IOException {
        node = new Node(directory, "a");
        node.bootstrap();
        cluster = new Cluster(node);
        return node;
    }

    private void replaceStandby(String name) throws Exception {
        node.ports().actions().awaitStandbys(StandbyNames.all(List.of(name)));
        eventually().until(() -> node.sql(STANDBYS), name::equals);
    }

    /** Runs cycles until the condition holds. */
    private void await(Callable<Boolean> condition) {
        eventually()
                .until(
                        () -> {
                            cluster.apply(node, Map.of("member_slots_ttl", 0));
                            return condition.call();
                        });
    }

    private String faults() {
        CompletableFuture<ServerDiagnostics> result = new CompletableFuture<>();
        node.postgres.diagnose(List.of(), result::complete);
        return result.join().faults().stream()
                .map(Fault::evidence)
                .collect(Collectors.joining("\n"));
    }

    /** The second file takes the blocks that ext4 had set aside for the first. */
    private static void fill(Path file) throws Exception {
        for (String suffix : List.of(".1", ".2", ".3")) {
            assertThat(run("dd", "if=/dev/zero", "of=" + file + suffix, "bs=4096")).isFalse();
            assertThat(run("sync", "--file-system", file.getParent().toString())).isTrue();
        }
    }

    private static boolean run(String... command) throws Exception {
        return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
    }
}
