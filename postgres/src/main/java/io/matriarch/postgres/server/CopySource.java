package io.matriarch.postgres.server;

import io.matriarch.engine.config.Credentials;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.Sql;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server that a copy is made from, and what it tells about itself.
 *
 * @param connection libpq keys without the password; empty if there is no server, only a backup
 */
public record CopySource(PostgresConfig config, Map<String, String> connection) {
    private static final Logger log = LoggerFactory.getLogger(CopySource.class);
    private static final String TABLESPACES =
            "SELECT pg_catalog.pg_tablespace_location(oid) FROM pg_catalog.pg_tablespace"
                    + " WHERE spcname NOT IN ('pg_default', 'pg_global')";

    /** It looks at every file, which takes a while where there are many. */
    private static final String SIZE =
            "SELECT pg_catalog.sum(pg_catalog.pg_database_size(oid))::int8"
                    + " FROM pg_catalog.pg_database";

    private static final Duration SIZE_LIMIT = Duration.ofMinutes(1);

    /** Where its tablespaces lie. */
    public List<Path> tablespaces() {
        List<Path> found = new ArrayList<>();
        if (connection.isEmpty()) {
            return found;
        }
        try (Connection source = Sql.monitor(as(config.superuser()));
                Statement statement = source.createStatement();
                ResultSet row = statement.executeQuery(TABLESPACES)) {
            while (row.next()) {
                found.add(Path.of(row.getString(1)));
            }
        } catch (SQLException e) {
            log.info("could not list the tablespaces of the source server: {}", e.getMessage());
        }
        return found;
    }

    /** Bytes of its databases; empty if it does not say within a minute. */
    public OptionalLong size() {
        if (connection.isEmpty()) {
            return OptionalLong.empty();
        }
        try (Connection source = Sql.monitor(as(config.superuser()));
                Statement statement = source.createStatement()) {
            source.setNetworkTimeout(Runnable::run, (int) SIZE_LIMIT.toMillis());
            statement.execute("SET statement_timeout = " + SIZE_LIMIT.toMillis());
            try (ResultSet row = statement.executeQuery(SIZE)) {
                return row.next() ? OptionalLong.of(row.getLong(1)) : OptionalLong.empty();
            }
        } catch (SQLException e) {
            log.debug("could not query the size of the source server: {}", e.getMessage());
            return OptionalLong.empty();
        }
    }

    /** Why it cannot be copied from, if it does not answer. */
    public Optional<String> unreachable() {
        try (Connection source = Sql.replication(as(config.replication()))) {
            return source.isClosed()
                    ? Optional.of("the source server closed the connection")
                    : Optional.empty();
        } catch (SQLException e) {
            return Optional.of("could not connect to the source server: " + e.getMessage());
        }
    }

    private Map<String, String> as(Credentials credentials) {
        Map<String, String> keys = new LinkedHashMap<>(connection);
        keys.putAll(Addresses.authentication(credentials));
        return keys;
    }
}
