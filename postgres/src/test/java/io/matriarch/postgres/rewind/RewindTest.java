package io.matriarch.postgres.rewind;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.LoginRejection;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionPort;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Cluster;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import io.matriarch.postgres.clone.UnfinishedCopyTest;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.ServerParts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A former primary whose own WAL is in the archive, and one whose rewind breaks off. */
@Tag("real")
@Tag("version-dependent")
class RewindTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir Path base;

    @Test
    void archivedWalIsFetchedAndAHalfRewoundServerNeverStarts() throws Exception {
        try (Node a = new Node(base, "a");
                Node b = new Node(base, "b")) {
            Path archive = UnfinishedCopyTest.own(Files.createDirectory(base.resolve("archive")));
            a.parameters.put("archive_mode", "on");
            // As PostgreSQL finds it: from the data directory.
            a.parameters.put("archive_command", "cp %p ../../archive/%f");
            a.recoveryConf = Map.of("restore_command", "cp ../../archive/%f %p");
            a.useSlots = false;
            reopen(a);
            a.bootstrap();
            b.useSlots = false;
            reopen(b);
            b.mustRun(new PostgresAction.Clone(a.member(Role.PRIMARY), true, a.upstream()));
            b.mustRun(new PostgresAction.Promote(0));
            b.sql("CREATE TABLE t AS SELECT 1 AS a");
            b.sql("CHECKPOINT");
            leavesTheTimeline(a, archive);

            PostgresAction rewind = new PostgresAction.Rewind(b.member(Role.PRIMARY));
            breaksOff(a, rewind);
            a.mustRun(rewind);
            a.mustRun(new PostgresAction.StartStandby(Optional.of(b.upstream()), LIMIT, "rejoin"));
            eventually().until(() -> a.sql("SELECT a FROM t").equals("1"));
        }
    }

    @Test
    void anInterruptedRewindIsNotRepeatedFromAnotherTimeline() throws Exception {
        try (Node a = new Node(base, "a");
                Node b = new Node(base, "b");
                Node c = new Node(base, "c")) {
            a.bootstrap();
            a.sql("CREATE TABLE t AS SELECT 'old' AS x");
            a.sql("CHECKPOINT");
            Standbys.cloneFrom(a, b);
            Standbys.cloneFrom(a, c);
            String table = a.sql("SELECT pg_relation_filepath('t')");
            b.mustRun(new PostgresAction.Promote(0));
            b.sql("UPDATE t SET x = 'only on b'");
            b.sql("CHECKPOINT");
            c.mustRun(new PostgresAction.Promote(0));
            c.sql("CHECKPOINT");
            a.sql("CREATE TABLE mine ()");

            // It copies one table, as pg_rewind does for a page that the local WAL has changed.
            replacePgRewind(
                    a,
                    "echo 'pg_rewind: need to copy 9 MB' >&2; cp %s %s; exit 1"
                            .formatted(b.data().resolve(table), table));
            assertThat(a.run(new PostgresAction.Rewind(b.member(Role.PRIMARY))))
                    .isInstanceOf(ActionResult.Failed.class);
            a.programs = Map.of();
            reopen(a);

            assertThat(a.run(new PostgresAction.Rewind(c.member(Role.PRIMARY))))
                    .isInstanceOf(ActionResult.Failed.class)
                    .asString()
                    .contains("interrupted under an earlier primary; reinitialize");
        }
    }

    @Test
    void neitherAReadOnlyKeyNorLostGrantsStopItAndTheLogIsKept() throws Exception {
        try (Node a = new Node(base, "a");
                Node b = new Node(base, "b")) {
            a.parameters.put("logging_collector", "on");
            a.parameters.put("log_filename", "server.log");
            b.parameters.putAll(Map.of("logging_collector", "on", "log_filename", "server.log"));
            reopen(a);
            a.bootstrap();
            Path key =
                    UnfinishedCopyTest.own(
                            Files.writeString(a.data().resolve("server.key"), "key"));
            Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("r--------"));
            Standbys.cloneFrom(a, b);
            b.mustRun(new PostgresAction.Promote(0));
            b.sql("REVOKE ALL ON FUNCTION pg_stat_file(text, boolean) FROM rewinder; CHECKPOINT");
            a.sql("DO $$BEGIN RAISE LOG 'why it failed over'; END$$; CREATE TABLE mine ()");

            new Cluster(b).with(a).apply(a, Map.of());
            String rejection = LoginRejection.text(a.postgres.rejectedLogins(any -> true));
            assertThat(rejection)
                    .contains("b rejects the rewind login of a", "in database \"postgres\"");

            a.mustRun(new PostgresAction.Rewind(b.member(Role.PRIMARY)));
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
                    .isEqualTo("r--------");
            assertThat(a.data().resolve("log/server.log")).content().contains("why it failed over");
            assertThat(a.home).isDirectoryNotContaining("glob:**.log-during-rewind");

            b.sql(rejection.substring(rejection.indexOf("GRANT")));
            assertThat(a.postgres.rejectedLogins(any -> true)).isEmpty();
        }
    }

    /** Its last checkpoint before the other's promotion is then only in the archive. */
    private static void leavesTheTimeline(Node node, Path archive) throws Exception {
        for (int i = 0; i < 3; i++) {
            node.sql("CREATE TABLE mine" + i + " AS SELECT 1");
            node.sql("SELECT pg_switch_wal()");
        }
        node.sql("CHECKPOINT");
        node.mustRun(new PostgresAction.Stop(StopMode.FAST, true, Optional.empty(), "stopping"));
        List<Path> archived;
        try (Stream<Path> files = Files.list(archive)) {
            archived = files.sorted().toList();
        }
        for (Path file : archived) {
            Files.deleteIfExists(node.data().resolve("pg_wal").resolve(file.getFileName()));
        }
    }

    private Path replacePgRewind(Node node, String script) throws Exception {
        Path program = Files.writeString(base.resolve("pg_rewind"), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        node.programs = Map.of("pg_rewind", Node.binaries().relativize(program).toString());
        reopen(node);
        return program;
    }

    private void breaksOff(Node node, PostgresAction rewind) throws Exception {
        Path program =
                replacePgRewind(
                        node, "echo 'pg_rewind: need to copy 9 MB' >&2; echo 'no more'; exit 1");
        assertThat(node.run(rewind)).isInstanceOf(ActionResult.Failed.class);
        isCancelled(node, program, rewind);
        node.programs = Map.of();
        reopen(node);
        try (Node gone = new Node(base, "gone")) {
            PostgresAction copy =
                    new PostgresAction.Reinitialize(
                            gone.member(Role.PRIMARY), true, gone.upstream(), "reinitialize");
            assertThat(node.run(copy)).isInstanceOf(ActionResult.Failed.class);
        }
        for (PostgresAction start :
                List.of(
                        new PostgresAction.StartPrimary(LIMIT),
                        new PostgresAction.StartStandby(Optional.empty(), LIMIT, "starting"),
                        new PostgresAction.CrashRecovery())) {
            assertThat(node.run(start).toString())
                    .contains("pg_rewind", "run: matriarchctl reinit demo a");
        }
    }

    /** The program does not hear of it from the shell that started it. */
    private void isCancelled(Node node, Path program, PostgresAction rewind) throws Exception {
        Path running = base.resolve("running");
        Files.writeString(
                program, "#!/bin/sh\necho $$ >" + running + "\nwhile :; do sleep 1; done\n");
        UnfinishedCopyTest.own(Files.createFile(running));
        CompletableFuture<ActionResult> result = new CompletableFuture<>();
        ActionPort.Running action = node.begin(rewind, result);
        eventually().until(() -> Files.size(running) > 0);
        long pid = Long.parseLong(Files.readString(running).strip());
        action.cancel();
        assertThat(result.get(LIMIT.toSeconds(), TimeUnit.SECONDS))
                .isInstanceOf(ActionResult.Cancelled.class);
        assertThat(ServerProcess.of(pid)).isEmpty();
    }

    /** As for versions whose pg_rewind does not do it itself. */
    @Test
    void whatPgRewindMissesIsFetchedForIt() throws Exception {
        String name = "00000001000000A700000003";
        Path archive = UnfinishedCopyTest.own(Files.createDirectory(base.resolve("archive")));
        try (Node a = new Node(base, "a")) {
            Path wal = Files.createDirectories(a.data().resolve("pg_wal"));
            UnfinishedCopyTest.own(wal);
            MissingWal missing = new MissingWal(new ServerParts(a).installation);
            String output =
                    "pg_rewind: error: could not open file \"%s/%s\": No such file or directory\n"
                            .formatted(wal, name);
            String command = "cp " + archive + "/%f %p";

            assertThat(missing.fetch(output, command, new Cancellation())).isFalse();
            Files.writeString(archive.resolve(name), "wal");
            assertThat(missing.fetch(output, command, new Cancellation())).isTrue();
            assertThat(wal.resolve(name)).hasContent("wal");
            assertThat(missing.fetch(output, command, new Cancellation())).isFalse();
            assertThat(missing.fetch("another error", command, new Cancellation())).isFalse();
        }
    }

    private static void reopen(Node node) {
        node.postgres.close();
        node.open();
    }
}
