package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.fail;

import io.matriarch.spi.Outcome;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Assertions whose message says what was expected and what was seen. */
final class Expect {
    private Expect() {}

    /**
     * @param call such as "the touch"
     */
    static void applied(String call, Outcome<?> outcome) {
        if (outcome instanceof Outcome.Refused<?> refused) {
            fail(
                    "expected that %s is applied, but it was refused with %s: %s",
                    call, refused.reason(), refused.detail());
        }
    }

    static void refused(String call, Outcome<?> outcome) {
        if (outcome.isApplied()) {
            fail("expected that %s is refused, but it was applied", call);
        }
    }

    /**
     * Repeats an observation until it is as wanted.
     *
     * @param expected such as "b acquires the lease"
     */
    static <T> void within(
            Duration limit, String expected, Supplier<T> observation, Predicate<T> wanted) {
        AtomicReference<T> last = new AtomicReference<>();
        boolean seen =
                RealTime.await(
                        limit,
                        () -> {
                            last.set(observation.get());
                            return wanted.test(last.get());
                        });
        if (!seen) {
            fail(
                    "expected that %s within %d ms, but the last result was: %s",
                    expected, limit.toMillis(), last.get());
        }
    }

    /**
     * @param before the number of hints before the change
     * @param occasion such as "of the expiry"
     */
    static void notified(Client listener, long before, Duration limit, String occasion) {
        if (!listener.hints().awaitBeyond(before, limit)) {
            fail(
                    "expected that %s is notified %s within %d ms, but its listener was not called",
                    listener.name(), occasion, limit.toMillis());
        }
    }
}
