package io.matriarch.engine.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.state.Consent;
import io.matriarch.engine.decide.state.LeaseBelief;
import io.matriarch.engine.port.StoreAnswer;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** What a late answer may, and may not, make a member believe. */
class LeaseKeeperTest {
    private final HeldStore store = new HeldStore();
    private final HeldLane lane = new HeldLane();
    private final LeaseKeeper keeper = new LeaseKeeper(lane, store, new Calm());

    private void acquire() {
        keeper.acquire(Snapshot.empty(0), answer -> {});
    }

    private StoreAnswer<?> applied(Duration ttl) {
        return new StoreAnswer.Answered<>(
                new Outcome.Applied<>(
                        new Lease("a", 7, lane.nanos() + ttl.toNanos(), new Version("1"))));
    }

    private static StoreAnswer<?> unknown() {
        return new StoreAnswer.Failed<>(StoreAnswer.Kind.OUTCOME_UNKNOWN, "no answer");
    }

    private void lead() {
        acquire();
        store.answer(applied(HeldStore.TTL));
        assertThat(keeper.belief().held()).isTrue();
    }

    private long validUntil() {
        return keeper.belief().lease().orElseThrow().validUntil();
    }

    /** The next renewal may already make the lease short, and its answer get lost. */
    @Test
    void aRenewalThatIsUnderWayAsTheTtlIsLoweredProvesTheNewTtlOnly() {
        lead();
        keeper.renew();
        keeper.relyAtMost(Duration.ofSeconds(20));
        long latest = lane.nanos() + Duration.ofSeconds(20).toNanos();
        assertThat(validUntil()).isEqualTo(latest);
        store.answer(applied(HeldStore.TTL));
        assertThat(validUntil()).as("of the renewal before").isEqualTo(latest);
        keeper.renew();
        store.answer(applied(HeldStore.TTL));
        assertThat(validUntil()).as("of one after it").isGreaterThan(latest);
    }

    /** The turn of the next renewal may be long after the end of what is still relied on. */
    @Test
    void aLeaseIsProvenAnewAsSoonAsTheTtlIsLowered() {
        lead();
        keeper.relyAtMost(Duration.ofSeconds(20));
        assertThat(store.pending()).as("not before the change itself").isZero();
        lane.passed(Duration.ZERO);
        assertThat(store.pending()).isOne();
    }

    /** The release would take away what was acquired after it. */
    @Test
    void nothingIsAcquiredBeforeAReleaseWasConfirmed() {
        lead();
        keeper.release(Optional.empty(), answer -> {});
        store.answer(unknown());
        acquire();
        assertThat(store.pending()).as("no acquisition").isZero();
        lane.passed(Duration.ofSeconds(1));
        assertThat(store.pending()).as("the release again").isOne();
        store.answer(new StoreAnswer.Answered<>(new Outcome.Applied<>(Outcome.Done.DONE)));
        assertThat(keeper.belief().state()).isEqualTo(LeaseBelief.State.NONE);
        acquire();
        assertThat(store.pending()).as("the acquisition").isOne();
    }

    /** Renewing makes a record that vanished anew: nobody would have raced for it. */
    @Test
    void aLeaseThatWasGivenUpIsNotProvenByAQuestionFromBefore() {
        lead();
        keeper.renew();
        keeper.renew();
        keeper.forget();
        store.answer(unknown());
        assertThat(store.pending()).isZero();
        assertThat(keeper.belief().held()).isFalse();
    }

    @Test
    void aLeaseIsFoundIfTheAnswerTookLongOrOnlyARenewalTold() {
        lead();
        assertThat(keeper.belief().found()).as("asked and answered").isFalse();
        keeper.renew();
        store.answer(unknown());
        keeper.renew();
        store.answer(applied(HeldStore.TTL));
        assertThat(keeper.belief().found()).as("renewed").isFalse();
        keeper.forget();
        keeper.renew();
        store.answer(applied(HeldStore.TTL));
        assertThat(keeper.belief().found()).as("the record carried the name").isTrue();
        keeper.forget();
        acquire();
        lane.passed(Duration.ofSeconds(2));
        store.answer(applied(HeldStore.TTL));
        assertThat(keeper.belief().found()).as("answered late").isTrue();
    }

    private Consent agreed() {
        return new Consent(OptionalLong.empty(), OptionalLong.of(lane.nanos()), "");
    }

    @Test
    void theWordOfAllMembersProlongsAProofThatStands() {
        lead();
        keeper.renew();
        store.answer(unknown());
        long byStore = keeper.belief().writesEndAt();
        lane.passed(Duration.ofSeconds(50));
        keeper.heard(agreed());
        assertThat(keeper.belief().writesEndAt() - byStore)
                .isEqualTo(Duration.ofSeconds(10).toNanos());
        lane.passed(Duration.ofSeconds(20));
        long last = keeper.belief().writesEndAt();
        keeper.heard(agreed());
        assertThat(keeper.belief().writesEndAt()).as("somebody may have led").isEqualTo(last);
    }

    /** The key may name one more, who could not answer yet. */
    @Test
    void whatAllHaveAgreedToStandsUntilItsEndThoughOneMoreIsAsked() {
        lead();
        keeper.renew();
        store.answer(unknown());
        lane.passed(Duration.ofSeconds(50));
        keeper.heard(agreed());
        long byMembers = keeper.belief().writesEndAt();
        lane.passed(Duration.ofSeconds(2));
        keeper.heard(new Consent(OptionalLong.of(lane.nanos()), OptionalLong.empty(), ""));
        assertThat(keeper.belief().writesEndAt()).isEqualTo(byMembers);
    }

    @Test
    void aRefusalByTheStoreEndsWhatTheMembersAgreedTo() {
        lead();
        keeper.heard(agreed());
        keeper.renew();
        store.answer(
                new StoreAnswer.Answered<>(
                        Outcome.refused(Outcome.Refusal.HELD_BY_OTHER, "b leads")));
        keeper.heard(agreed());
        assertThat(keeper.belief().held()).isFalse();
        assertThat(keeper.belief().writesEndAt()).isEqualTo(Long.MIN_VALUE);
    }

    /** Nobody else can have led between the two processes. */
    @Test
    void anInheritedLeaseGoesOnIfAllAgreeBeforeItsEnd() {
        keeper.inherit("a", lane.nanos() + Duration.ofSeconds(10).toNanos());
        lane.passed(Duration.ofSeconds(2));
        keeper.heard(agreed());
        assertThat(keeper.belief().held()).isTrue();
        keeper.forget();
        keeper.inherit("a", lane.nanos() + Duration.ofSeconds(1).toNanos());
        lane.passed(Duration.ofSeconds(2));
        keeper.heard(agreed());
        assertThat(keeper.belief().held()).as("its end was before").isFalse();
    }

    static final class Calm implements LeaseKeeper.Surroundings {
        @Override
        public Duration loopWait() {
            return Duration.ofSeconds(10);
        }

        @Override
        public Duration retryTimeout() {
            return Duration.ofSeconds(10);
        }

        @Override
        public Snapshot seen() {
            return Snapshot.empty(0);
        }

        @Override
        public LeaderUpdate update() {
            return LeaderUpdate.NONE;
        }

        @Override
        public Optional<String> obstacle() {
            return Optional.empty();
        }

        @Override
        public void beliefChanged() {}

        @Override
        public void armed(long stopAt, long writesEndAt) {}

        @Override
        public void beganAgain() {
            // These tests have no term to end.
        }

        @Override
        public void disarmed() {}

        @Override
        public void deadline() {}
    }
}
