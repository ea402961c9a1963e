package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ConfigFile;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.engine.model.ClusterView;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.postgresql.util.PasswordUtil;

/**
 * Reads and sets the passwords of the roles in {@code postgresql.authentication}, with psql on the
 * leader's host. PostgreSQL gets only SCRAM secrets.
 */
record RolePasswords(Ssh ssh, HostFacts leader, ConfigFile wanted) {
    private static final String SECTION = "postgresql.authentication.";
    private static final Pattern SCRAM = Pattern.compile("SCRAM-SHA-256\\$(\\d+):([^$]+)\\$.*");
    private static final String SECRET =
            "SELECT (SELECT coalesce(rolpassword, 'none') FROM pg_catalog.pg_authid WHERE rolname = '%s'), 1;\n";

    /** Without a leader, any running member can tell the passwords. */
    static Optional<RolePasswords> of(Ssh ssh, Facts facts, Optional<ClusterView> view) {
        ConfigFile wanted =
                facts.nodes().stream()
                        .filter(node -> !node.spec().witness())
                        .findFirst()
                        .orElseThrow()
                        .wanted();
        return facts.hosts()
                .filter(
                        host ->
                                host.belongsTo(facts.files())
                                        && host.has(HostFacts.Fact.RUNNING)
                                        && !host.identity().isWitness())
                .max(Comparator.comparing(host -> view.filter(host.identity()::leads).isPresent()))
                .map(host -> new RolePasswords(ssh, host, wanted));
    }

    private Map<String, String> passwords() {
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
                run(passwords().keySet().stream()
                                .map(role -> SECRET.formatted(role.replace("'", "''"))))
                        .lines()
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
                            if (!secret.equals(encode(role, password, secret))) {
                                stale.add(role);
                            }
                        });
        return stale;
    }

    /** Changes the roles in one transaction. */
    void set(List<String> roles) {
        run(
                roles.stream()
                        .map(
                                role ->
                                        "ALTER ROLE \"%s\" PASSWORD '%s';\n"
                                                .formatted(
                                                        role.replace("\"", "\"\""),
                                                        encode(role, passwords().get(role), ""))));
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

    private String run(Stream<String> statements) {
        ConfigFile installed = leader.config();
        String password = SECTION + "superuser.password";
        List<String> arguments =
                List.of(
                        statements.collect(Collectors.joining()),
                        wanted.get("postgresql.bin_dir"),
                        installed.get("postgresql.data_dir"),
                        leader.address(),
                        installed.get(SECTION + "superuser.username"),
                        installed.get(password),
                        wanted.get(password));
        return ssh.call(leader.address(), "sql", arguments).get("rows");
    }
}
