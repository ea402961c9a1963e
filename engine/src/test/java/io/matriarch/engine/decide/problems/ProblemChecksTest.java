package io.matriarch.engine.decide.problems;

import static io.matriarch.engine.decide.problems.Incident.END;
import static io.matriarch.engine.decide.problems.Incident.onPrimary;
import static io.matriarch.engine.decide.problems.Incident.onReplica;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.rules.Crashes;
import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.decide.state.ActionMemory.Failing;
import io.matriarch.engine.decide.state.ConfirmedWal;
import io.matriarch.engine.decide.state.GraceMemory;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.RewindMemory;
import io.matriarch.engine.model.HealthProbe;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.ProblemCode;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.SampleTerms;
import io.matriarch.engine.model.ServerState;
import io.matriarch.engine.model.SlotStatus;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.port.ArchiveGap;
import io.matriarch.engine.port.BackupState.Flaws;
import io.matriarch.engine.port.BackupState.Listing;
import io.matriarch.engine.port.BackupState.Phase;
import io.matriarch.engine.port.DcsDiagnosis;
import io.matriarch.engine.port.DcsDiagnosis.State;
import io.matriarch.engine.port.Fault;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.ServerDiagnostics.ReplicationFailure.Cause;
import io.matriarch.engine.port.ServerDiagnostics.ShutdownBlocker.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Each row stages an incident, and names the problems, the evidence and the remedy. */
class ProblemChecksTest {

    private static final Memory FAILED_REWIND =
            Memory.START
                    .withRewind(new RewindMemory(RewindMemory.Divergence.REWIND_FAILED, "b@2", 0))
                    .withActions(
                            it ->
                                    it.withFailing(
                                            Optional.of(
                                                    new Failing(
                                                            "rewind", "Permission denied", 1))));

    private static final Duration A_WHILE = Duration.ofSeconds(30);
    private static final long MB = 1 << 20;

    /** The ways in which a remedy can refer to a member's YAML file. */
    private static final Pattern MEMBERS_FILE =
            Pattern.compile(
                    "member's (\\w+ )?file|(the|YAML|configuration) file of|correct the file|postgresql\\.authentication");

    /**
     * @param expected all problems, as severity and code
     * @param evidence a part of the first problem's evidence
     * @param advice a part of its remedy and command
     */
    private record Row(Incident incident, String expected, String evidence, String advice) {
        @Override
        public String toString() {
            return expected + ": " + evidence;
        }
    }

    private static Incident withBackups(Listing listing) {
        return onPrimary().backups(BackupChecksTest.state(listing, 48, 0, 0));
    }

    static Stream<Row> leadership() {
        return Stream.of(
                new Row(
                        onReplica().unregisteredServer("d", ServerState.PRIMARY),
                        "critical multiple_primaries",
                        "b and d are out of recovery",
                        "stop PostgreSQL immediately"),
                new Row(
                        onReplica()
                                .where(s -> s.silentPeer("b").disconnected().configured("ttl", 30)),
                        "critical no_primary, warning member_unreachable",
                        "b still holds the leader lease",
                        "a or c takes over in a moment"),
                new Row(
                        onReplica().where(s -> s.silentPeer("b")).leaderServer(ServerState.PRIMARY),
                        "critical member_unreachable",
                        "its PostgreSQL still accepts writes",
                        "restapi.connect_address"),
                new Row(
                        onReplica().where(s -> s.silentPeer("b").optime(END + 70 * MB / 10)),
                        "critical no_primary, warning member_unreachable",
                        "a is 7340032 bytes behind",
                        "matriarchctl failover demo --candidate NAME --dry-run"),
                new Row(
                        onReplica()
                                .where(
                                        s ->
                                                s.silentPeer("b")
                                                        .paused()
                                                        .knowing(SampleTerms.term(3, "b"))),
                        "critical no_primary, warning member_unreachable, warning maintenance_mode",
                        "b still holds",
                        "has not received: matriarchctl failover demo --candidate a"),
                new Row(
                        onReplica()
                                .where(
                                        s ->
                                                s.stoppedPeer("b")
                                                        .paused()
                                                        .knowing(SampleTerms.term(3, "b"))),
                        "critical no_primary, warning maintenance_mode",
                        "b holds the leader lease",
                        ": matriarchctl resume demo"),
                new Row(
                        onPrimary()
                                .where(
                                        s ->
                                                s.local(
                                                        Situations.stopped(
                                                                Role.PRIMARY,
                                                                false,
                                                                "in production")))
                                .startError("port in use"),
                        "critical no_primary, warning postgres_down",
                        "a holds the leader lease",
                        "primary_start_timeout (300 s)"),
                new Row(
                        onPrimary().where(s -> s.peer("b", true, 0, Map.of())),
                        "critical multiple_primaries",
                        "a and b are out of recovery",
                        "stop PostgreSQL immediately"),
                new Row(
                        onPrimary()
                                .where(
                                        s ->
                                                s.peer("b", false, END, Map.of("nofailover", true))
                                                        .peer(
                                                                "c",
                                                                false,
                                                                END,
                                                                Map.of("nofailover", true))),
                        "warning no_failover_candidate",
                        "b has the nofailover tag",
                        "repair or add a replica"),
                new Row(
                        onReplica().where(s -> s.knowing(SampleTerms.term(3, "b")).withoutKey("c")),
                        "warning member_down",
                        "no member key",
                        "start the daemon on c"),
                new Row(
                        onReplica()
                                .where(
                                        s ->
                                                s.knowing(SampleTerms.term(3, "b"))
                                                        .paused()
                                                        .silentPeer("b")
                                                        .withoutKey("b"))
                                .leaderServer(ServerState.PRIMARY),
                        "warning member_down, warning maintenance_mode",
                        "its PostgreSQL still accepts writes",
                        "start the daemon on b, and check that it can reach the DCS; if you cannot, stop its PostgreSQL"),
                new Row(
                        onReplica()
                                .where(s -> s.silentPeer("b").others("starting").withoutKey("c")),
                        "critical no_primary, warning postgres_down",
                        "\"starting\"",
                        "wait for its start"),
                new Row(
                        onReplica()
                                .where(
                                        s ->
                                                s.stoppedPeer("b")
                                                        .paused()
                                                        .configured(
                                                                "maintenance_run",
                                                                Map.of(
                                                                        "procedure",
                                                                        "major upgrade"))
                                                        .knowing(SampleTerms.term(3, "b"))),
                        "critical no_primary, warning maintenance_mode",
                        "b holds the leader lease",
                        "a major upgrade is unfinished"),
                new Row(
                        onPrimary()
                                .where(
                                        s ->
                                                s.paused()
                                                        .configured(
                                                                "maintenance_run",
                                                                Map.of(
                                                                        "procedure",
                                                                        "restore",
                                                                        "owner",
                                                                        "the daemons"))),
                        "warning maintenance_mode",
                        "",
                        "do not resume: a restore is running"),
                new Row(
                        onPrimary()
                                .where(
                                        s ->
                                                s.paused()
                                                        .configured(
                                                                "maintenance_run",
                                                                Map.of("procedure", "restore"))),
                        "warning maintenance_mode",
                        "",
                        "when the maintenance is over, resume"),
                new Row(
                        onPrimary()
                                .where(
                                        s ->
                                                s.configured(
                                                        "maintenance_run",
                                                        Map.of(
                                                                "procedure",
                                                                "major upgrade",
                                                                "owner",
                                                                "the daemons",
                                                                "error",
                                                                "no response from b",
                                                                "hint",
                                                                "run --skip b"))),
                        "warning procedure_blocked",
                        "no response from b",
                        "run --skip b"),
                new Row(
                        onPrimary()
                                .where(
                                        s ->
                                                s.configured(
                                                        "restore_test",
                                                        Map.of("error", "WAL is missing"))),
                        "warning restore_test_failed",
                        "WAL is missing",
                        "restore demo --test"),
                new Row(
                        onPrimary()
                                .where(
                                        s ->
                                                s.configured("restore_test_max_age", 60)
                                                        .configured(
                                                                "restore_test",
                                                                Map.of("last_success", 0))),
                        "warning restore_test_overdue",
                        "1970",
                        "restore demo --test"),
                new Row(
                        withBackups(BackupChecksTest.listing(Phase.UNKNOWN, 0, "no route to host")),
                        "warning backup_repository_unreadable",
                        "no route to host",
                        "restore.command on a"),
                new Row(
                        withBackups(BackupChecksTest.listing(Phase.RESTORABLE, 1, null, "B3")),
                        "warning backup_missing",
                        "still lists B3",
                        "pgbackrest --stanza=demo --type=full backup"),
                new Row(
                        withBackups(
                                BackupChecksTest.with(
                                        new Flaws(
                                                Optional.empty(), List.of("16390"), true, false))),
                        "warning backup_missing",
                        "lacks pg_tblspc/16390",
                        "take a backup"),
                new Row(
                        withBackups(
                                BackupChecksTest.with(
                                        new Flaws(Optional.empty(), List.of(), false, true))),
                        "warning backup_repository_full",
                        "less than 5%",
                        "lower keep_days"),
                new Row(
                        withBackups(BackupChecksTest.damaged()),
                        "warning backup_damaged",
                        "in base/5/16384; the last good backup, B5, can expire from 2026-03-14T00:00:00Z",
                        "keep the last good backup"),
                new Row(
                        withBackups(BackupChecksTest.listing(Phase.RESTORABLE, 49, null)),
                        "warning backup_too_old",
                        "backup B7 was finished at 2026-02-26T23:00:00Z",
                        "check the timer"),
                new Row(
                        onPrimary().where(Situations::paused),
                        "warning maintenance_mode",
                        "",
                        ": matriarchctl resume demo"));
    }

    static Stream<Row> dcs() {
        DcsDiagnosis noQuorum = new DcsDiagnosis(State.NO_QUORUM, "b:2222: refused", true);
        return Stream.of(
                new Row(
                        onPrimary()
                                .where(s -> s.storeSilentFor(A_WHILE))
                                .dcs("timed out", null, DcsDiagnosis.UNKNOWN),
                        "critical dcs_unreachable",
                        "timed out",
                        "start the DCS"),
                new Row(
                        onPrimary()
                                .where(s -> s.storeSilentFor(A_WHILE))
                                .dcs("timed out", "timed out", noQuorum),
                        "critical dcs_no_quorum",
                        "b:2222: refused",
                        "until a majority is running"),
                new Row(
                        onPrimary().dcs(null, "database space exceeded", DcsDiagnosis.UNKNOWN),
                        "critical dcs_refusing_writes",
                        "database space exceeded",
                        "such as a full database"),
                new Row(
                        onPrimary()
                                .dcs(null, null, new DcsDiagnosis(State.NO_SPARE_VOTER, "", true)),
                        "warning raft_no_spare_voter",
                        "fewer than three voters",
                        "witness"),
                new Row(
                        onPrimary().slowVoter(),
                        "warning raft_voter_slow",
                        "c:1 has a slow disk: 900 ms",
                        "faster disk"),
                new Row(
                        onPrimary()
                                .where(
                                        s ->
                                                s.inSite("east", "a", "b")
                                                        .inSite("west", "c")
                                                        .configured("synchronous_mode", true)
                                                        .published("a", 0, "b")
                                                        .awaiting(
                                                                StandbyNames.all(List.of("b")),
                                                                "b",
                                                                (int) Incident.END)
                                                        .enforced()),
                        "warning commits_in_one_site",
                        "acknowledged by b in the same site",
                        "synchronous_cross_site=prefer_remote"));
    }

    static Stream<Row> server() {
        return Stream.of(
                new Row(
                        onPrimary()
                                .where(
                                        s ->
                                                s.local(Situations.mute())
                                                        .hung(HealthProbe.WAL_DISK)
                                                        .peer("b", false, END - 5, Map.of())),
                        "critical primary_cannot_commit",
                        "a write to the WAL directory does not return",
                        ": matriarchctl failover demo --candidate c"),
                new Row(
                        onPrimary()
                                .where(
                                        s ->
                                                s.local(Situations.mute())
                                                        .hung(HealthProbe.WAL_DISK)
                                                        .peer("b", false, END / 2, Map.of())
                                                        .peer("c", false, END / 2, Map.of())),
                        "critical primary_cannot_commit, warning no_failover_candidate",
                        "WAL directory",
                        "no replica can take over; repair"),
                new Row(
                        onReplica().where(s -> s.hung(HealthProbe.DATA_DISK)),
                        "warning postgres_not_responding",
                        "data directory",
                        "check the storage of a"),
                new Row(
                        onReplica()
                                .where(
                                        s ->
                                                s.local(
                                                        Situations.stopped(
                                                                Role.REPLICA, true, "shut down")))
                                .startError("port in use"),
                        "warning postgres_down",
                        "port in use",
                        "repair the cause on a"),
                new Row(
                        onReplica()
                                .where(
                                        s ->
                                                s.local(
                                                        Situations.mute(
                                                                MemberState.STARTING,
                                                                Role.REPLICA))),
                        "warning postgres_down",
                        "starting",
                        "wait for the recovery"),
                new Row(
                        onPrimary()
                                .where(s -> s.local(Situations.mute()))
                                .loginError("password authentication failed"),
                        "critical authentication_failed",
                        "password authentication failed",
                        "postgresql.authentication.superuser"),
                new Row(
                        onPrimary().commitsWaitFor(8),
                        "critical commits_waiting",
                        "SyncRep: 3, for up to 8 s",
                        "remove synchronous_standby_names"),
                new Row(
                        onPrimary()
                                .where(
                                        s ->
                                                s.configured(
                                                        "synchronous_mode",
                                                        true,
                                                        "synchronous_mode_strict",
                                                        true)),
                        "critical commits_waiting",
                        "no standby is streaming",
                        ": matriarchctl edit-config demo -s synchronous_mode_strict=false"),
                new Row(
                        onPrimary()
                                .where(
                                        s ->
                                                s.configured("synchronous_mode", true)
                                                        .awaiting(
                                                                StandbyNames.all(List.of("b")),
                                                                "b",
                                                                1000)),
                        "warning commits_not_waiting",
                        "no commit was seen waiting",
                        "wait for the checkpoint"),
                new Row(
                        onPrimary()
                                .where(
                                        s ->
                                                s.configured("synchronous_mode", true)
                                                        .awaiting(
                                                                StandbyNames.all(List.of("b")),
                                                                "b",
                                                                1000))
                                .commitError("seen"),
                        "warning commits_not_waiting",
                        "the test commit has failed: seen",
                        "fix the cause of this error"),
                new Row(
                        onReplica()
                                .where(
                                        s ->
                                                s.local(
                                                        Situations.mute(
                                                                MemberState.STARTING,
                                                                Role.REPLICA)))
                                .queryError("seen"),
                        "warning postgres_down",
                        "seen",
                        "fix the cause of this error"),
                new Row(
                        onPrimary().shutdownWaitsFor(Kind.SCRIPT, "before_stop"),
                        "warning shutdown_blocked",
                        "before_stop",
                        "terminate it on a"),
                new Row(
                        onPrimary()
                                .where(
                                        s ->
                                                s.local(
                                                        Situations.mute(
                                                                MemberState.STOPPING,
                                                                Role.PRIMARY)))
                                .shutdownWaitsFor(Kind.ARCHIVER, "segment 7"),
                        "critical shutdown_blocked, critical no_primary",
                        "segment 7",
                        "repair archive_command"),
                new Row(
                        onPrimary().archiver("0001", 12),
                        "warning archiver_failing",
                        "\"0001\"; WAL files waiting: 12",
                        "repair archive_command"),
                new Row(
                        onPrimary().archiver("0001", "[28] No space left on device"),
                        "warning archiver_failing",
                        "No space left",
                        "lower keep_days"),
                new Row(
                        onPrimary().archiveLag(361, 60),
                        "warning archive_lagging",
                        "31 WAL files are waiting, the oldest for 6 minutes",
                        "check the bandwidth"),
                new Row(
                        onPrimary().archiveGap(ArchiveGap.Cause.LOST, "file 7"),
                        "warning archive_gap",
                        "file 7",
                        "take a new base backup"),
                new Row(
                        onPrimary().archiveGap(ArchiveGap.Cause.NOT_ARCHIVED, "file 7"),
                        "warning archive_gap",
                        "file 7",
                        "repair archive_command on a"),
                new Row(
                        onPrimary().archiveGap(ArchiveGap.Cause.CONFLICT, "file 7"),
                        "warning archive_gap",
                        "file 7",
                        "switch over"),
                new Row(
                        onPrimary().archiveGap(ArchiveGap.Cause.UNREADABLE, "file 7"),
                        "warning archive_gap",
                        "file 7",
                        "restore_command works on a"),
                new Row(
                        onPrimary()
                                .where(
                                        it ->
                                                it.local(
                                                        Situations.mute(
                                                                MemberState.SUSPENDED,
                                                                Role.PRIMARY))),
                        "critical primary_suspended, critical no_primary",
                        "could not renew the leader lease in time",
                        "restore the access of a to the DCS"),
                new Row(
                        onPrimary().unprotected("not executable"),
                        "warning guardian_not_protecting",
                        "not executable",
                        "repair the guardian on a"),
                new Row(
                        onPrimary().disk(100, 9),
                        "warning disk_nearly_full",
                        "\"/data\" has 9.0 GB of 100.0 GB free",
                        "never delete files in pg_wal"),
                new Row(onPrimary().disk(100, 2), "critical disk_nearly_full", "2.0 GB", "enlarge"),
                new Row(
                        onPrimary()
                                .where(s -> s.configured("maximum_lag_on_slot", "100MB"))
                                .slot("etl", 200 * MB),
                        "warning slot_retains_wal",
                        "etl retains 200 MB",
                        ": matriarchctl query demo --member a --superuser --command \"SELECT pg_drop_replication_slot('etl')\""),
                new Row(
                        onPrimary()
                                .where(s -> s.configured("maximum_lag_on_slot", "100MB"))
                                .slot("c", 200 * MB),
                        "warning slot_retains_wal",
                        "c retains",
                        "get the member that uses slot c streaming again"),
                new Row(
                        onReplica().discarded(Duration.ofHours(23)),
                        "warning commits_discarded",
                        "tables: shop.public.orders",
                        "is kept in /kept/pg_wal"),
                new Row(
                        onReplica().pendingRestart("max_connections", "100", "200"),
                        "warning restart_pending",
                        "max_connections: 100 -> 200",
                        ": matriarchctl restart demo --rolling --pending"));
    }

    static Stream<Row> replication() {
        Set<String> cdc = Set.of("cdc");
        return Stream.of(
                new Row(
                        onPrimary().logical(SlotStatus.NONE).onTimeline(8),
                        "critical logical_slot_lost",
                        "no usable copy",
                        "resynchronize its consumer"),
                new Row(
                        onPrimary()
                                .logical(new SlotStatus(cdc, cdc, List.of("gone"), Map.of(), true)),
                        "warning consumers_stalled",
                        "inactive or far behind: gone",
                        "get the standby streaming"),
                new Row(
                        onPrimary()
                                .consumersSlot()
                                .where(s -> s.configured("synchronous_mode", true)),
                        "warning logical_slot_not_ready",
                        "only failover slots",
                        "turns the option on"),
                new Row(
                        onPrimary()
                                .consumersSlot()
                                .where(s -> s.streaming("c", Incident.END))
                                .runsPatroni("c"),
                        "warning logical_slot_not_ready",
                        "Patroni copies and keeps only",
                        "add each logical slot"),
                new Row(
                        onReplica()
                                .runsPatroni("b")
                                .where(
                                        s ->
                                                s.configured(
                                                        "postgresql",
                                                        Map.of(
                                                                "parameters",
                                                                Map.of("wal_level", "logical")))),
                        "warning logical_slot_not_ready",
                        "Patroni copies and keeps only",
                        "add each logical slot"),
                new Row(
                        onReplica().logical(SlotStatus.NONE),
                        "warning logical_slot_not_ready",
                        "would miss changes",
                        "let the consumer advance"),
                new Row(
                        onReplica().replication(Cause.WAL_REMOVED, "already been removed"),
                        "warning wal_gone",
                        "already been removed",
                        ": matriarchctl reinit demo a"),
                new Row(
                        onReplica()
                                .where(Situations::withoutRewind)
                                .replication(Cause.DIVERGED, "forked off"),
                        "warning diverged",
                        "forked off",
                        "set postgresql.use_pg_rewind to true"),
                new Row(
                        onReplica()
                                .where(it -> it.remembering(FAILED_REWIND))
                                .replication(Cause.DIVERGED, "forked off"),
                        "warning diverged",
                        "Permission denied",
                        "the rewind is repeated"),
                new Row(
                        onReplica().replication(Cause.AUTHENTICATION, "no pg_hba.conf entry"),
                        "warning authentication_failed",
                        "no pg_hba.conf entry",
                        "postgresql.authentication.replication"),
                new Row(
                        onReplica()
                                .where(
                                        it ->
                                                it.disconnected()
                                                        .remembering(
                                                                Memory.START.withGrace(
                                                                        new GraceMemory(
                                                                                false,
                                                                                OptionalLong
                                                                                        .empty(),
                                                                                OptionalLong
                                                                                        .empty(),
                                                                                OptionalLong
                                                                                        .empty(),
                                                                                new ConfirmedWal(
                                                                                        new Lsn(
                                                                                                5000),
                                                                                        0,
                                                                                        true),
                                                                                Optional
                                                                                        .empty())))),
                        "warning duplicate_standby, warning not_streaming",
                        "flush WAL up to 0/1388",
                        "pg_stat_replication"),
                new Row(
                        onReplica().replication(Cause.WAL_RECEIVER, "FATAL: undefined symbol"),
                        "warning not_streaming",
                        "FATAL: undefined symbol",
                        "repair the cause"),
                new Row(
                        onReplica()
                                .where(Situations::disconnected)
                                .fault(Fault.Kind.REPLACED_PROGRAMS),
                        "warning not_streaming, warning postgres_updated",
                        "",
                        ": matriarchctl restart demo a"),
                new Row(
                        onReplica().replication(Cause.CONNECTION, "timed out"),
                        "warning not_streaming",
                        "timed out",
                        "postgresql.connect_address"),
                new Row(
                        onReplica().where(Situations::disconnected),
                        "warning not_streaming",
                        "",
                        "PostgreSQL's log on a"),
                new Row(
                        onPrimary().where(s -> s.publishing("c", Role.REPLICA, 1)),
                        "warning not_streaming",
                        "",
                        "read PostgreSQL's log on c"),
                new Row(
                        onReplica().replayBehind(37 * MB, true),
                        "warning replay_paused",
                        "37.0 MB of WAL is received but not replayed",
                        "--command \"SELECT pg_wal_replay_resume()\""),
                new Row(
                        onReplica().replayBehind(65 * MB, false),
                        "warning replica_lagging",
                        "65.0 MB",
                        "a query on a that blocks replay"),
                new Row(
                        onReplica().where(s -> s.optime(END + 65 * MB)),
                        "warning replica_lagging",
                        "65.0 MB is not received",
                        "check the network"));
    }

    static Stream<Row> faults() {
        return Stream.of(
                fault(Fault.Kind.READ_ONLY_SERVER, "critical primary_read_only", "reload demo a"),
                fault(
                        Fault.Kind.READ_ONLY_DATABASES,
                        "critical primary_read_only",
                        "--command 'FIX \"$x\"'"),
                fault(
                        Fault.Kind.OVERRIDDEN_ARCHIVING,
                        "warning archiving_overridden",
                        "--command 'FIX \"$x\"' && matriarchctl reload demo a"),
                fault(
                        Fault.Kind.NO_FREE_CONNECTION,
                        "critical connections_exhausted",
                        "max_connections"),
                fault(
                        Fault.Kind.LOCK_OF_SESSION,
                        "warning sessions_blocked",
                        "rolls its transaction back"),
                fault(
                        Fault.Kind.LOCK_OF_PREPARED_TRANSACTION,
                        "warning sessions_blocked",
                        "COMMIT PREPARED"),
                fault(Fault.Kind.REPLAY_CONFLICT, "warning replay_blocked", "FIX"),
                fault(
                        Fault.Kind.STALLED_RESTORE_COMMAND,
                        "warning archive_not_responding",
                        "repair the backup repository"),
                fault(
                        Fault.Kind.PROMOTION_AWAITS_ARCHIVE,
                        "critical archive_not_responding",
                        "create the file \"FIX"),
                fault(Fault.Kind.OLD_TRANSACTION_IDS, "critical wraparound_near", "VACUUM"),
                fault(Fault.Kind.EXPIRED_PASSWORD, "warning password_expired", "FIX"),
                fault(
                        Fault.Kind.EXPIRING_CERTIFICATE,
                        "warning certificate_expiring",
                        "matriarchctl apply"),
                fault(
                        Fault.Kind.EXPIRED_CERTIFICATE,
                        "critical certificate_expired",
                        "matriarchctl apply"),
                fault(
                        Fault.Kind.UNUSABLE_CERTIFICATE,
                        "warning certificate_unusable",
                        "its own key"),
                fault(Fault.Kind.REWIND_OBSTACLE, "warning rewind_would_fail", "in parentheses"),
                fault(Fault.Kind.BROKEN_LOGIN, "critical logins_failing", "RemoveIPC"),
                fault(Fault.Kind.REJECTED_LOGIN, "warning member_login_rejected", "pg_hba"),
                defect(onReplica(), true, "warning locale_missing", "install that locale"),
                defect(onPrimary(), true, "critical locale_missing", "restart"),
                defect(onPrimary(), false, "warning file_missing", "its package"),
                defect(onReplica(), false, "warning collation_version_differs", "REINDEX"),
                fault(Fault.Kind.MISSING_SLOT, "warning slot_missing", "edit-config"),
                fault(Fault.Kind.LOST_SLOT, "warning slot_invalidated", "resynchronize"),
                fault(
                        Fault.Kind.SERVER_FILE,
                        "warning postgres_config_invalid",
                        "before any restart"),
                fault(Fault.Kind.DYNAMIC_CONFIG, "warning member_config_invalid", "edit-config"),
                fault(Fault.Kind.MEMBER_FILE, "warning member_config_invalid", "reload demo a"),
                fault(Fault.Kind.BLOCKED_LOG_WRITE, "critical log_blocked", "systemd-journald"),
                fault(Fault.Kind.STALLED_LOG, "warning log_blocked", "systemd-journald"),
                fault(Fault.Kind.BLOCKED_LOGIN, "critical logins_blocked", "LDAP"),
                fault(Fault.Kind.HANGING_COMMAND, "critical command_hanging", "timeout"),
                fault(Fault.Kind.HANGING_PRE_PROMOTE, "critical command_hanging", "election"),
                fault(Fault.Kind.HANGING_RECOVERY_END, "critical command_hanging", "do not kill"),
                fault(Fault.Kind.DNS_WITH_LAST_ADDRESSES, "warning dns_failing", "do not restart"),
                fault(Fault.Kind.DNS_WITHOUT_ADDRESS, "warning dns_failing", "/etc/hosts"),
                fault(
                        Fault.Kind.REPLACED_PROGRAMS,
                        "warning postgres_updated",
                        ": matriarchctl restart demo --rolling"),
                fault(Fault.Kind.UNUSABLE_PROGRAMS, "warning postgres_updated", "do not restart"),
                fault(Fault.Kind.FAILING_DUTY, "warning duty_failing", "tries again"),
                fault(Fault.Kind.DUPLICATE_DAEMON, "warning duplicate_member", "systemctl disable"),
                fault(Fault.Kind.MISSING_VIRTUAL_IP, "critical virtual_ip_missing", "apply"),
                fault(Fault.Kind.MISPLACED_VIRTUAL_IP, "critical virtual_ip_misplaced", "restart"),
                fault(
                        Fault.Kind.STOPPED_VIRTUAL_IP_SERVICE,
                        "warning virtual_ip_service_down",
                        "apply"),
                fault(Fault.Kind.SOME_POOLERS, "warning pooler_failing", "pgbouncer.ini"),
                fault(Fault.Kind.ALL_POOLERS, "critical pooler_failing", "pgbouncer.ini"));
    }

    private static Row defect(Incident member, boolean logins, String expected, String remedy) {
        return new Row(
                member.defect(expected.split(" ")[1], logins),
                expected,
                "app needs it (its error)",
                remedy);
    }

    private static Row fault(Fault.Kind kind, String expected, String advice) {
        return new Row(onPrimary().fault(kind), expected, "seen", advice);
    }

    @Test
    void removedMembersCoversOnlyTheListedData() {
        Incident incident =
                onReplica().where(s -> s.knowing(SampleTerms.term(3, "b")).withoutKey("c"));
        incident.where(s -> s.configured("removed_members", List.of("c/earlier")));
        assertThat(incident.after(A_WHILE).get(0).remedy())
                .endsWith("-s 'removed_members=[c/id-c]'");
        incident.where(s -> s.configured("removed_members", List.of("c/id-c")));
        assertThat(incident.after(A_WHILE)).isEmpty();
    }

    @ParameterizedTest
    @MethodSource({"leadership", "dcs", "server", "replication", "faults"})
    void anIncidentGivesItsProblemsWithEvidenceAndRemedy(Row row) {
        List<Problem> problems = row.incident().after(A_WHILE);
        assertThat(problems)
                .extracting(problem -> problem.severity().key() + " " + problem.code())
                .containsExactly(row.expected().split(", "));
        assertThat(problems.get(0).evidence()).contains(row.evidence());
        assertThat(problems.get(0).advice()).contains(row.advice());
    }

    @ParameterizedTest
    @MethodSource({"leadership", "dcs", "server", "replication", "faults"})
    void aRemedyWorksOnAGeneratedCluster(Row row) {
        for (Problem problem : row.incident().after(A_WHILE)) {
            String advice = problem.advice();
            if (MEMBERS_FILE.matcher(advice).find()) {
                assertThat(advice).contains("cluster.yml");
            }
            if (advice.contains("matriarchctl query")) {
                assertThat(advice).contains("--superuser");
            }
        }
    }

    static Stream<Named<Incident>> routine() {
        return Stream.of(
                Named.of("a healthy primary", onPrimary()),
                Named.of("a healthy replica", onReplica()),
                Named.of("short waits for a synchronous standby", onPrimary().commitsWaitFor(1)),
                Named.of("a little lag", onReplica().replayBehind(60 * MB, false)),
                Named.of(
                        "a delayed replica",
                        onReplica().delayedReplica().replayBehind(500 * MB, false)),
                Named.of("a large disk with 5% free", onPrimary().disk(10_000, 500)),
                Named.of(
                        "a standby that only uses the archive",
                        onReplica().where(Situations::archiving)),
                Named.of(
                        "a base backup",
                        onReplica()
                                .where(
                                        s ->
                                                s.local(Situations.empty())
                                                        .doing(
                                                                new PostgresAction
                                                                        .CloneFromBackup(),
                                                                Optional.empty()))),
                Named.of(
                        "commits that were discarded yesterday",
                        onReplica().discarded(Duration.ofHours(25))),
                Named.of(
                        "the leader of a standby cluster",
                        onPrimary()
                                .where(
                                        s ->
                                                s.following()
                                                        .local(Situations.standbyLeader())
                                                        .optime(1000))));
    }

    @ParameterizedTest
    @MethodSource
    void routine(Incident incident) {
        assertThat(incident.after(A_WHILE)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "UNKNOWN, 'the leader b does not respond, so writes may fail'",
        "DOWN, 'the cluster has no primary, so writes fail'"
    })
    void aTimeoutDoesNotShowThatWritesFail(ServerState server, String summary) {
        List<Problem> problems =
                onReplica().where(s -> s.silentPeer("b")).leaderServer(server).after(A_WHILE);

        assertThat(problems.get(0).summary()).isEqualTo(summary);
    }

    @Test
    void aLeaderThatKeepsItsLeaseIsCriticalIfNoMemberReachesIt() {
        Incident incident = onReplica().where(s -> s.silentPeer("b").disconnected());
        Duration twoLeases = Duration.ofSeconds(65);
        assertThat(incident.after(twoLeases))
                .extracting(Problem::code)
                .doesNotContain("no_primary");

        Problem unreachable =
                new Problem(
                        "member_unreachable",
                        Problem.Severity.WARNING,
                        Optional.of("b"),
                        Instant.EPOCH,
                        "",
                        "",
                        "",
                        Optional.empty());
        Problem first = incident.reportedBy("c", unreachable).after(twoLeases).get(0);

        assertThat(first.severity()).isEqualTo(Problem.Severity.CRITICAL);
        assertThat(first.evidence())
                .startsWith("b renews the leader lease, but no member can connect");
        assertThat(incident.where(s -> s.streaming("c", END)).after(twoLeases))
                .extracting(Problem::code)
                .doesNotContain("no_primary");
    }

    @Test
    void aRenamedLeaderIsNoSecondPrimary() {
        Incident incident =
                onReplica()
                        .where(
                                s ->
                                        s.knowing(SampleTerms.term(3, "b"))
                                                .withoutKey("c")
                                                .key("b", "c", "id-b", Optional.empty()))
                        .unregisteredServer("c", ServerState.PRIMARY);

        assertThat(incident.after(A_WHILE))
                .extracting(Problem::code)
                .contains("member_down")
                .doesNotContain("multiple_primaries");
    }

    @Test
    void aRenamedPrimaryDoesNotCountItselfTwice() {
        Incident incident =
                onPrimary()
                        .where(
                                s ->
                                        s.ledBy("b")
                                                .key("b", "a", "id-b", Optional.empty())
                                                .silentPeer("b"))
                        .unregisteredServer("b", ServerState.PRIMARY)
                        .leaderServer(ServerState.PRIMARY);

        assertThat(incident.after(A_WHILE))
                .extracting(Problem::code)
                .doesNotContain("multiple_primaries");
    }

    @Test
    void blockedReplayReplacesTheAdviceForAStandbyThatDoesNotStream() {
        Incident standby = onReplica().where(Situations::disconnected);
        assertThat(standby.after(Duration.ofMinutes(1)))
                .extracting(Problem::code)
                .contains("not_streaming");
        assertThat(standby.fault(Fault.Kind.REPLAY_CONFLICT).after(Duration.ofMinutes(1)))
                .extracting(Problem::code)
                .contains("replay_blocked")
                .doesNotContain("not_streaming");
    }

    @Test
    void aPrimaryThatHasCrashedInMaintenanceModeMustBeStartedBeforeResuming() {
        LocalState crashed = Crashes.crashed(1).now().local();

        assertThat(new Incident(Situations.member().local(crashed).paused()).after(A_WHILE))
                .filteredOn(problem -> problem.code().equals("postgres_down"))
                .singleElement()
                .extracting(Problem::remedy)
                .asString()
                .startsWith("start PostgreSQL on a before you resume");
    }

    @Test
    void eachCodeHasARowAndAnEntryInTheManual() throws IOException {
        List<String> codes = Arrays.stream(ProblemCode.values()).map(ProblemCode::key).toList();
        assertThat(
                        Stream.of(leadership(), dcs(), server(), replication(), faults())
                                .flatMap(rows -> rows)
                                .map(row -> row.expected().split("[ ,]")[1]))
                .containsAll(codes);
        assertThat(
                        Files.readAllLines(Path.of("../docs/troubleshooting.md")).stream()
                                .filter(line -> line.matches("\\| `[a-z_]+` \\|.*"))
                                .map(line -> line.split("`")[1]))
                .containsExactlyElementsOf(codes);
    }
}
