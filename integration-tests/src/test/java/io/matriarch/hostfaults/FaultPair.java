package io.matriarch.hostfaults;

import java.time.Duration;
import java.util.Optional;

/**
 * A fault that the cluster tolerates, and then a second fault that makes the first one count.
 *
 * @param firstTarget the host of the first fault; empty if that fault affects all hosts
 * @param second the fault of the cell's target
 */
record FaultPair(HostFault first, Optional<Role> firstTarget, HostFault second)
        implements HostFault {
    /** The time in which the cluster can react to the first fault. */
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    @Override
    public String label() {
        String place = firstTarget.map(role -> "-on-" + role).orElse("");
        return second.label() + "-with-" + first.label() + place;
    }

    @Override
    public void inject(GeneratedCluster cluster, Topology topology, String host) throws Exception {
        first.inject(cluster, topology, firstTarget.map(topology::host).orElse(host));
        cluster.runFor(INTERVAL);
        cluster.log("injecting " + second.label() + " on " + host);
        second.inject(cluster, topology, host);
    }

    @Override
    public void heal(GeneratedCluster cluster, Topology topology, String host) throws Exception {
        try {
            second.heal(cluster, topology, host);
        } finally {
            first.heal(cluster, topology, firstTarget.map(topology::host).orElse(host));
        }
    }

    @Override
    public Duration commitDelay() {
        return first.commitDelay().plus(second.commitDelay());
    }
}
