package io.matriarch.postgres.replication;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.replication.BlockedReplay;
import io.matriarch.engine.replication.ReplayConflict;
import io.matriarch.engine.replication.ReplayConflict.Kind;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.sql.SqlErrors;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The SQL of {@link BlockedReplay}: reads its facts, and sends its signals. */
final class StandbySessions {
    private static final Logger LOG = LoggerFactory.getLogger(StandbySessions.class);

    private static final String RECOVERY_CONFLICT = "40001";

    private static final String STARTUP =
            """
            SELECT pg_last_wal_replay_lsn()::text, concat_ws(' ', wait_event_type, wait_event),
                   wanted.database, wanted.relation
            FROM pg_stat_activity a LEFT JOIN pg_locks wanted ON wanted.pid = a.pid AND NOT wanted.granted
            WHERE backend_type = 'startup'
            """;

    /** Unlike {@code xact_start}, the locks show a transaction without {@code track_activities}. */
    private static final String WITH_TRANSACTIONS =
            """
            pg_stat_activity LEFT JOIN (
              SELECT pid, max(virtualxid) AS vxid, bool_or(%s) AS locks_relation
              FROM pg_locks WHERE granted GROUP BY pid) locks USING (pid)
            """;

    /** Whoever has given up a conflicting snapshot has changed its state since replay stopped. */
    private static final String SESSIONS =
            """
            SELECT pid, coalesce(vxid, ''), datid, state = 'active', backend_xmin::text,
                   slot.catalog_xmin::text, locks_relation
            FROM %s LEFT JOIN pg_replication_slots slot ON slot.active_pid = pid
            WHERE datid IS NOT NULL AND pid <> pg_backend_pid()
            ORDER BY (%b AND state_change > pg_last_xact_replay_timestamp()) IS TRUE DESC, xact_start
            """;

    private static final String SIGNAL =
            """
            WITH chosen AS MATERIALIZED (
              SELECT * FROM %s
              WHERE concat(pid, ' ', vxid) IN (%s) AND pg_last_wal_replay_lsn() = '%s')
            SELECT format('process %%s (user "%%s", application "%%s")', pid, %s, application_name)
            FROM chosen WHERE
            """;

    private final Installation installation;
    private final Connection server;
    private Lsn position = Lsn.ZERO;
    private Optional<ReplayedRecord> record = Optional.empty();
    private Optional<String> pinnedRelation = Optional.empty();

    StandbySessions(Installation installation, Connection server) {
        this.installation = installation;
        this.server = server;
    }

    /** Empty if recovery has ended. The sessions are read only if replay has not moved. */
    Optional<ReplayConflict> read() throws SQLException {
        try (Statement statement = server.createStatement();
                ResultSet row = statement.executeQuery(STARTUP)) {
            if (!row.next()) {
                return Optional.empty();
            }
            Lsn before = position;
            position = Lsn.parse(row.getString(1));
            Kind kind = row.getLong(4) != 0 ? Kind.LOCK : kindOf(row.getString(2));
            if (!position.equals(before)) {
                record = Optional.empty();
                pinnedRelation = Optional.empty();
                return Optional.of(new ReplayConflict(position, kind, 0, 0, List.of()));
            }
            if (kind == Kind.LOCK) {
                String wanted =
                        "database = %d AND relation = %d".formatted(row.getLong(3), row.getLong(4));
                return Optional.of(
                        new ReplayConflict(position, kind, 0, 0, sessions(kind, wanted)));
            }
            return Optional.of(withRecord(kind, !row.getString(2).isEmpty()));
        }
    }

    private static Kind kindOf(String waitEvent) {
        return switch (waitEvent) {
            case "IPC RecoveryConflictSnapshot" -> Kind.SNAPSHOT;
            case "IPC RecoveryConflictTablespace" -> Kind.TABLESPACE;
            case "IPC ReplicationSlotDrop" -> Kind.LOGICAL_SLOT;
            case "BufferPin BufferPin", "Buffer BufferCleanup" -> Kind.BUFFER_PIN;
            default -> Kind.UNKNOWN;
        };
    }

    private ReplayConflict withRecord(Kind shown, boolean hasWaitEvent) throws SQLException {
        ReplayedRecord next = record.orElseGet(() -> ReplayedRecord.at(installation, position));
        record = Optional.of(next);
        Kind kind = hasWaitEvent ? shown : next.dropConflict();
        if (kind == Kind.BUFFER_PIN && pinnedRelation.isEmpty()) {
            pinnedRelation =
                    Optional.of(
                            relationOf(next)
                                    .map(oid -> "relation = " + oid)
                                    .orElse("relation IS NOT NULL"));
        }
        return new ReplayConflict(
                position,
                kind,
                next.database(),
                next.horizon(),
                sessions(kind, pinnedRelation.orElse("false")));
    }

    /** Only a session in the relation's database can translate a file number into an OID. */
    private Optional<String> relationOf(ReplayedRecord next) throws SQLException {
        Map<String, String> login = new HashMap<>(installation.login());
        Sql.column(
                        server,
                        "SELECT %s FROM pg_database WHERE oid = %d"
                                .formatted(Sql.sendable("datname"), next.database()))
                .forEach(name -> login.put("dbname", name));
        try (Connection database = Sql.monitor(login)) {
            String query =
                    "SELECT pg_filenode_relation(%d, %d)::oid"
                            .formatted(next.tablespace(), next.fileNumber());
            return Optional.ofNullable(Sql.column(database, query).get(0));
        } catch (SQLException e) {
            LOG.info(
                    "could not find the relation that WAL replay waits for: {}", SqlErrors.text(e));
            return Optional.empty();
        }
    }

    private List<ReplayConflict.Session> sessions(Kind kind, String lock) throws SQLException {
        String query = SESSIONS.formatted(WITH_TRANSACTIONS.formatted(lock), kind == Kind.SNAPSHOT);
        List<ReplayConflict.Session> sessions = new ArrayList<>();
        try (Statement statement = server.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            while (row.next()) {
                sessions.add(
                        new ReplayConflict.Session(
                                new ReplayConflict.SessionId(row.getInt(1), row.getString(2)),
                                row.getLong(3),
                                row.getBoolean(4),
                                row.getLong(5),
                                row.getLong(6),
                                row.getBoolean(7)));
            }
        }
        return sessions;
    }

    /**
     * Sends the signals of one kind, unless replay or the session has moved on since {@link #read}.
     *
     * @param sent gets a description of each signaled session
     */
    void send(
            BlockedReplay.Action action, List<BlockedReplay.Signal> signals, Consumer<String> sent)
            throws SQLException {
        String chosen =
                signals.stream()
                        .filter(it -> it.action() == action)
                        .map(
                                it ->
                                        Sql.literal(
                                                it.session().pid()
                                                        + " "
                                                        + it.session().transaction()))
                        .collect(Collectors.joining(", "));
        if (chosen.isEmpty()) {
            return;
        }
        String function =
                action == BlockedReplay.Action.CANCEL_SUSPECT
                        ? "pg_cancel_backend"
                        : "pg_terminate_backend";
        String query =
                SIGNAL.formatted(
                        WITH_TRANSACTIONS.formatted("false"),
                        chosen,
                        position,
                        Sql.sendable("usename"));
        List<String> intended = Sql.column(server, query + "true");
        try {
            Sql.column(server, query + function + "(pid)").forEach(sent);
        } catch (SQLException e) {
            // The signal has let replay continue, and its next conflict has canceled this very
            // query.
            if (RECOVERY_CONFLICT.equals(e.getSQLState())) {
                intended.forEach(sent);
            }
            throw e;
        }
    }
}
