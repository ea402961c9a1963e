package io.matriarch.engine.decide.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.lease.LeaseContext.LoopProgress;
import io.matriarch.engine.port.StoreAnswer;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** What lost, late and refused responses of the DCS do to the lease. */
class LeaseMachineTest {
    private static final Duration TTL = Duration.ofSeconds(60);
    private static final Duration TEN_SECONDS = Duration.ofSeconds(10);

    private static final LeaseEvent TIMER = new LeaseEvent.TimerFired();
    private static final StoreAnswer<Outcome<Lease>> NO_RESPONSE =
            new StoreAnswer.Failed<>(StoreAnswer.Kind.OUTCOME_UNKNOWN, "timed out");
    private static final StoreAnswer<Outcome<Lease>> REFUSED =
            new StoreAnswer.Answered<>(Outcome.refused(Outcome.Refusal.HELD_BY_OTHER, "b leads"));

    private LeaseMemory memory = LeaseMemory.start(TTL);
    private long now;
    private LoopProgress loop = LoopProgress.RUNNING;
    private DcsTimeout timeout = new DcsTimeout(TEN_SECONDS, TEN_SECONDS, false);

    @Test
    void aGrantedLeaseArmsTheFencingBeforeItsEnd() {
        send(election());

        assertThat(send(new LeaseEvent.AcquireEnded(granted())))
                .contains(new LeaseEffect.Arm(millis(49_300), millis(59_300)));
        assertThat(status().state()).isEqualTo(LeaseState.HELD);
    }

    @Test
    void aFailedRenewalKeepsTheDeadlineAndIsRepeated() {
        lead();
        long deadline = status().stopAt();

        assertThat(renew(NO_RESPONSE))
                .hasAtLeastOneElementOfType(LeaseEffect.SetTimer.class)
                .doesNotHaveAnyElementsOfTypes(
                        LeaseEffect.CancelDeadline.class, LeaseEffect.Disarm.class);
        assertThat(status().state()).isEqualTo(LeaseState.UNCONFIRMED);
        assertThat(status().stopAt()).isEqualTo(deadline);
    }

    @Test
    void aFailedRenewalIsLoggedWithOnePrefix() {
        lead();
        String message = "could not renew the leader lease: timed out";

        assertThat(renew(NO_RESPONSE)).contains(new LeaseEffect.Warn(message));
        assertThat(renew(new StoreAnswer.Failed<>(StoreAnswer.Kind.OUTCOME_UNKNOWN, message)))
                .contains(new LeaseEffect.Warn(message));
    }

    @Test
    void aRenewalAfterATimeoutGetsAThirdOfTheTtl() {
        lead();
        assertThat(send(TIMER)).contains(new LeaseEffect.SendRenewal(TEN_SECONDS));
        now += millis(10_000);
        assertThat(send(new LeaseEvent.RenewalEnded(NO_RESPONSE)))
                .contains(new LeaseEffect.SetTimer(Duration.ZERO));

        assertThat(send(TIMER)).contains(new LeaseEffect.SendRenewal(Duration.ofSeconds(20)));
        now += millis(1_000);
        assertThat(send(new LeaseEvent.RenewalEnded(granted())))
                .contains(new LeaseEffect.SetTimer(Duration.ofSeconds(9)));

        assertThat(send(TIMER)).contains(new LeaseEffect.SendRenewal(TEN_SECONDS));
    }

    @Test
    void theLongerTimeoutLeavesTimeForAnotherAttempt() {
        lead();
        send(TIMER);
        now = millis(35_000);
        send(new LeaseEvent.RenewalEnded(NO_RESPONSE));

        assertThat(status().stopAt()).isEqualTo(millis(49_300));
        assertThat(send(TIMER)).contains(new LeaseEffect.SendRenewal(Duration.ofMillis(13_300)));
    }

    @Test
    void aDcsThatRespondsSlowlyGetsAllTheTimeUntilThePrimaryMustStop() {
        lead();
        timeout = new DcsTimeout(Duration.ofSeconds(3), TEN_SECONDS, true);
        assertThat(send(TIMER)).contains(new LeaseEffect.SendRenewal(TEN_SECONDS));

        now = millis(30_000);
        send(new LeaseEvent.RenewalEnded(NO_RESPONSE));
        assertThat(send(TIMER)).contains(new LeaseEffect.SendRenewal(Duration.ofMillis(19_300)));
    }

    @Test
    void afterAPauseOnlyAValidLeaseIsRenewed() {
        lead();
        loop = LoopProgress.DELAYED;
        now = status().stopAt() - 1;
        assertThat(send(TIMER)).hasAtLeastOneElementOfType(LeaseEffect.SendRenewal.class);

        now = status().stopAt();
        send(new LeaseEvent.RenewalEnded(NO_RESPONSE));
        assertThat(send(TIMER))
                .hasExactlyElementsOfTypes(LeaseEffect.LogError.class, LeaseEffect.SetTimer.class);
    }

    @Test
    void aStalledLoopLeavesTheLeaseToExpireAndLogsThatOnce() {
        lead();
        loop = LoopProgress.STALLED;

        assertThat(send(TIMER))
                .hasExactlyElementsOfTypes(LeaseEffect.LogError.class, LeaseEffect.SetTimer.class);
        assertThat(send(TIMER)).hasExactlyElementsOfTypes(LeaseEffect.SetTimer.class);
        loop = LoopProgress.RUNNING;
        assertThat(send(TIMER)).hasAtLeastOneElementOfType(LeaseEffect.SendRenewal.class);
    }

    @Test
    void aRenewalInFlightCountsOnlyForTheLoweredTtl() {
        lead();
        send(TIMER);
        send(new LeaseEvent.TtlChanged(Duration.ofSeconds(20)));
        assertThat(validUntil()).isEqualTo(millis(20_000));

        send(new LeaseEvent.RenewalEnded(granted()));
        assertThat(validUntil()).isEqualTo(millis(20_000));

        renew(granted());
        assertThat(validUntil()).isEqualTo(TTL.toNanos());
    }

    @Test
    void aTtlBelowTheOldTimeForTheShutdownDoesNotStopThePrimary() {
        lead();
        send(TIMER);
        send(new LeaseEvent.TtlChanged(Duration.ofSeconds(5)));
        assertThat(status().stopAt()).isGreaterThan(millis(3_000));

        send(new LeaseEvent.RenewalEnded(granted()));
        assertThat(status().stopAt()).isGreaterThan(millis(3_000));
    }

    @Test
    void aLoweredTtlCountsWhileTheBackendStillReportsTheOldOne() {
        lead();
        send(new LeaseEvent.TtlChanged(Duration.ofSeconds(5)));
        renew(NO_RESPONSE);
        assertThat(status().stopAt()).isGreaterThan(millis(3_000));

        now = millis(1_000);
        renew(
                new StoreAnswer.Answered<>(
                        Outcome.applied(new Lease("a", 7, millis(6_000), new Version("1")))));
        assertThat(status().stopAt()).isGreaterThan(millis(4_000));

        renew(granted());
        assertThat(status().effectiveTtl()).isEqualTo(TTL);
    }

    @Test
    void acknowledgementsAfterAFailedRenewalLastOnlyForTheLoweredTtl() {
        lead();
        send(new LeaseEvent.TtlChanged(TEN_SECONDS));
        renew(NO_RESPONSE);
        now = millis(2_000);
        allAcknowledge();
        assertThat(status().writesEndAt()).isBetween(millis(11_000), millis(12_000));
    }

    @Test
    void aLoweredTtlDoesNotPostponeTheEndOfWrites() {
        lead();
        long end = status().writesEndAt();
        now = millis(55_000);
        send(new LeaseEvent.TtlChanged(TEN_SECONDS));
        assertThat(status().writesEndAt()).isEqualTo(end);
    }

    @Test
    void anAcquisitionInFlightIsValidWithTheLoweredTtl() {
        send(election());
        send(new LeaseEvent.TtlChanged(Duration.ofSeconds(5)));
        send(new LeaseEvent.AcquireEnded(granted()));
        assertThat(status().stopAt()).isBetween(millis(3_000), millis(5_000));
    }

    @Test
    void aRenewalWithoutResponseMayHaveShortenedTheInheritedLease() {
        send(new LeaseEvent.Inherited("a", millis(200_000)));
        assertThat(memory.hasShortenedInheritedLease()).isFalse();
        renew(NO_RESPONSE);
        assertThat(memory.hasShortenedInheritedLease()).isTrue();
        assertThat(validUntil()).isEqualTo(TTL.toNanos());

        now = millis(61_000);
        allAcknowledge();
        assertThat(status().writesEndAt()).isLessThan(now);
    }

    @Test
    void aLoweredTtlRenewsTheLeaseAtOnce() {
        lead();

        assertThat(send(new LeaseEvent.TtlChanged(Duration.ofSeconds(20))))
                .contains(new LeaseEffect.SetTimer(Duration.ZERO));
    }

    @Test
    void nothingIsAcquiredUntilTheReleaseIsConfirmed() {
        lead();
        Lease lease = status().lease().orElseThrow();
        send(new LeaseEvent.Release(Optional.empty()));
        send(new LeaseEvent.ReleaseEnded(lease, false));

        assertThat(send(election())).isEmpty();
        assertThat(send(TIMER))
                .containsExactly(new LeaseEffect.SendRelease(lease, Optional.empty()));
        assertThat(send(new LeaseEvent.ReleaseEnded(lease, true)))
                .contains(new LeaseEffect.Decide());
        assertThat(send(election())).hasExactlyElementsOfTypes(LeaseEffect.SendAcquire.class);
    }

    /** A renewal creates a missing leader key again, without an election. */
    @Test
    void aForgottenLeaseIsNotRevivedByAnEarlierRenewal() {
        lead();
        send(TIMER);
        send(TIMER);
        send(new LeaseEvent.Forget());

        assertThat(send(new LeaseEvent.RenewalEnded(granted()))).isEmpty();
        assertThat(status().state()).isEqualTo(LeaseState.NONE);
    }

    @Test
    void aLeaseThatWasWonStaysSoAfterAFailedRenewal() {
        lead();
        renew(NO_RESPONSE);

        assertThat(renew(granted())).doesNotContain(new LeaseEffect.ReportInterruption());
        assertThat(status().found()).isFalse();
    }

    @Test
    void aLeaseIsFoundIfOnlyARenewalGrantedIt() {
        assertThat(renew(granted())).contains(new LeaseEffect.ReportInterruption());
        assertThat(status().found()).isTrue();
    }

    @Test
    void aLeaseIsFoundIfTheAcquisitionWasSlow() {
        send(election());
        now += millis(2_000);
        send(new LeaseEvent.AcquireEnded(granted()));

        assertThat(status().found()).isTrue();
    }

    @Test
    void aLeaseIsFoundIfTheDaemonWasFrozenAfterTheElection() {
        LeaseEvent election = election();
        now += millis(2_000);
        send(election);
        send(new LeaseEvent.AcquireEnded(granted()));

        assertThat(status().found()).isTrue();
    }

    private LeaseEvent election() {
        return new LeaseEvent.Acquire(Snapshot.empty(0), now);
    }

    @Test
    void acknowledgementsExtendALeaseOnlyBeforeItsEnd() {
        lead();
        renew(NO_RESPONSE);
        now = millis(50_000);
        allAcknowledge();
        assertThat(status().writesEndAt()).isEqualTo(millis(69_300));

        now = millis(70_000);
        allAcknowledge();
        assertThat(status().writesEndAt()).isEqualTo(millis(69_300));
    }

    @Test
    void anIncompleteRoundDoesNotEndTheLastCompleteOne() {
        lead();
        now = millis(50_000);
        allAcknowledge();

        OptionalLong none = OptionalLong.empty();
        send(
                new LeaseEvent.Acknowledged(
                        new Acknowledgements(
                                OptionalLong.of(now), none, Duration.ofSeconds(20), "", none)));

        assertThat(status().writesEndAt()).isEqualTo(millis(69_300));
    }

    @Test
    void aRefusedRenewalEndsTheLeaseDespiteAcknowledgements() {
        lead();
        allAcknowledge();

        assertThat(renew(REFUSED)).contains(new LeaseEffect.Decide());
        allAcknowledge();
        assertThat(status().isRefused()).isTrue();
        assertThat(status().isValid(now)).isFalse();
    }

    @Test
    void acknowledgementsTakeOverAnInheritedLeaseOnlyBeforeItsEnd() {
        send(new LeaseEvent.Inherited("a", millis(10_000)));
        now = millis(2_000);
        allAcknowledge();
        assertThat(status().state()).isEqualTo(LeaseState.UNCONFIRMED);

        send(new LeaseEvent.Forget());
        send(new LeaseEvent.Inherited("a", millis(1_000)));
        allAcknowledge();
        assertThat(status().state()).isEqualTo(LeaseState.INHERITED);
    }

    private void lead() {
        send(election());
        send(new LeaseEvent.AcquireEnded(granted()));
    }

    private List<LeaseEffect> renew(StoreAnswer<Outcome<Lease>> response) {
        send(TIMER);
        return send(new LeaseEvent.RenewalEnded(response));
    }

    private void allAcknowledge() {
        OptionalLong at = OptionalLong.of(now);
        send(
                new LeaseEvent.Acknowledged(
                        new Acknowledgements(
                                OptionalLong.empty(), at, Duration.ofSeconds(20), "", at)));
    }

    private List<LeaseEffect> send(LeaseEvent event) {
        LeaseContext context =
                new LeaseContext(now, TTL, TEN_SECONDS, timeout, loop, OptionalLong.empty());
        LeaseMachine.Step step = LeaseMachine.step(memory, event, context);
        memory = step.memory();
        return step.effects();
    }

    private StoreAnswer<Outcome<Lease>> granted() {
        return new StoreAnswer.Answered<>(
                Outcome.applied(new Lease("a", 7, now + TTL.toNanos(), new Version("1"))));
    }

    private LeaseStatus status() {
        return memory.status();
    }

    private long validUntil() {
        return status().lease().orElseThrow().validUntil();
    }

    private static long millis(long millis) {
        return Duration.ofMillis(millis).toNanos();
    }
}
