package io.matriarch.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The automatic failovers from a hung primary. Each subclass runs them on one kind of DCS. */
abstract class HungPrimaryCases {
    abstract HealthCluster cluster();

    @Test
    void failsOverIfAllProcessesAreStopped() throws Throwable {
        failsOverUnderLoad(Hang.ALL_PROCESSES_STOPPED);
    }

    @Test
    void failsOverIfThePostmasterIsStopped() throws Throwable {
        failsOverUnderLoad(Hang.POSTMASTER_STOPPED);
    }

    @Test
    void failsOverIfTheDataDiskIsFrozen() throws Throwable {
        failsOverUnderLoad(Hang.DATA_DISK_FROZEN);
    }

    @Test
    void failsOverIfTheWalDiskIsFrozen() throws Throwable {
        failsOverUnderLoad(Hang.WAL_DISK_FROZEN);
    }

    private void failsOverUnderLoad(Hang hang) throws Throwable {
        failsOver(cluster().reset(), hang, cluster().members().nodes());
    }

    void failsOver(Node primary, Hang hang, List<Node> writers) throws Throwable {
        Duration time = Takeover.run(cluster(), primary, hang, writers, () -> {}).time();
        // A daemon starts only one such failover in 20 timeouts, and the next test may need one.
        primary.stop();
        primary.start();

        assertThat(time).isLessThanOrEqualTo(Takeover.LIMIT);
        if (hang.isKillable()) {
            assertThat(time)
                    .as("the lease is released before it can expire")
                    .isLessThan(HealthCluster.TTL.minus(HealthCluster.LOOP_WAIT));
        }
    }
}
