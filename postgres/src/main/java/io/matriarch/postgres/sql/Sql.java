package io.matriarch.postgres.sql;

import io.matriarch.engine.model.PostgresFeature;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;
import org.postgresql.Driver;
import org.postgresql.PGConnection;
import org.postgresql.PGProperty;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens JDBC connections from libpq keys, and quotes what cannot be a parameter. */
public final class Sql {
    /** The application name of a connection that {@link #usesWalSender}. */
    public static final String WAL_SENDER_SESSION = "Patroni (no free connection slot)";

    /** The application name of a connection that only tests whether a standby could stream. */
    public static final String REPLICATION_CHECK = "Matriarch (replication check)";

    private static final Logger LOG = LoggerFactory.getLogger(Sql.class);
    private static final Duration CONNECT = Duration.ofSeconds(3);
    private static final Duration LONG_LOGIN = Duration.ofSeconds(15);
    private static final String CONNECT_TIMEOUT = "connect_timeout";
    private static final String HEARTBEAT = "Patroni heartbeat";
    private static final Set<String> CONNECTION_CLASSES = Set.of("08", "57");
    private static final String CANNOT_CONNECT_NOW = "57P03";
    private static final String TOO_MANY_CONNECTIONS = "53300";
    private static final String DIRECT = "direct";

    private Sql() {}

    /**
     * Returns the keys with libpq's {@code connect_timeout} at 15 s, for background work that is
     * repeated until it succeeds. On a host that is short of CPU time, a login can take more than
     * the usual 3 s. The driver goes on with a login that has timed out, so another one would only
     * add to the load.
     */
    public static Map<String, String> withLongLoginTimeout(Map<String, String> keys) {
        Map<String, String> all = new HashMap<>(keys);
        all.put(CONNECT_TIMEOUT, Long.toString(LONG_LOGIN.toSeconds()));
        return all;
    }

    /**
     * Statements end after 2 s and no answer is awaited for more than 3 s. A superuser needs no
     * free connection slot: see {@link #usesWalSender}.
     */
    public static Connection monitor(Map<String, String> keys) throws SQLException {
        return sessionOrWalSender(keys, monitorProperties(keys, SessionSettings.LOCAL_COMMIT));
    }

    /** Like {@link #monitor}, but with the server's {@code synchronous_commit}. */
    public static Connection heartbeat(Map<String, String> keys) throws SQLException {
        return sessionOrWalSender(keys, monitorProperties(keys));
    }

    /** Like {@link #monitor}, but fails without a free connection slot, as pg_rewind would. */
    public static Connection regularMonitor(Map<String, String> keys) throws SQLException {
        return session(keys, monitorProperties(keys, SessionSettings.LOCAL_COMMIT));
    }

    /** Like {@link #monitor}, but with the server's {@code default_transaction_read_only}. */
    public static Connection diagnostics(Map<String, String> keys) throws SQLException {
        Properties properties = monitorProperties(keys, SessionSettings.LOCAL_COMMIT);
        PGProperty.APPLICATION_NAME.set(properties, "Patroni diagnostics");
        PGProperty.OPTIONS.set(
                properties,
                SessionSettings.withoutReadWrite(PGProperty.OPTIONS.getOrDefault(properties)));
        return sessionOrWalSender(keys, properties);
    }

    private static Properties monitorProperties(Map<String, String> keys, String... settings) {
        Properties properties = properties(keys, HEARTBEAT);
        setOptions(properties, keys, "statement_timeout=2000", List.of(settings));
        PGProperty.SOCKET_TIMEOUT.set(properties, (int) CONNECT.toSeconds());
        return properties;
    }

    /** Like {@link #monitor}, for CHECKPOINT, roles and the like: statements have no time limit. */
    public static Connection unhurried(Map<String, String> keys) throws SQLException {
        return unhurried(keys, List.of());
    }

    /** The same with more settings of the form {@code name=value}. */
    public static Connection unhurried(Map<String, String> keys, List<String> settings)
            throws SQLException {
        Properties properties = properties(keys, "Patroni");
        setOptions(properties, keys, SessionSettings.LOCAL_COMMIT, settings);
        return sessionOrWalSender(keys, properties);
    }

    /** Like {@link #unhurried}, for replication commands. It also runs SQL. */
    public static Connection walSender(Map<String, String> keys) throws SQLException {
        Properties properties = properties(keys, WAL_SENDER_SESSION);
        setOptions(properties, keys, SessionSettings.LOCAL_COMMIT, List.of());
        PGProperty.REPLICATION.set(properties, "database");
        return session(keys, properties);
    }

    private static void setOptions(
            Properties properties, Map<String, String> keys, String first, List<String> more) {
        List<String> settings = Stream.concat(Stream.of(first), more.stream()).toList();
        PGProperty.OPTIONS.set(
                properties,
                SessionSettings.options(settings) + " " + keys.getOrDefault("options", ""));
    }

    /**
     * Whether the connection slots were used up, so that this is a logical replication connection.
     * That runs SQL under the same pg_hba.conf rules and at any {@code wal_level}, but counts
     * against {@code max_wal_senders}. Close it soon: a standby may need the WAL sender.
     */
    public static boolean usesWalSender(Connection connection) throws SQLException {
        return WAL_SENDER_SESSION.equals(
                connection.unwrap(PGConnection.class).getParameterStatus("application_name"));
    }

    private static Connection sessionOrWalSender(Map<String, String> keys, Properties properties)
            throws SQLException {
        try {
            return session(keys, properties);
        } catch (SQLException refusal) {
            if (!tooManyConnections(refusal)) {
                throw refusal;
            }
            PGProperty.REPLICATION.set(properties, "database");
            PGProperty.APPLICATION_NAME.set(properties, WAL_SENDER_SESSION);
            try {
                return session(keys, properties);
            } catch (SQLException e) {
                refusal.addSuppressed(e);
                throw refusal;
            }
        }
    }

    private static Connection session(Map<String, String> keys, Properties properties)
            throws SQLException {
        Connection connection = logIn(keys, properties);
        try {
            // An unhurried connection must not wait for ever before its first statement either.
            int timeout = connection.getNetworkTimeout();
            connection.setNetworkTimeout(Runnable::run, (int) CONNECT.toMillis());
            SessionSettings.complete(connection);
            connection.setNetworkTimeout(Runnable::run, timeout);
            return connection;
        } catch (SQLException e) {
            connection.abort(Runnable::run);
            throw e;
        }
    }

    /**
     * Tries again without login triggers if one has failed. The first attempt can turn them off
     * only if the caller knows the server's version, and that the role is a superuser.
     */
    private static Connection logIn(Map<String, String> keys, Properties properties)
            throws SQLException {
        try {
            return connect(keys, properties);
        } catch (SQLException refusal) {
            if (!SqlErrors.hasContext(refusal)) {
                throw refusal;
            }
            PGProperty.OPTIONS.set(
                    properties,
                    PGProperty.OPTIONS.getOrDefault(properties) + " -c " + LoginTriggers.OFF);
            try {
                return connect(keys, properties);
            } catch (SQLException e) {
                refusal.addSuppressed(e);
                throw refusal;
            }
        }
    }

    /** A connection that speaks the replication commands; of several hosts to one that writes. */
    public static Connection replication(Map<String, String> keys) throws SQLException {
        return replication(keys, "Patroni");
    }

    /** Like {@link #replication(Map)}, with another application name. */
    public static Connection replication(Map<String, String> keys, String application)
            throws SQLException {
        String host = keys.getOrDefault("host", "localhost");
        if (!host.contains(",")) {
            return singleReplication(keys, application);
        }
        // The driver would ask who writes in words that such a connection does not know.
        SQLException failure = new SQLException("none of " + host + " accepts writes");
        String all = ConnInfo.addresses(host, keys.getOrDefault("port", "5432"));
        for (String url : ConnInfo.eachAddress("postgres://" + all)) {
            Map<String, String> one = new HashMap<>(keys);
            one.putAll(ConnInfo.ofUrl(url, keys.getOrDefault("dbname", "postgres")));
            try {
                Connection connection = singleReplication(one, application);
                boolean writes = false;
                try {
                    writes = takesWrites(connection);
                } finally {
                    if (!writes) {
                        connection.close();
                    }
                }
                if (writes) {
                    return connection;
                }
            } catch (SQLException e) {
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }

    /** Asked in capitals, as the replication protocol wants it. */
    public static boolean takesWrites(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SHOW transaction_read_only")) {
            return row.next() && row.getString(1).equals("off");
        }
    }

    /**
     * Asks one server over a physical replication connection, which cannot call functions.
     *
     * @return its system identifier if it is a primary; empty if it is in recovery
     */
    public static Optional<String> primarySystemId(Map<String, String> keys) throws SQLException {
        try (Connection connection = singleReplication(keys, "Patroni");
                Statement statement = connection.createStatement()) {
            if (!takesWrites(connection)) {
                return Optional.empty();
            }
            try (ResultSet row = statement.executeQuery("IDENTIFY_SYSTEM")) {
                if (!row.next()) {
                    throw new SQLException("IDENTIFY_SYSTEM returned no rows");
                }
                return Optional.of(row.getString(1));
            }
        }
    }

    private static Connection singleReplication(Map<String, String> keys, String application)
            throws SQLException {
        Properties properties = properties(keys, application);
        PGProperty.REPLICATION.set(properties, "true");
        PGProperty.OPTIONS.set(properties, SessionSettings.READ_WRITE);
        PGProperty.SOCKET_TIMEOUT.set(properties, (int) CONNECT.toSeconds());
        return connect(keys, properties);
    }

    private static Connection connect(Map<String, String> keys, Properties properties)
            throws SQLException {
        String host = keys.getOrDefault("host", "localhost");
        boolean local = host.startsWith("/") || host.equals("localhost");
        String addresses = local ? null : FallbackAddresses.add(keys).get(FallbackAddresses.KEY);
        return addresses == null
                ? connectByName(keys, properties)
                : connectByAddress(keys, addresses.split(",", -1), properties);
    }

    /** Tries the hosts in turn, because a socket factory cannot tell them apart. */
    private static Connection connectByAddress(
            Map<String, String> keys, String[] addresses, Properties properties)
            throws SQLException {
        String[] hosts = keys.get("host").split(",");
        String[] ports = keys.getOrDefault("port", "5432").split(",");
        for (int i = 0; ; i++) {
            Map<String, String> one = new HashMap<>(keys);
            one.put("host", hosts[i]);
            one.put("port", ports[ports.length == hosts.length ? i : 0]);
            Properties own = (Properties) properties.clone();
            if (hosts.length > 1) {
                PGProperty.TARGET_SERVER_TYPE.set(own, "primary");
            }
            if (!addresses[i].isEmpty()) {
                AddressSocketFactory.set(own, addresses[i]);
            }
            try {
                return connectByName(one, own);
            } catch (SQLException e) {
                if (i == hosts.length - 1) {
                    throw e;
                }
                LOG.debug("could not connect to {}: {}", hosts[i], e.getMessage());
            }
        }
    }

    private static Connection connectByName(Map<String, String> keys, Properties properties)
            throws SQLException {
        String host = keys.getOrDefault("host", "localhost");
        boolean socket = host.startsWith("/");
        if (socket) {
            String file = host + "/.s.PGSQL." + keys.getOrDefault("port", "5432");
            PGProperty.SOCKET_FACTORY.set(properties, UnixSocketFactory.class.getName());
            PGProperty.SOCKET_FACTORY_ARG.set(properties, file);
            PGProperty.SSL_MODE.set(properties, "disable");
            PGProperty.GSS_ENC_MODE.set(properties, "disable");
            // Without a certificate there is nothing to bind to, and nobody in between.
            PGProperty.CHANNEL_BINDING.set(properties, "disable");
            host = "localhost";
        }
        int hosts = host.split(",").length;
        if (hosts > 1) {
            PGProperty.TARGET_SERVER_TYPE.set(properties, "primary");
            PGProperty.LOGIN_TIMEOUT.set(properties, (int) CONNECT.toSeconds() * hosts);
        }
        String url =
                "jdbc:postgresql://"
                        + ConnInfo.addresses(host, keys.getOrDefault("port", "5432"))
                        + "/"
                        + java.net.URLEncoder.encode(
                                keys.getOrDefault("dbname", "postgres"),
                                java.nio.charset.StandardCharsets.UTF_8);
        if (DIRECT.equals(keys.get("sslnegotiation")) && !socket) {
            try {
                PGProperty.SSL_NEGOTIATION.set(properties, DIRECT);
                return connect(url, properties);
            } catch (SQLException e) {
                if (!connectionLost(e)) {
                    throw e;
                }
                // Servers before version 17 know only the other way.
                PGProperty.SSL_NEGOTIATION.set(properties, "postgres");
            }
        }
        return connect(url, properties);
    }

    private static Connection connect(String url, Properties properties) throws SQLException {
        Connection connection = new Driver().connect(url, properties);
        if (connection == null) {
            throw new SQLException("the JDBC driver rejected the URL " + url);
        }
        return connection;
    }

    private static Properties properties(Map<String, String> keys, String application) {
        Properties properties = new Properties();
        PGProperty.USER.set(properties, keys.getOrDefault("user", System.getProperty("user.name")));
        set(properties, PGProperty.PASSWORD, keys.get("password"));
        ServerTrust.set(properties, keys);
        set(properties, PGProperty.SSL_CERT, keys.get("sslcert"));
        set(properties, PGProperty.SSL_KEY, keys.get("sslkey"));
        set(properties, PGProperty.SSL_PASSWORD, keys.get("sslpassword"));
        set(properties, PGProperty.GSS_ENC_MODE, keys.get("gssencmode"));
        set(properties, PGProperty.CHANNEL_BINDING, keys.get("channel_binding"));
        set(properties, PGProperty.KERBEROS_SERVER_NAME, keys.get("krbsrvname"));
        PGProperty.APPLICATION_NAME.set(properties, application);
        PGProperty.ASSUME_MIN_SERVER_VERSION.set(properties, "12");
        PGProperty.PREFER_QUERY_MODE.set(properties, "simple");
        PGProperty.CONNECT_TIMEOUT.set(properties, (int) CONNECT.toSeconds());
        PGProperty.LOGIN_TIMEOUT.set(
                properties, keys.getOrDefault(CONNECT_TIMEOUT, Long.toString(CONNECT.toSeconds())));
        PGProperty.TCP_KEEP_ALIVE.set(properties, true);
        return properties;
    }

    private static void set(Properties properties, PGProperty property, String value) {
        if (value != null) {
            property.set(properties, value);
        }
    }

    public static String identifier(String name) {
        return "\"" + name.replace("\"", "\"\"") + "\"";
    }

    /** A string constant that means the same whatever standard_conforming_strings is. */
    public static String literal(String text) {
        String quoted = "'" + text.replace("'", "''") + "'";
        return text.contains("\\") ? " E" + quoted.replace("\\", "\\\\") : quoted;
    }

    /**
     * An expression for the bytes of a setting or a name. As text, they would be converted from the
     * encoding of the database, which they need not have.
     */
    public static String bytesOf(String expression) {
        return "pg_catalog.replace(%s::text, %s, %s)::bytea"
                .formatted(expression, literal("\\"), literal("\\\\"));
    }

    /**
     * An expression for a name that cannot fail the whole query. A database in SQL_ASCII refuses to
     * send bytes that are not UTF-8, so these are escaped.
     */
    public static String sendable(String expression) {
        String utf8 =
                "^([\\x01-\\x7f]|[\\xc2-\\xdf][\\x80-\\xbf]|[\\xe0-\\xef][\\x80-\\xbf]{2}|[\\xf0-\\xf4][\\x80-\\xbf]{3})*$";
        return "CASE WHEN pg_catalog.getdatabaseencoding() <> 'SQL_ASCII' THEN %1$s::text WHEN %1$s ~ %2$s THEN %1$s::text ELSE pg_catalog.encode(%3$s, 'escape') END"
                .formatted(expression, literal(utf8), bytesOf(expression));
    }

    /** The connection is gone or was refused, as opposed to a statement that failed. */
    public static boolean connectionLost(SQLException failure) {
        String state = failure.getSQLState();
        return state != null
                && state.length() == 5
                && CONNECTION_CLASSES.contains(state.substring(0, 2).toUpperCase(Locale.ROOT))
                && !state.equals("57014");
    }

    /** The server responds, but has no connection slot for this role. */
    public static boolean tooManyConnections(SQLException failure) {
        return TOO_MANY_CONNECTIONS.equals(failure.getSQLState());
    }

    /** The server is there but starts, stops or recovers. */
    public static boolean notYetOpen(SQLException failure) {
        return CANNOT_CONNECT_NOW.equals(failure.getSQLState());
    }

    /** The first column of all rows. */
    public static List<String> column(Connection server, String query) throws SQLException {
        try (Statement statement = server.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            List<String> values = new ArrayList<>();
            while (rows.next()) {
                values.add(rows.getString(1));
            }
            return values;
        }
    }

    /** Leaves little to write for a shutdown, which also flushes unlogged tables. */
    public static void checkpointBeforeShutdown(Statement statement) throws SQLException {
        int major = statement.getConnection().getMetaData().getDatabaseMajorVersion();
        statement.execute(
                PostgresFeature.CHECKPOINT_FLUSH_UNLOGGED.isIn(major)
                        ? "CHECKPOINT (FLUSH_UNLOGGED)"
                        : "CHECKPOINT");
    }
}
