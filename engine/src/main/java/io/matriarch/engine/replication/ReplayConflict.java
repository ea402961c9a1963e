package io.matriarch.engine.replication;

import io.matriarch.engine.model.Lsn;
import java.util.List;

/**
 * What a standby's replay waits for at one moment, and the sessions that can be the cause.
 *
 * @param database the OID of the database that the next WAL record changes; 0 for a shared catalog,
 *     or if it is unknown
 * @param horizon that record removes rows that a snapshot up to this transaction ID needs; else 0
 * @param sessions the most likely cause first
 */
public record ReplayConflict(
        Lsn position, Kind kind, long database, long horizon, List<Session> sessions) {

    /** PostgreSQL's kinds of recovery conflicts. */
    public enum Kind {
        LOCK,
        SNAPSHOT,
        BUFFER_PIN,
        TABLESPACE,
        DATABASE,
        LOGICAL_SLOT,
        /** No wait event shows a conflict. A snapshot can block replay without one. */
        UNKNOWN
    }

    /**
     * @param transaction the virtual transaction ID; empty outside a transaction
     */
    public record SessionId(int pid, String transaction) {}

    /**
     * @param active it is running a query
     * @param xmin of its oldest snapshot, or 0
     * @param slotXmin the {@code catalog_xmin} of the logical slot that it uses, or 0
     * @param locksRelation it holds a lock on the relation that replay needs
     */
    public record Session(
            SessionId id,
            long database,
            boolean active,
            long xmin,
            long slotXmin,
            boolean locksRelation) {
        boolean inTransaction() {
            return !id.transaction().isEmpty();
        }
    }

    public ReplayConflict {
        sessions = List.copyOf(sessions);
    }

    /** Replay cannot continue while this session stays as it is. */
    boolean isBlockedBy(Session session) {
        return switch (kind) {
            case LOCK -> session.locksRelation();
            case SNAPSHOT, UNKNOWN -> inDatabase(session) && needsRemovedRows(session.xmin());
            case LOGICAL_SLOT -> inDatabase(session) && needsRemovedRows(session.slotXmin());
            // PostgreSQL waits for all transactions, because any may have temporary files there.
            case TABLESPACE -> session.inTransaction();
            case DATABASE -> session.database() == database;
            case BUFFER_PIN -> false;
        };
    }

    /** No view shows who has pinned a page, or who had an old snapshot when the wait began. */
    boolean mayBeBlockedBy(Session session) {
        return inDatabase(session)
                && switch (kind) {
                    case BUFFER_PIN -> session.locksRelation() && session.xmin() != 0;
                    case SNAPSHOT -> session.inTransaction();
                    case LOGICAL_SLOT -> session.slotXmin() != 0;
                    case LOCK, TABLESPACE, DATABASE, UNKNOWN -> false;
                };
    }

    private boolean inDatabase(Session session) {
        return database == 0 || database == session.database();
    }

    /** Transaction IDs are compared modulo 2^32. */
    private boolean needsRemovedRows(long xmin) {
        return xmin != 0 && horizon != 0 && (int) (xmin - horizon) <= 0;
    }
}
