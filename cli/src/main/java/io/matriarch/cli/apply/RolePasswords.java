package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ConfigFile;
import io.matriarch.cli.maintenance.StepFailure;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.postgresql.util.PasswordUtil;

/**
 * Reads and sets the passwords of the roles in {@code postgresql.authentication}. PostgreSQL gets
 * only SCRAM secrets.
 */
record RolePasswords(LeaderSql sql) {
    private static final String SECTION = "postgresql.authentication.";
    private static final Pattern SCRAM = Pattern.compile("SCRAM-SHA-256\\$(\\d+):([^$]+)\\$.*");
    private static final String SECRET =
            "SELECT (SELECT coalesce(rolpassword, 'none') FROM pg_catalog.pg_authid WHERE rolname = %s), 1";

    /**
     * A wrong password can be why no standby streams. In strict mode, its correction would then
     * wait forever.
     */
    private static final String COMMIT_ALONE_WITHOUT_STANDBY =
            "SELECT set_config('synchronous_commit', 'local', true) WHERE NOT EXISTS"
                    + " (SELECT FROM pg_stat_replication WHERE sync_state IN ('sync', 'quorum'))";

    private Map<String, String> passwords() {
        ConfigFile wanted = sql.wanted();
        Map<String, String> passwords = new TreeMap<>();
        for (String role : List.of("superuser", "replication", "rewind")) {
            passwords.put(
                    wanted.get(SECTION + role + ".username"),
                    wanted.get(SECTION + role + ".password"));
        }
        passwords.entrySet().removeIf(it -> it.getKey().isEmpty() || it.getValue().isEmpty());
        return passwords;
    }

    /** The roles that have another password now. */
    List<String> stale() {
        Iterator<String> rows =
                sql.run(
                                passwords().keySet().stream()
                                        .map(role -> SECRET.formatted(LeaderSql.literal(role))))
                        .iterator();
        List<String> stale = new ArrayList<>();
        passwords()
                .forEach(
                        (role, password) -> {
                            String secret = rows.next().split("\\|")[0];
                            if (secret.isEmpty()) {
                                throw new StepFailure(
                                        "the role \"%s\" does not exist; create it first"
                                                .formatted(role));
                            }
                            if (!matches(role, password, secret)) {
                                stale.add(role);
                            }
                        });
        return stale;
    }

    /** Changes the roles in one transaction. */
    void set(List<String> roles) {
        sql.runInTransaction(
                Stream.concat(
                        roles.stream().map(role -> statement(role, passwords().get(role))),
                        Stream.of(COMMIT_ALONE_WITHOUT_STANDBY)));
    }

    static String statement(String role, String password) {
        return "ALTER ROLE %s PASSWORD '%s'"
                .formatted(LeaderSql.identifier(role), encode(role, password, ""));
    }

    static boolean matches(String role, String password, String storedSecret) {
        return storedSecret.equals(encode(role, password, storedSecret));
    }

    /** Uses the method and the salt of the stored secret, if there is one. */
    private static String encode(String role, String password, String stored) {
        Matcher scram = SCRAM.matcher(stored);
        try {
            return scram.matches()
                    ? PasswordUtil.encodeScramSha256(
                            password.toCharArray(),
                            Integer.parseInt(scram.group(1)),
                            Base64.getDecoder().decode(scram.group(2)))
                    : PasswordUtil.encodePassword(
                            role,
                            password.toCharArray(),
                            stored.startsWith("md5") ? "md5" : "scram-sha-256");
        } catch (SQLException e) {
            throw new StepFailure("could not encode the password of " + role, e);
        }
    }
}
