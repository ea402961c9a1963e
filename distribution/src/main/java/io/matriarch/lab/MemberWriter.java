package io.matriarch.lab;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashSet;
import java.util.Properties;
import java.util.Set;

/**
 * Tries without end to write a row into one member. Each member has such a writer, so a member that
 * takes writes is seen at once, whatever the others do: the gaps are the outages, and rows of two
 * members at one time are a split brain.
 */
public final class MemberWriter implements Runnable {
    public static final String TABLE = "drill";

    private static final Duration RETRY = Duration.ofMillis(10);
    private static final String READ_ONLY = "25006";

    private final LabMember member;
    private final boolean outside;
    private final String password;
    private final Ledger ledger;
    private final Ending ending;
    private final Duration pace;

    /**
     * @param outside reaches the member as other hosts do; otherwise from beside it, and so also
     *     while it is cut off
     * @param pace pause between two rows; writers on many members take a good part of a processor
     */
    MemberWriter(
            LabMember member,
            boolean outside,
            String password,
            Ledger ledger,
            Ending ending,
            Duration pace) {
        this.member = member;
        this.outside = outside;
        this.password = password;
        this.ledger = ledger;
        this.ending = ending;
        this.pace = pace;
    }

    @Override
    public void run() {
        try {
            while (!ending.pause(RETRY)) {
                try (Connection connection = connect(port(), password)) {
                    write(connection);
                } catch (SQLException e) {
                    // The member is down, starting, or cut off: that is what is being measured.
                    continue;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private int port() {
        return outside ? member.publicPostgresPort() : member.postgresPort();
    }

    /** A connection that gives up soon: whether the member answers is what is being measured. */
    public static Connection connect(int port, String password) throws SQLException {
        return connect(port, password, 1, 2, 5);
    }

    /** Makes the table that all clients write to, unless it is there. */
    public static void makeTable(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(
                    "create table if not exists "
                            + TABLE
                            + " (id bigint primary key, member text not null)");
        }
    }

    /** The rows that this server has. */
    public static Set<Long> ids(Connection connection) throws SQLException {
        Set<Long> found = new HashSet<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("select id from " + TABLE)) {
            while (rows.next()) {
                found.add(rows.getLong(1));
            }
        }
        return found;
    }

    /**
     * A connection for what has to succeed: a machine that stands still for some seconds is no
     * reason to give up.
     */
    public static Connection connectPatiently(int port, String password) throws SQLException {
        return connect(port, password, 30, 30, 60);
    }

    private static Connection connect(
            int port, String password, int connectSeconds, int loginSeconds, int answerSeconds)
            throws SQLException {
        Properties properties = new Properties();
        properties.setProperty("user", "postgres");
        properties.setProperty("password", password);
        properties.setProperty("connectTimeout", Integer.toString(connectSeconds));
        properties.setProperty("loginTimeout", Integer.toString(loginSeconds));
        properties.setProperty("socketTimeout", Integer.toString(answerSeconds));
        properties.setProperty("ApplicationName", "drill");
        // Standbys refuse every row: their logs would hold nothing else.
        properties.setProperty("options", "-c log_min_messages=fatal");
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + port + "/postgres", properties);
    }

    private void write(Connection connection) throws SQLException, InterruptedException {
        try (PreparedStatement insert =
                connection.prepareStatement(
                        "insert into " + TABLE + " (id, member) values (?, ?)")) {
            while (!ending.pause(pace)) {
                try {
                    writeOne(insert);
                } catch (SQLException e) {
                    if (!READ_ONLY.equals(e.getSQLState())) {
                        throw e;
                    }
                    // A standby: it may be promoted under this very connection.
                }
            }
        }
    }

    private void writeOne(PreparedStatement insert) throws SQLException {
        long id = ledger.nextId();
        insert.setLong(1, id);
        insert.setString(2, member.name());
        long sent = System.nanoTime();
        insert.executeUpdate();
        ledger.acknowledged(new Ledger.Row(id, member.name(), outside, sent, System.nanoTime()));
    }
}
