package io.matriarch.cli.flow;

import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.option.OneMember;
import io.matriarch.cli.option.RoleFilter;
import io.matriarch.cli.terminal.OperatorTime;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.cli.terminal.YamlText;
import io.matriarch.engine.api.ClusterDocument;
import io.matriarch.engine.config.Credentials;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.jdbc.PreferQueryMode;

/** Runs SQL on one member, by default with the operator's own credentials. */
public final class MemberQuery {
    private static final int CONNECT_SECONDS = 5;

    /** Roles that the server itself has to confirm: the store may be a moment behind it. */
    private static final Map<RoleFilter, Boolean> IN_RECOVERY =
            Map.of(
                    RoleFilter.PRIMARY, false,
                    RoleFilter.STANDBY_LEADER, true,
                    RoleFilter.REPLICA, true,
                    RoleFilter.STANDBY, true);

    private final Surroundings surroundings;
    private final String username;
    private final Optional<String> password;
    private final String database;
    private final Credentials tls;

    /** What is not given comes from the variables that all clients of PostgreSQL read. */
    public MemberQuery(
            Surroundings surroundings,
            Optional<String> username,
            Optional<String> password,
            Optional<String> database) {
        this(surroundings, username, password, database, Credentials.NONE);
    }

    /** Logs in as the configured superuser, whose TLS settings override the variables. */
    public static MemberQuery asSuperuser(
            Surroundings surroundings, Credentials superuser, Optional<String> database) {
        return new MemberQuery(
                surroundings,
                superuser.username().or(() -> Optional.of("postgres")),
                superuser.password(),
                database.or(() -> Optional.of("postgres")),
                superuser);
    }

    private MemberQuery(
            Surroundings surroundings,
            Optional<String> username,
            Optional<String> password,
            Optional<String> database,
            Credentials tls) {
        this.surroundings = surroundings;
        this.tls = tls;
        this.username =
                username.or(() -> variable("PGUSER"))
                        .orElseGet(() -> System.getProperty("user.name"));
        this.password = password.or(() -> variable("PGPASSWORD"));
        this.database = database.or(() -> variable("PGDATABASE")).orElse(this.username);
    }

    private Optional<String> variable(String name) {
        return Optional.ofNullable(surroundings.environment().get(name))
                .filter(value -> !value.isEmpty());
    }

    /** Runs it on the first member that will do and can be reached. */
    public QueryResult run(ClusterView view, OneMember wanted, String sql) {
        Optional<SQLException> refusal = Optional.empty();
        for (Member member : wanted.among(view)) {
            Optional<HostPort> address = ClusterDocument.address(member);
            if (address.isEmpty()) {
                continue;
            }
            try (Connection connection = connect(address.get())) {
                if (isConfirmed(connection, wanted.role())) {
                    return run(connection, sql);
                }
            } catch (SQLException e) {
                surroundings.console().errorLine(member.name() + ": " + oneLine(e));
                refusal = Optional.of(e);
            }
        }
        return message(
                refusal.map(e -> "ERROR, SQLSTATE: " + oneLine(e)).orElseGet(wanted::wanted),
                Verdict.REFUSED);
    }

    private QueryResult message(String text, Verdict verdict) {
        return QueryResult.message(OperatorTime.seconds(surroundings.clock()), text, verdict);
    }

    private Connection connect(HostPort address) throws SQLException {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setServerNames(new String[] {address.host()});
        source.setPortNumbers(new int[] {address.port()});
        source.setDatabaseName(database);
        source.setUser(username);
        password.ifPresent(source::setPassword);
        source.setApplicationName(variable("PGAPPNAME").orElse("Patroni ctl"));
        source.setConnectTimeout(CONNECT_SECONDS);
        source.setLoginTimeout(CONNECT_SECONDS);
        source.setTcpKeepAlive(true);
        // Several statements in one text, and those that allow no transaction around them.
        source.setPreferQueryMode(PreferQueryMode.SIMPLE);
        variable("PGSSLMODE").ifPresent(source::setSslMode);
        variable("PGSSLROOTCERT").ifPresent(source::setSslRootCert);
        variable("PGSSLCERT").ifPresent(source::setSslCert);
        variable("PGSSLKEY").ifPresent(source::setSslKey);
        tls.get("sslmode").ifPresent(source::setSslMode);
        tls.get("sslrootcert").ifPresent(source::setSslRootCert);
        tls.get("sslcert").ifPresent(source::setSslCert);
        tls.get("sslkey").ifPresent(source::setSslKey);
        tls.get("sslpassword").ifPresent(source::setSslPassword);
        source.setSslfactory(ClientKeyFactory.class.getName());
        // The session has the role's settings, as in psql, and PGOPTIONS overrides them.
        variable("PGOPTIONS").ifPresent(source::setOptions);
        return source.getConnection();
    }

    private static boolean isConfirmed(Connection connection, RoleFilter role) throws SQLException {
        if (!IN_RECOVERY.containsKey(role)) {
            return true;
        }
        try (Statement statement = connection.createStatement()) {
            // The default may be serializable, which a standby refuses.
            statement.execute("BEGIN ISOLATION LEVEL READ COMMITTED");
            boolean confirmed;
            try (ResultSet row = statement.executeQuery("SELECT pg_catalog.pg_is_in_recovery()")) {
                confirmed = row.next() && row.getBoolean(1) == IN_RECOVERY.get(role);
            }
            statement.execute("ROLLBACK");
            return confirmed;
        }
    }

    /** Of several statements the last one's result counts. */
    private QueryResult run(Connection connection, String sql) {
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            Optional<QueryResult> result = Optional.empty();
            boolean hasRows = statement.execute(sql);
            int changed = statement.getUpdateCount();
            while (hasRows || changed >= 0) {
                result =
                        Optional.of(
                                hasRows
                                        ? rows(statement.getResultSet())
                                        : message("done, rows changed: " + changed, Verdict.DONE));
                hasRows = statement.getMoreResults();
                changed = statement.getUpdateCount();
            }
            return result.orElseGet(() -> message("done", Verdict.DONE));
        } catch (SQLException e) {
            surroundings.console().errorLine(e.getMessage());
            return message(
                    "ERROR, SQLSTATE: " + Optional.ofNullable(e.getSQLState()).orElse(oneLine(e)),
                    Verdict.REFUSED);
        }
    }

    private static QueryResult rows(ResultSet result) throws SQLException {
        ResultSetMetaData columns = result.getMetaData();
        List<String> names = new ArrayList<>();
        for (int i = 1; i <= columns.getColumnCount(); i++) {
            names.add(columns.getColumnLabel(i));
        }
        List<List<Object>> rows = new ArrayList<>();
        while (result.next()) {
            List<Object> row = new ArrayList<>();
            for (int i = 1; i <= names.size(); i++) {
                row.add(value(result, i, columns.getColumnType(i)));
            }
            rows.add(row);
        }
        return new QueryResult(true, names, rows, Verdict.DONE);
    }

    /** What has no type of its own in JSON stays the text that PostgreSQL makes of it. */
    private static Object value(ResultSet row, int column, int type) throws SQLException {
        String text = row.getString(column);
        if (text == null) {
            return null;
        }
        return switch (type) {
            // A bit string has the same type.
            case Types.BIT, Types.BOOLEAN ->
                    text.equals("t") || text.equals("f") ? (Object) text.equals("t") : text;
            case Types.SMALLINT, Types.INTEGER, Types.BIGINT, Types.NUMERIC ->
                    number(text, text.contains(".") ? BigDecimal::new : BigInteger::new);
            case Types.REAL, Types.DOUBLE -> number(text, Double::valueOf);
            default -> text;
        };
    }

    /** Infinity, what is no number at all, and money stay text. */
    private static Object number(String text, Function<String, Number> parse) {
        try {
            Number number = parse.apply(text);
            return Double.isFinite(number.doubleValue()) ? number : text;
        } catch (NumberFormatException e) {
            return text;
        }
    }

    private static String oneLine(SQLException e) {
        return YamlText.oneLine(e.getMessage());
    }
}
