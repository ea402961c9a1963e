package io.matriarch.election;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A client that keeps trying to commit rows on one member, whatever the member's role, and reports
 * each acknowledged commit. It runs until its thread is interrupted.
 */
public final class CommitWriter implements Runnable {
    public static final String CREATE_TABLE = "create table commits (id text primary key)";
    public static final String SELECT_IDS = "select id from commits";

    private static final String INSERT =
            "insert into commits values (?)"
                    + " returning substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8)";
    private static final String READ_ONLY = "25006";
    static final Duration USUAL_PAUSE = Duration.ofMillis(50);
    private static final long RECONNECT_MILLIS = 200;

    private final String member;
    private final String address;
    private final String password;
    private final String sessionOptions;
    private final Duration pause;
    private final Consumer<Commit> acknowledged;
    private long attempts;

    CommitWriter(String member, String address, String password, Consumer<Commit> acknowledged) {
        this(member, address, password, "", USUAL_PAUSE, acknowledged);
    }

    /**
     * @param sessionOptions such as {@code -c synchronous_commit=local}
     * @param pause the time between two attempts to commit
     */
    public CommitWriter(
            String member,
            String address,
            String password,
            String sessionOptions,
            Duration pause,
            Consumer<Commit> acknowledged) {
        this.sessionOptions = sessionOptions;
        this.pause = pause;
        this.member = member;
        this.address = address;
        this.password = password;
        this.acknowledged = acknowledged;
    }

    /** Takes a member's name and its host:port, and prints one line for each commit. */
    public static void main(String[] arguments) {
        new CommitWriter(
                        arguments[0],
                        arguments[1],
                        System.getenv("WRITER_PASSWORD"),
                        commit -> System.out.println(commit.toLine()))
                .run();
    }

    @Override
    public void run() {
        try {
            while (true) {
                try (Connection connection = connect()) {
                    write(connection);
                } catch (SQLException e) {
                    // The server is down. A commit that was in flight is not acknowledged.
                    TimeUnit.MILLISECONDS.sleep(RECONNECT_MILLIS);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Connection connect() throws SQLException {
        Properties properties = new Properties();
        properties.setProperty("user", "postgres");
        properties.setProperty("password", password);
        properties.setProperty("connectTimeout", "5");
        // Long enough to see a commit that is released after a long wait for a standby.
        properties.setProperty("socketTimeout", "60");
        // A standby would log an error for each attempt.
        properties.setProperty("options", "-c log_min_messages=fatal " + sessionOptions);
        return DriverManager.getConnection(
                "jdbc:postgresql://" + address + "/postgres", properties);
    }

    private void write(Connection connection) throws SQLException, InterruptedException {
        try (PreparedStatement insert = connection.prepareStatement(INSERT)) {
            while (true) {
                try {
                    commit(insert);
                } catch (SQLException e) {
                    // A standby keeps its connections when it is promoted.
                    if (!READ_ONLY.equals(e.getSQLState())) {
                        throw e;
                    }
                }
                TimeUnit.MILLISECONDS.sleep(pause.toMillis());
            }
        }
    }

    private void commit(PreparedStatement insert) throws SQLException {
        String id = member + "-" + ++attempts;
        insert.setString(1, id);
        long sent = System.nanoTime();
        try (ResultSet row = insert.executeQuery()) {
            long received = System.nanoTime();
            // If the wait for a standby is cancelled, PostgreSQL reports success with a WARNING.
            if (insert.getWarnings() == null && row.next()) {
                int timeline = Integer.parseInt(row.getString(1), 16);
                acknowledged.accept(new Commit(id, member, timeline, sent, received));
            }
        }
    }
}
