package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ClusterSpec;
import java.util.List;
import java.util.Optional;

/**
 * Plans a {@link io.matriarch.cli.generate.Section} of {@code cluster.yml}, such as the backups. It
 * is made from what a survey has found, also if the section is absent, because the hosts can still
 * have its files. Pure.
 */
interface SectionPlanner {
    /** The cluster with a secret that the survey has shown to be missing. It is surveyed again. */
    default Optional<ClusterSpec> completed() {
        return Optional.empty();
    }

    /** Refuses what cannot work. Any refusal ends the run before its first step. */
    default void check(ApplyPlan plan) {}

    /** Steps that must be done before a member gets new files or is started. */
    default void beforeMembers(ApplyPlan plan) {}

    /** Steps for a host that leaves the cluster. It is no longer the leader. */
    default void beforeRetiring(HostFacts host, ApplyPlan plan) {}

    /** Steps that need a healthy cluster with the new members and settings. */
    default void afterMembers(ApplyPlan plan) {}

    /** Whether the members of a new cluster wait for a restore, and so elect no leader. */
    default boolean awaitsRestore() {
        return false;
    }

    /** What to print at the end of a successful run, also if there was nothing to do. */
    default List<String> summary() {
        return List.of();
    }
}
