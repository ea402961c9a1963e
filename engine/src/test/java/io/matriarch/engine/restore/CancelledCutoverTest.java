package io.matriarch.engine.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.procedure.Directive;
import io.matriarch.engine.procedure.MemberProgress;
import io.matriarch.engine.procedure.RunFacts;
import io.matriarch.engine.procedure.StepResult;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Member a leads. All members were held when the cutover to c was cancelled. */
class CancelledCutoverTest {
    private final ClusterView view =
            Situations.member()
                    .ledBy("a")
                    .publishing("a", Role.PRIMARY, 1)
                    .streaming("b", 1)
                    .streaming("c", 1)
                    .now()
                    .cluster();

    private final RestoreOrder order =
            new RestorePlanner(
                            view,
                            Map.of(
                                    "a", Optional.empty(),
                                    "b", Optional.empty(),
                                    "c", Optional.empty()),
                            List.of())
                    .recover("id", "c", RestoreTarget.of(RestoreTarget.Kind.END, ""), true)
                    .nextAttempt(RestoreOrder.Goal.CANCEL, Optional.empty());

    private final RestoreState held =
            RestoreState.following(Optional.empty(), order).holding(false);

    @Test
    void theLeaderIsReleasedAtOnce() {
        assertThat(releases("a", order, Map.of("a", held))).isTrue();
    }

    @Test
    void aStandbyStaysHeldUntilTheLeaderIsReleased() {
        RestoreState released = held.after(RestoreStep.RELEASE);

        assertThat(releases("b", order, Map.of("b", held, "c", held))).isFalse();
        assertThat(releases("b", order, Map.of("a", held, "b", held))).isFalse();
        assertThat(releases("b", order, Map.of("a", released, "b", held))).isTrue();
    }

    @Test
    void aStandbyDoesNotWaitForASkippedLeader() {
        assertThat(releases("b", order.among(List.of("b", "c")), Map.of("b", held))).isTrue();
    }

    @Test
    void aStandbyIsReleasedOnceTheDcsShowsThatTheLeaderIs() {
        RestoreOrder resumed = order.with(order.cutover().in(Cutover.Stage.PLANNED));

        assertThat(releases("b", resumed, Map.of("b", held))).isTrue();
    }

    private boolean releases(String me, RestoreOrder order, Map<String, RestoreState> responses) {
        MaintenanceRun run = order.begin().run().orElseThrow();
        Map<String, MemberProgress> members = new TreeMap<>();
        responses.forEach(
                (name, state) ->
                        members.put(
                                name,
                                new MemberProgress(
                                        state.toJson(),
                                        run.revision(),
                                        Optional.empty(),
                                        Optional.empty(),
                                        0,
                                        List.of())));
        Directive next =
                new RestoreProcedure()
                        .next(
                                new RunFacts(
                                        me,
                                        view,
                                        Optional.of(view),
                                        run,
                                        members,
                                        Map.of(),
                                        StepResult.DONE,
                                        Duration.ZERO,
                                        Duration.ZERO,
                                        true,
                                        Lsn.ZERO,
                                        Instant.EPOCH));
        return next instanceof RestoreTask task && task.kind() == RestoreStep.RELEASE;
    }
}
