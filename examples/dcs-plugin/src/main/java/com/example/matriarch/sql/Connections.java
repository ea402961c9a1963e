package com.example.matriarch.sql;

import static java.util.stream.Collectors.joining;

import io.matriarch.dcs.library.Hosts;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Section;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Deque;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.postgresql.Driver;

/** A small pool of connections to the server that accepts writes. Thread-safe. */
final class Connections {
    interface Action<T> {
        T apply(PreparedStatement statement) throws SQLException;
    }

    private final Deque<Connection> idle = new ConcurrentLinkedDeque<>();
    private final Properties login = new Properties();
    private final String url;
    private volatile boolean closed;

    Connections(Section section) {
        String hosts =
                Hosts.parse(section, "hosts").stream().map(Hosts::format).collect(joining(","));
        url = "jdbc:postgresql://" + hosts + "/" + section.text("database").orElse("postgres");
        login.setProperty("user", "postgres");
        for (String key :
                List.of("user", "password", "sslmode", "sslrootcert", "sslcert", "sslkey")) {
            section.text(key).ifPresent(value -> login.setProperty(key, value));
        }
        login.setProperty("ApplicationName", "matriarch");
        login.setProperty("targetServerType", "primary");
    }

    /**
     * Uses a socket timeout, not a query timeout. If a commit is cancelled while it waits for a
     * synchronous standby, PostgreSQL reports success.
     */
    <T> T run(Deadline deadline, Action<T> action, String sql, String... values)
            throws SQLException {
        Connection pooled = idle.poll();
        Connection connection = pooled != null ? pooled : connect(deadline);
        boolean healthy = false;
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            connection.setNetworkTimeout(Runnable::run, (int) deadline.remaining().toMillis() + 1);
            for (int i = 0; i < values.length; i++) {
                statement.setString(i + 1, values[i]);
            }
            T result = action.apply(statement);
            healthy = true;
            return result;
        } finally {
            if (healthy) {
                idle.push(connection);
            } else {
                connection.abort(Runnable::run);
            }
            // If one connection is broken, the idle ones probably are too.
            if (!healthy || closed) {
                closeIdle();
            }
        }
    }

    private Connection connect(Deadline deadline) throws SQLException {
        long seconds = deadline.remaining().toSeconds() + 1;
        // Without lock_timeout, abandoned writes would pile up behind a commit that hangs.
        String timeouts = "?connectTimeout=%s&socketTimeout=%<s&options=-c%%20lock_timeout=%<ss";
        return new Driver().connect(url + timeouts.formatted(seconds), login);
    }

    void close() throws SQLException {
        closed = true;
        closeIdle();
    }

    private void closeIdle() throws SQLException {
        for (Connection each = idle.poll(); each != null; each = idle.poll()) {
            each.abort(Runnable::run);
        }
    }
}
