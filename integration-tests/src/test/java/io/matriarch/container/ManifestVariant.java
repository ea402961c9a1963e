package io.matriarch.container;

import java.util.List;

/**
 * A variant of the Kubernetes manifests.
 *
 * @param directory its name in container/
 * @param leaderObject the resource that holds the leader lease
 * @param controllers the controllers that only this variant needs
 * @param clusterRole the built-in role that a user needs in the namespace to apply it
 */
record ManifestVariant(
        String directory,
        String primaryService,
        String leaderObject,
        List<String> controllers,
        String clusterRole) {
    static final ManifestVariant ENDPOINTS =
            new ManifestVariant(
                    "kubernetes",
                    "demo",
                    "endpoints/demo",
                    List.of("endpoint", "endpointslicemirroring"),
                    "cluster-admin");
    static final ManifestVariant CONFIG_MAPS =
            new ManifestVariant(
                    "kubernetes-configmaps",
                    "demo-primary",
                    "configmaps/demo-leader",
                    List.of(),
                    "admin");

    ManifestVariant other() {
        return equals(ENDPOINTS) ? CONFIG_MAPS : ENDPOINTS;
    }

    @Override
    public String toString() {
        return directory;
    }
}
