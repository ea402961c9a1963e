package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ClusterSpec;
import java.time.Duration;
import io.matriarch.engine.host.HostRequest;
import java.util.Map;
/** Calls the agent on a host of a cluster. */
record Ssh(SshConnections connections, ClusterSpec cluster, Duration timeout) {
    /** For a request that can take longer, such as a backup. */
    Ssh withTimeout(Duration other) {
        return new Ssh(connections, cluster, other);
    }

    /**
     * @return the facts that the agent has reported
     * @throws StepFailure unless the request has succeeded
     */
    Map<String, String> call(String host, HostRequest request) {
        return connections.to(host, timeout).call(cluster.name(), cluster.configDir(), request, timeout);
    }
}
