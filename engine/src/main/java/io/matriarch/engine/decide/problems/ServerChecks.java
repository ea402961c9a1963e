package io.matriarch.engine.decide.problems;

import static io.matriarch.engine.model.ProblemCode.ARCHIVER_FAILING;
import static io.matriarch.engine.model.ProblemCode.AUTHENTICATION_FAILED;
import static io.matriarch.engine.model.ProblemCode.COMMITS_NOT_WAITING;
import static io.matriarch.engine.model.ProblemCode.COMMITS_WAITING;
import static io.matriarch.engine.model.ProblemCode.DISK_NEARLY_FULL;
import static io.matriarch.engine.model.ProblemCode.GUARDIAN_NOT_PROTECTING;
import static io.matriarch.engine.model.ProblemCode.POSTGRES_DOWN;
import static io.matriarch.engine.model.ProblemCode.POSTGRES_NOT_RESPONDING;
import static io.matriarch.engine.model.ProblemCode.PRIMARY_CANNOT_COMMIT;
import static io.matriarch.engine.model.ProblemCode.RESTART_PENDING;
import static io.matriarch.engine.model.ProblemCode.SHUTDOWN_BLOCKED;
import static io.matriarch.engine.model.ProblemCode.SLOT_RETAINS_WAL;

import io.matriarch.engine.decide.rules.SyncCandidates;
import io.matriarch.engine.decide.state.RunningAction;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.HeldWal;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Settings.SynchronousMode;
import io.matriarch.engine.model.Sizes;
import io.matriarch.engine.model.SlotName;
import io.matriarch.engine.model.SlotSettings;
import io.matriarch.engine.port.Fault;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.ServerDiagnostics;
import io.matriarch.engine.port.ServerDiagnostics.ArchiverFailure;
import io.matriarch.engine.port.ServerDiagnostics.Disk;
import io.matriarch.engine.port.ServerDiagnostics.ShutdownBlocker;
import io.matriarch.engine.port.ServerDiagnostics.WaitingCommits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Problems of the local PostgreSQL, except those of replication. */
final class ServerChecks {
    /** These faults are the evidence of a problem of this class, and no problems of their own. */
    static final Set<Fault.Kind> EVIDENCE =
            Set.of(Fault.Kind.FAILING_QUERY, Fault.Kind.FAILING_COMMIT);

    private static final long GB = 1L << 30;
    private static final Pattern SLOT_NAME = Pattern.compile("[a-z0-9_]+");

    private final Situation s;
    private final ServerDiagnostics server;
    private final String name;

    ServerChecks(ProblemFacts facts) {
        this.s = facts.situation();
        this.server = facts.server();
        this.name = s.me().name();
    }

    List<Finding> check() {
        return Stream.of(
                        hang(),
                        down(),
                        commitsWaiting(),
                        commitsNotWaiting(),
                        fullDisk(),
                        retainedWal(),
                        pendingRestart(),
                        server.loginError().map(this::loginRejected),
                        server.shutdownBlocker().map(this::shutdownBlocked),
                        server.archiver().map(this::archiverFailing),
                        server.unprotected().map(this::unprotected))
                .flatMap(Optional::stream)
                .map(finding -> finding.about(name))
                .toList();
    }

    private Optional<Finding> hang() {
        if (s.health().isHung() && s.mayTakeWrites()) {
            return Optional.of(hungPrimary());
        }
        if (!s.health().isHung() && !s.health().slow()) {
            return Optional.empty();
        }
        Finding finding =
                s.health().isHung()
                        ? Finding.of(POSTGRES_NOT_RESPONDING, "PostgreSQL on " + name + " hangs")
                                .withEvidence(s.health().symptoms())
                        : Finding.of(
                                        POSTGRES_NOT_RESPONDING,
                                        "PostgreSQL on " + name + " hangs or is very slow")
                                .withEvidence(
                                        "a health probe takes more than half of"
                                                + " primary_health.timeout");
        return Optional.of(
                finding.criticalIf(s.mayTakeWrites())
                        .withRemedy(
                                "check the storage of %s, and look for PostgreSQL processes in the state D or T"
                                        .formatted(name)));
    }

    private Finding hungPrimary() {
        Finding finding =
                Finding.of(PRIMARY_CANNOT_COMMIT, "the primary " + name + " hangs")
                        .critical()
                        .withEvidence(s.health().symptoms());
        return new Failovers(s).withFailoverFromHang(finding);
    }

    private Optional<Finding> down() {
        boolean failing = s.memory().actions().failing().isPresent();
        if (s.running() || Problems.isBeingBuilt(s) && !failing) {
            return Optional.empty();
        }
        boolean alive = s.local().postmasterAlive();
        Finding finding =
                Finding.of(
                                POSTGRES_DOWN,
                                "PostgreSQL on %s %s"
                                        .formatted(
                                                name,
                                                alive
                                                        ? "does not accept connections"
                                                        : "is not running"))
                        .withEvidence(whyDown());
        if (server.startError().filter(error -> error.contains("FATAL: ")).isPresent()) {
            return Optional.of(
                    finding.withRemedy(
                            "fix the cause of this error on %s (a relative path is in the data directory), or undo the last change of a parameter; ALTER SYSTEM keeps its values in postgresql.auto.conf; the daemon keeps retrying"
                                    .formatted(name)));
        }
        if (alive && queryError().isPresent()) {
            return Optional.of(finding.withRemedy(fixError()));
        }
        if (s.paused() && !alive && !failing && s.local().systemId().isPresent()) {
            return Optional.of(
                    finding.withRemedy(
                            Problems.procedureRemedy(s)
                                    .orElse(
                                            "the daemon starts PostgreSQL when maintenance mode ends")));
        }
        return Optional.of(
                finding.withRemedy(
                        alive && s.local().state().isStarting()
                                ? "wait for the recovery to finish; PostgreSQL's log on %s shows its progress"
                                        .formatted(name)
                                : "repair the cause on %s, whose log has the details; the daemon keeps retrying"
                                        .formatted(name)));
    }

    private Optional<String> queryError() {
        return server.evidence(Fault.Kind.FAILING_QUERY)
                .or(() -> server.evidence(Fault.Kind.BROKEN_LOGIN));
    }

    private String fixError() {
        return "fix the cause of this error on %s; the daemon keeps trying".formatted(name);
    }

    private String whyDown() {
        return server.startError()
                .or(this::queryError)
                .or(() -> s.memory().actions().failing().map(f -> f.title() + ": " + f.reason()))
                .or(() -> Optional.of(s.local().problem()).filter(text -> !text.isEmpty()))
                .orElseGet(
                        () ->
                                s.local().systemId().isEmpty()
                                        ? "the data directory has no database"
                                        : "its state is \"" + s.local().state().text() + "\"");
    }

    private Finding loginRejected(String error) {
        return Finding.of(
                        AUTHENTICATION_FAILED,
                        "the daemon of " + name + " cannot log in to its PostgreSQL")
                .criticalIf(s.mayTakeWrites())
                .withEvidence(error)
                .withRemedy(
                        "correct postgresql.authentication.superuser in the file of %s, or its pg_hba rules, and then run \"%s\""
                                .formatted(name, Commands.reload(s)));
    }

    private Optional<Finding> commitsWaiting() {
        if (!s.primary()) {
            return Optional.empty();
        }
        boolean managed = s.settings().synchronousMode() != SynchronousMode.OFF;
        boolean withoutStandby =
                managed
                        && s.settings().synchronous().strict()
                        && s.view().isPresent()
                        && new SyncCandidates(s).fit().isEmpty();
        Optional<WaitingCommits> waiting =
                server.waitingCommits()
                        .filter(wait -> wait.longest().compareTo(COMMITS_WAITING.grace()) >= 0);
        if (waiting.isEmpty() && !withoutStandby) {
            return Optional.empty();
        }
        Finding finding =
                Finding.of(
                                COMMITS_WAITING,
                                "commits on " + name + " wait for a synchronous standby")
                        .critical()
                        .lastedFor(waiting.map(WaitingCommits::longest).orElse(Duration.ZERO))
                        .withEvidence(
                                waiting.map(ServerChecks::describe).orElse("")
                                        + (withoutStandby
                                                ? "synchronous_mode_strict is on, and no standby is streaming"
                                                : "synchronous_standby_names is '%s'"
                                                        .formatted(standbyNames())));
        if (withoutStandby) {
            Finding general =
                    finding.withRemedy(
                            "get a standby streaming, or turn strict mode off, after which new"
                                    + " commits exist only on the primary",
                            Commands.ctl(s, "edit-config", "-s", "synchronous_mode_strict=false"));
            return Optional.of(CrossSiteChecks.blockedByExclusion(s, finding).orElse(general));
        }
        return Optional.of(
                finding.withRemedy(
                        managed
                                ? "get the synchronous standby to receive and replay WAL again"
                                : "connect that standby, or remove synchronous_standby_names and use"
                                        + " synchronous_mode"));
    }

    private Optional<Finding> commitsNotWaiting() {
        if (!s.primary() || s.settings().synchronousMode() == SynchronousMode.OFF) {
            return Optional.empty();
        }
        if (s.local()
                .status()
                .map(PostgresStatus::synchronous)
                .filter(it -> it.hasNamedStandby() && !it.enforced())
                .isEmpty()) {
            return Optional.empty();
        }
        Optional<String> error = server.evidence(Fault.Kind.FAILING_COMMIT);
        return Optional.of(
                Finding.of(
                                COMMITS_NOT_WAITING,
                                "commits on "
                                        + name
                                        + " may not be waiting for a synchronous standby")
                        .withEvidence(
                                "synchronous_standby_names is '%s', but %s"
                                        .formatted(
                                                standbyNames(),
                                                error.map("the test commit has failed: "::concat)
                                                        .orElse(
                                                                "no commit was seen waiting; PostgreSQL does not turn the waiting on while its checkpointer is busy")))
                        .withRemedy(
                                error.isPresent()
                                        ? fixError()
                                        : "wait for the checkpoint to end; if none is running, check the checkpointer process, the disk and the log of "
                                                + name));
    }

    private static String describe(WaitingCommits waiting) {
        return "sessions in the wait event SyncRep: %d, for up to %d s; "
                .formatted(waiting.sessions(), waiting.longest().toSeconds());
    }

    private String standbyNames() {
        return s.local().status().orElseThrow().synchronous().names().text();
    }

    private Finding shutdownBlocked(ShutdownBlocker blocker) {
        String cause =
                switch (blocker.kind()) {
                    case REPLICATION_CLIENT -> "a replication client";
                    case ARCHIVER -> "the archiver";
                    case CHECKPOINT -> "a checkpoint";
                    case SCRIPT -> "a script";
                    case BACKEND -> "a backend";
                };
        String remedy =
                switch (blocker.kind()) {
                    case REPLICATION_CLIENT ->
                            "stop that client, or wait until the daemon terminates its connection";
                    case ARCHIVER ->
                            "repair archive_command or the archive, or wait until the daemon"
                                    + " terminates the archiver";
                    case CHECKPOINT -> "wait for the checkpoint, and check the disk of " + name;
                    case BACKEND -> "wait until the daemon terminates that process";
                    case SCRIPT -> "wait for the script, or terminate it on " + name;
                };
        return Finding.of(
                        SHUTDOWN_BLOCKED,
                        "the shutdown of PostgreSQL on %s waits for %s".formatted(name, cause))
                .criticalIf(s.named() && !s.primary())
                .lastedFor(
                        Duration.ofNanos(
                                s.now() - s.action().map(RunningAction::startedAt).orElse(s.now())))
                .withEvidence(blocker.detail())
                .withRemedy(remedy);
    }

    private Finding archiverFailing(ArchiverFailure failure) {
        String evidence =
                "could not archive \"%s\"%s; WAL files waiting: %d"
                        .formatted(
                                failure.file(),
                                failure.error().isEmpty() ? "" : ": " + failure.error(),
                                failure.waitingFiles());
        return Finding.of(ARCHIVER_FAILING, "WAL archiving fails on " + name)
                .withEvidence(evidence)
                .withRemedy(
                        "repair archive_command or the archive; PostgreSQL's log on %s has the command's whole output"
                                .formatted(name));
    }

    private Finding unprotected(String reason) {
        return Finding.of(
                        GUARDIAN_NOT_PROTECTING,
                        "the guardian would not stop the primary %s if its daemon died"
                                .formatted(name))
                .withEvidence(reason)
                .withRemedy(
                        "repair the guardian on %s; until then, a dead or frozen daemon can cause split-brain"
                                .formatted(name));
    }

    private Optional<Finding> fullDisk() {
        List<Disk> full = server.disks().stream().filter(disk -> isBelow(disk, 10, 50)).toList();
        if (full.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                Finding.of(DISK_NEARLY_FULL, "a disk of " + name + " is nearly full")
                        .criticalIf(full.stream().anyMatch(disk -> isBelow(disk, 3, 5)))
                        .withEvidence(
                                full.stream()
                                        .map(ServerChecks::describe)
                                        .collect(Collectors.joining("; ")))
                        .withRemedy(
                                "enlarge the file system or delete other files; never delete files"
                                        + " in pg_wal or in raft.data_dir"));
    }

    /** A small percentage of a large disk can still be plenty, so both limits must be reached. */
    private static boolean isBelow(Disk disk, int percent, int gigabytes) {
        return disk.availableBytes() < Math.min(disk.totalBytes() / 100 * percent, gigabytes * GB);
    }

    private static String describe(Disk disk) {
        return "\"%s\" has %s of %s free"
                .formatted(
                        disk.directory(),
                        Sizes.text(disk.availableBytes()),
                        Sizes.text(disk.totalBytes()));
    }

    private Optional<Finding> retainedWal() {
        Optional<PostgresStatus> status = s.local().status();
        if (status.isEmpty()) {
            return Optional.empty();
        }
        Map<String, Lsn> slots = new TreeMap<>(status.get().slots());
        if (!s.named() && !s.primary()) {
            // A slot that is also behind on the leader is the leader's to report.
            s.lastView()
                    .map(
                            view ->
                                    HeldWal.of(
                                            view.status().optime(),
                                            view.status().slots(),
                                            s.settings()))
                    .ifPresent(onLeader -> slots.keySet().removeAll(onLeader.slots().keySet()));
        }
        HeldWal held = HeldWal.of(status.get().lastPosition(), slots, s.settings());
        return held.slots().entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(
                        largest ->
                                withSlotRemedy(
                                        Finding.of(
                                                        SLOT_RETAINS_WAL,
                                                        "a replication slot on %s retains more WAL than maximum_lag_on_slot"
                                                                .formatted(name))
                                                .withEvidence(String.join("; ", held.sentences())),
                                        largest.getKey()));
    }

    private Finding withSlotRemedy(Finding finding, String slot) {
        Optional<ClusterView> view = s.lastView();
        boolean ofMember =
                view.stream()
                        .flatMap(
                                seen ->
                                        Stream.concat(
                                                seen.members().keySet().stream().map(SlotName::of),
                                                seen.status().retainSlots().stream()))
                        .anyMatch(slot::equals);
        if (ofMember || !SLOT_NAME.matcher(slot).matches()) {
            return finding.withRemedy(
                    "get the member that uses slot %s streaming again; the slot of a member that stays down is dropped after member_slots_ttl"
                            .formatted(slot));
        }
        String remedy =
                "reconnect the consumer of slot %s, or drop the slot, after which the consumer must be resynchronized"
                        .formatted(slot);
        return SlotSettings.of(s.settings().document()).permanent().containsKey(slot)
                ? finding.withRemedy(
                        remedy, Commands.ctl(s, "edit-config", "-s", "slots." + slot + "=null"))
                : finding.withRemedy(
                        remedy, Commands.sql(s, "SELECT pg_drop_replication_slot('" + slot + "')"));
    }

    private Optional<Finding> pendingRestart() {
        if (s.local().pendingRestart().isEmpty()) {
            return Optional.empty();
        }
        String changes =
                new TreeMap<>(s.local().pendingRestart())
                        .entrySet().stream()
                                .map(
                                        change ->
                                                "%s: %s -> %s"
                                                        .formatted(
                                                                change.getKey(),
                                                                change.getValue().oldValue(),
                                                                change.getValue().newValue()))
                                .collect(Collectors.joining("; "));
        return Optional.of(
                Finding.of(RESTART_PENDING, name + " needs a restart to apply changed parameters")
                        .withEvidence(changes)
                        .withRemedy(
                                "run a rolling restart, which restarts the members in a safe order",
                                Commands.ctl(s, "restart", "--rolling", "--pending")));
    }
}
