package io.matriarch.cli.generate;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An optional top-level key of {@code cluster.yml}, such as {@code backup}. */
public interface Section {
    /**
     * What the section's files are made from.
     *
     * @param directory the cluster's directory, which can have these files already, or not exist
     * @param expiry of a certificate that is issued now
     */
    record Inputs(
            ClusterSpec cluster,
            SecretFiles directory,
            Instant now,
            Instant expiry,
            Renewal renewal) {}

    /** Its key and value in {@code cluster.yml}. */
    Map<String, Object> document();

    /** Throws a {@code CtlError} if the section does not fit the rest of the file. */
    default void check(ClusterSpec cluster) {}

    /** What it adds to a member's configuration. The operator's settings win. */
    default Map<String, Object> settings(ClusterSpec cluster, ClusterNode member) {
        return Map.of();
    }

    /** More names and addresses for the members' certificates. */
    default List<String> clientHosts() {
        return List.of();
    }

    /** An address at which clients always reach the primary. */
    default Optional<String> primaryAddress() {
        return Optional.empty();
    }

    /** More files for the cluster's directory, by their paths there. Writes nothing. */
    default Map<String, String> files(Inputs inputs) throws GeneralSecurityException, IOException {
        return Map.of();
    }
}
