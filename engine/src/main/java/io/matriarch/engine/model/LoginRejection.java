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

    /** The daemon's login to its own server, for SQL. */
    public static final String SUPERUSER = "superuser";

    /** The daemon's login to its own server, with which it reads the timeline. */
    public static final String LOCAL_REPLICATION = "local replication";

    public static String text(List<LoginRejection> rejections) {
        return rejections.stream().map(LoginRejection::text).collect(Collectors.joining("; "));
    }

    public String text() {
        return "%s rejects the %s login of %s: %s".formatted(server, role, client, error);
    }

    public boolean isSameLogin(LoginRejection other) {
        return client.equals(other.client)
                && server.equals(other.server)
                && role.equals(other.role);
    }

    public boolean stopsReplication() {
        return role.equals(REPLICATION);
    }
}
