package io.matriarch.postgres.diagnostics;

import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.port.ServerDiagnostics.ReplicationFailure;
import io.matriarch.engine.port.ServerDiagnostics.ReplicationFailure.Cause;
import io.matriarch.postgres.diagnostics.StandbyWal.Position;
import io.matriarch.postgres.rewind.Divergence;
import io.matriarch.postgres.rewind.LeaderProbe;
import io.matriarch.postgres.rewind.LeaderProbe.Timelines;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.ConnInfo;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.sql.SqlErrors;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyDual;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats the steps of the WAL receiver to get its error, because the server log may be anywhere.
 *
 * <p>The upstream cannot take the probe for a standby. The probe has an application name of its own
 * and uses no slot. It never reports a WAL position, so it cannot acknowledge a commit, even with
 * {@code synchronous_standby_names = '*'}.
 */
final class UpstreamProbe {
    private static final Logger log = LoggerFactory.getLogger(UpstreamProbe.class);
    private static final String UNDEFINED_FILE = "58P01";

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final Map<String, String> keys;

    private record Identity(String systemId, int timeline, Lsn flushed) {}

    UpstreamProbe(Supplier<Installation> installation, PostmasterTracker tracker, String connUrl) {
        this.installation = installation;
        this.tracker = tracker;
        this.keys =
                Addresses.remote(
                        installation.get().config(),
                        connUrl,
                        installation.get().config().replication());
    }

    /** Empty if nothing on the upstream keeps the standby from streaming. */
    Optional<ReplicationFailure> run(
            Optional<String> systemId, Position local, Optional<String> slot) throws IOException {
        Connection connection;
        try {
            connection = Sql.replication(keys, Sql.REPLICATION_CHECK);
        } catch (SQLException e) {
            return Optional.of(connectionFailure(e));
        }
        try (connection) {
            return examine(connection, systemId, local, slot);
        } catch (SQLException e) {
            return failure(
                    Sql.connectionLost(e) ? Cause.CONNECTION : Cause.OTHER, SqlErrors.text(e));
        }
    }

    private ReplicationFailure connectionFailure(SQLException error) {
        String addresses = ConnInfo.addresses(keys.get("host"), keys.get("port"));
        return new ReplicationFailure(
                connectionCause(error),
                "could not connect to " + addresses + ": " + SqlErrors.text(error));
    }

    static Cause connectionCause(SQLException error) {
        if (SqlErrors.loginRejected(error)) {
            return Cause.AUTHENTICATION;
        }
        return error.getSQLState() == null || Sql.connectionLost(error)
                ? Cause.CONNECTION
                : Cause.OTHER;
    }

    private Optional<ReplicationFailure> examine(
            Connection connection, Optional<String> systemId, Position local, Optional<String> slot)
            throws SQLException, IOException {
        Identity upstream;
        Timelines timelines;
        try (Statement statement = connection.createStatement()) {
            upstream = identify(statement);
            timelines =
                    new Timelines(
                            upstream.timeline(),
                            LeaderProbe.history(statement, upstream.timeline(), local.timeline()),
                            upstream.flushed());
        }
        if (systemId.filter(id -> !id.equals(upstream.systemId())).isPresent()) {
            return failure(
                    Cause.OTHER,
                    "database system identifier differs between the upstream (%s) and the standby (%s)"
                            .formatted(upstream.systemId(), systemId.get()));
        }
        boolean ahead =
                local.timeline() > upstream.timeline()
                        || local.replayed().after(upstream.flushed());
        if (ahead
                || new Divergence(installation, tracker)
                        .cannotFollow(local.timeline(), local.replayed(), timelines)) {
            // An upstream that is a standby itself may still catch up.
            boolean diverged =
                    upstream.timeline() > local.timeline() || Sql.takesWrites(connection);
            return failure(
                    diverged ? Cause.DIVERGED : Cause.OTHER, refusal(connection, local, upstream));
        }
        Optional<String> slotError =
                slot.isPresent()
                        ? new UpstreamSlot(tracker, keys, slot.get()).error(connection)
                        : Optional.empty();
        if (upstream.flushed().after(local.end())) {
            try {
                requestWal(connection, timelineAt(local.end(), timelines), local.end(), true);
            } catch (SQLException e) {
                if (!UNDEFINED_FILE.equals(e.getSQLState())) {
                    throw e;
                }
                return failure(Cause.WAL_REMOVED, SqlErrors.text(e));
            }
        }
        return slotError.flatMap(error -> failure(Cause.OTHER, error));
    }

    private static Identity identify(Statement statement) throws SQLException {
        try (ResultSet row = statement.executeQuery("IDENTIFY_SYSTEM")) {
            if (!row.next()) {
                throw new SQLException("IDENTIFY_SYSTEM returned no rows");
            }
            return new Identity(
                    row.getString("systemid"),
                    row.getInt("timeline"),
                    Lsn.parse(row.getString("xlogpos")));
        }
    }

    /** The timeline of the upstream's history that has the WAL after this position. */
    static int timelineAt(Lsn position, Timelines upstream) {
        return upstream.history().stream()
                .filter(line -> line.switchedAt().after(position))
                .map(HistoryLine::timeline)
                .findFirst()
                .orElse(upstream.timeline());
    }

    /**
     * The upstream's error for a position outside its history. It cannot detect every such case.
     */
    private static String refusal(Connection connection, Position local, Identity upstream) {
        try {
            requestWal(connection, local.timeline(), local.replayed(), false);
        } catch (SQLException e) {
            if (SqlErrors.fromServer(e)) {
                return SqlErrors.text(e);
            }
            log.debug("START_REPLICATION failed without an error from the upstream", e);
        }
        return String.format(
                Locale.ROOT,
                "the standby (timeline %d, at %s) and the upstream (timeline %d, at %s) have"
                        + " different timeline histories",
                local.timeline(),
                local.replayed(),
                upstream.timeline(),
                upstream.flushed());
    }

    /**
     * Starts streaming and closes the socket. The driver's replication API is not used, because it
     * reports WAL positions.
     *
     * @param read whether to wait for the first data: the upstream opens the WAL file only then
     */
    private static void requestWal(Connection connection, int timeline, Lsn from, boolean read)
            throws SQLException {
        try {
            CopyDual stream =
                    connection
                            .unwrap(PGConnection.class)
                            .getCopyAPI()
                            .copyDual(
                                    "START_REPLICATION PHYSICAL " + from + " TIMELINE " + timeline);
            if (read) {
                stream.readFromCopy();
            }
        } finally {
            connection.abort(Runnable::run);
        }
    }

    private static Optional<ReplicationFailure> failure(Cause cause, String error) {
        return Optional.of(new ReplicationFailure(cause, error));
    }
}
