package io.matriarch.cli.restore;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.maintenance.MaintenanceRunner;
import io.matriarch.cli.maintenance.ProcedureApi;
import io.matriarch.cli.maintenance.RunConflict;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.api.BackupsDocument;
import io.matriarch.engine.api.StepDocuments;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.RestoreTestResult;
import io.matriarch.engine.restore.RestoreOrder;
import io.matriarch.engine.restore.RestorePlanner;
import io.matriarch.engine.restore.RestoreTarget;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * {@code matriarchctl restore --test}: restores to the end of the archive, and discards the data.
 */
public record RestoreTestRunner(Surroundings surroundings, CtlSession session) {
    /** Runs a test now, on the best member. */
    public Verdict run() throws InterruptedException {
        return run(options(RestoreOptions.Action.TEST));
    }

    private static RestoreOptions options(RestoreOptions.Action action) {
        return new RestoreOptions(
                action,
                Optional.of(RestoreTarget.of(RestoreTarget.Kind.END, "")),
                false,
                Optional.empty(),
                List.of(),
                false);
    }

    public Verdict run(RestoreOptions options) throws InterruptedException {
        Restore restore = new Restore(session, options);
        boolean scheduled = options.action() == RestoreOptions.Action.SCHEDULED_TEST;
        Verdict verdict;
        try {
            verdict = runner().run(restore, true);
        } catch (RunConflict e) {
            // The write of the order is conditional, so only one of several timers wins.
            if (scheduled) {
                return skip("another procedure has just begun");
            }
            throw e;
        }
        if (!isOwn(restore)) {
            return scheduled ? Verdict.DONE : verdict;
        }
        return verdict.worse(runner().discardRestoreTest(restore.id()));
    }

    private boolean isOwn(Restore restore) {
        return storedRun()
                .flatMap(RestoreOrder::testIn)
                .filter(
                        order ->
                                order.id().equals(restore.id())
                                        && order.goal() == RestoreOrder.Goal.RECOVER)
                .isPresent();
    }

    /** Runs a test on a standby if one is due. First discards what an interrupted test has left. */
    public Verdict runIfDue() throws InterruptedException {
        ClusterPicture picture = session.picture();
        ClusterView view = picture.view();
        ProcedureApi api = new ProcedureApi(session.api(), view, "/restore");
        RestorePlanner planner = RestorePlanner.of(view, api.progressOfAll(any -> {}), List.of());
        // Read last, so that a test that has just begun on a member is not taken for a leftover.
        Optional<MaintenanceRun> run = storedRun();
        if (run.filter(
                        it ->
                                RestoreOrder.testIn(it).isEmpty()
                                        || it.isRunByDaemons() && it.error().isEmpty())
                .isPresent()) {
            return skip("the " + run.get().summary());
        }
        if (planner.hasOnlyTest()
                && runner().discardRestoreTest(planner.current().orElseThrow().id())
                        != Verdict.DONE) {
            return Verdict.REFUSED;
        }
        if (view.isUnlocked() || picture.settings().pause()) {
            return skip(view.isUnlocked() ? "the cluster has no leader" : "maintenance mode is on");
        }
        Optional<String> reason = reasonToWait(api, view);
        return reason.isPresent()
                ? skip(reason.get())
                : run(options(RestoreOptions.Action.SCHEDULED_TEST));
    }

    private Optional<String> reasonToWait(ProcedureApi api, ClusterView view) {
        String leader = view.leader().orElseThrow();
        Optional<BackupsDocument> backups;
        try {
            backups =
                    api.post(leader, "backups", Map.of(), MemberApi.SHORT)
                            .require(StepDocuments.Backups.class)
                            .backups();
        } catch (StepFailure e) {
            throw new CtlError(
                    "could not ask the leader whether a test is due: " + e.getMessage(), e);
        }
        if (backups.isEmpty()) {
            return Optional.of(
                    leader + " has no section \"restore\", or has not listed the backups yet");
        }
        Optional<Duration> interval = backups.get().testInterval().map(Duration::ofSeconds);
        if (interval.isEmpty()) {
            return Optional.of("restore.test_interval is not set on the leader, " + leader);
        }
        if (!backups.get().testable()) {
            return Optional.of(backups.get().error().orElse("the cluster has no backup yet"));
        }
        // Another timer may have finished a test in the meantime, so the DCS is read again.
        boolean due =
                RestoreTestResult.in(session.picture().settings().document())
                        .isDue(
                                interval.get(),
                                surroundings.clock().instant(),
                                backups.get()
                                        .newestBackupAt()
                                        .flatMap(IsoTime::parse)
                                        .map(OffsetDateTime::toInstant));
        return due ? Optional.empty() : Optional.of("none is due");
    }

    private Verdict skip(String reason) {
        surroundings.console().line("No restore test was run: " + reason + ".");
        return Verdict.DONE;
    }

    private MaintenanceRunner runner() {
        return new MaintenanceRunner(surroundings, session);
    }

    private Optional<MaintenanceRun> storedRun() {
        return MaintenanceRunCodec.read(session.picture().view());
    }
}
