package io.matriarch.engine.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * One member's PostgreSQL rejects a login that another member would need after a failover.
 *
 * @param role the section of {@code postgresql.authentication}
 */
public record LoginRejection(String client, String server, String role, String error) {
    public static final String REPLICATION = "replication";

    private static final String KEY = "rejections";

    /** The response of {@code POST /login-check}. */
    public static Map<String, Object> document(List<LoginRejection> rejections) {
        return Map.of(KEY, rejections.stream().map(LoginRejection::fields).toList());
    }

    private Map<String, String> fields() {
        return Map.of("client", client, "server", server, "role", role, "error", error);
    }

    /** Reads a {@link #document}. */
    public static List<LoginRejection> read(Map<String, Object> document) {
        List<LoginRejection> rejections = new ArrayList<>();
        for (Object item : document.get(KEY) instanceof List<?> list ? list : List.of()) {
            if (item instanceof Map<?, ?> fields) {
                rejections.add(
                        new LoginRejection(
                                String.valueOf(fields.get("client")),
                                String.valueOf(fields.get("server")),
                                String.valueOf(fields.get("role")),
                                String.valueOf(fields.get("error"))));
            }
        }
        return rejections;
    }

    public static String text(List<LoginRejection> rejections) {
        return rejections.stream().map(LoginRejection::text).collect(Collectors.joining("; "));
    }

    public String text() {
        return "%s rejects the %s login of %s: %s".formatted(server, role, client, error);
    }

    public boolean stopsReplication() {
        return role.equals(REPLICATION);
    }
}
