package io.matriarch.benchmark;

import io.matriarch.cli.generate.ClusterConfigs;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.lab.Ending;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.MemberWriter;
import io.matriarch.lab.Pgbench;
import io.matriarch.lab.Signals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.yaml.snakeyaml.Yaml;

/** Puts a cluster's database into the state that {@link WorkloadOptions} selects. */
final class Workload {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** The size of pgbench's tables at scale 1. A small history gets tables of its own size. */
    private static final long BYTES_PER_SCALE = 15 * WorkloadOptions.MEGABYTE;

    private static final int MAX_SCALE = 100;

    /** One update writes about 30 MB of WAL. */
    private static final int PAGES_PER_UPDATE = 1000;

    /** A transaction holds a lock on each table that it creates. */
    private static final int TABLES_PER_TRANSACTION = 500;

    private static final String WAL_SINCE_CHECKPOINT =
            "select pg_current_wal_lsn() - redo_lsn from pg_control_checkpoint()";
    private static final String CHECKPOINTER_IS_IDLE =
            "select count(*) from pg_stat_activity where wait_event = 'CheckpointerMain'";
    private static final String STARTUP_PROCESS =
            "select pid from pg_stat_activity where backend_type = 'startup'";
    private static final String UNREPLAYED_WAL =
            "select pg_last_wal_receive_lsn() - pg_last_wal_replay_lsn()";

    private final WorkloadOptions options;
    private final Map<String, Object> settings;
    private final Lab lab;
    private final Ending ending;
    private final List<Connection> sessions = new ArrayList<>();
    private final List<Long> frozen = new ArrayList<>();
    private long nextPage;

    /**
     * @param settings the patch for {@code bootstrap.dcs}
     */
    Workload(WorkloadOptions options, Map<String, Object> settings, Lab lab, Ending ending) {
        this.options = options;
        this.settings = settings;
        this.lab = lab;
        this.ending = ending;
    }

    /** Adds the settings to the members' files. Call before the daemons start. */
    void configure() throws LabException {
        Map<String, Object> patch = Map.of("bootstrap", Map.of("dcs", settings));
        for (LabMember member : lab.members()) {
            Path file = lab.directory().resolve(member.name() + ".yml");
            try {
                Map<String, Object> config = new Yaml().load(Files.readString(file));
                Files.writeString(file, ClusterConfigs.text(DynamicConfig.patch(config, patch)));
            } catch (IOException e) {
                throw new LabException("could not update " + file + ": " + e.getMessage(), e);
            }
        }
    }

    /** Creates the tables, once for all faults. */
    void load(String primary) throws LabException, InterruptedException {
        try (Connection server = connect(lab.member(primary))) {
            if (options.hasHistory()) {
                long scale = Math.min(MAX_SCALE, 1 + options.historyBytes() / BYTES_PER_SCALE);
                // The updates select rows by page, so they need no primary key.
                List<String> initialize = List.of("-i", "-q", "-I", "dtg", "-s", "" + scale);
                Pgbench.run(lab, lab.member(primary).publicPostgresPort(), initialize);
            }
            for (int first = 1; first <= options.tables(); first += TABLES_PER_TRANSACTION) {
                int last = Math.min(options.tables(), first + TABLES_PER_TRANSACTION - 1);
                execute(
                        server,
                        ("do $$ begin for i in %d..%d loop"
                                        + " execute 'create table empty_' || i || ' (id int)';"
                                        + " end loop; end $$")
                                .formatted(first, last));
            }
            if (options.hasHistory() || options.tables() > 0) {
                checkpointAll(server, primary);
            }
        } catch (SQLException | IOException e) {
            throw new LabException("could not create the tables: " + e.getMessage(), e);
        }
    }

    /** Writes the history and opens the sessions. Call before each fault. */
    void prepare(String primary) throws LabException, InterruptedException {
        try (Connection server = connect(lab.member(primary))) {
            if (options.hasHistory()) {
                checkpointAll(server, primary);
                if (options.unreplayed()) {
                    stopReplay(primary);
                }
                writeHistory(server);
                awaitStandbys(server, options.unreplayed() ? "flush_lsn" : "replay_lsn");
            }
            while (sessions.size() < options.sessions()) {
                Connection session = connect(lab.member(primary));
                sessions.add(session);
                number(session, "select count(*) from pg_database");
            }
        } catch (SQLException e) {
            throw new LabException("could not prepare the database: " + e.getMessage(), e);
        }
    }

    /** Fails unless the database is still as prepared, and resumes replay. The fault comes next. */
    void verifyAndResumeReplay(String primary) throws LabException {
        try {
            if (options.hasHistory()) {
                verifyHistory(primary);
            }
            for (Connection session : sessions) {
                execute(session, "select 1");
            }
            if (options.unreplayed()) {
                verifyUnreplayed(primary);
                resumeReplay();
            }
        } catch (SQLException e) {
            throw new LabException("could not verify the database: " + e.getMessage(), e);
        }
    }

    /** Undoes {@link #prepare}, also after a failure. */
    void release() throws LabException {
        resumeReplay();
        try {
            for (Connection session : sessions) {
                session.close();
            }
            sessions.clear();
        } catch (SQLException e) {
            throw new LabException("could not close an idle session: " + e.getMessage(), e);
        }
    }

    /** Freezes the startup processes, because Patroni undoes pg_wal_replay_pause(). */
    private void stopReplay(String primary) throws SQLException, LabException {
        for (LabMember standby : standbys(primary)) {
            try (Connection server = connect(standby)) {
                long pid = number(server, STARTUP_PROCESS);
                frozen.add(pid);
                Signals.freeze(pid);
            }
        }
    }

    private void resumeReplay() throws LabException {
        while (!frozen.isEmpty()) {
            Signals.thaw(frozen.remove(0));
        }
    }

    private void verifyHistory(String primary) throws SQLException, LabException {
        try (Connection server = connect(lab.member(primary))) {
            // pg_control_checkpoint() does not show a checkpoint that is still running.
            if (number(server, CHECKPOINTER_IS_IDLE) == 0
                    || number(server, WAL_SINCE_CHECKPOINT) < options.historyBytes()) {
                throw new LabException(
                        "a checkpoint on "
                                + primary
                                + " has shortened the history before the fault");
            }
        }
    }

    private void verifyUnreplayed(String primary) throws SQLException, LabException {
        for (LabMember standby : standbys(primary)) {
            try (Connection server = connect(standby)) {
                // The standby has replayed the checkpoint, which is at the start of the history.
                if (number(server, UNREPLAYED_WAL) < options.historyBytes() * 0.9) {
                    throw new LabException(standby.name() + " has resumed replay before the fault");
                }
            }
        }
    }

    /** Restartpoints keep the standbys' history from growing with each round. */
    private void checkpointAll(Connection server, String primary)
            throws SQLException, LabException, InterruptedException {
        execute(server, "checkpoint");
        awaitStandbys(server, "replay_lsn");
        for (LabMember standby : standbys(primary)) {
            try (Connection standbyServer = connect(standby)) {
                execute(standbyServer, "checkpoint");
            }
        }
    }

    /** Continues behind the last update, because the pages before that have only dead rows. */
    private void writeHistory(Connection server) throws SQLException, LabException {
        long since = System.nanoTime();
        while (number(server, WAL_SINCE_CHECKPOINT) < options.historyBytes()) {
            checkDeadline(since, "writing the history");
            if (nextPage >= number(server, "select pg_relation_size('pgbench_accounts') / 8192")) {
                nextPage = 0;
            }
            execute(
                    server,
                    ("update pgbench_accounts set abalance = abalance + 1"
                                    + " where ctid >= '(%d,0)' and ctid < '(%d,0)'")
                            .formatted(nextPage, nextPage + PAGES_PER_UPDATE));
            nextPage += PAGES_PER_UPDATE;
        }
    }

    /** Waits until a column of pg_stat_replication has reached the primary's present position. */
    private void awaitStandbys(Connection server, String column)
            throws SQLException, LabException, InterruptedException {
        long position = number(server, "select pg_current_wal_flush_lsn() - '0/0'");
        String arrived =
                "select count(*) from pg_stat_replication where %s - '0/0' >= %d"
                        .formatted(column, position);
        long since = System.nanoTime();
        while (number(server, arrived) < lab.members().size() - 1) {
            checkDeadline(since, "waiting for the standbys' " + column);
            ending.pause(POLL_INTERVAL);
        }
    }

    private void checkDeadline(long since, String what) throws LabException {
        if (ending.isTold()) {
            throw new LabException("interrupted while " + what);
        }
        if (System.nanoTime() - since > TIMEOUT.toNanos()) {
            throw new LabException(what + " took longer than " + TIMEOUT.toSeconds() + " s");
        }
    }

    private List<LabMember> standbys(String primary) {
        return lab.members().stream().filter(it -> !it.name().equals(primary)).toList();
    }

    private Connection connect(LabMember member) throws SQLException {
        Connection server =
                MemberWriter.connectPatiently(member.publicPostgresPort(), lab.password());
        server.setNetworkTimeout(Runnable::run, (int) TIMEOUT.toMillis());
        return server;
    }

    private static void execute(Connection server, String sql) throws SQLException {
        try (Statement statement = server.createStatement()) {
            statement.execute(sql);
        }
    }

    /** The first column of the first row. */
    static long number(Connection server, String query) throws SQLException {
        try (Statement statement = server.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getLong(1);
        }
    }
}
