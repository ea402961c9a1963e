package io.matriarch.engine.replication;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.SlotSettings.Decoding;

/** What is to be done about one replication slot. One that fails is planned again. */
public sealed interface SlotAction {
    String name();

    record Drop(String name) implements SlotAction {}

    record CreatePhysical(String name, boolean reserveWal) implements SlotAction {}

    record CreateLogical(String name, Decoding decoding) implements SlotAction {}

    /**
     * Turns the {@code failover} option on, because {@code synchronized_standby_slots} holds back
     * only such slots. A consumer that streams is disconnected for that.
     */
    record EnableFailover(String name) implements SlotAction {}

    /** A logical slot on a standby advances no further than the replayed WAL. */
    record Advance(String name, Lsn position) implements SlotAction {}

    /** A standby checks whether the leader has replaced its slot with one of this definition. */
    record CheckReplacement(String name, Decoding decoding) implements SlotAction {}

    /**
     * Informs the operator.
     *
     * @param position of the slot that the consumer has used; zero if it is unknown
     */
    record Report(String name, Notice notice, Lsn position) implements SlotAction {}

    enum Notice {
        /** The slot should be dropped, but is in use. */
        ACTIVE,
        /** The slot is invalid. A new one would hide the gap from its consumer. */
        WAL_REMOVED,
        /** A physical slot is invalid, and is created again. Its consumer gets an error. */
        RECREATED,
        /** The slot differs from its definition. A new one would lack the unread changes. */
        DIFFERS,
        /** This primary has begun without the slot, so its consumer misses changes. */
        NOT_INHERITED,
        /** The slot is older than an abandoned timeline, which its consumer may have read. */
        ABANDONED_TIMELINE
    }
}
