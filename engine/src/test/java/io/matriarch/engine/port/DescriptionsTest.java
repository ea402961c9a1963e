package io.matriarch.engine.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Outcome.Refusal;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The text that the log has for the result of an action or of a DCS request. */
class DescriptionsTest {
    @Test
    void everyActionResultHasItsOwnText() {
        List<ActionResult> results =
                List.of(
                        new ActionResult.Succeeded(),
                        new ActionResult.StillStarting(),
                        new ActionResult.Failed("disk full"),
                        new ActionResult.Cancelled(),
                        new ActionResult.PrePromoteFailed("exit code 1"),
                        new ActionResult.Divergence(true),
                        new ActionResult.Divergence(false),
                        new ActionResult.EndOfWal(WalPosition.withoutHistory(1, new Lsn(256))),
                        new ActionResult.NotYet("b is in recovery"),
                        new ActionResult.Behind("b has more WAL", List.of()));

        assertThat(results.stream().<Class<?>>map(Object::getClass))
                .contains(ActionResult.class.getPermittedSubclasses());
        assertThat(results.stream().map(ActionResult::describe))
                .containsExactly(
                        "completed",
                        "PostgreSQL is still starting",
                        "failed: disk full",
                        "cancelled",
                        "cancelled: exit code 1",
                        "the timelines have diverged",
                        "no rewind is needed",
                        "the WAL ends at 0/100",
                        "postponed: b is in recovery",
                        "not finished: b has more WAL");
    }

    @Test
    void aFailedOrRefusedRequestGivesItsReason() {
        assertThat(new StoreAnswer.Failed<>(StoreAnswer.Kind.NOT_APPLIED, "timed out").describe())
                .isEqualTo("timed out");
        assertThat(refused(Refusal.HELD_BY_OTHER, "the leader key is held by node3"))
                .isEqualTo("the leader key is held by node3");
    }

    @Test
    void aRefusalWithoutDetailStillGivesAReason() {
        assertThat(Stream.of(Refusal.values()).map(reason -> refused(reason, "")))
                .doesNotHaveDuplicates()
                .allMatch(text -> text.matches("[a-z]+( [a-z]+)+"));
    }

    private static String refused(Refusal reason, String detail) {
        return new StoreAnswer.Answered<>(Outcome.refused(reason, detail)).describe();
    }
}
