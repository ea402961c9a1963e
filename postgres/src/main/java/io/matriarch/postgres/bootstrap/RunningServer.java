package io.matriarch.postgres.bootstrap;

import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.postgres.os.LosslessText;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.PostmasterFile;
import io.matriarch.postgres.sql.Dsn;
import io.matriarch.postgres.sql.Sql;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A server that runs without us, as it describes itself to a superuser.
 *
 * @param login how it was reached, as libpq keys
 * @param settings what somebody has set, with units, and where its files are
 * @param binDir folder of its programs
 * @param accessRules lines of its pg_hba.conf without comments
 * @param userNames likewise, of pg_ident.conf
 * @param hosts likewise, of pg_hosts.conf; empty before PostgreSQL 19
 */
public record RunningServer(
        Map<String, String> login,
        Map<String, String> settings,
        String binDir,
        List<String> accessRules,
        List<String> userNames,
        List<String> hosts) {
    /** A "#" between double quotes begins no comment. */
    private static final String BEFORE_COMMENT = "(?s)^((?:[^\"#]++|\"[^\"]*+\")*+)#.*";

    private static final String INVALID_ENCODING = "22021|22P05";

    /**
     * A daemon passes its scope on the command line. A server that has it from the daemon's files
     * was started by hand, as a restored backup is, and would join the original cluster with that
     * scope.
     */
    private static final String HAS_INHERITED_NAME =
            "SELECT source = 'configuration file' AND (pg_stat_file('patroni.dynamic.json', true)).size IS NOT NULL"
                    + " FROM pg_settings WHERE name = 'cluster_name'";

    private static final String SETTINGS =
            "SELECT name, "
                    + Sql.bytesOf("current_setting(name)")
                    + " FROM pg_settings WHERE name IN ('data_directory',"
                    + " 'port', 'listen_addresses', 'cluster_name', 'unix_socket_directories')"
                    + " OR context <> 'internal' AND setting <> '(disabled)' AND source IN"
                    + " ('configuration file', 'command line', 'environment variable')";

    /** The server may be reached only by who gives a password. */
    public static final class PasswordNeeded extends SQLException {
        private static final long serialVersionUID = 1L;

        PasswordNeeded(SQLException cause) {
            super(cause.getMessage(), cause.getSQLState(), cause);
        }
    }

    /** Whether the server of this directory runs and listens at this port. */
    public static boolean listens(Path dataDirectory, int port) {
        return PostmasterFile.read(dataDirectory)
                .filter(file -> file.port() == port && ServerProcess.of(file.pid()).isPresent())
                .isPresent();
    }

    /**
     * @param dsn a connection string of libpq; what it leaves open is taken from the environment
     * @param password instead of the one that these give; empty = none
     * @throws IllegalArgumentException one sentence, if the string cannot be read
     */
    public static RunningServer ask(String dsn, Map<String, String> environment, String password)
            throws SQLException {
        Map<String, String> keys = Dsn.parse(dsn, environment);
        if (!password.isEmpty()) {
            keys.put("password", password);
        }
        try (Connection connection = Sql.monitor(keys);
                Statement statement = connection.createStatement()) {
            if (!"on".equals(text(statement, "SELECT current_setting('is_superuser')"))) {
                throw new SQLException("The provided user does not have superuser privilege");
            }
            Map<String, String> settings = new TreeMap<>();
            try (ResultSet rows = statement.executeQuery(SETTINGS)) {
                while (rows.next()) {
                    settings.put(rows.getString(1), LosslessText.decode(rows.getBytes(2)));
                }
            }
            if ("t".equals(text(statement, HAS_INHERITED_NAME))) {
                settings.remove("cluster_name");
            }
            // YAML cannot hold such a value. It stays in effect through the server's own files.
            settings.values().removeIf(value -> !isUnicode(value));
            if (!settings.containsKey("data_directory")) {
                throw new ConfigException(
                        "the path of the server's data directory is not valid UTF-8; rename it");
            }
            return new RunningServer(
                    new LinkedHashMap<>(keys),
                    settings,
                    text(statement, "SELECT setting FROM pg_config WHERE name = 'BINDIR'"),
                    lines(statement, "hba_file"),
                    lines(statement, "ident_file"),
                    hosts(statement));
        } catch (SQLException e) {
            boolean refused = String.valueOf(e.getSQLState()).matches("28...|08004");
            throw refused && !keys.containsKey("password") ? new PasswordNeeded(e) : e;
        }
    }

    private static List<String> hosts(Statement statement) throws SQLException {
        int major = statement.getConnection().getMetaData().getDatabaseMajorVersion();
        return PostgresFeature.HOSTS_FILE.isIn(major) ? lines(statement, "hosts_file") : List.of();
    }

    /** The server decodes the file if that is valid in the encoding of the database. */
    private static List<String> lines(Statement statement, String setting) throws SQLException {
        String file = "current_setting('" + setting + "')";
        // Only pg_hosts.conf is optional.
        String missingOk = setting.equals("hosts_file") ? ", true" : "";
        try {
            return rules(setting, text(statement, "SELECT pg_read_file(" + file + missingOk + ")"));
        } catch (SQLException e) {
            if (!String.valueOf(e.getSQLState()).matches(INVALID_ENCODING)) {
                throw e;
            }
            String hex = text(statement, "SELECT encode(pg_read_binary_file(" + file + "), 'hex')");
            return rules(setting, LosslessText.decode(HexFormat.of().parseHex(hex)));
        }
    }

    /** A YAML file holds only Unicode, so a comment in another encoding is left out. */
    private static List<String> rules(String setting, String content) {
        List<String> rules =
                content.lines()
                        .map(
                                line ->
                                        isUnicode(line)
                                                ? line
                                                : line.replaceFirst(BEFORE_COMMENT, "$1"))
                        .map(String::strip)
                        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                        .toList();
        if (!rules.stream().allMatch(RunningServer::isUnicode)) {
            throw new ConfigException(
                    "a rule in the server's "
                            + setting
                            + " is not valid UTF-8, so it cannot be put into YAML; convert that file with iconv");
        }
        return rules;
    }

    private static boolean isUnicode(String text) {
        return StandardCharsets.UTF_8.newEncoder().canEncode(text);
    }

    private static String text(Statement statement, String query) throws SQLException {
        try (ResultSet rows = statement.executeQuery(query)) {
            return rows.next() && rows.getString(1) != null ? rows.getString(1) : "";
        }
    }

    /** Without the password. */
    @Override
    public String toString() {
        return "RunningServer[" + settings.get("data_directory") + "]";
    }
}
