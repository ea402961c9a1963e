package io.matriarch.engine.model;

/**
 * Notes for a remedy that changes a member's file. In a generated cluster, {@code matriarchctl
 * apply} refuses to run after an edit on a host. The daemon does not know how its file was made, so
 * the remedy covers both cases.
 */
public final class GeneratedCluster {
    /** Follows the mention of the member's file. */
    public static final String USE_APPLY =
            " (in a generated cluster, edit cluster.yml instead, and run \"matriarchctl apply DIR\")";

    /** For a change that {@code apply} refuses to make, but accepts once the hosts have it. */
    public static final String HOSTS_FIRST =
            " (in a generated cluster, do this on the hosts, and then copy the change into cluster.yml)";

    private GeneratedCluster() {}
}
