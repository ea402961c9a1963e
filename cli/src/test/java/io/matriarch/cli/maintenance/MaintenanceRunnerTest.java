package io.matriarch.cli.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.procedure.Directive;
import io.matriarch.engine.procedure.MemberProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MaintenanceRunnerTest {
    private final FakeCluster cluster = new FakeCluster();
    private final List<String> ran = new ArrayList<>();

    private record Planned(String name, Consumer<Plan> steps) implements Procedure {
        @Override
        public String hint() {
            return "Run it again.";
        }

        @Override
        public Plan plan(ClusterPicture picture, Optional<MaintenanceRun> earlier) {
            Plan plan = new Plan();
            steps.accept(plan);
            return plan;
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Three steps, of which the second is the given one. */
    private Procedure around(Plan.Action second) {
        return new Planned(
                "test",
                plan ->
                        plan.step("a", "first", context -> ran.add("a"))
                                .step("b", "second", second)
                                .step("c", "third", context -> ran.add("c")));
    }

    private Procedure working() {
        return around(context -> ran.add("b"));
    }

    private void stopAtSecondStep() throws InterruptedException {
        Procedure failing =
                around(
                        context -> {
                            throw new StepFailure("could not go on");
                        });
        assertThat(cluster.runner().run(failing, true)).isEqualTo(Verdict.REFUSED);
    }

    @Test
    void aSecondCallResumesWithTheFailedStep() throws Exception {
        stopAtSecondStep();
        assertThat(cluster.session.picture().footer())
                .containsExactly(
                        " The test has stopped at step 2 of 3 (second): could not go on",
                        " Run it again.");

        Procedure resumed = working();
        assertThat(cluster.runner().run(resumed, true)).isEqualTo(Verdict.DONE);
        assertThat(ran).containsExactly("a", "b", "c");
        assertThat(cluster.session.picture().view().config()).contains(Map.of("ttl", 30));
    }

    @Test
    void anUnfinishedRunBlocksAnotherProcedureUntilItIsCancelled() throws Exception {
        stopAtSecondStep();
        Procedure other =
                new Planned("other", plan -> plan.step("x", "x", context -> ran.add("x")));
        assertThat(cluster.runner().run(other, true)).isEqualTo(Verdict.REFUSED);
        assertThat(cluster.output()).contains("another procedure is unfinished");
        assertThatThrownBy(() -> cluster.runner().cancel(other, true)).isInstanceOf(CtlError.class);

        assertThat(cluster.runner().cancel(working(), true)).isEqualTo(Verdict.DONE);
        assertThat(cluster.runner().run(other, true)).isEqualTo(Verdict.DONE);
        assertThat(ran).containsExactly("a", "x");
    }

    @Test
    void aLongStepOfTheDaemonsIsNamedOnceAMinute() {
        MaintenanceRun run =
                new MaintenanceRun(
                        "test",
                        "",
                        List.of(new MaintenanceRun.Step("a", "first", false)),
                        Map.of(),
                        Optional.of(MaintenanceRun.DAEMONS),
                        Optional.empty(),
                        Optional.empty());
        MemberProgress busy =
                new MemberProgress(
                        Map.of(), "", Optional.of("analyze"), Optional.empty(), 0, List.of());
        Plan.Delegation delegation =
                new Plan.Delegation(
                        Directive.Write.of(run),
                        view -> Map.of("pg2", busy),
                        any -> Optional.empty());
        AtomicLong millis = new AtomicLong();
        cluster.nap =
                duration -> {
                    if (millis.addAndGet(duration.toMillis()) > 150_000) {
                        throw new InterruptedException();
                    }
                };

        assertThatThrownBy(
                        () ->
                                cluster.runner()
                                        .run(
                                                new Planned(
                                                        "test", plan -> plan.delegate(delegation)),
                                                true))
                .isInstanceOf(InterruptedException.class);
        assertThat(cluster.output().lines())
                .filteredOn(line -> line.contains("still waiting for step \"analyze\" on pg2"))
                .hasSize(2);
    }

    @Test
    void aLiveOwnerKeepsItsRun() throws Exception {
        cluster.nap = duration -> Thread.sleep(duration.toMillis());
        Procedure first =
                around(
                        context ->
                                assertThatThrownBy(() -> cluster.runner().run(working(), true))
                                        .hasMessageContaining("another matriarchctl is running"));
        assertThat(cluster.runner().run(first, true)).isEqualTo(Verdict.DONE);
        assertThat(ran).containsExactly("a", "c");
    }

    @Test
    void theRunOfAnInterruptedProcessIsTakenOver() throws Exception {
        Procedure interrupted =
                around(
                        context -> {
                            throw new InterruptedException();
                        });
        assertThatThrownBy(() -> cluster.runner().run(interrupted, true))
                .isInstanceOf(InterruptedException.class);
        assertThat(cluster.run().orElseThrow().owner()).isPresent();

        assertThat(cluster.runner().run(working(), true)).isEqualTo(Verdict.DONE);
        assertThat(ran).containsExactly("a", "b", "c");
    }

    @Test
    void anOwnerThatHasLostItsRunStops() {
        Procedure replaced = around(context -> cluster.put("config", "{'ttl':40}"));
        assertThatThrownBy(() -> cluster.runner().run(replaced, true))
                .hasMessageContaining("cancelled or taken over");
        assertThat(ran).containsExactly("a");
        assertThat(cluster.run()).isEmpty();
    }

    @Test
    void aRunThatAppearsBeforeTheConfirmationWins() {
        Procedure overtaken =
                new Planned(
                        "test",
                        plan -> {
                            cluster.put("config", "{'maintenance_run':{'procedure':'other'}}");
                            plan.step("a", "first", context -> ran.add("a"));
                        });
        assertThatThrownBy(() -> cluster.runner().run(overtaken, true))
                .hasMessageContaining("in the meantime");
        assertThat(ran).isEmpty();
    }

    @Test
    void aDeclinedPlanChangesNothing() {
        MaintenanceRunner runner =
                new MaintenanceRunner(cluster.surroundings("n\n"), cluster.session);
        assertThatThrownBy(() -> runner.run(working(), false)).hasMessage("Aborted test");
        assertThat(ran).isEmpty();
        assertThat(cluster.run()).isEmpty();
    }

    @Test
    void aMissingConfigKeyIsNotCreated() throws Exception {
        cluster.delete("config");
        assertThat(cluster.runner().run(working(), true)).isEqualTo(Verdict.REFUSED);
        assertThat(cluster.session.picture().view().configVersion()).isEmpty();
    }
}
