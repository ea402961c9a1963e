package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.history.Action;
import io.matriarch.conformance.history.Campaign;
import io.matriarch.conformance.history.Candidate;
import io.matriarch.conformance.history.Failure;
import io.matriarch.conformance.history.HistoryCheck;
import io.matriarch.conformance.history.Step;
import io.matriarch.conformance.property.RandomPlans;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ShrinkingTest {
    @Test
    void removingStepsKeepsTheTimeBetweenTheOthers() {
        Candidate plan =
                () ->
                        List.of(
                                new Step(5, 3, Action.READ, 0),
                                new Step(1, 0, Action.ACQUIRE, 0),
                                new Step(20, 2, Action.TOUCH, 0),
                                new Step(2, 1, Action.ACQUIRE, 0));

        assertThat(
                        Step.timetable(
                                plan.keeping(index -> index % 2 == 1).plan(),
                                Duration.ofSeconds(2)))
                .startsWith("       0 ms  a ACQUIRE\n    2200 ms  b ACQUIRE\n");
    }

    /** In virtual time. A real DCS has time for about a hundred attempts. */
    @Test
    void aLostUpdateBecomesReadableInFewAttempts() {
        try (RandomPlans plans = new RandomPlans(Set.of(Action.DELAY, Action.HEAL))) {
            Failure failure =
                    Campaign.run(
                                    new Campaign.Size(1, 12, 4, Duration.ofMinutes(5)),
                                    plans,
                                    () -> new VirtualWorld(1, HistoryFault.LOST_UPDATE))
                            .failures()
                            .get(HistoryCheck.LINEARIZABLE);

            assertThat(failure.steps()).hasSizeLessThanOrEqualTo(10);
            assertThat(failure.tries()).isLessThan(100);
            assertThat(failure.excerpt().lines())
                    .hasSizeLessThan(30)
                    .anyMatch(line -> line.startsWith("> "));
        }
    }

    @Test
    void aViolationIsReportedBeforeAnyShrinkingAndNoAttemptExceedsTheBudget() {
        List<String> events = new ArrayList<>();
        Campaign.Observer observer =
                new Campaign.Observer() {
                    @Override
                    public void violated(Failure failure) {
                        events.add(failure.check().rule());
                    }

                    @Override
                    public void shrinking() {
                        events.add("shrinking");
                    }
                };
        try (RandomPlans plans = new RandomPlans(Set.of(Action.DELAY, Action.HEAL))) {
            Campaign.Result result =
                    Campaign.run(
                            new Campaign.Size(1, 12, 4, Duration.ofNanos(50_000)),
                            plans,
                            () -> new VirtualWorld(1, HistoryFault.LOST_UPDATE),
                            observer);

            assertThat(events).containsOnlyOnce("W1", "shrinking").endsWith("shrinking");
            assertThat(result.failures().values()).allMatch(failure -> failure.tries() == 0);
        }
    }
}
