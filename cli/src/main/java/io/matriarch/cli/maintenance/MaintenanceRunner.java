package io.matriarch.cli.maintenance;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.terminal.Console;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.procedure.Directive;
import io.matriarch.engine.restore.RestoreOrder;
import io.matriarch.spi.DcsException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs a maintenance procedure: checks the cluster, prints the plan, asks for confirmation and runs
 * the steps. The progress is stored in the DCS, so a second call resumes the run.
 */
public final class MaintenanceRunner {
    private static final String QUESTION = "Are you sure you want to run these steps?";

    private final Surroundings surroundings;
    private final Console console;
    private final CtlSession session;

    public MaintenanceRunner(Surroundings surroundings, CtlSession session) {
        this.surroundings = surroundings;
        this.console = surroundings.console();
        this.session = session;
    }

    /** Prints the obstacles or the plan, and changes nothing. */
    public Verdict dryRun(Procedure procedure) throws InterruptedException {
        ClusterPicture picture = read();
        Plan plan = printPlan(procedure, picture, true);
        console.line("This was a dry run: nothing was changed.");
        return plan.hasObstacles() ? Verdict.REFUSED : Verdict.DONE;
    }

    /**
     * Cancels and discards a restore test, if there is one. If that fails, the run stays in the
     * DCS.
     */
    public void cancelRestoreTest() throws InterruptedException {
        Optional<RestoreOrder> test =
                MaintenanceRunCodec.read(read().view()).flatMap(RestoreOrder::testIn);
        if (test.isPresent()) {
            console.line("A restore test is unfinished, and is cancelled first.");
            discardRestoreTest(test.get().id());
        }
    }

    /** Does nothing if that test has gone. Several commands may discard it at the same time. */
    public Verdict discardRestoreTest(String id) throws InterruptedException {
        try {
            return run(new RestoreTestDiscard(session, id), true);
        } catch (RunConflict e) {
            return run(new RestoreTestDiscard(session, id), true);
        }
    }

    /**
     * Starts or resumes the procedure.
     *
     * @param force whether to skip the confirmation
     */
    public Verdict run(Procedure procedure, boolean force) throws InterruptedException {
        if (procedure.cancelsRestoreTest()) {
            cancelRestoreTest();
        }
        try (RunLock lock = newLock()) {
            ClusterPicture picture = withoutDeadOwner(procedure, lock);
            Optional<MaintenanceRun> earlier = MaintenanceRunCodec.read(picture.view());
            Plan plan = printPlan(procedure, picture, false);
            if (plan.hasObstacles()) {
                return Verdict.REFUSED;
            }
            if (plan.delegation.isPresent()) {
                Directive.Write order = plan.delegation.get().order();
                if (!order.run().equals(earlier)) {
                    confirmStart(force, procedure, earlier);
                    new RunStore(session, surroundings.nap()).replace(earlier, order);
                }
                return new RunFollower(surroundings, session, plan).follow();
            }
            if (plan.steps.isEmpty() && earlier.isEmpty()) {
                return Verdict.DONE;
            }
            confirmStart(force, procedure, earlier);
            MaintenanceRun run = newRun(procedure, plan, earlier, lock.id());
            lock.acquire(earlier, run);
            return execute(plan, run, lock);
        }
    }

    /** Removes the unfinished run of the procedure. Completed steps are not undone. */
    public Verdict cancel(Procedure procedure, boolean force) throws InterruptedException {
        try (RunLock lock = newLock()) {
            Optional<MaintenanceRun> earlier =
                    MaintenanceRunCodec.read(withoutDeadOwner(procedure, lock).view());
            if (earlier.isEmpty()) {
                console.line("There is no unfinished " + procedure.name() + ".");
                return Verdict.DONE;
            }
            if (!earlier.get().procedure().equals(procedure.name())) {
                throw new CtlError(otherProcedure(earlier.get()));
            }
            console.line("The " + earlier.get().summary() + ".");
            confirm(force, "Are you sure you want to cancel it?", procedure);
            lock.acquire(earlier, newRun(procedure, new Plan(), earlier, lock.id()));
            lock.release(run -> Optional.empty());
            console.line("Success: the " + procedure.name() + " is cancelled");
            return Verdict.DONE;
        }
    }

    /** A slow DCS, or a busy machine, is no reason to give up before the first step. */
    private ClusterPicture read() throws InterruptedException {
        Poller poller = new Poller(surroundings.nap(), RunStore.RETRY_LIMIT);
        while (true) {
            try {
                return session.picture();
            } catch (DcsException.NotApplied e) {
                if (!poller.next()) {
                    throw e;
                }
            }
        }
    }

    private RunLock newLock() {
        return new RunLock(new RunStore(session, surroundings.nap()), surroundings);
    }

    private ClusterPicture withoutDeadOwner(Procedure procedure, RunLock lock)
            throws InterruptedException {
        ClusterPicture picture = read();
        Optional<MaintenanceRun> owned =
                ownRun(procedure, picture)
                        .filter(run -> run.owner().isPresent() && !run.isRunByDaemons());
        if (owned.isEmpty()) {
            return picture;
        }
        lock.evictDeadOwner(owned.get());
        return read();
    }

    private static Optional<MaintenanceRun> ownRun(Procedure procedure, ClusterPicture picture) {
        return MaintenanceRunCodec.read(picture.view())
                .filter(run -> run.procedure().equals(procedure.name()));
    }

    private Plan printPlan(Procedure procedure, ClusterPicture picture, boolean dryRun)
            throws InterruptedException {
        Optional<MaintenanceRun> earlier = ownRun(procedure, picture);
        earlier.ifPresent(
                run ->
                        console.line(
                                "The " + run.summary() + run.error().map(": "::concat).orElse("")));
        Plan plan = procedure.plan(picture, earlier);
        if (earlier.isEmpty()) {
            Optional<MaintenanceRun> other = MaintenanceRunCodec.read(picture.view());
            if (dryRun && other.flatMap(RestoreOrder::testIn).isPresent()) {
                plan.note("A restore test is unfinished, and would be cancelled.");
            } else {
                other.ifPresent(run -> plan.obstacles.add(0, otherProcedure(run)));
            }
        }
        if (picture.view().config().isEmpty()
                && !(procedure.createsCluster() && RunStore.hasNoCluster(picture.view()))) {
            plan.obstacle(RunStore.NO_CONFIG);
        }
        String subject = "the " + procedure.name() + " of cluster " + picture.cluster();
        if (plan.hasObstacles()) {
            console.line("Cannot run " + subject + ":");
            plan.obstacles.forEach(obstacle -> console.line("  - " + obstacle));
            return plan;
        }
        List<MaintenanceRun.Step> steps =
                plan.delegation.map(it -> it.run().steps()).orElseGet(() -> steps(plan, earlier));
        console.line(
                (steps.isEmpty() ? "Nothing to do for %s." : "Plan for %s:").formatted(subject));
        for (int i = 0; i < steps.size(); i++) {
            console.line(
                    "  "
                            + (i + 1)
                            + ". "
                            + steps.get(i).title()
                            + (steps.get(i).done() ? " (done)" : ""));
        }
        plan.notes.forEach(note -> console.line("Note: " + note));
        return plan;
    }

    private static String otherProcedure(MaintenanceRun other) {
        return "another procedure is unfinished: the " + other.summary() + ". " + other.hint();
    }

    private static List<MaintenanceRun.Step> steps(Plan plan, Optional<MaintenanceRun> earlier) {
        return plan.steps.stream()
                .map(s -> new MaintenanceRun.Step(s.id(), s.title(), isDone(earlier, s)))
                .toList();
    }

    private static boolean isDone(Optional<MaintenanceRun> earlier, Plan.Step step) {
        return earlier.filter(run -> run.isDone(step.id())).isPresent();
    }

    /** A scheduled test may have begun during the checks, or while the operator read the plan. */
    private void confirmStart(boolean force, Procedure procedure, Optional<MaintenanceRun> earlier)
            throws InterruptedException {
        confirm(force, QUESTION, procedure);
        if (earlier.isEmpty() && procedure.cancelsRestoreTest()) {
            cancelRestoreTest();
        }
    }

    private void confirm(boolean force, String question, Procedure procedure) {
        if (!force && !console.confirm(question)) {
            throw new CtlError("Aborted " + procedure.name());
        }
    }

    private static MaintenanceRun newRun(
            Procedure procedure, Plan plan, Optional<MaintenanceRun> earlier, String owner) {
        Map<String, Object> data = new LinkedHashMap<>();
        earlier.ifPresent(run -> data.putAll(run.data()));
        data.putAll(plan.data);
        return new MaintenanceRun(
                procedure.name(),
                procedure.hint(),
                steps(plan, earlier),
                data,
                Optional.of(owner),
                Optional.empty(),
                Optional.empty());
    }

    private Verdict execute(Plan plan, MaintenanceRun run, RunLock lock)
            throws InterruptedException {
        RunContext context = new RunContext(surroundings, session, lock);
        for (int i = 0; i < plan.steps.size(); i++) {
            Plan.Step step = plan.steps.get(i);
            if (run.isDone(step.id())) {
                continue;
            }
            console.line("[%d/%d] %s".formatted(i + 1, plan.steps.size(), step.title()));
            try {
                step.action().run(context);
            } catch (StepFailure e) {
                console.line("Failed: " + e.getMessage());
                console.line("The " + run.procedure() + " has stopped. " + run.hint());
                stop(lock, e.getMessage());
                return Verdict.REFUSED;
            }
            lock.update(stored -> stored.withDone(step.id()));
        }
        lock.release(stored -> Optional.empty());
        console.line("Success: all steps are done");
        return Verdict.DONE;
    }

    private static void stop(RunLock lock, String reason) throws InterruptedException {
        lock.release(stored -> stored.map(run -> run.released(Optional.of(reason))));
    }
}
