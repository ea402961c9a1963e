package io.matriarch.postgres.conf;

import io.matriarch.engine.config.BootstrapConfig;
import io.matriarch.engine.config.Credentials;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.engine.model.Role;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.ServerFiles;
import io.matriarch.postgres.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Replaces the {@code trust} rules of initdb in a new cluster whose superuser has a password.
 *
 * <p>The first rule that matches decides. So the member's own roles come first, where no rule of
 * {@code bootstrap.pg_hba} can lock them out. The defaults for all other roles come last, where
 * they hide none of those rules.
 */
public final class InitialAuthRules {
    /** The map in pg_ident.conf that lets the server's owner log in under another name. */
    private static final String MAP = "matriarch_owner";

    private static final String SCRAM = "scram-sha-256";
    private static final List<String> LOOPBACK = List.of("127.0.0.1/32", "::1/128");

    /** The groups are the type, the roles, and the method with its options. */
    private static final Pattern REPLICATION_RULE =
            Pattern.compile(
                    "\\s*(host\\S*)\\s+\\S*replication\\S*\\s+(\\S+)\\s+\\S+(?:\\s+\\S*[.:]\\S*)?\\s+(?!reject)([a-z].*)");

    private final PostgresConfig config;
    private final BootstrapConfig bootstrap;
    private final String superuser;
    private final List<String> owners;
    private final String passwordMethod;
    private final List<String> mappings = new ArrayList<>();

    private InitialAuthRules(Installation installation, BootstrapConfig bootstrap)
            throws IOException {
        this.config = installation.configured();
        this.bootstrap = bootstrap;
        String owner = Files.getOwner(installation.dataPath().resolve("PG_VERSION")).getName();
        this.superuser = config.superuser().username().orElse(owner);
        this.owners = Stream.of(owner, System.getProperty("user.name")).distinct().toList();
        this.passwordMethod = hashesWithScram(installation) ? SCRAM : "md5";
    }

    /**
     * Put these before the options of the member's file, because the last option counts. They also
     * make initdb before version 14 hash passwords with SCRAM.
     */
    public static List<String> initdbOptions(PostgresConfig config) {
        return hasPassword(config.superuser())
                ? List.of("--auth-local=peer", "--auth-host=" + SCRAM)
                : List.of();
    }

    /** Call after initdb. It keeps the rules for which {@code bootstrap.initdb} has an option. */
    public static void write(Installation installation, BootstrapConfig bootstrap)
            throws IOException {
        PostgresConfig config = installation.configured();
        if (!hasPassword(config.superuser())
                || !config.pgHba(Role.PRIMARY).isEmpty()
                || hasOption(bootstrap, "local") && hasOption(bootstrap, "host")) {
            return;
        }
        InitialAuthRules rules = new InitialAuthRules(installation, bootstrap);
        Path hba = installation.dataPath().resolve(AuthFile.HBA.fileName());
        installation.files().write(hba, rules.hba(ServerFiles.read(hba).orElse("")));
        if (!rules.mappings.isEmpty()) {
            Path ident = installation.dataPath().resolve(AuthFile.IDENT.fileName());
            String before = ServerFiles.read(ident).orElse("");
            installation.files().write(ident, before + String.join("\n", rules.mappings) + "\n");
        }
    }

    /**
     * Adds the bootstrap's map from the current file to {@code postgresql.pg_ident}. Without it, a
     * daemon that uses the Unix socket would be locked out.
     */
    static List<String> withOwnerMap(List<String> configured, Path ident) throws IOException {
        Stream<String> kept =
                ServerFiles.read(ident).stream()
                        .flatMap(String::lines)
                        .filter(line -> line.startsWith(MAP + " ") && !configured.contains(line));
        return Stream.concat(configured.stream(), kept).toList();
    }

    private String hba(String ofInitdb) {
        boolean local = !hasOption(bootstrap, "local");
        boolean host = !hasOption(bootstrap, "host");
        List<String> lines = new ArrayList<>();
        ofInitdb.lines()
                .filter(line -> !(local && line.startsWith("local")))
                .filter(line -> !(host && line.startsWith("host")))
                .forEach(lines::add);
        lines.add("\n# The roles of postgresql.authentication");
        if (local) {
            lines.addAll(socketRules());
        }
        if (host) {
            lines.addAll(loopbackRules());
        }
        lines.add("\n# bootstrap.pg_hba");
        lines.addAll(bootstrap.pgHba());
        lines.add("\n# All other roles");
        if (local) {
            lines.add("local all,replication all peer");
        }
        if (host) {
            lines.addAll(onLoopback("host all,replication all", passwordMethod));
        }
        return String.join("\n", lines) + "\n";
    }

    /** Backup tools and callbacks log in as the superuser, and get no password from the daemon. */
    private List<String> socketRules() {
        List<String> rules = new ArrayList<>();
        rules.add("local all,replication " + Sql.identifier(superuser) + " " + peer(superuser));
        for (String role : otherName(config.replication()).stream().toList()) {
            String method = hasPassword(config.replication()) ? passwordMethod : peer(role);
            rules.add("local replication " + Sql.identifier(role) + " " + method);
        }
        return rules;
    }

    private String peer(String role) {
        if (owners.equals(List.of(role))) {
            return "peer";
        }
        // Patroni would drop the map when it writes pg_ident, and then lock itself out.
        if (config.parameters().containsKey(AuthFile.IDENT.parameter())
                || config.useUnixSocket() && !config.pgIdent(Role.PRIMARY).isEmpty()) {
            return passwordMethod;
        }
        Stream.concat(owners.stream(), Stream.of(role))
                .distinct()
                .map(user -> MAP + " " + Sql.identifier(user) + " " + Sql.identifier(role))
                .forEach(mappings::add);
        return "peer map=" + MAP;
    }

    private List<String> loopbackRules() {
        List<String> roles =
                Stream.concat(
                                Stream.of(superuser),
                                Stream.of(config.replication(), config.rewind())
                                        .filter(InitialAuthRules::hasPassword)
                                        .flatMap(role -> role.username().stream()))
                        .distinct()
                        .map(Sql::identifier)
                        .toList();
        List<String> rules =
                new ArrayList<>(
                        onLoopback(
                                "host all,replication " + String.join(",", roles), passwordMethod));
        if (!hasPassword(config.replication())) {
            otherName(config.replication()).ifPresent(role -> rules.addAll(asFromMembers(role)));
        }
        return rules;
    }

    /**
     * The daemon also opens replication connections to its own server. A role without a password
     * logs in there as it does from the other members, for example with a certificate.
     */
    private List<String> asFromMembers(String role) {
        for (String line : bootstrap.pgHba()) {
            Matcher rule = REPLICATION_RULE.matcher(line);
            if (rule.matches()
                    && Stream.of(rule.group(2).replace("\"", "").split(","))
                            .anyMatch(name -> name.equals("all") || name.equals(role))) {
                return onLoopback(
                        rule.group(1) + " replication " + Sql.identifier(role), rule.group(3));
            }
        }
        return List.of();
    }

    private Optional<String> otherName(Credentials role) {
        return role.username().filter(name -> !name.equals(superuser));
    }

    private static List<String> onLoopback(String clients, String method) {
        return LOOPBACK.stream().map(address -> clients + " " + address + " " + method).toList();
    }

    /** A rule for SCRAM rejects an MD5 hash, but a rule for MD5 accepts both. */
    private static boolean hashesWithScram(Installation installation) throws IOException {
        String parameter = "password_encryption";
        String value = installation.configured().parameters().get(parameter);
        if (value == null) {
            value =
                    ConfigReader.read(installation.dataPath().resolve("postgresql.conf"))
                            .get(parameter);
        }
        return value == null
                ? PostgresFeature.SCRAM_BY_DEFAULT.isIn(installation.directory().major())
                : value.equalsIgnoreCase(SCRAM);
    }

    /** initdb also accepts an abbreviation, such as {@code --auth-l}. */
    private static boolean hasOption(BootstrapConfig bootstrap, String type) {
        return bootstrap.initdb().stream()
                .map(option -> option.split("=", 2)[0])
                .anyMatch(name -> name.startsWith("--auth") && ("--auth-" + type).startsWith(name));
    }

    private static boolean hasPassword(Credentials role) {
        return role.password().filter(password -> !password.isEmpty()).isPresent();
    }
}
