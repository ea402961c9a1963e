package io.matriarch.engine.decide.state;

import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.WalOffer;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state of a crash handover, on the leader and on its successor.
 *
 * @param attempt how far the leader has come since its crash. It ends when PostgreSQL runs again,
 *     or when the lease is lost.
 * @param limitedSince the handover that made this member the leader, or its last crash soon after
 * @param offered the request of a crashed leader that this standby has not responded to
 */
public record CrashMemory(
        Optional<Attempt> attempt, OptionalLong limitedSince, Optional<Offered> offered) {
    /** The state of a daemon that has just started. */
    public static final CrashMemory START =
            new CrashMemory(Optional.empty(), OptionalLong.empty(), Optional.empty());

    /** The steps of the leader, in their order. Each but {@code RELEASED} can end in the last. */
    public enum Stage {
        /** It waits for the responses of the other members. */
        CHOOSING,
        /** It ends the server's processes, and finds the end of the WAL. */
        STOPPING,
        /** No process is left. */
        STOPPED,
        /** The successor is fetching the WAL. */
        SENDING,
        /** It waits until the successor reports the final position. */
        CONFIRMING,
        /** It has sent the release of the lease. */
        RELEASED,
        /** It recovers as it does without a handover. */
        DECLINED
    }

    /**
     * One attempt to hand over.
     *
     * @param since when the stage began
     * @param successor empty text until it is chosen
     * @param end the final position, once the server has stopped
     * @param failure why the stop or the transfer has failed
     */
    public record Attempt(
            Stage stage,
            long since,
            String successor,
            Optional<WalPosition> end,
            Optional<String> failure) {
        /** The first stage. */
        public static Attempt begin(long now) {
            return new Attempt(Stage.CHOOSING, now, "", Optional.empty(), Optional.empty());
        }

        /** The same attempt in another stage. */
        public Attempt at(Stage next, long now) {
            return new Attempt(next, now, successor, end, failure);
        }

        public Attempt withSuccessor(String name) {
            return new Attempt(stage, since, name, end, failure);
        }

        public Attempt withEnd(WalPosition position) {
            return new Attempt(stage, since, successor, Optional.of(position), failure);
        }

        public Attempt withFailure(Optional<String> reason) {
            return new Attempt(stage, since, successor, end, reason);
        }
    }

    /**
     * A request to fetch WAL.
     *
     * @param id of the client that waits for the response
     * @param started the fetch is running
     */
    public record Offered(long id, WalOffer offer, boolean started) {}

    /** Whether there is an attempt in this stage. */
    public boolean isAt(Stage stage) {
        return attempt.filter(it -> it.stage() == stage).isPresent();
    }

    public CrashMemory withAttempt(Optional<Attempt> value) {
        return new CrashMemory(value, limitedSince, offered);
    }

    public CrashMemory withLimitedSince(OptionalLong value) {
        return new CrashMemory(attempt, value, offered);
    }

    public CrashMemory withOffered(Optional<Offered> value) {
        return new CrashMemory(attempt, limitedSince, value);
    }
}
