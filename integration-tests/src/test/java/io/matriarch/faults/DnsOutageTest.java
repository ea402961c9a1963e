package io.matriarch.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Commit;
import io.matriarch.election.CommitWriter;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A generated cluster with host names, under writes, while DNS hangs or has lost the names. */
@Tag("real")
@Tag("long")
class DnsOutageTest {
    /** How long the cluster runs without DNS before the first change of roles. */
    private static final Duration OUTAGE =
            Duration.ofSeconds(Long.getLong("matriarch.dnsOutageSeconds", 60));

    /** One wait for the DNS server would exceed this. */
    private static final Duration LONGEST_GAP = DnsCluster.LOOKUP_TIMEOUT.dividedBy(2);

    private static final String CONN_INFO = "show primary_conninfo";

    private DnsCluster cluster;

    @Test
    void theClusterWorksWithoutDnsAndFindsNewAddressesAfterwards() throws Exception {
        try (DnsCluster started = new DnsCluster()) {
            cluster = started;
            cluster.start();
            assertThat(cluster.query(standby(), CONN_INFO))
                    .contains("host=")
                    .doesNotContain("hostaddr");

            writesGoOn();
            explainNamesDns();
            maintenanceWorks();
            aLostPrimaryIsReplaced();
            aNewDaemonHasNoAddress();
            aNewAddressIsFound();

            Set<String> acknowledged =
                    cluster.commits().stream().map(Commit::id).collect(Collectors.toSet());
            cluster.query(cluster.awaitHealthy(), CommitWriter.SELECT_IDS)
                    .lines()
                    .forEach(acknowledged::remove);
            assertThat(acknowledged).as("lost commits").isEmpty();
        }
    }

    private void writesGoOn() throws Exception {
        String primary = cluster.awaitHealthy();
        String postmaster = cluster.query(primary, "select pg_postmaster_start_time()");
        long start = System.nanoTime();
        cluster.withdrawNames();
        Thread.sleep(OUTAGE.toMillis() / 2);
        cluster.freezeDns();
        Thread.sleep(OUTAGE.toMillis() / 2);
        assertThat(cluster.query(primary, "select pg_postmaster_start_time()"))
                .as("start time of the primary%s", cluster.logs())
                .isEqualTo(postmaster);
        assertWritesSince(start, "the outage");
    }

    private void explainNamesDns() throws Exception {
        assertThat(cluster.ctlWithDns("explain"))
                .contains("This host cannot resolve", "[dns_failing]", "/etc/hosts");
        assertThat(cluster.ctl("explain")).contains("[dns_failing]", "using its last address");
    }

    private void maintenanceWorks() throws Exception {
        String candidate = synchronousStandby();
        long start = System.nanoTime();
        assertThat(cluster.ctl("switchover --force --candidate " + candidate))
                .contains("Successfully switched over");
        assertThat(cluster.awaitHealthy()).isEqualTo(candidate);
        assertWritesSince(start, "the switchover");

        start = System.nanoTime();
        assertThat(cluster.ctl("restart --force demo " + candidate)).contains("Success");
        cluster.awaitHealthy();
        assertWritesSince(start, "the restart");

        assertThat(cluster.ctl("reinit --force --wait demo " + standby())).contains("completed");
    }

    private void aLostPrimaryIsReplaced() throws Exception {
        String lost = cluster.awaitHealthy();
        awaitCandidate();
        long start = System.nanoTime();
        cluster.network().unplug(lost);
        cluster.await(
                "a commit on another member",
                () ->
                        cluster.commits().stream()
                                .anyMatch(it -> it.sent() > start && !it.member().equals(lost)));
        assertWritesSince(start, "the failover");
        // Its shutdown checkpoint has reached no standby, so it needs pg_rewind.
        cluster.network().plugIn(lost);
        assertThat(cluster.awaitHealthy()).isNotEqualTo(lost);
        assertThat(cluster.log(lost)).contains("pg_rewind");
    }

    private void aNewDaemonHasNoAddress() throws Exception {
        String member = standby();
        cluster.withdrawNames();
        cluster.stopDaemon(member);
        long start = System.nanoTime();
        cluster.startDaemon(member);
        cluster.await(
                "the new daemon's warning",
                () -> cluster.log(member).contains("no earlier address is known"));
        assertWritesSince(start, "the restart of a standby's daemon");
        cluster.publishNames();
    }

    private void aNewAddressIsFound() throws Exception {
        String primary = cluster.awaitHealthy();
        String standby = standby();
        cluster.move(standby);
        String sql =
                "select state from pg_stat_replication where client_addr = '%s'"
                        .formatted(cluster.network().address(standby));
        cluster.await(
                "streaming to the new address",
                () -> cluster.query(primary, sql).equals("streaming"));
        cluster.await(
                "the end of all problems",
                () -> cluster.ctlWithDns("explain --check").startsWith("OK"));
    }

    private void awaitCandidate() {
        cluster.await(
                "a synchronous standby in the DCS",
                () -> cluster.ctl("list").contains("Sync Standby"));
    }

    private String synchronousStandby() throws Exception {
        awaitCandidate();
        return cluster.query(
                cluster.awaitHealthy(),
                "select application_name from pg_stat_replication where sync_state = 'sync'");
    }

    private String standby() {
        String primary = cluster.awaitHealthy();
        return DnsCluster.MEMBERS.stream()
                .filter(it -> !it.equals(primary))
                .findFirst()
                .orElseThrow();
    }

    private void assertWritesSince(long start, String event) throws Exception {
        long end = System.nanoTime();
        cluster.await(
                "a commit after " + event,
                () -> cluster.commits().stream().anyMatch(it -> it.sent() > end));
        List<Long> times =
                cluster.commits().stream()
                        .map(Commit::acknowledged)
                        .filter(it -> it > start)
                        .toList();
        long previous = start;
        long gap = 0;
        for (long time : times) {
            gap = Math.max(gap, time - previous);
            previous = time;
        }
        System.out.printf("longest gap in commits during %s: %d ms%n", event, gap / 1_000_000);
        assertThat(Duration.ofNanos(gap))
                .as("longest gap in commits during %s%s", event, cluster.logs())
                .isLessThan(LONGEST_GAP);
    }
}
