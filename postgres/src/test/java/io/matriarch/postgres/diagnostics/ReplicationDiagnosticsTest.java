package io.matriarch.postgres.diagnostics;

import static io.matriarch.postgres.Standbys.eventually;
import static io.matriarch.postgres.diagnostics.Diagnoses.awaitEmpty;
import static io.matriarch.postgres.diagnostics.Diagnoses.awaitPresent;
import static io.matriarch.postgres.diagnostics.Diagnoses.observeAndDiagnose;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.Credentials;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.ServerDiagnostics;
import io.matriarch.engine.port.ServerDiagnostics.ReplicationFailure;
import io.matriarch.engine.port.ServerDiagnostics.ReplicationFailure.Cause;
import io.matriarch.engine.port.ServerDiagnostics.WaitingCommits;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.Upstream;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Why a standby does not stream. */
@Tag("real")
@Tag("long")
class ReplicationDiagnosticsTest {
    @TempDir Path base;
    private Node primary;
    private Node standby;

    @BeforeEach
    void startPrimary() throws Exception {
        primary = Diagnoses.node(base, "a");
        standby = Diagnoses.node(base, "b");
        primary.parameters.put("wal_keep_size", "0");
        primary.parameters.put("log_connections", "on");
        primary.initdbOptions =
                List.of("--encoding=UTF8", "--auth=scram-sha-256", "--no-sync", "--wal-segsize=1");
        primary.reopen();
        primary.mustRun(new PostgresAction.Bootstrap());
        primary.sql("CREATE TABLE t (x int)");
    }

    @AfterEach
    void stopServers() {
        standby.close();
        primary.close();
    }

    @Test
    void walRemovedIsReportedSteadilyWhileTheWalReceiverRetries() throws Exception {
        Standbys.cloneFrom(primary, standby);
        Standbys.stop(standby, StopMode.FAST);
        removeWal();
        Standbys.start(standby, Optional.of(primary));

        ReplicationFailure failure =
                assertFailure(standby, Cause.WAL_REMOVED, "has already been removed");
        eventually()
                .during(Duration.ofSeconds(2))
                .failFast(() -> observeAndDiagnose(standby).replication().isEmpty())
                .until(() -> observeAndDiagnose(standby).replication().get().equals(failure));
        assertThat(standby.observe().state()).isEqualTo(MemberState.RUNNING);
    }

    @Test
    void aBaseBackupWhoseWalWasRemovedNeverFinishesStarting() throws Exception {
        ProcessBuilder backup =
                new ProcessBuilder(
                        Stream.concat(
                                        Node.PREFIX.stream(),
                                        Stream.of(
                                                Node.binaries().resolve("pg_basebackup").toString(),
                                                "--pgdata=" + standby.data(),
                                                "--dbname=" + primary.url(),
                                                "--username=postgres",
                                                "--wal-method=none",
                                                "--checkpoint=fast",
                                                "--no-sync"))
                                .toList());
        backup.environment().put("PGPASSWORD", primary.config().superuser().password().get());
        assertThat(backup.directory(base.toFile()).inheritIO().start().waitFor()).isZero();
        removeWal();
        standby.reopen();
        ActionResult result =
                standby.run(
                        new PostgresAction.StartStandby(
                                Optional.of(primary.upstream()), Duration.ofSeconds(1), "start"));
        assertThat(result).isInstanceOf(ActionResult.StillStarting.class);

        assertFailure(standby, Cause.WAL_REMOVED, "has already been removed");
        assertThat(standby.observe().state()).isEqualTo(MemberState.STARTING);
    }

    @Test
    void removedWalIsNoFailureWhileADelayedStandbyReadsTheArchive() throws Exception {
        Path archive = Files.createDirectory(primary.home.resolve("archive"));
        Files.setOwner(archive, Files.getOwner(primary.home));
        primary.parameters.put("archive_mode", "on");
        primary.parameters.put("archive_command", "cp %p " + archive + "/%f");
        primary.reopen();
        primary.mustRun(new PostgresAction.Restart(Standbys.LIMIT));
        Standbys.cloneFrom(primary, standby);
        Standbys.stop(standby, StopMode.FAST);
        primary.sql("INSERT INTO t VALUES (1)");
        // Replay waits at that commit. This is more WAL than recovery reads ahead.
        primary.sql(
                "SELECT count(pg_logical_emit_message(false, 'x', repeat('x', 10000))) FROM generate_series(1, 500)");
        removeWal();
        standby.recoveryConf =
                Map.of(
                        "restore_command",
                        "cp " + archive + "/%f %p",
                        "recovery_min_apply_delay",
                        "1h");
        standby.reopen();
        Standbys.start(standby, Optional.of(primary));

        eventually()
                .failFast(() -> observeAndDiagnose(standby).replication().isPresent())
                .until(() -> probes() >= 2);
        assertThat(observeAndDiagnose(standby).replication()).isEmpty();
        assertThat(observeAndDiagnose(standby).replayDelayed()).isTrue();
    }

    @Test
    void aFormerPrimaryThatWasNotRewoundHasDiverged() throws Exception {
        Standbys.cloneFrom(primary, standby);
        Standbys.awaitReceived(primary, standby);
        standby.mustRun(new PostgresAction.Promote(0));
        primary.sql("INSERT INTO t VALUES (1)");
        Standbys.stop(primary, StopMode.IMMEDIATE);
        Standbys.start(primary, Optional.of(standby));

        assertFailure(primary, Cause.DIVERGED, "forked from timeline 1");

        // Without a status query, the position comes from the WAL files.
        Diagnoses.reopenWith(primary, "superuser", new Credentials(Map.of("username", "nobody")));
        assertFailure(primary, Cause.DIVERGED, "forked from timeline 1");
    }

    @Test
    void aStandbyAheadOfThePrimarysTimelineHasDiverged() throws Exception {
        Standbys.cloneFrom(primary, standby);
        standby.mustRun(new PostgresAction.Promote(0));
        Standbys.stop(standby, StopMode.FAST);
        Standbys.start(standby, Optional.of(primary));

        assertFailure(standby, Cause.DIVERGED, "timeline 2 is not in this server's history");
    }

    @Test
    void rejectedLoginsAndRefusedConnections() throws Exception {
        Standbys.cloneFrom(primary, standby);
        Standbys.stop(standby, StopMode.FAST);
        Credentials wrong = new Credentials(Map.of("username", "replicator", "password", "hush"));
        Diagnoses.reopenWith(standby, "replication", wrong);
        Standbys.start(standby, Optional.of(primary));
        assertThat(
                        assertFailure(
                                        standby,
                                        Cause.AUTHENTICATION,
                                        "password authentication failed")
                                .error())
                .doesNotContain("hush");

        primary.sql("ALTER ROLE replicator PASSWORD 'hush'");
        awaitEmpty(standby, ServerDiagnostics::replication);

        Standbys.stop(primary, StopMode.IMMEDIATE);
        assertFailure(standby, Cause.CONNECTION, "127.0.0.1:" + primary.port);

        Files.writeString(primary.data().resolve("pg_hba.conf"), "host all all all scram-sha-256");
        primary.mustRun(new PostgresAction.StartPrimary(Standbys.LIMIT));
        standby.reopen();
        assertFailure(standby, Cause.AUTHENTICATION, "no pg_hba.conf entry");
    }

    @Test
    void aMissingSlotAndNoFreeWalSender() throws Exception {
        Standbys.cloneFrom(primary, standby);
        Standbys.stop(standby, StopMode.FAST);
        standby.useSlots = true;
        standby.reopen();
        primary.sql("INSERT INTO t VALUES (1)");
        Standbys.start(standby, Optional.of(primary));
        assertFailure(standby, Cause.OTHER, "replication slot \"b\" does not exist");

        primary.parameters.put("max_wal_senders", "0");
        primary.reopen();
        primary.mustRun(new PostgresAction.Restart(Standbys.LIMIT));
        standby.reopen();
        assertFailure(standby, Cause.OTHER, "max_wal_senders");
    }

    @Test
    void anInvalidatedSlot() throws Exception {
        Standbys.cloneFrom(primary, standby);
        Standbys.stop(standby, StopMode.FAST);
        // Version 12 cannot invalidate a slot. One that reserves no WAL has the same effect.
        boolean limited = Standbys.status(primary).serverVersion() >= 130000;
        primary.sql("SELECT pg_create_physical_replication_slot('b', " + limited + ")");
        if (limited) {
            primary.sql("ALTER SYSTEM SET max_slot_wal_keep_size = '1MB'");
            primary.sql("SELECT pg_reload_conf()");
        }
        removeWal();
        standby.useSlots = true;
        standby.reopen();
        Standbys.start(standby, Optional.of(primary));

        assertFailure(standby, Cause.WAL_REMOVED, "has already been removed");
    }

    @Test
    void anUpstreamThatNeverResponds() throws Exception {
        Standbys.cloneFrom(primary, standby);
        Standbys.stop(standby, StopMode.FAST);
        try (ServerSocket hung = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            String address = "127.0.0.1:" + hung.getLocalPort();
            Upstream upstream = new Upstream("a", "postgres://" + address + "/postgres");
            standby.mustRun(
                    new PostgresAction.StartStandby(
                            Optional.of(upstream), Standbys.LIMIT, "start"));

            assertFailure(standby, Cause.CONNECTION, address);
        }
    }

    @Test
    void theCauseDoesNotDependOnTheLanguageOfTheMessages() throws Exception {
        String german = "de_DE.UTF-8";
        Process localedef =
                new ProcessBuilder("localedef", "-i", "de_DE", "-f", "UTF-8", base + "/" + german)
                        .inheritIO()
                        .start();
        assertThat(localedef.waitFor()).as("localedef, from the package locales").isZero();
        Standbys.cloneFrom(primary, standby);
        Standbys.stop(standby, StopMode.FAST);
        removeWal();
        primary.prefix = new ArrayList<>(Node.PREFIX);
        primary.prefix.addAll(List.of("env", "LOCPATH=" + base, "LANG=" + german, "LANGUAGE=de"));
        primary.parameters.put("lc_messages", german);
        primary.reopen();
        primary.mustRun(new PostgresAction.Restart(Standbys.LIMIT));
        Standbys.start(standby, Optional.of(primary));

        // Builds of PostgreSQL without translations still send English.
        assertThat(primary.sql("SHOW lc_messages")).isEqualTo(german);
        assertFailure(standby, Cause.WAL_REMOVED, "0000000100000000");
    }

    @Test
    void aBusySynchronousStandbyCausesNoLongWait() throws Exception {
        Standbys.cloneFrom(primary, standby);
        primary.sql("ALTER SYSTEM SET synchronous_standby_names = 'b'");
        primary.sql("SELECT pg_reload_conf()");
        FutureTask<String> load =
                new FutureTask<>(
                        () ->
                                primary.sql(
                                        "DO $$ BEGIN LOOP INSERT INTO t VALUES (1); COMMIT; END LOOP; END $$"));
        new Thread(load).start();

        List<WaitingCommits> seen = new ArrayList<>();
        eventually()
                .pollInterval(Duration.ofMillis(300))
                .until(
                        () -> {
                            observeAndDiagnose(primary).waitingCommits().ifPresent(seen::add);
                            return seen.size() >= 10;
                        });
        assertThat(seen).filteredOn(commits -> commits.longest().isZero()).hasSizeGreaterThan(5);
    }

    @Test
    void theProbeAcknowledgesNoCommit() throws Exception {
        Standbys.cloneFrom(primary, standby);
        Standbys.stop(standby, StopMode.FAST);
        standby.useSlots = true;
        standby.reopen();
        Standbys.start(standby, Optional.of(primary));
        primary.sql("ALTER SYSTEM SET synchronous_standby_names = '*'");
        primary.mustRun(new PostgresAction.Restart(Standbys.LIMIT));

        try (WaitingCommit commit = new WaitingCommit(primary)) {
            assertFailure(standby, Cause.OTHER, "does not exist");
            assertThat(commit.isDone()).isFalse();
            assertThat(observeAndDiagnose(primary).waitingCommits()).isPresent();
        }
    }

    @Test
    void aHealthyStandbyDoesNotConnectToItsUpstream() throws Exception {
        Standbys.cloneFrom(primary, standby);
        eventually().until(() -> Standbys.status(standby).streaming());
        eventually()
                .during(Duration.ofSeconds(3))
                .until(() -> observeAndDiagnose(standby).replication().isEmpty());
        assertThat(probes()).isZero();
    }

    private ReplicationFailure assertFailure(Node node, Cause cause, String text) {
        ReplicationFailure failure = awaitPresent(node, ServerDiagnostics::replication);
        assertThat(failure.error()).contains(text).doesNotContain("\n");
        assertThat(failure.cause()).isEqualTo(cause);
        return failure;
    }

    private long probes() throws Exception {
        return Files.readAllLines(primary.home.resolve("server.log")).stream()
                .filter(line -> line.contains("replication connection authorized"))
                .filter(line -> line.contains("replication check"))
                .count();
    }

    private void removeWal() throws SQLException {
        primary.sql("SELECT pg_switch_wal()");
        primary.sql("INSERT INTO t VALUES (1)");
        String needed = primary.sql("SELECT pg_walfile_name(pg_current_wal_lsn())");
        eventually()
                .until(
                        () -> {
                            primary.sql("INSERT INTO t VALUES (1)");
                            primary.sql("SELECT pg_switch_wal()");
                            primary.sql("CHECKPOINT");
                            return primary.sql(
                                                    "SELECT min(name) FROM pg_ls_waldir() WHERE length(name) = 24")
                                            .compareTo(needed)
                                    > 0;
                        });
    }
}
