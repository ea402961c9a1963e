package io.matriarch.engine.decide.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.rules.SyncModel.Steps;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.model.SyncState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** S1 and S2: at most {@code quorum} of the published voters lack an acknowledged commit. */
@Tag("slow")
class SyncStepTest {
    private static final int EVENTS = 1_000;

    /** Seeds until the first that breaks the promise; empty if none of so many does. */
    private static Optional<String> firstLoss(int seeds, Steps steps, boolean sticky) {
        for (long seed = 1; seed <= seeds; seed++) {
            Optional<String> loss = new SyncModel(seed, steps, sticky).run(EVENTS);
            if (loss.isPresent()) {
                return Optional.of("seed " + seed + ": " + loss.get());
            }
        }
        return Optional.empty();
    }

    @Test
    void noStepPromisesMoreThanIsTrue() {
        assertThat(firstLoss(1_000, SyncStep::next, false)).isEmpty();
    }

    @Test
    void namesThatArePublishedBeforeTheyAreInForceAreFound() {
        Steps hasty =
                (me, published, inForce, wanted, confirmed) -> {
                    SyncStep step = SyncStep.next(me, published, inForce, wanted, confirmed);
                    return step instanceof SyncStep.Await
                                    && !wanted.isNobody()
                                    && !new TreeSet<>(published.voters())
                                            .containsAll(wanted.names())
                            ? new SyncStep.Publish(
                                    new SyncState(Optional.of(me), List.copyOf(wanted.names()), 0))
                            : step;
                };
        assertThat(firstLoss(100, hasty, false)).isPresent();
    }

    @Test
    void aFactorThatIsPublishedBeforeAnybodyProvedItIsFound() {
        Steps trusting =
                (me, published, inForce, wanted, confirmed) ->
                        SyncStep.next(
                                me,
                                published,
                                inForce,
                                wanted,
                                inForce.equals(wanted) && !wanted.isNobody()
                                        ? wanted.names()
                                        : confirmed);
        assertThat(firstLoss(100, trusting, false)).isPresent();
    }

    @Test
    void aWordThatOutlivesADisconnectIsFound() {
        assertThat(firstLoss(100, SyncStep::next, true)).isPresent();
    }

    /** {@code /sync} as quorum:voters, then what PostgreSQL waits for, and what it should. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0:      | off        | ANY 1 (x,y) |     | await ANY 1 (x,y)",
                "0:      | ANY 1 (x,y)| ANY 1 (x,y) |     | rest",
                "0:      | ANY 1 (x,y)| ANY 1 (x,y) | x y | publish 1:xy",
                "1:xy    | ANY 1 (x,y)| ANY 1 (x,y) | x y | rest",
                "1:xy    | ANY 1 (x,y)| ANY 1 (x)   |     | await ANY 1 (x)",
                "1:xy    | ANY 1 (x)  | ANY 1 (x)   | x   | publish 0:x",
                "1:xy    | ANY 1 (x,y)| ANY 1 (x,y,z)|    | publish 2:xyz",
                "2:xyz   | ANY 1 (x,y)| ANY 1 (x,y,z)|    | await ANY 1 (x,y,z)",
                "0:xy    | ANY 2 (x,y)| ANY 1 (x)   |     | publish 1:xy",
                "2:xyz   | ANY 1 (x,y,z) | off      |     | publish 0:",
                "0:x     | x          | y           |     | publish 0:",
                "0:      | x          | y           |     | await y",
                "0:      | y          | y           |     | rest",
                "0:      | y          | y           | y   | publish 0:y",
                "0:x     | x          | 2 (x,y)     |     | await 2 (x,y)",
                "0:x     | 2 (x,y)    | 2 (x,y)     | y   | publish 0:xy",
                "0:xy    | 2 (x,y)    | x           |     | publish 0:x",
                "0:x     | x          | ANY 1 (x,y) |     | publish 1:xy",
                "1:xy    | ANY 1 (x,y)| x           |     | publish 0:",
            })
    void takesOneStep(
            String published, String inForce, String wanted, String confirmed, String step) {
        SyncStep next =
                SyncStep.next("p", state(published), names(inForce), names(wanted), set(confirmed));

        assertThat(text(next)).isEqualTo(step);
    }

    @Test
    void whoeverBeginsToLeadIsTheOnlyOneWhoMay() {
        SyncState others = new SyncState(Optional.of("q"), List.of("p", "x"), 1);

        assertThat(SyncStep.next("p", others, StandbyNames.OFF, StandbyNames.OFF, Set.of()))
                .isEqualTo(new SyncStep.Publish(SyncStep.onlyMe("p")));
    }

    /**
     * Whatever a leader finds: when everybody confirms, what is wanted is in force and published.
     */
    @Test
    void theStepsComeToAnEnd() {
        List<String> keys = List.of("0:", "0:x", "0:xy", "1:xy", "2:xyz", "1:yz");
        List<String> values =
                List.of("off", "x", "2 (x,y)", "ANY 1 (x,y)", "ANY 2 (x,y,z)", "ANY 1 (z)");
        for (String key : keys) {
            for (String before : values) {
                for (String wanted : values) {
                    assertThat(steps(state(key), names(before), names(wanted)))
                            .as(key + " and " + before + " to " + wanted)
                            .isLessThanOrEqualTo(3);
                }
            }
        }
    }

    private static int steps(SyncState key, StandbyNames before, StandbyNames wanted) {
        SyncState published = key;
        StandbyNames inForce = before;
        int steps = 0;
        SyncStep next = SyncStep.next("p", published, inForce, wanted, wanted.names());
        while (!(next instanceof SyncStep.Rest) && steps < 10) {
            steps++;
            if (next instanceof SyncStep.Publish publish) {
                published = publish.state();
            } else if (next instanceof SyncStep.Await await) {
                inForce = await.names();
            }
            next = SyncStep.next("p", published, inForce, wanted, wanted.names());
        }
        assertThat(inForce).isEqualTo(wanted);
        assertThat(published.voters()).containsExactlyInAnyOrderElementsOf(wanted.names());
        return steps;
    }

    private static SyncState state(String text) {
        String[] parts = text.split(":", 2);
        return new SyncState(
                Optional.of("p"),
                parts[1].chars().mapToObj(Character::toString).toList(),
                Integer.parseInt(parts[0]));
    }

    private static StandbyNames names(String text) {
        return text.equals("off") ? StandbyNames.OFF : StandbyNames.parse(text);
    }

    private static Set<String> set(String names) {
        return names == null ? Set.of() : Set.of(names.split(" "));
    }

    private static String text(SyncStep step) {
        if (step instanceof SyncStep.Publish publish) {
            return "publish "
                    + publish.state().quorum()
                    + ":"
                    + String.join("", publish.state().voters());
        }
        return step instanceof SyncStep.Await await ? "await " + await.names().text() : "rest";
    }
}
