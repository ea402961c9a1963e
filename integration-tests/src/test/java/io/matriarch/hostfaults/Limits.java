package io.matriarch.hostfaults;

import java.time.Duration;
import java.util.OptionalInt;

/**
 * What must hold in a cell that may stop writes, whichever host has the fault. Writes must always
 * be steady again within {@link #RESUME}, without an operator.
 *
 * @param keepsPrimary whether the primary must keep running
 * @param connections the most connections that one host may open to the DCS during the fault
 */
record Limits(boolean keepsPrimary, OptionalInt connections) {
    static final Duration RESUME = Duration.ofSeconds(60);

    static final Limits ANY_PRIMARY = new Limits(false, OptionalInt.empty());
    static final Limits SAME_PRIMARY = new Limits(true, OptionalInt.empty());

    /** Patroni opens up to 35 without a storm. With a storm, embedded Raft opened more than 110. */
    static final Limits NO_CONNECTION_STORM = new Limits(false, OptionalInt.of(50));
}
