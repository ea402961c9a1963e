package io.matriarch.postgres.sql;

import java.util.Map;

/** Content of the password file for one connection, in libpq's format. */
public final class PasswordFile {
    private PasswordFile() {}

    /** Lines for the hosts of the connection, any database. */
    public static String lines(Map<String, String> connection) {
        StringBuilder text = new StringBuilder();
        boolean socket = false;
        String[] hosts = connection.getOrDefault("host", "").split(",");
        String[] ports = connection.getOrDefault("port", "").split(",");
        for (int i = 0; i < hosts.length; i++) {
            text.append(line(hosts[i], ports[ports.length == hosts.length ? i : 0], connection));
            socket |= hosts[i].startsWith("/");
        }
        return socket ? text + line("localhost", ports[0], connection) : text.toString();
    }

    private static String line(String host, String port, Map<String, String> connection) {
        return String.join(
                        ":",
                        field(host),
                        field(port),
                        "*",
                        field(connection.getOrDefault("user", "")),
                        escape(connection.getOrDefault("password", "")))
                + "\n";
    }

    private static String field(String value) {
        return value.isEmpty() ? "*" : escape(value);
    }

    private static String escape(String value) {
        return value.replace("\\", "\\\\").replace(":", "\\:");
    }
}
