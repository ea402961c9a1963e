package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.procedure.DaemonProcedure;
import io.matriarch.engine.procedure.Directive;
import io.matriarch.engine.upgrade.UpgradeProcedure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code -Dupgrade.first=SEED -Dupgrade.runs=N} chooses the runs of the long test. */
class UpgradeSimulationTest {
    private static List<String> violations(
            long first, long runs, int stride, DaemonProcedure procedure) {
        Quiet.engine();
        List<String> violations = new ArrayList<>();
        Map<UpgradeSimulation.Outcome, Integer> outcomes = new TreeMap<>();
        for (long seed = first; seed < first + runs * stride; seed += stride) {
            UpgradeSimulation simulation =
                    new UpgradeSimulation(seed, procedure, runs == 1 ? 100_000 : 1);
            outcomes.merge(simulation.run(), 1, Integer::sum);
            if (simulation.world.violation().isPresent()) {
                violations.add("seed " + seed + ": " + simulation.world.violation().get());
            }
            if (runs == 1 && !violations.isEmpty()) {
                simulation.world.traceLines().forEach(System.out::println);
            }
        }
        violations.forEach(System.out::println);
        System.out.println("outcomes: " + outcomes);
        if (runs >= 25) {
            assertThat(outcomes.get(UpgradeSimulation.Outcome.UPGRADED))
                    .isGreaterThan((int) runs / 4);
            assertThat(outcomes.get(UpgradeSimulation.Outcome.ROLLED_BACK))
                    .isGreaterThan((int) runs / 4);
        }
        return violations;
    }

    @Test
    @Tag("slow")
    void survivesFaultsInAllSteps() {
        assertThat(violations(0, 25, 4, new UpgradeProcedure())).isEmpty();
    }

    /** In quorum mode, the leader is lost after its shutdown, before a standby has stopped. */
    @Test
    void namesTheManualFailoverThatARollbackNeeds() {
        Quiet.engine();
        UpgradeSimulation simulation = new UpgradeSimulation(514, new UpgradeProcedure(), 100_000);

        assertThat(simulation.run()).isEqualTo(UpgradeSimulation.Outcome.ROLLED_BACK);
        assertThat(simulation.world.violation()).isEmpty();
        assertThat(simulation.world.traceLines())
                .anyMatch(line -> line.contains("no leader was elected"));
    }

    @Test
    @Tag("long")
    void survivesManyRuns() {
        assertThat(
                        violations(
                                Long.getLong("upgrade.first", 0),
                                Long.getLong("upgrade.runs", 2000),
                                1,
                                new UpgradeProcedure()))
                .as("violations")
                .isEmpty();
    }

    @Test
    @Tag("long")
    void findsAStartThatIsNotRecordedInTheDcs() {
        DaemonProcedure planted =
                ProcedureSimulation.altered(
                        new UpgradeProcedure(),
                        next -> next instanceof Directive.WriteThenRun both ? both.run() : next);
        // The leader starts the new version at about these points of a run.
        assertThat(
                        IntStream.range(0, 20)
                                .mapToObj(i -> violations(100L * i + 32, 12, 1, planted).toString())
                                .anyMatch(found -> found.matches(".*U[12].*")))
                .isTrue();
    }
}
