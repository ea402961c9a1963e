package io.matriarch.postgres.sql;

import io.matriarch.engine.config.value.HostPort;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What people give to libpq's tools: a connection string of either form, and variables for what it
 * leaves open.
 */
public final class Dsn {
    private static final Map<String, String> VARIABLES =
            Map.ofEntries(
                    Map.entry("PGHOST", "host"),
                    Map.entry("PGPORT", "port"),
                    Map.entry("PGDATABASE", "dbname"),
                    Map.entry("PGUSER", "user"),
                    Map.entry("PGPASSWORD", "password"),
                    Map.entry("PGSSLMODE", "sslmode"),
                    Map.entry("PGSSLCERT", "sslcert"),
                    Map.entry("PGSSLKEY", "sslkey"),
                    Map.entry("PGSSLROOTCERT", "sslrootcert"),
                    Map.entry("PGGSSENCMODE", "gssencmode"),
                    Map.entry("PGCHANNELBINDING", "channel_binding"),
                    Map.entry("PGSSLNEGOTIATION", "sslnegotiation"));

    private static final Pattern URL =
            Pattern.compile(
                    "postgres(?:ql)?://(?:([^:@/]*)(?::([^@/]*))?@)?([^/?]*)(?:/([^?]*))?(?:\\?(.*))?");

    private static final List<String> SOCKETS = List.of("/var/run/postgresql", "/tmp");

    private Dsn() {}

    /**
     * @throws IllegalArgumentException one sentence, if the text is no connection string
     */
    public static Map<String, String> parse(String text, Map<String, String> environment) {
        Map<String, String> keys = new LinkedHashMap<>();
        environment.forEach(
                (name, value) -> {
                    if (VARIABLES.containsKey(name) && !value.isEmpty()) {
                        keys.put(VARIABLES.get(name), value);
                    }
                });
        keys.putAll(text.contains("://") ? url(text) : pairs(text));
        keys.putIfAbsent("port", "5432");
        keys.putIfAbsent("host", usualHost(keys.get("port")));
        return keys;
    }

    private static Map<String, String> pairs(String text) {
        Map<String, String> keys = ConnInfo.read(text);
        if (keys.isEmpty() && !text.isBlank()) {
            throw noString(text);
        }
        return keys;
    }

    private static Map<String, String> url(String text) {
        Matcher url = URL.matcher(text);
        if (!url.matches()) {
            throw noString(text);
        }
        Map<String, String> keys = new LinkedHashMap<>();
        put(keys, "user", url.group(1));
        put(keys, "password", url.group(2));
        String host = decoded(url.group(3));
        if (host.startsWith("/")) {
            keys.put("host", host);
        } else if (!host.isEmpty()) {
            HostPort address = HostPort.parse(host, 5432);
            keys.put("host", address.host());
            keys.put("port", Integer.toString(address.port()));
        }
        put(keys, "dbname", url.group(4));
        for (String pair : url.group(5) == null ? new String[0] : url.group(5).split("&")) {
            String[] both = pair.split("=", 2);
            put(keys, both[0], both.length == 2 ? both[1] : null);
        }
        return keys;
    }

    private static void put(Map<String, String> keys, String key, String encoded) {
        if (encoded != null && !encoded.isEmpty()) {
            keys.put(key, decoded(encoded));
        }
    }

    /** Unlike in a form, a plus is a plus. */
    private static String decoded(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static String usualHost(String port) {
        return SOCKETS.stream()
                .filter(folder -> Files.exists(Path.of(folder, ".s.PGSQL." + port)))
                .findFirst()
                .orElse("localhost");
    }

    /** The text is not repeated: it may hold a password. */
    private static IllegalArgumentException noString(String text) {
        return new IllegalArgumentException(
                "the connection string "
                        + (text.contains("://")
                                ? "is not a URL of the form postgresql://HOST:PORT"
                                : "has no KEY=VALUE pair")
                        + "; for example, use \"host=127.0.0.1 port=5432 user=postgres\"");
    }
}
