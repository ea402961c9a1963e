package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.engine.host.HostRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * Calls the agent on a host of a cluster.
 *
 * @param cluster its name
 */
record Ssh(SshConnections connections, String cluster, Path configDir, Duration timeout) {
    Ssh(SshConnections connections, ClusterSpec cluster, Duration timeout) {
        this(connections, cluster.name(), cluster.configDir(), timeout);
    }

    /** For a request that can take longer, such as a backup. */
    Ssh withTimeout(Duration other) {
        return new Ssh(connections, cluster, configDir, other);
    }

    /**
     * @return the facts that the agent has reported
     * @throws StepFailure unless the request has succeeded
     */
    Map<String, String> call(String host, HostRequest request) {
        return connections.to(host, timeout).call(cluster, configDir, request, timeout);
    }
}
