package io.matriarch.postgres.lifecycle;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.RecoveryFacts;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import io.matriarch.postgres.Wakes;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.os.ServerProcess;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a crashed primary reports, and where its WAL ends. The segments have 1 MB. */
@Tag("real")
@Tag("long")
class CrashedLeaderTest {
    private static final int MB = 1 << 20;
    private static final String CRASHED = "a PostgreSQL process has crashed";

    @TempDir Path base;
    private Node node;

    @BeforeEach
    void bootstrap() throws Exception {
        node = new Node(base, "a");
        node.initdbOptions = List.of("--auth=scram-sha-256", "--no-sync", "--wal-segsize=1");
        node.parameters.put("wal_level", "logical");
        node.parameters.put("wal_keep_size", "0");
        node.parameters.put("archive_mode", "on");
        node.parameters.put("archive_command", "test ! -e ../hang || sleep 600");
        node.reopen();
        node.bootstrap();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aRunningPrimaryReportsItsWalAndItsPersistentSlots() throws Exception {
        node.sql("SELECT pg_create_physical_replication_slot('lost', true)");
        node.sql("ALTER SYSTEM SET max_slot_wal_keep_size = 0");
        node.sql("SELECT pg_reload_conf()");
        write(3 * MB);
        eventually()
                .until(
                        () -> {
                            node.sql("CHECKPOINT");
                            return node.sql("SELECT wal_status FROM pg_replication_slots")
                                    .equals("lost");
                        });
        node.sql("SELECT pg_create_physical_replication_slot('physical')");
        node.sql("SELECT pg_create_logical_replication_slot('logical', 'pgoutput')");
        Lsn end = write(5 * MB);
        try (Connection session = node.connect();
                Statement statement = session.createStatement()) {
            statement.execute("SELECT pg_create_physical_replication_slot('temp', true, true)");

            RecoveryFacts facts = facts();

            assertThat(facts.crashed()).isFalse();
            assertThat(facts.walBytes()).isBetween(5L * MB, 6L * MB);
            assertThat(facts.walEnd()).isGreaterThanOrEqualTo(end);
            assertThat(facts.physicalSlots()).containsExactly("physical");
            assertThat(facts.logicalSlots()).containsExactly("logical");
        }
    }

    @Test
    void aShutdownIsNoCrash() throws Exception {
        try (Connection session = node.connect()) {
            ProcessHandle.of(node.postmaster().pid()).orElseThrow().destroy();
            eventually().until(() -> node.serverLog().contains("smart shutdown request"));
            assertThat(session.isValid(10)).isTrue();
            assertThat(facts().crashed()).isFalse();
        }
        Standbys.stop(node, StopMode.FAST);

        assertThat(facts().crashed()).isFalse();
        assertThat(facts().walBytes()).isZero();
        assertThat(node.events).doesNotContain(CRASHED);
        assertThat(node.run(new PostgresAction.StopAtEndOfWal()))
                .isInstanceOf(ActionResult.Failed.class);
    }

    @Test
    void aBackupIsNoCrashAndADamagedDirectoryGivesNoFacts() throws Exception {
        Standbys.stop(node, StopMode.KILL);
        assertThat(facts().crashed()).isTrue();

        Files.createFile(node.data().resolve("backup_label"));
        assertThat(facts().crashed()).isFalse();

        Files.delete(node.data().resolve("backup_label"));
        Files.move(node.data().resolve("pg_wal"), node.home.resolve("pg_wal"));
        assertThat(node.observe().recovery()).isEmpty();
    }

    @Test
    void aKilledBackendWakesTheLoopAndSoDoesTheEndOfTheRecovery() throws Exception {
        for (int crash = 0; crash < 2; crash++) {
            Wakes.awaitRest("postgres-watch-");
            node.events.clear();

            child("walwriter").kill();

            eventually().until(() -> node.events.size() == 2);
            assertThat(node.events).containsExactly(CRASHED, "PostgreSQL accepts connections");
            assertThat(node.observe().takesWrites()).isTrue();
            assertThat(facts().crashed()).isFalse();
        }
    }

    @Test
    void aCrashIsReportedBeforeTheRecoveryBegins() throws Exception {
        eventually().until(() -> node.events.contains("PostgreSQL accepts connections"));
        Lsn end = write(5 * MB);
        List<Long> children = ProcFs.children(node.postmaster().pid());
        // The postmaster waits for this child.
        suspend(child("background writer"));

        child("walwriter").kill();

        eventually().until(() -> node.events.contains(CRASHED));
        assertThat(facts().crashed()).isTrue();
        assertThat(end.minus(facts().walEnd())).isLessThanOrEqualTo(MB);
        assertThat(stopAtEnd().end()).isGreaterThanOrEqualTo(end);
        assertThat(children).allMatch(pid -> ServerProcess.of(pid).isEmpty());
        assertThat(node.observe().state()).isEqualTo(MemberState.STOPPED);
        node.mustRun(new PostgresAction.StartPrimary(Standbys.LIMIT));
    }

    @Test
    void aFencedLeaderHasCrashedUntilItHasReplayedItsWal() throws Exception {
        Lsn end = write(5 * MB);
        Standbys.stop(node, StopMode.KILL);
        // Recovery blocks when it looks for a history file.
        node.recoveryConf = Map.of("restore_command", "test -e ../hang && sleep 600");
        node.reopen();
        Files.createFile(node.home.resolve("hang"));
        assertThat(node.run(new PostgresAction.StartStandby(Optional.empty(), Duration.ZERO, "")))
                .isInstanceOf(ActionResult.StillStarting.class);

        eventually()
                .until(() -> node.observe().recovery().filter(RecoveryFacts::crashed).isPresent());
        assertThat(node.observe().postmasterAlive()).isTrue();
        assertThat(stopAtEnd().end()).isGreaterThanOrEqualTo(end);

        Files.delete(node.home.resolve("hang"));
        Standbys.start(node, Optional.empty());
        assertThat(facts().crashed()).isFalse();
        Standbys.stop(node, StopMode.KILL);
        assertThat(facts().crashed()).isFalse();
    }

    /** It writes no WAL, and a kill could leave half a file in the archive. */
    @Test
    void theArchiveCommandOfAKilledPostmasterMayFinish() throws Exception {
        Files.createFile(node.home.resolve("hang"));
        write(2 * MB);
        ServerProcess postmaster = node.postmaster();
        long sleep =
                eventually()
                        .until(
                                () ->
                                        ProcFs.descendants(postmaster.pid()).stream()
                                                .filter(
                                                        pid ->
                                                                ProcFs.title(pid)
                                                                        .equals("sleep 600"))
                                                .findFirst(),
                                Optional::isPresent)
                        .orElseThrow();
        postmaster.kill();
        eventually().until(() -> !postmaster.alive());
        assertThat(facts().crashed()).isTrue();

        stopAtEnd();

        ServerProcess command = ServerProcess.of(sleep).orElseThrow();
        try {
            Files.delete(node.home.resolve("hang"));
            node.mustRun(new PostgresAction.StartPrimary(Standbys.LIMIT));
        } finally {
            command.kill();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "switch", "large", "torn page", "torn segment", "promoted"})
    void theEndIsWhereRecoveryEnds(String tail) throws Exception {
        // Recycled segments follow the end.
        write(20 * MB);
        node.sql("CHECKPOINT");
        if (tail.equals("promoted")) {
            Standbys.stop(node, StopMode.FAST);
            Standbys.start(node, Optional.empty());
            // The checkpoint after the promotion does not complete.
            suspend(child("checkpointer"));
            node.sql("SELECT pg_promote()");
        }
        node.sql("CREATE TABLE t AS SELECT generate_series(1, 100000)");
        Lsn last =
                switch (tail) {
                    case "switch" -> Lsn.parse(node.sql("SELECT pg_switch_wal()"));
                    case "large", "torn segment" -> write(6 * MB);
                    default -> write(40_000);
                };
        Path file =
                node.data()
                        .resolve("pg_wal")
                        .resolve(node.sql("SELECT pg_walfile_name('" + last + "')"));
        Standbys.stop(node, StopMode.KILL);
        if (tail.startsWith("torn")) {
            long from = tail.equals("torn page") ? (last.bytes() - 8192) % MB / 8192 * 8192 : 0;
            overwrite(file, from, new byte[(int) (MB - from)]);
        }

        WalPosition end = stopAtEnd();

        assertThat(end.branch().timeline()).isEqualTo(tail.equals("promoted") ? 2 : 1);
        assertThat(last.after(end.end())).isEqualTo(tail.startsWith("torn"));
        Standbys.start(node, Optional.empty());
        node.sql("SELECT pg_promote()");
        assertThat(Lsn.parse(node.sql("SELECT pg_last_wal_replay_lsn()"))).isEqualTo(end.end());
    }

    private static void overwrite(Path file, long offset, byte[] bytes) throws Exception {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(bytes), offset);
        }
    }

    /** Writes one record and commits. Returns the end of that record. */
    private Lsn write(int bytes) throws Exception {
        return Lsn.parse(
                node.sql("SELECT pg_logical_emit_message(true, '', repeat('x', " + bytes + "))"));
    }

    private static void suspend(ServerProcess process) throws Exception {
        String kill = "kill -STOP " + process.pid();
        assertThat(new ProcessBuilder("sh", "-c", kill).start().waitFor()).isZero();
    }

    private ServerProcess child(String type) {
        return eventually()
                .until(
                        () ->
                                ProcFs.children(node.postmaster().pid()).stream()
                                        .filter(pid -> ProcFs.title(pid).endsWith(": " + type))
                                        .findFirst()
                                        .flatMap(ServerProcess::of),
                        Optional::isPresent)
                .orElseThrow();
    }

    private RecoveryFacts facts() {
        return node.observe().recovery().orElseThrow();
    }

    private WalPosition stopAtEnd() {
        ActionResult result = node.run(new PostgresAction.StopAtEndOfWal());
        assertThat(result).isInstanceOf(ActionResult.EndOfWal.class);
        return ((ActionResult.EndOfWal) result).end();
    }
}
