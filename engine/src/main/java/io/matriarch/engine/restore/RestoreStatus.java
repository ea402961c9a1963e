package io.matriarch.engine.restore;

import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.RestoreTestResult;
import io.matriarch.engine.procedure.Directive;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Keeps the run in the DCS up to date: its completed steps, what blocks it, and its end. */
final class RestoreStatus {
    static final String RUNNING =
            "The daemons run it; repeat the matriarchctl restore command to watch it.";

    /** A failure or an absence that lasts this long needs the operator. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static final Duration STALL_LIMIT = Duration.ofMinutes(5);

    private RestoreStatus() {}

    static Optional<Directive> update(RestoreFacts f) {
        Optional<String> failure = f.raw().last().failure();
        if (failure.isPresent()
                && f.cutover().stage() == Cutover.Stage.PLANNED
                && (f.order().recovers() || f.order().goal().isCutover())) {
            return Optional.of(failed(f, failure.get()));
        }
        if (failure.isPresent() && f.isVerifying()) {
            return Optional.of(notArchiving(f, failure.get()));
        }
        // Only the first member that is registered in the DCS writes the status.
        if (!f.order().members().stream()
                .filter(f.raw().view().members()::containsKey)
                .findFirst()
                .equals(Optional.of(f.me()))) {
            return Optional.empty();
        }
        MaintenanceRun run = withProgress(f);
        if (run.next().isEmpty()) {
            return Optional.of(ended(f, run));
        }
        run = withObstacle(f, run);
        return run.equals(f.raw().run()) ? Optional.empty() : Optional.of(Directive.Write.of(run));
    }

    private static MaintenanceRun withProgress(RestoreFacts f) {
        List<MaintenanceRun.Step> steps = new ArrayList<>();
        boolean done = true;
        for (RestoreMilestone milestone : RestoreMilestone.of(f.order())) {
            boolean current = done;
            done &= f.raw().run().isDone(milestone.id()) || milestone.isReached().test(f);
            String detail = current && !done ? StepDetail.of(f, milestone) : "";
            steps.add(
                    new MaintenanceRun.Step(
                            milestone.id(),
                            milestone.title() + (detail.isEmpty() ? "" : ": " + detail),
                            done));
        }
        return f.raw().run().withSteps(steps);
    }

    private static String report(RestoreFacts f) {
        return f.state(f.host()).map(RestoreState::report).orElse("");
    }

    /** A restore can take hours and fill a disk, so only the operator repeats it. */
    private static Directive failed(RestoreFacts f, String failure) {
        Optional<String> error = Optional.of(f.me() + ": " + failure);
        String hint =
                (f.cutover().isUnderWay()
                                ? "The earlier cutover is unfinished, so the cluster may have no primary."
                                : "This has not changed the cluster.")
                        + " Fix the cause and run matriarchctl restore again"
                        + (f.cutover().hasSwitched() ? "." : ", or run it with --discard.");
        Directive.Write write =
                Directive.Write.of(withProgress(f).released(error).withStatus(error, hint));
        // Any other target can fail because the operator has mistyped it.
        return f.order().goal() == RestoreOrder.Goal.RECOVER
                        && f.order().target().kind() == RestoreTarget.Kind.END
                ? recordingTest(f, write, error)
                : write;
    }

    /** The cutover ends regardless, so that a broken repository does not block the next command. */
    private static Directive notArchiving(RestoreFacts f, String failure) {
        RestoreOrder order = f.order();
        Optional<String> error = Optional.of(f.me() + " could not archive its WAL: " + failure);
        String hint =
                "The cluster runs on the %s data, but its new commits are in no backup. Fix the cause, and check again with: matriarchctl restore %s"
                        .formatted(order.incoming().text(), option(order));
        return order.with(f.cutover().endedOn(order.incoming()))
                .storeIn(f.raw().run().released(error).withStatus(error, hint));
    }

    private static Directive recordingTest(
            RestoreFacts f, Directive.Write write, Optional<String> error) {
        return write.recording(
                RestoreTestResult.in(f.raw().view().config().orElseThrow())
                        .after(f.raw().wall(), error));
    }

    private static Directive ended(RestoreFacts f, MaintenanceRun run) {
        RestoreOrder order = f.order();
        MaintenanceRun idle = run.released(Optional.empty());
        return switch (order.goal()) {
            case RECOVER ->
                    recordingTest(
                            f,
                            Directive.Write.of(idle.withStatus(Optional.empty(), hintAtTarget(f))),
                            Optional.empty());
            case PROMOTE, ROLLBACK ->
                    order.with(f.cutover().endedOn(order.incoming()))
                            .storeIn(
                                    idle.withStatus(
                                            Optional.empty(),
                                            "The cluster runs on the %s data. Take a new backup (in a generated cluster: matriarchctl backup DIR), and test your application. Then run matriarchctl restore with --finish%s."
                                                    .formatted(
                                                            order.incoming().text(),
                                                            wayBack(order))));
            case CANCEL ->
                    Directive.Write.of(
                            idle.withStatus(
                                    order.cause(),
                                    "The cutover was cancelled. Run matriarchctl restore with "
                                            + (f.cutover().serves(DataSet.RESTORED)
                                                    ? "--rollback or --finish."
                                                    : "--promote or --discard.")));
            case ABANDON -> new Directive.Write(Optional.empty(), Optional.of(false));
            case REMOVE -> new Directive.Write(Optional.empty(), Optional.empty());
        };
    }

    private static String hintAtTarget(RestoreFacts f) {
        return report(f)
                + (f.order().isTest()
                        ? "\nThe restore test has passed. If its data is not deleted now, run matriarchctl restore with --discard."
                        : "\nThen run matriarchctl restore with --discard, with another target, or with --promote to rewind the whole cluster.");
    }

    /** A rebuild has no running cluster to go back to. */
    private static String wayBack(RestoreOrder order) {
        boolean possible =
                order.goal() == RestoreOrder.Goal.ROLLBACK || order.cutover().hadPrimary();
        return possible ? ", or with " + opposite(order) + " to go back" : "";
    }

    private static String option(RestoreOrder order) {
        return order.goal() == RestoreOrder.Goal.PROMOTE ? "--promote" : "--rollback";
    }

    private static String opposite(RestoreOrder order) {
        return order.goal() == RestoreOrder.Goal.PROMOTE ? "--rollback" : "--promote";
    }

    private static MaintenanceRun withObstacle(RestoreFacts f, MaintenanceRun run) {
        List<String> lost =
                f.raw().unreachableFor(PATIENCE).stream()
                        .filter(
                                name ->
                                        f.order().goal() != RestoreOrder.Goal.RECOVER
                                                || name.equals(f.host()))
                        .toList();
        if (!lost.isEmpty()) {
            return run.withStatus(
                    Optional.of("no response from " + String.join(", ", lost)),
                    "The daemons go on when all members respond. If a node is lost, make sure that it is off, and run: matriarchctl restore "
                            + optionWithout(f, lost)
                            + " --skip "
                            + String.join(" --skip ", lost));
        }
        Optional<String> obstacle =
                f.raw().failure().filter(any -> f.raw().hasStalledFor(PATIENCE)).or(() -> stall(f));
        String alternative =
                f.cutover().isUnderWay() && f.order().goal().isCutover()
                        ? " To go back, run: matriarchctl restore " + opposite(f.order())
                        : "";
        return run.withStatus(
                obstacle,
                obstacle.isEmpty()
                        ? RUNNING
                        : "The daemons keep trying; see their logs and matriarchctl explain."
                                + alternative);
    }

    private static String optionWithout(RestoreFacts f, List<String> lost) {
        if (f.order().goal() == RestoreOrder.Goal.ABANDON) {
            return "--abandon";
        }
        boolean needsHost =
                f.cutover().stage() != Cutover.Stage.RESUMED
                        || f.leaderSince(f.cutover().timeline()).isEmpty();
        if (f.order().goal().isCutover() && !(needsHost && lost.contains(f.host()))) {
            return option(f.order());
        }
        if (f.cutover().isUnderWay()) {
            return f.cutover().serves(DataSet.RESTORED) && !lost.contains(f.host())
                    ? "--promote"
                    : "--rollback";
        }
        return f.cutover().serves(DataSet.RESTORED) ? "--finish" : "--discard";
    }

    static Optional<String> stall(RestoreFacts f) {
        String step = f.raw().run().next().map(MaintenanceRun.Step::title).orElse("");
        return Optional.of(
                        "no progress for %d minutes in step \"%s\""
                                .formatted(STALL_LIMIT.toMinutes(), step))
                .filter(any -> f.raw().hasStalledFor(STALL_LIMIT));
    }
}
