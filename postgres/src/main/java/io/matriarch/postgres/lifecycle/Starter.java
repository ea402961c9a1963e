package io.matriarch.postgres.lifecycle;

import io.matriarch.engine.config.guc.PostgresParameters;
import io.matriarch.engine.model.PendingChange;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.conf.Recovery;
import io.matriarch.postgres.conf.SlotMinimums;
import io.matriarch.postgres.conf.SocketLocks;
import io.matriarch.postgres.conf.StandbyMinimums;
import io.matriarch.postgres.conf.StoppedSettings;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.CurrentInstallation;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.HalfRewound;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.MemberFiles;
import io.matriarch.postgres.server.ParameterOverrides;
import io.matriarch.postgres.server.PostmasterFile;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.PromoteRequest;
import io.matriarch.postgres.server.RuntimeDirectories;
import io.matriarch.postgres.server.ServerLifecycle;
import io.matriarch.postgres.server.SetAsideFiles;
import io.matriarch.postgres.server.TimelinePlaceholders;
import io.matriarch.postgres.slots.SlotCopies;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the server in a role and waits until it takes connections. */
public final class Starter {
    private static final Logger log = LoggerFactory.getLogger(Starter.class);
    private static final Duration ORPHANS = Duration.ofSeconds(10);

    private final CurrentInstallation installation;
    private final PostmasterTracker tracker;
    private final ServerLifecycle lifecycle;
    private final ParameterOverrides overrides;
    private final MemberFiles memberFiles;
    private final ConfigFiles files;
    private final Launcher launcher;
    private final Guardian guardian;
    private final PromoteRequest promoteRequest;
    private final FailedStart failedStart;
    private final SlotCopies slots;
    private final StartOutput output;
    private final StandbyConsistency consistency;

    /** The last postmaster exited during its start, and only its output can say why. */
    private volatile boolean recordsOutput;

    public Starter(
            CurrentInstallation installation,
            PostmasterTracker tracker,
            ServerLifecycle lifecycle,
            ParameterOverrides overrides,
            MemberFiles memberFiles,
            ConfigFiles files,
            Launcher launcher,
            Guardian guardian,
            SlotCopies slots) {
        this.slots = slots;
        this.output = new StartOutput(installation);
        this.installation = installation;
        this.tracker = tracker;
        this.lifecycle = lifecycle;
        this.overrides = overrides;
        this.memberFiles = memberFiles;
        this.files = files;
        this.launcher = launcher;
        this.guardian = guardian;
        this.promoteRequest = new PromoteRequest(installation, tracker);
        this.failedStart = new FailedStart(installation);
        this.consistency =
                new StandbyConsistency(
                        installation, tracker, new StoppedSettings(installation, files));
    }

    public StandbyConsistency consistency() {
        return consistency;
    }

    /**
     * @return succeeded, still starting at the end of the time, failed, or cancelled; a cancelled
     *     start leaves a launched server alone
     */
    public ActionResult start(
            Role role, Recovery recovery, Duration timeout, Cancellation cancellation) {
        if (tracker.postmaster().isPresent()) {
            log.error("Cannot start PostgreSQL because one is already running.");
            lifecycle.report(ServerLifecycle.Event.START_RESUMED);
            return awaitReady(timeout, cancellation);
        }
        Optional<String> refusal = refusal();
        if (refusal.isPresent()) {
            return failed(refusal.get());
        }
        try {
            lifecycle.reportStart(role);
            if (recovery.standby()) {
                promoteRequest.withdraw();
                // Whom it waits for when it leads again is decided then.
                overrides.awaited().ifPresent(names -> overrides.await(StandbyNames.OFF));
            }
            new SetAsideFiles(installation.get()).restore();
            // A rewind has taken it away.
            memberFiles.agreement().restore();
            memberFiles.termFile().restore();
            new TimelinePlaceholders(installation).removeUnused();
            memberFiles.walFetch().removeTemporaryFiles();
            RuntimeDirectories.create(installation.get());
            files.writeSignals(recovery);
            files.write(role, recovery);
            SocketLocks.removeStale(installation.get(), tracker);
            if (recovery.standby()) {
                slots.write();
            }
            Optional<String> objection = recovery.standby() ? Optional.empty() : guardian.engage();
            if (objection.isPresent()) {
                guardian.release();
                return failed(objection.get());
            }
            output.discard();
            Optional<ServerProcess> server =
                    launcher.launch(commandLine(recovery.standby()), cancellation);
            if (server.isEmpty()) {
                return cancellation.cancelled() ? cancelled() : failed(gone());
            }
        } catch (IOException | IllegalArgumentException e) {
            return failed(
                    "could not start PostgreSQL: " + failedStart.cause().orElse(ErrorText.of(e)));
        }
        return awaitReady(timeout, cancellation);
    }

    /**
     * One sentence why this server can never start here. Empty if nothing speaks against it: then
     * no process of it is left.
     */
    public Optional<String> refusal() {
        Optional<String> root = rootRefusal(installation.get());
        if (root.isPresent()) {
            return root;
        }
        int major = installation.get().directory().major();
        if (major == 0) {
            return Optional.of(
                    "could not read PG_VERSION: "
                            + installation.get().dataPath()
                            + " is not a valid data directory");
        }
        if (!DataDirectory.supported(major)) {
            return Optional.of(DataDirectory.unsupported(major));
        }
        Optional<String> mixture = new HalfRewound(installation).objection();
        if (mixture.isPresent()) {
            return mixture;
        }
        Optional<String> left = removeOrphans();
        if (left.isEmpty()) {
            guardian.serverHasEnded();
        }
        return left;
    }

    public static Optional<String> rootRefusal(Installation installation) {
        return ProcFs.ownUser() == 0 && !installation.commands().hasPrefix()
                ? Optional.of(
                        "PostgreSQL cannot be run as root; start the daemon as the user that owns"
                                + " the data directory")
                : Optional.empty();
    }

    /**
     * Backends that outlived a killed postmaster still hold its shared memory and may still write.
     * A whole other server in this directory is not touched.
     */
    private Optional<String> removeOrphans() {
        long start = System.nanoTime();
        Cancellation wait = new Cancellation();
        while (true) {
            List<ServerProcess> found = tracker.processes().inDirectory();
            if (found.isEmpty()) {
                return Optional.empty();
            }
            for (ServerProcess process : found) {
                if (!ProcFs.title(process.pid()).startsWith("postgres: ")) {
                    return Optional.of(
                            "PostgreSQL process "
                                    + process.pid()
                                    + " is running in "
                                    + installation.get().dataPath()
                                    + " but is not listed in postmaster.pid; stop it first");
                }
                log.warn("killing orphaned PostgreSQL process {}", process.pid());
                process.kill();
            }
            if (System.nanoTime() - start > ORPHANS.toNanos()) {
                return Optional.of(
                        "orphaned PostgreSQL processes are still running after SIGKILL, for example"
                                + " PID "
                                + found.get(0).pid());
            }
            wait.urgentTick(start);
        }
    }

    private List<String> commandLine(boolean standby) {
        Map<String, String> values = new TreeMap<>(files.parameters(lifecycle.role()));
        Map<String, String> larger =
                new TreeMap<>(
                        standby
                                ? StandbyMinimums.larger(values, installation.get().control())
                                : Map.of());
        larger.forEach(
                (name, value) ->
                        log.info(
                                "{} value in pg_control ({}) is larger than configured",
                                name,
                                value));
        SlotMinimums.larger(values, installation.get().dataPath())
                .forEach(
                        (name, value) -> {
                            log.warn(
                                    "using {} = {} instead of {}, because PostgreSQL cannot start"
                                            + " with its existing replication slots otherwise; drop the"
                                            + " slots that are not needed",
                                    name,
                                    value,
                                    values.getOrDefault(name, "its default"));
                            larger.put(name, value);
                        });
        Map<String, PendingChange> pending = new TreeMap<>();
        larger.forEach(
                (name, value) -> pending.put(name, new PendingChange(value, values.get(name))));
        values.putAll(larger);
        installation.started(pending);
        List<String> words = new ArrayList<>();
        words.add(installation.get().tool("postgres"));
        words.add("-D");
        words.add(installation.get().config().dataDir());
        words.add("--config-file=" + files.main());
        words.addAll(PostgresParameters.commandLine(values));
        if (standby) {
            words.addAll(consistency.prepareStart());
        }
        return recordsOutput ? output.recording(words) : words;
    }

    /** The server writes into its lock file when it opens: that is read, not asked for. */
    ActionResult awaitReady(Duration timeout, Cancellation cancellation) {
        long end = System.nanoTime() + timeout.toNanos();
        while (true) {
            Optional<ServerProcess> server = tracker.postmaster();
            if (server.isEmpty()) {
                return failed(gone());
            }
            boolean ready =
                    PostmasterFile.read(installation.get().dataPath())
                            .filter(file -> file.pid() == server.get().pid())
                            .filter(PostmasterFile::ready)
                            .isPresent();
            if (ready) {
                lifecycle.report(ServerLifecycle.Event.STARTED);
                recordsOutput = false;
                output.discard();
                endCrashRecovery();
                files.paths().saveBackups();
                return new ActionResult.Succeeded();
            }
            if (System.nanoTime() > end) {
                return new ActionResult.StillStarting();
            }
            if (!cancellation.tick()) {
                return cancelled();
            }
        }
    }

    private void endCrashRecovery() {
        try {
            consistency.afterCrashRecovery();
        } catch (IOException e) {
            log.warn(
                    "could not remove the temporary settings of crash recovery from"
                            + " postgresql.auto.conf: {}; retrying",
                    ErrorText.of(e));
        }
    }

    private static ActionResult cancelled() {
        return new ActionResult.Cancelled();
    }

    private String gone() {
        Optional<String> cause = failedStart.cause();
        recordsOutput = cause.isEmpty();
        return "postmaster is not running; "
                + cause.or(output::error).orElse("see the PostgreSQL log for the reason");
    }

    public ActionResult failed(String reason) {
        log.error("{}", reason);
        lifecycle.report(ServerLifecycle.Event.START_FAILED);
        lifecycle.reportProblem(reason);
        return new ActionResult.Failed(reason);
    }
}
