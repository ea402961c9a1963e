package io.matriarch.postgres.sql;

import io.matriarch.engine.model.PostgresFeature;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The settings of our own sessions. They are sent as connection options, which take precedence over
 * postgresql.conf, ALTER SYSTEM, ALTER DATABASE and ALTER ROLE. The JDBC driver itself sets {@code
 * client_encoding}, {@code DateStyle} and {@code TimeZone}.
 */
public final class SessionSettings {
    /** Without it, a primary whose transactions are read-only by default looks like a standby. */
    static final String READ_WRITE = "--default_transaction_read_only=off";

    /** Also a login can commit, in a login trigger. It must not wait for a lost standby. */
    static final String LOCAL_COMMIT = "synchronous_commit=local";

    private static final String WRITABLE = "default_transaction_read_only=off";

    /** In every supported version. Any role may set these. */
    private static final List<String> COMMON =
            List.of(
                    "role=none",
                    "search_path=pg_catalog",
                    WRITABLE,
                    // A standby refuses serializable transactions.
                    "default_transaction_isolation=read\\ committed",
                    "statement_timeout=0",
                    "lock_timeout=0",
                    "idle_in_transaction_session_timeout=0",
                    "exit_on_error=off",
                    "local_preload_libraries=",
                    "standard_conforming_strings=on",
                    "client_min_messages=warning",
                    // With low cost limits, these would slow down every query.
                    "jit=off",
                    "max_parallel_workers_per_gather=0");

    private SessionSettings() {}

    /** The value of {@code PGOPTIONS} for a client program that connects to this version. */
    public static String forVersion(int major) {
        return options(newer(major)) + " -c " + LOCAL_COMMIT;
    }

    /**
     * For a server of any version.
     *
     * @param more settings of the form {@code name=value}, which override the common ones
     */
    static String options(List<String> more) {
        List<String> all = new ArrayList<>(COMMON);
        all.addAll(more);
        return all.stream().map(setting -> "-c " + setting).collect(Collectors.joining(" "));
    }

    static String withoutReadWrite(String options) {
        return options.replace(" -c " + WRITABLE, "");
    }

    /** Sets what cannot be an option, because an older server would refuse the connection. */
    static void complete(Connection connection) throws SQLException {
        List<String> settings = newer(connection.getMetaData().getDatabaseMajorVersion());
        if (!settings.isEmpty()) {
            try (Statement statement = connection.createStatement()) {
                statement.execute("SET " + String.join("; SET ", settings));
            }
        }
    }

    private static List<String> newer(int major) {
        List<String> settings = new ArrayList<>();
        if (PostgresFeature.TRANSACTION_TIMEOUT.isIn(major)) {
            settings.add("transaction_timeout=0");
        }
        if (PostgresFeature.IDLE_SESSION_TIMEOUT.isIn(major)) {
            settings.add("idle_session_timeout=0");
        }
        return settings;
    }
}
