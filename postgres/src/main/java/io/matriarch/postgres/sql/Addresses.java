package io.matriarch.postgres.sql;

import io.matriarch.engine.config.Credentials;
import io.matriarch.engine.config.PostgresConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Who connects where, as libpq keys. */
public final class Addresses {
    private static final Set<String> LOCAL = Set.of("*", "localhost", "0.0.0.0", "127.0.0.1");

    private Addresses() {}

    /** The local server; a host that begins with a slash is the directory of its socket. */
    public static Map<String, String> local(PostgresConfig config, Credentials credentials) {
        return local(config, credentials, config.useUnixSocket());
    }

    /** Likewise, for the replication commands. */
    public static Map<String, String> localReplication(PostgresConfig config) {
        return local(config, config.replication(), config.useUnixSocketRepl());
    }

    private static Map<String, String> local(
            PostgresConfig config, Credentials credentials, boolean bySocket) {
        List<String> hosts = config.listen().hosts();
        boolean loopback = hosts.stream().anyMatch(LOCAL::contains);
        Map<String, String> values = new LinkedHashMap<>();
        // Java takes "::" for the IPv4 address of this host, where PostgreSQL does not listen.
        String first = hosts.get(0).equals("::") ? "::1" : hosts.get(0);
        String tcp = loopback ? "localhost" : first;
        values.put("host", bySocket ? socketDirectory(config).orElse(tcp) : tcp);
        values.put("port", Integer.toString(config.listen().port()));
        values.put("dbname", config.database());
        config.krbsrvname().ifPresent(name -> values.put("krbsrvname", name));
        values.putAll(authentication(credentials));
        return values;
    }

    /**
     * The local server by its socket, for a user whom it knows without a password; empty if it has
     * none.
     */
    public static Optional<Map<String, String>> bySocket(PostgresConfig config, String user) {
        return socketDirectory(config)
                .map(
                        directory ->
                                Map.of(
                                        "host",
                                        directory,
                                        "port",
                                        Integer.toString(config.listen().port()),
                                        "dbname",
                                        config.database(),
                                        "user",
                                        user));
    }

    /** Not set = the server's own default, which is one of two. */
    private static Optional<String> socketDirectory(PostgresConfig config) {
        String configured = config.parameters().get("unix_socket_directories");
        List<String> candidates =
                configured == null
                        ? List.of("/var/run/postgresql", "/tmp")
                        : Arrays.stream(configured.split(",")).map(String::trim).toList();
        return candidates.stream()
                .filter(path -> path.startsWith("/"))
                .filter(
                        path ->
                                configured != null
                                        || Files.exists(
                                                Path.of(
                                                        path,
                                                        ".s.PGSQL." + config.listen().port())))
                .findFirst();
    }

    /** Another member by its published URL, or whoever leads another site. */
    public static Map<String, String> remote(
            PostgresConfig config, String connUrl, Credentials credentials) {
        Map<String, String> values = new LinkedHashMap<>();
        values.putAll(ConnInfo.ofUrl(connUrl, config.database()));
        if (values.get("host").contains(",")) {
            // Of several only the one is meant that takes writes at the time.
            values.put("target_session_attrs", "read-write");
            values.put("options", SessionSettings.READ_WRITE);
        }
        config.krbsrvname().ifPresent(name -> values.put("krbsrvname", name));
        values.putAll(authentication(credentials));
        return values;
    }

    /** The rewind section if there is one, else the superuser. */
    public static Credentials rewind(PostgresConfig config) {
        return config.rewind().values().isEmpty() ? config.superuser() : config.rewind();
    }

    /** User, password and TLS files. */
    public static Map<String, String> authentication(Credentials credentials) {
        Map<String, String> values = new LinkedHashMap<>(credentials.values());
        String user = values.remove("username");
        if (user != null) {
            values.put("user", user);
        }
        return values;
    }
}
