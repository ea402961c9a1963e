package io.matriarch.engine.model;

import java.util.List;
import java.util.stream.Collectors;

/**
 * One member's PostgreSQL rejects a login that another member would need after a failover.
 *
 * @param role the section of {@code postgresql.authentication}
 */
public record LoginRejection(String client, String server, String role, String error) {
    public static final String REPLICATION = "replication";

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
