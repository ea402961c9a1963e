package io.matriarch.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.spi.DcsException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a failure is told as, before and after a write that may have landed. */
class DoubtTest {
    static final class Full extends Rejected {
        private static final long serialVersionUID = 1L;

        Full(boolean doubtful) {
            super("the store", "full", doubtful);
        }
    }

    private static final List<RuntimeException> WITHOUT_EFFECT =
            List.of(
                    new DcsException.NotApplied("silent"),
                    new DcsException.Misconfigured("forbidden"),
                    new Full(false));

    private final Doubt doubt = new Doubt();
    private final LateWrites late = new LateWrites();

    private void failWith(RuntimeException failure) {
        late.over(
                doubt,
                () -> {
                    throw failure;
                });
    }

    private void mustBeUnknown(RuntimeException failure) {
        assertThatThrownBy(() -> failWith(failure))
                .isInstanceOf(DcsException.OutcomeUnknown.class)
                .hasMessage(failure.getMessage());
        assertThat(late.arePossible()).isTrue();
        late.overtaken();
        assertThat(late.arePossible()).isFalse();
    }

    @Test
    void withoutADoubtAFailureIsToldAsItIs() {
        WITHOUT_EFFECT.forEach(each -> assertThatThrownBy(() -> failWith(each)).isSameAs(each));
        assertThat(late.arePossible()).isFalse();
    }

    @Test
    void inDoubtEachFailureIsAnUnknownOutcome() {
        doubt.raise();
        WITHOUT_EFFECT.forEach(this::mustBeUnknown);
    }

    @Test
    void aFailureMayBringItsOwnDoubt() {
        mustBeUnknown(new Full(true));
        mustBeUnknown(new DcsException.OutcomeUnknown("lost"));
        assertThat(new Full(true).noAnswer()).isInstanceOf(DcsException.OutcomeUnknown.class);
        assertThat(new Full(false).noAnswer())
                .isInstanceOf(DcsException.NotApplied.class)
                .hasMessage("the store rejected a request: full");
    }

    @Test
    void aReleaseInDoubtIsNotRefused() {
        assertThat(doubt.notMine("releasing", "b").isApplied()).isFalse();
        doubt.raise();
        assertThatThrownBy(() -> doubt.notMine("releasing", "b"))
                .isInstanceOf(DcsException.OutcomeUnknown.class);
    }
}
