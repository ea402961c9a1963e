package io.matriarch.engine.decide.state;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * The results of earlier actions on PostgreSQL.
 *
 * @param crashRecoveryTried single-user recovery has run since the last successful start
 * @param startFailed the last start failed
 * @param ledOrFollowed this daemon has run PostgreSQL in a cluster with a leader
 * @param failedPromotion the last promotion, if it failed
 * @param retriedPromotionAt when this member last tried to acquire the lease during a back-off
 * @param failing the last action, if it failed
 * @param notBefore the earliest time for the next attempt
 */
public record ActionMemory(
        boolean crashRecoveryTried,
        boolean startFailed,
        boolean ledOrFollowed,
        Optional<FailedPromotion> failedPromotion,
        OptionalLong retriedPromotionAt,
        Optional<Failing> failing,
        OptionalLong notBefore) {

    /** The state of a daemon that has just started. */
    public static final ActionMemory START =
            new ActionMemory(
                    false,
                    false,
                    false,
                    Optional.empty(),
                    OptionalLong.empty(),
                    Optional.empty(),
                    OptionalLong.empty());

    /**
     * A promotion that failed.
     *
     * @param refusedByScript the pre_promote script rejected it
     */
    public record FailedPromotion(long at, boolean refusedByScript) {}

    /**
     * An action that keeps failing.
     *
     * @param times the number of consecutive failures
     */
    public record Failing(String title, String reason, int times) {}

    public ActionMemory withCrashRecoveryTried(boolean value) {
        return new ActionMemory(
                value,
                startFailed,
                ledOrFollowed,
                failedPromotion,
                retriedPromotionAt,
                failing,
                notBefore);
    }

    public ActionMemory withStartFailed(boolean value) {
        return new ActionMemory(
                crashRecoveryTried,
                value,
                ledOrFollowed,
                failedPromotion,
                retriedPromotionAt,
                failing,
                notBefore);
    }

    public ActionMemory withLedOrFollowed(boolean value) {
        return new ActionMemory(
                crashRecoveryTried,
                startFailed,
                value,
                failedPromotion,
                retriedPromotionAt,
                failing,
                notBefore);
    }

    public ActionMemory withFailedPromotion(Optional<FailedPromotion> value) {
        return new ActionMemory(
                crashRecoveryTried,
                startFailed,
                ledOrFollowed,
                value,
                retriedPromotionAt,
                failing,
                notBefore);
    }

    public ActionMemory withRetriedPromotionAt(OptionalLong value) {
        return new ActionMemory(
                crashRecoveryTried,
                startFailed,
                ledOrFollowed,
                failedPromotion,
                value,
                failing,
                notBefore);
    }

    public ActionMemory withFailing(Optional<Failing> value) {
        return new ActionMemory(
                crashRecoveryTried,
                startFailed,
                ledOrFollowed,
                failedPromotion,
                retriedPromotionAt,
                value,
                notBefore);
    }

    public ActionMemory withNotBefore(OptionalLong value) {
        return new ActionMemory(
                crashRecoveryTried,
                startFailed,
                ledOrFollowed,
                failedPromotion,
                retriedPromotionAt,
                failing,
                value);
    }

    public ActionMemory promotionFailed(long at, boolean refusedByScript) {
        return withFailedPromotion(Optional.of(new FailedPromotion(at, refusedByScript)));
    }
}
