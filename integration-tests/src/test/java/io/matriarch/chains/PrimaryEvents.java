package io.matriarch.chains;

import io.matriarch.election.Node;
import io.matriarch.lab.LabException;
import io.matriarch.lab.Signals;
import java.sql.Connection;
import java.sql.SQLException;
import org.postgresql.PGConnection;

/** The events that consist of SQL on the primary. None of them waits for a synchronous standby. */
record PrimaryEvents(Node primary) {
    private static final int SEGMENT_MEGABYTES = 16;
    private static final String QUERY_CANCELED = "57014";

    /**
     * A handover needs more than 128 MB of WAL after the last checkpoint, and switched segments are
     * the cheapest. The first rows make the checkpoint last that the segments cause. The last rows
     * make the crash recovery last until the checkpointer has tried a restartpoint.
     */
    void writeBacklog() throws SQLException {
        execute("truncate filler");
        checkpoint();
        fill(60_000);
        writeWal(10 * SEGMENT_MEGABYTES);
        fill(100_000);
    }

    /** Each segment gets a row, so a restore that lacks one of them has other rows. */
    void writeWal(int megabytes) throws SQLException {
        for (int written = 0; written < megabytes; written += SEGMENT_MEGABYTES) {
            execute("insert into filler values (0); select pg_switch_wal()");
        }
    }

    void checkpoint() throws SQLException {
        execute("checkpoint");
    }

    /** The start of a backup requests a spread checkpoint, which outlives the request. */
    void beginSpreadCheckpoint() throws SQLException {
        execute("truncate filler");
        fill(30_000);
        try {
            execute("set statement_timeout = '300ms'; select pg_backup_start('chain', false)");
        } catch (SQLException e) {
            if (!QUERY_CANCELED.equals(e.getSQLState())) {
                throw e;
            }
        }
    }

    /**
     * The recovery of a small database ends before the daemon can act on it. A second backend that
     * is frozen delays it, until the postmaster kills that backend after 5 s.
     */
    void crashBackend() throws SQLException, LabException {
        try (Connection slow = primary.connect();
                Connection victim = primary.connect()) {
            Signals.freeze(slow.unwrap(PGConnection.class).getBackendPID());
            Signals.kill(victim.unwrap(PGConnection.class).getBackendPID());
        }
    }

    private void fill(int rows) throws SQLException {
        execute("insert into filler select generate_series(1, " + rows + ")");
    }

    private void execute(String sql) throws SQLException {
        primary.execute("set synchronous_commit = local; " + sql);
    }
}
