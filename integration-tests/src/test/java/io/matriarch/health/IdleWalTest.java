package io.matriarch.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.Plans;
import io.matriarch.lab.LabPlan.Store;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The probes write no WAL, so an idle cluster does not fill its WAL archive. */
@Tag("real")
@Tag("long")
class IdleWalTest {
    private static final Duration WINDOW = Duration.ofSeconds(30);

    /** The background writer logs the running transactions up to 15 s after the last change. */
    private static final Duration SETTLE = Duration.ofSeconds(20);

    @RegisterExtension static final HealthCluster CLUSTER = new HealthCluster(IdleWalTest::start);

    private static void start() throws Exception {
        CLUSTER.members()
                .start(
                        Plans.replace(
                                HealthCluster.plan(Store.ETCD3, "off"),
                                "max_connections:",
                                "autovacuum: 'off'\n        max_connections:"));
    }

    @Test
    void theProbesWriteNoWal() throws Exception {
        Node primary = CLUSTER.members().awaitHealthy();
        // Sets the hint bits of the catalogs. With checksums, a later read would log them.
        primary.execute("vacuum");
        Thread.sleep(SETTLE.toMillis());

        long withoutProbes = bytesOfWalInWindow(primary);
        CLUSTER.setMode(primary, "failover");
        long withProbes = bytesOfWalInWindow(primary);

        System.out.printf(
                "WAL in %d s: %d bytes with probes, %d without%n",
                WINDOW.toSeconds(), withProbes, withoutProbes);
        assertThat(withProbes).isLessThanOrEqualTo(withoutProbes);
    }

    private static long bytesOfWalInWindow(Node primary) throws Exception {
        String start = primary.value("select pg_current_wal_insert_lsn()");
        Thread.sleep(WINDOW.toMillis());
        return Long.parseLong(
                primary.value("select pg_current_wal_insert_lsn() - '" + start + "'::pg_lsn"));
    }
}
