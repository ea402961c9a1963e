package io.matriarch.conformance;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Abandons a call that ignores its deadline. It would otherwise last as long as the fault does. */
final class HangGuard {
    private static final Duration OVERRUN = Duration.ofSeconds(15);
    private static final ExecutorService THREADS = Executors.newCachedThreadPool(RealTime::daemon);

    private HangGuard() {}

    /** Returns or throws what the call does. An abandoned call violates D1, and no other rule. */
    static Object call(Deadline deadline, Function<Deadline, Object> call) {
        Future<Object> result = THREADS.submit(() -> call.apply(deadline));
        try {
            return RealTime.result(result, deadline.remaining().plus(OVERRUN));
        } catch (TimeoutException e) {
            throw new DcsException.OutcomeUnknown(
                    "the call had not returned %d s after its deadline, and was abandoned"
                            .formatted(OVERRUN.toSeconds()),
                    e);
        }
    }
}
