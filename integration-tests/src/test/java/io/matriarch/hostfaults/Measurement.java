package io.matriarch.hostfaults;

import java.time.Duration;
import java.util.Optional;

/**
 * A figure for a cell's row.
 *
 * @param violation present if the figure exceeds its limit
 */
record Measurement(String text, Optional<String> violation) {
    static Measurement of(String name, Duration time) {
        return new Measurement(name + ": " + Outcome.seconds(time) + " s", Optional.empty());
    }

    static Measurement of(String name, Duration time, Duration limit) {
        return of(name, time)
                .violatedIf(
                        time.compareTo(limit) > 0,
                        name + ": more than " + Outcome.seconds(limit) + " s");
    }

    Measurement violatedIf(boolean exceeded, String message) {
        return exceeded ? new Measurement(text, Optional.of(message)) : this;
    }
}
