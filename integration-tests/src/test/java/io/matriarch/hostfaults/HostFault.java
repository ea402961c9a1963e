package io.matriarch.hostfaults;

import java.time.Duration;
import java.util.List;

/** A fault of one host. */
interface HostFault {
    /** The faults that run on the host of each role. {@link ChosenCells} has the others. */
    List<HostFault> ALL =
            List.of(
                    NetworkFault.Drop.ALL_PACKETS,
                    NetworkFault.Drop.INCOMING_PACKETS,
                    NetworkFault.Drop.OUTGOING_PACKETS,
                    NetworkFault.Drop.INCOMING_CONNECTIONS,
                    NetworkFault.Drop.OUTGOING_CONNECTIONS,
                    new NetworkFault.CutLink(Role.PRIMARY),
                    new NetworkFault.CutLink(Role.SYNC),
                    new NetworkFault.PacketLoss(),
                    new NetworkFault.NewAddress(),
                    new LocalFault.SlowFsync(Duration.ofMillis(500)),
                    new LocalFault.SlowFsync(Duration.ofSeconds(1)),
                    new LocalFault.SlowFsync(Duration.ofSeconds(2)),
                    new LocalFault.SlowFsync(Duration.ofSeconds(5)),
                    new LocalFault.StalledDisk(),
                    new LocalFault.FullDisk(),
                    new LocalFault.FrozenDaemon());

    /** The part of a cell's name. */
    String label();

    /**
     * Starts the fault, and asserts that it is in effect. A fault that ends by itself, such as a
     * pause, is over when this returns.
     */
    void inject(GeneratedCluster cluster, Topology topology, String host) throws Exception;

    /** Ends the fault, also after a failed {@link #inject}. */
    void heal(GeneratedCluster cluster, Topology topology, String host) throws Exception;

    /** How much the fault itself can delay a commit that needs this host. */
    default Duration commitDelay() {
        return Duration.ZERO;
    }
}
