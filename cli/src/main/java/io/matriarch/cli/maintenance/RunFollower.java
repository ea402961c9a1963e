package io.matriarch.cli.maintenance;

import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.terminal.Console;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.procedure.MemberProgress;
import io.matriarch.engine.restore.RestoreOrder;
import io.matriarch.spi.DcsException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Prints the progress of a run that the daemons carry out. The run does not depend on it. */
final class RunFollower {
    private static final Duration POLL = Duration.ofMillis(250);
    private static final Duration DCS_LIMIT = Duration.ofMinutes(5);
    private static final Duration LONGEST_SILENCE = Duration.ofMinutes(1);

    private final Surroundings surroundings;
    private final Console console;
    private final CtlSession session;
    private final Plan.Delegation delegation;
    private final Set<String> printed = new HashSet<>();
    private final Set<String> revisions = new HashSet<>();
    private Duration silence = Duration.ZERO;

    RunFollower(Surroundings surroundings, CtlSession session, Plan plan) {
        this.surroundings = surroundings;
        this.console = surroundings.console();
        this.session = session;
        this.delegation = plan.delegation.orElseThrow();
        printed.addAll(plan.notes);
    }

    /** Returns when the run has ended, or needs the operator. */
    Verdict follow() throws InterruptedException {
        console.line("The daemons run these steps, even if this command is interrupted.");
        MaintenanceRun run = delegation.run();
        print(run);
        while (true) {
            surroundings.nap().take(POLL);
            ClusterView view = read();
            Optional<MaintenanceRun> stored = MaintenanceRunCodec.read(view);
            Optional<RestoreOrder> test = RestoreOrder.testIn(run);
            if (test.isPresent()
                    && !stored.map(MaintenanceRun::revision).equals(Optional.of(run.revision()))) {
                // What follows a test is the run of another command.
                boolean discarded = test.get().goal() == RestoreOrder.Goal.REMOVE;
                console.line(
                        discarded
                                ? "The data of the restore test is discarded."
                                : "The restore test was cancelled by another command.");
                return discarded ? Verdict.DONE : Verdict.REFUSED;
            }
            if (stored.isEmpty()) {
                return removed(run, view);
            }
            if (!stored.get().equals(run)) {
                run = stored.get();
                print(run);
                printWarnings(delegation.members().apply(view).values());
            }
            if (!run.isRunByDaemons() || run.error().isPresent()) {
                return verdict(run.error(), run, " " + run.hint());
            }
            silence = silence.plus(POLL);
            if (silence.compareTo(LONGEST_SILENCE) >= 0) {
                silence = Duration.ZERO;
                console.line("      still waiting for " + awaited(view));
            }
        }
    }

    /**
     * The daemons remove a run when no member has a state left, but so can a replaced
     * configuration.
     */
    private Verdict removed(MaintenanceRun last, ClusterView view) {
        Collection<MemberProgress> members = delegation.members().apply(view).values();
        printWarnings(members);
        boolean unfinished = members.stream().anyMatch(member -> !member.state().isEmpty());
        return verdict(
                Optional.of("the run was removed from the DCS; run this command again")
                        .filter(any -> unfinished),
                last,
                "");
    }

    /** The running steps, or else the members that neither lead nor stream. */
    private String awaited(ClusterView view) {
        List<String> items = new ArrayList<>();
        delegation
                .members()
                .apply(view)
                .forEach(
                        (name, progress) ->
                                progress.running()
                                        .ifPresent(
                                                step ->
                                                        items.add(
                                                                "step \"%s\" on %s"
                                                                        .formatted(
                                                                                step.split(" ")[0],
                                                                                name))));
        if (items.isEmpty()) {
            view.members().values().stream()
                    .filter(member -> !view.isInService(member.name()))
                    .forEach(
                            member ->
                                    items.add(
                                            "%s (%s, not streaming)"
                                                    .formatted(member.name(), member.state())));
        }
        return items.isEmpty() ? "the daemons" : String.join(", ", items);
    }

    private Verdict verdict(Optional<String> error, MaintenanceRun run, String hint) {
        Optional<String> failure = error.or(() -> delegation.deviation().apply(run));
        String text = failure.map("Failed: "::concat).orElse("Success: all steps are done");
        console.line(hint.isEmpty() ? text : text + "." + hint);
        return failure.isPresent() ? Verdict.REFUSED : Verdict.DONE;
    }

    private void print(MaintenanceRun run) {
        revisions.add(run.revision());
        delegation.deviation().apply(run).ifPresent(reason -> printOnce("      " + reason));
        List<MaintenanceRun.Step> steps = run.steps();
        int current = run.next().map(steps::indexOf).orElse(steps.size() - 1);
        for (int i = 0; i <= current; i++) {
            printOnce("[%d/%d] %s".formatted(i + 1, steps.size(), steps.get(i).title()));
        }
    }

    private void printWarnings(Collection<MemberProgress> members) {
        members.stream()
                .filter(member -> revisions.contains(member.revision()))
                .flatMap(member -> member.warnings().stream())
                .forEach(text -> printOnce("      " + text));
    }

    private void printOnce(String line) {
        if (printed.add(line.strip())) {
            silence = Duration.ZERO;
            console.line(line);
        }
    }

    private ClusterView read() throws InterruptedException {
        Poller poller = new Poller(surroundings.nap(), DCS_LIMIT);
        while (true) {
            try {
                return session.store().read();
            } catch (DcsException e) {
                printOnce("      waiting: the DCS is unavailable");
                if (!poller.next()) {
                    throw e;
                }
            }
        }
    }
}
