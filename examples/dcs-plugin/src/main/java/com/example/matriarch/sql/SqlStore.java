package com.example.matriarch.sql;

import io.matriarch.dcs.library.CasStore;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;

/**
 * One row for each cluster, with a counter as its version.
 *
 * <p>The sample of earlier releases has a table of the same name with other columns. Each of the
 * two therefore fails on the other's schema, and they cannot elect two leaders.
 */
record SqlStore(Connections connections, String schema) implements CasStore {
    private static final String CREATE =
            "CREATE TABLE IF NOT EXISTS %s.entry (path text PRIMARY KEY, document text NOT NULL, version bigint NOT NULL)";
    private static final String SELECT = "SELECT document, version FROM %s.entry WHERE path = ?";
    private static final String INSERT =
            "INSERT INTO %s.entry VALUES (?, ?, 1) ON CONFLICT DO NOTHING";
    private static final String UPDATE =
            "UPDATE %s.entry SET document = ?, version = version + 1 WHERE path = ? AND version = ?::bigint";

    /** A wrong role or password, no such database, a missing privilege, or TLS was rejected. */
    private static final Set<String> DENIED = Set.of("28000", "28P01", "3D000", "42501", "08004");

    @Override
    public Optional<Versioned> read(String key, Deadline deadline) throws SQLException {
        Connections.Action<Optional<Versioned>> select =
                statement -> {
                    ResultSet row = statement.executeQuery();
                    return row.next()
                            ? Optional.of(new Versioned(row.getString(1), row.getString(2)))
                            : Optional.empty();
                };
        return run(deadline, select, SELECT, key);
    }

    @Override
    public boolean compareAndSet(
            String key, Optional<Versioned> expected, String value, Deadline deadline)
            throws SQLException {
        return expected.isEmpty()
                ? update(deadline, INSERT, key, value)
                : update(deadline, UPDATE, value, key, expected.get().version());
    }

    private boolean update(Deadline deadline, String sql, String... values) throws SQLException {
        return run(deadline, statement -> statement.executeUpdate() == 1, sql, values);
    }

    private <T> T run(Deadline deadline, Connections.Action<T> action, String sql, String... values)
            throws SQLException {
        try {
            return connections.run(deadline, action, sql.formatted(schema), values);
        } catch (SQLException e) {
            String state = String.valueOf(e.getSQLState());
            if (DENIED.contains(state)) {
                throw new DcsException.Misconfigured(
                        e.getMessage() + "; correct the section sql or the role's privileges", e);
            } else if (state.equals("42703")) { // undefined_column
                throw new DcsException.Misconfigured(
                        "schema " + schema + " is in an earlier format; see the plug-in's README",
                        e);
            } else if (state.equals("42P01")) { // undefined_table
                update(deadline, CREATE);
            } else if (state.equals("3F000")) { // invalid_schema_name
                update(deadline, "CREATE SCHEMA IF NOT EXISTS %s");
            }
            throw e; // The library tries again.
        }
    }

    @Override
    public void close() throws SQLException {
        connections.close();
    }
}
