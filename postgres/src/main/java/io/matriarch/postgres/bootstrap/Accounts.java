package io.matriarch.postgres.bootstrap;

import io.matriarch.engine.config.Credentials;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.model.GeneratedCluster;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.rewind.RewindPrivileges;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.sql.StoredPassword;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the accounts that the members use in a server that somebody else has set up. It is done in
 * single-user mode, which asks for no password.
 */
final class Accounts {
    private static final Logger log = LoggerFactory.getLogger(Accounts.class);

    /** How single-user mode shows a value. */
    private static final Pattern VALUE = Pattern.compile("(?m)^\\s*1: (\\w+) = \"([^\"]*)\"");

    private final Supplier<Installation> installation;
    private final SingleUserSession session;
    private final ConfigFiles files;

    Accounts(Supplier<Installation> installation, PostmasterTracker tracker, ConfigFiles files) {
        this.installation = installation;
        this.session = new SingleUserSession(installation, tracker);
        this.files = files;
    }

    /** What becomes of an account that is there already. */
    enum Existing {
        /** Somebody may use it: it gets a password only where it has none. */
        KEPT(" ELSIF (SELECT rolpassword IS NULL %s) THEN"),

        /** It is as the configuration says. */
        RENEWED(" ELSE");

        private final String condition;

        Existing(String condition) {
            this.condition = condition;
        }
    }

    /**
     * One of those that the members use.
     *
     * @param section where it stands in the configuration
     */
    private record Account(String section, Credentials who, String options) {
        String name() {
            return who.username().orElseThrow();
        }

        Optional<String> password() {
            return who.password().filter(text -> !text.isEmpty());
        }

        String row() {
            return "FROM pg_catalog.pg_authid WHERE rolname = " + oneLine(name());
        }
    }

    private static List<Account> of(PostgresConfig config) {
        List<Account> all = new ArrayList<>();
        all.add(new Account("superuser", config.superuser(), "SUPERUSER"));
        all.add(new Account("replication", config.replication(), "REPLICATION"));
        if (hasRewinder(config)) {
            all.add(new Account("rewind", config.rewind(), ""));
        }
        all.removeIf(account -> account.who().username().isEmpty());
        return all;
    }

    private static boolean hasRewinder(PostgresConfig config) {
        return !config.rewind().username().equals(config.superuser().username());
    }

    /**
     * @param file the configuration that the server is started with
     * @return why they cannot be made; then nothing was changed
     */
    Optional<String> make(Existing existing, Path file, Cancellation cancellation)
            throws IOException {
        PostgresConfig config = installation.get().config();
        if (existing == Existing.KEPT && !files.existing().trustsRemoteClients()) {
            Commands.Result asked = session.run(questions(config), file, cancellation);
            Optional<String> objection = failure(asked).or(() -> objection(config, answers(asked)));
            if (objection.isPresent()) {
                return objection;
            }
        }
        Optional<String> failure =
                failure(session.run(statements(config, existing), file, cancellation));
        if (failure.isEmpty()) {
            log.info(
                    "the roles in postgresql.authentication are set up in {}",
                    installation.get().dataPath());
        }
        return failure;
    }

    private Optional<String> failure(Commands.Result result) {
        return SingleUserSession.error(result)
                .map(
                        error ->
                                "could not set up the roles of postgresql.authentication in "
                                        + installation.get().dataPath()
                                        + ": "
                                        + error);
    }

    private static Map<String, String> answers(Commands.Result asked) {
        Map<String, String> stored = new HashMap<>();
        Matcher value = VALUE.matcher(asked.output());
        while (value.find()) {
            stored.put(value.group(1), value.group(2));
        }
        return stored;
    }

    /** One a line; the column of each is the section of its account. */
    static List<String> questions(PostgresConfig config) {
        return of(config).stream()
                .map(account -> "SELECT rolpassword AS " + account.section() + " " + account.row())
                .toList();
    }

    /**
     * A password that somebody else relies on is not changed, and with another one than the
     * configuration says no member could log in.
     *
     * @param stored section to what the server keeps, of accounts that have a password
     */
    static Optional<String> objection(PostgresConfig config, Map<String, String> stored) {
        return of(config).stream()
                .filter(account -> stored.containsKey(account.section()))
                .filter(account -> account.password().isPresent())
                .filter(
                        account ->
                                !StoredPassword.matches(
                                        stored.get(account.section()),
                                        account.name(),
                                        account.password().get()))
                .map(
                        account ->
                                "the password of role \"%s\" does not match postgresql.authentication.%s;"
                                                .formatted(account.name(), account.section())
                                        + " correct the configuration file"
                                        + GeneratedCluster.USE_APPLY
                                        + ", or change the role's password with \\password in psql")
                .findFirst();
    }

    /** One a line. */
    static List<String> statements(PostgresConfig config, Existing existing) {
        List<String> statements = new ArrayList<>();
        of(config).forEach(account -> statements.add(statement(account, existing)));
        if (hasRewinder(config)) {
            config.rewind().username().map(RewindPrivileges::grant).ifPresent(statements::add);
        }
        return statements;
    }

    private static String statement(Account account, Existing existing) {
        String password = account.password().map(text -> " PASSWORD " + oneLine(text)).orElse("");
        String role =
                " ROLE "
                        + Sql.identifier(account.name())
                        + " WITH LOGIN "
                        + account.options()
                        + password
                        + ";";
        return "DO $matriarch$ BEGIN IF NOT EXISTS (SELECT "
                + account.row()
                + ") THEN CREATE"
                + role
                + existing.condition.replace("%s", account.row())
                + " ALTER"
                + role
                + " END IF; END $matriarch$";
    }

    /** A string constant without a line break, and without a dollar, which may end the body. */
    private static String oneLine(String text) {
        String quoted = text.replace("\\", "\\\\").replace("'", "''");
        return " E'" + quoted.replace("\n", "\\n").replace("$", "\\044") + "'";
    }
}
