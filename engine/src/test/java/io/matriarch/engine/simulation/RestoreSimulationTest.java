package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.procedure.DaemonProcedure;
import io.matriarch.engine.restore.RestoreOrder;
import io.matriarch.engine.restore.RestoreProcedure;
import io.matriarch.engine.restore.RestoreStep;
import io.matriarch.engine.restore.RestoreTask;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code -Drestore.first=SEED -Drestore.runs=N} chooses the runs of the long test. */
class RestoreSimulationTest {
    private static List<String> violations(
            long first, long runs, int stride, DaemonProcedure procedure) {
        Quiet.engine();
        List<String> violations = new ArrayList<>();
        Map<RestoreSimulation.Outcome, Integer> outcomes = new TreeMap<>();
        for (long seed = first; seed < first + runs * stride; seed += stride) {
            RestoreSimulation simulation =
                    new RestoreSimulation(seed, procedure, runs == 1 ? 100_000 : 1);
            outcomes.merge(simulation.run(), 1, Integer::sum);
            if (simulation.world.violation().isPresent()) {
                violations.add("seed " + seed + ": " + simulation.world.violation().get());
                if (runs == 1) {
                    simulation.world.traceLines().forEach(System.out::println);
                }
            }
        }
        violations.forEach(System.out::println);
        System.out.println("outcomes: " + outcomes);
        if (runs >= 25 && violations.isEmpty()) {
            assertThat(outcomes).containsKeys(RestoreSimulation.Outcome.values());
        }
        return violations;
    }

    @Test
    @Tag("slow")
    void survivesFaultsInAllSteps() {
        assertThat(violations(0, 25, 6, new RestoreProcedure())).isEmpty();
    }

    /** The operator resumes during a cutover, and then the held primary is partitioned. */
    @Test
    void promotesNoStandbyBesideAHeldPrimary() {
        Quiet.engine();
        RestoreSimulation simulation = new RestoreSimulation(755, new RestoreProcedure(), 100_000);
        simulation.run();

        assertThat(simulation.world.violation()).isEmpty();
        assertThat(String.join("\n", simulation.world.traceLines()))
                .containsSubsequence(
                        "b  procedure step hold", "fault RESUME", "b  procedure fault PARTITION");
    }

    @Test
    @Tag("slow")
    void findsACutoverToTheEndThatDoesNotCompareTheMembers() {
        DaemonProcedure planted =
                ProcedureSimulation.altered(
                        new RestoreProcedure(),
                        next ->
                                next instanceof RestoreTask task
                                                && task.kind() == RestoreStep.COMPARE
                                        ? RestoreTask.of(task.kind(), withoutMembers(task.order()))
                                        : next);

        // Both seeds restore to the end.
        assertThat(violations(48, 2, 6, planted)).anyMatch(found -> found.contains("B1"));
    }

    private static RestoreOrder withoutMembers(RestoreOrder o) {
        return new RestoreOrder(
                o.id(),
                o.host(),
                o.target(),
                o.goal(),
                o.origin(),
                List.of(),
                o.attempt(),
                o.serial(),
                o.cutover(),
                o.cause(),
                false);
    }

    @Test
    @Tag("long")
    void survivesManyRuns() {
        assertThat(
                        violations(
                                Long.getLong("restore.first", 0),
                                Long.getLong("restore.runs", 1500),
                                1,
                                new RestoreProcedure()))
                .as("violations")
                .isEmpty();
    }

    @Test
    @Tag("long")
    void findsAHostThatDoesNotWaitForThePrimarysWal() {
        DaemonProcedure planted =
                ProcedureSimulation.altered(
                        new RestoreProcedure(),
                        next ->
                                next instanceof RestoreTask task && task.checkpoint().isPresent()
                                        ? RestoreTask.of(task.kind(), task.order())
                                        : next);
        // The primary stops at about these points of a run.
        assertThat(
                        IntStream.range(0, 30)
                                .mapToObj(i -> violations(150L * i + 15, 15, 1, planted).toString())
                                .anyMatch(found -> found.contains("B1")))
                .isTrue();
    }
}
