package io.matriarch.conformance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.conformance.history.HistoryCheck;
import io.matriarch.spi.DcsTraits;
import org.junit.jupiter.api.Test;

/**
 * Rules under everything at once: random histories of several clients, some of whose processes
 * restart, while links and servers fail. All tests of this group judge the same histories.
 */
interface HistoryRules extends Rules {
    /** The histories of this run, played when first asked for. */
    Histories histories();

    @Test
    default void L2_histories_noTwoMembersCountOnTheLease() {
        verify(HistoryCheck.ONE_HOLDER);
    }

    @Test
    default void L13_histories_theRecordStaysWhileItsHolderCountsOnIt() {
        histories().requireFullLeases("L2 tests that no other member holds the lease meanwhile");
        assumeTrue(
                histories().traits().map(DcsTraits::linearizableReads).orElse(true),
                "declared: reads may lag, so a missing leader key is not a violation");
        verify(HistoryCheck.CONSERVATIVE_EXPIRY);
    }

    @Test
    default void L4_histories_theHolderIsNotRefused() {
        histories().requireFullLeases("a renewal by the holder may be refused");
        verify(HistoryCheck.HOLDER_RENEWS);
    }

    @Test
    default void L8_histories_aRestartedHolderIsNotRefused() {
        histories().requireFullLeases("a renewal by a restarted holder may be refused");
        verify(HistoryCheck.SUCCESSOR_RENEWS);
    }

    @Test
    default void L5_histories_noProofIsStale() {
        verify(HistoryCheck.NO_STALE_PROOF);
    }

    @Test
    default void L9_histories_epochsRise() {
        verify(HistoryCheck.EPOCHS_RISE);
    }

    @Test
    default void W1_histories_guardedWritesAreLinearizable() {
        verify(HistoryCheck.LINEARIZABLE);
    }

    @Test
    default void R3_histories_noInstanceIsShownWhatItSawReplaced() {
        verify(HistoryCheck.READS_ADVANCE);
    }

    @Test
    @SlowRule
    default void N4_histories_noWakeUpIsLost() {
        verify(HistoryCheck.NO_LOST_WAKE_UP);
    }

    @Test
    default void O1_histories_everyCallEndsAsTheContractKnows() {
        verify(HistoryCheck.KNOWN_ENDINGS);
    }

    @Test
    default void O2_histories_noAnswerComesFromNowhere() {
        verify(HistoryCheck.NO_ANSWER_FROM_NOWHERE);
    }

    @Test
    @SlowRule
    default void D1_histories_deadlinesAreKept() {
        verify(HistoryCheck.DEADLINES_KEPT);
    }

    @Test
    @SlowRule
    default void D4_histories_callsSucceedAgainWhenFaultsAreOver() {
        verify(HistoryCheck.RECOVERY);
    }

    private void verify(HistoryCheck check) {
        histories().verify(check, bench().evidence());
    }
}
