package io.matriarch.engine.decide.state;

import static io.matriarch.engine.decide.rules.Situations.member;
import static io.matriarch.engine.model.SampleTerms.branch;
import static io.matriarch.engine.model.SampleTerms.term;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.model.SyncState;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The lease of b lasts 30 seconds. */
class LeaseWatchTest {
    /** The watch after b's leader key was read twice, first this many seconds ago. */
    private static LeaseWatch watched(int secondsAgo, boolean renewed) {
        Situations led = member().ledBy("b").renewals(1).readBefore(Duration.ofSeconds(secondsAgo));
        LeaseWatch first = updated(LeaseWatch.START, led.now());
        return updated(first, led.renewals(renewed ? 2 : 1).readBefore(Duration.ZERO).now());
    }

    private static LeaseWatch updated(LeaseWatch watch, Situation s) {
        return watch.update(s, s.term());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the key disappeared soon after a renewal, 5, true, 0, true",
        "the lease expired, 30, true, 0, false",
        "no renewal was seen, 5, false, 0, false",
        "the leader released the lease, 5, true, 3, false",
        "only an earlier leader released the lease, 5, true, 2, true"
    })
    void noticesALeaseThatEndedEarly(
            String description, int secondsAgo, boolean renewed, long releasedTerm, boolean early) {
        Situation free = member().knowing(term(3, "b")).released(releasedTerm).now();

        assertThat(updated(watched(secondsAgo, renewed), free).endedEarly().containsKey("b"))
                .isEqualTo(early);
    }

    @Test
    void aDcsThatHasLostItsHistoryEndedTheLeaseEarly() {
        Situation emptied = member().knowing(term(3, "b", branch(2, 1, 500), SyncState.NONE)).now();

        assertThat(updated(LeaseWatch.START, emptied).endedEarly()).containsOnlyKeys("b");
    }

    @ParameterizedTest
    @CsvSource({"29, true", "30, false"})
    void theWaitEndsAfterOneLease(int secondsAgo, boolean waits) {
        long since = Situations.NOW - Duration.ofSeconds(secondsAgo).toNanos();
        Situation free = member().now();
        LeaseWatch watch =
                new LeaseWatch(
                                Optional.empty(),
                                Optional.empty(),
                                OptionalLong.empty(),
                                false,
                                OptionalLong.of(since),
                                Map.of("b", since))
                        .update(free, free.term());

        assertThat(watch.endedEarly().containsKey("b")).isEqualTo(waits);
        assertThat(watch.isFreeForLessThanALease(free)).isEqualTo(waits);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "nothing has changed, 3, b, false, false",
        "the status key was written, 3, b, true, true",
        "a peer reports a later term, 4, b, false, true",
        "a peer reports a term of another leader, 3, c, false, true",
        "this member led, 4, a, true, false"
    })
    void theWaitBeginsAgainIfAnotherMemberLedBetweenTwoReads(
            String description, long number, String leader, boolean written, boolean waits) {
        Situation before = member().knowing(term(3, "b")).now();
        long since = Situations.NOW - Duration.ofSeconds(60).toNanos();
        LeaseWatch watch = updated(LeaseWatch.freeSince(OptionalLong.of(since)), before);
        Situations later = member().knowing(term(number, leader));
        Situation after = (written ? later.released(1) : later).now();

        assertThat(watch.update(after, before.term()).isFreeForLessThanALease(after))
                .isEqualTo(waits);
    }

    @Test
    void theWaitDoesNotBeginAgainWhenThisMemberAcquiresTheLease() {
        Situations waiting = member().knowing(term(3, "b"));
        long since = Situations.NOW - Duration.ofSeconds(60).toNanos();
        LeaseWatch watch = updated(LeaseWatch.freeSince(OptionalLong.of(since)), waiting.now());
        Situation acquired = waiting.ledBy("a").renewals(1).now();

        assertThat(updated(watch, acquired).isFreeForLessThanALease(acquired)).isFalse();
    }

    @Test
    void theLeaseMayHaveBeenHeldDuringADcsOutage() {
        LeaseWatch watch =
                updated(LeaseWatch.freeSince(OptionalLong.of(0)), member().storeDown().now());

        assertThat(watch.isFreeForLessThanALease(member().now())).isTrue();
    }
}
