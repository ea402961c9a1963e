package io.matriarch.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.Opening;
import io.matriarch.servers.EtcdCluster;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.StoreReport;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A lease does not rely on what releases of etcd are known to do wrong. */
@Tag("long")
@Tag("real")
class EtcdKnownFaultsTest {
    private static final Duration TTL = Duration.ofSeconds(20);
    private static final Pattern RAFT_INDEX = Pattern.compile("\"raftIndex\":(\\d+)");
    private static final Pattern REVISION = Pattern.compile("\"revision\":(\\d+)");
    private static EtcdCluster etcd;

    /** What the member's clock is ahead of the machine's. */
    private final AtomicLong ahead = new AtomicLong();

    private final Ticker ticker = () -> System.nanoTime() + ahead.get();
    private final Dcs a =
            new EtcdProvider()
                    .open(
                            new DcsConfig(
                                    Opening.SCOPE,
                                    Optional.of("a"),
                                    EtcdControl.section(etcd.hosts()),
                                    Opening.settings(TTL),
                                    ticker),
                            hint -> {});

    @BeforeAll
    static void start() {
        etcd = EtcdCluster.start(1);
        etcd.awaitQuorum();
    }

    @AfterAll
    static void stop() {
        if (etcd != null) {
            etcd.close();
        }
    }

    @AfterEach
    void clean() {
        a.purge(soon());
        a.close();
    }

    private Deadline soon() {
        return Deadline.after(ticker, Duration.ofSeconds(10));
    }

    private Lease acquired() {
        return a.acquire(a.read(Opening.SCOPE, soon()), soon()).applied().orElseThrow();
    }

    private Lease renewed() {
        return a.renew(Snapshot.empty(0), LeaderUpdate.NONE, soon()).applied().orElseThrow();
    }

    private String session() {
        return a.read(Opening.SCOPE, soon()).members().get("a").session().orElseThrow();
    }

    /** As a leader does that was deposed while it stood still, and counts the old time. */
    @Test
    void whatAnEarlierLeaderKnewCanEndWithoutTheLease() {
        Lease before = acquired();
        a.touch(Opening.replica("a", "{}"), soon());
        String known = session();
        etcd.kill(0);
        etcd.restart(0);
        etcd.awaitLeader(0);
        Lease renewed = renewed();
        etcd.ctl("lease", "revoke", known);
        Snapshot after = a.read(Opening.SCOPE, soon());
        assertThat(after.leader()).contains("a");
        assertThat(after.members()).containsKey("a");
        assertThat(renewed.epoch()).isEqualTo(before.epoch());
    }

    /** A server may acknowledge it and end the lease all the same. */
    @Test
    void aRenewalThatCameAsTheTimeRanOutDoesNotCount() {
        Lease before = acquired();
        a.touch(Opening.replica("a", "{}"), soon());
        String first = session();
        renewed();
        assertThat(session()).isEqualTo(first);
        ahead.addAndGet(TTL.toNanos());
        Lease late = renewed();
        assertThat(session()).isNotEqualTo(first);
        assertThat(late.epoch()).isEqualTo(before.epoch());
    }

    /** A read may be answered with what stood before somebody else took the lease. */
    @Test
    void aProofIsNeverAMereRead() {
        acquired();
        long revision = status(REVISION);
        long index = status(RAFT_INDEX);
        renewed();
        assertThat(status(RAFT_INDEX)).isGreaterThan(index);
        assertThat(status(REVISION)).isEqualTo(revision);
    }

    private static long status(Pattern field) {
        Matcher found = field.matcher(etcd.ctl("endpoint", "status", "--write-out=json"));
        assertThat(found.find()).isTrue();
        return Long.parseLong(found.group(1));
    }

    @Test
    void operatorsAreToldTheVersionAndItsFaults() {
        String version = etcd.version().replace("etcd ", "");
        StoreReport report = a.report(soon());
        // It waits two seconds at most, in which a busy machine does not load what asks.
        for (int i = 0; i < 5 && report.servers().get(0).version().isEmpty(); i++) {
            report = a.report(soon());
        }
        assertThat(report.servers())
                .isNotEmpty()
                .allSatisfy(server -> assertThat(server.version()).contains(version));
        assertThat(report.problems()).isEqualTo(KnownFaults.of(version).stream().toList());
    }
}
