package io.matriarch.hostfaults;

import java.util.stream.Stream;

/**
 * The hosts of a healthy cluster, by role.
 *
 * @param primaryStartTime when the primary's postmaster was started
 */
record Topology(String primary, String sync, String replica, String primaryStartTime) {
    String host(Role role) {
        return switch (role) {
            case PRIMARY -> primary;
            case SYNC -> sync;
            case REPLICA -> replica;
        };
    }

    Role role(String host) {
        return Stream.of(Role.values())
                .filter(role -> host(role).equals(host))
                .findFirst()
                .orElseThrow();
    }

    String describe() {
        return "primary " + primary + ", sync " + sync + ", replica " + replica;
    }
}
