package io.matriarch.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.matriarch.conformance.Opening;
import io.matriarch.servers.EtcdCluster;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Section;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Ticker;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The setting {@code hosts} lists servers of two etcd clusters, of which one is empty. */
@Tag("long")
@Tag("real")
class EtcdTwoClustersTest {
    private static final String LEADER_KEY = "/service/batman/leader";

    private final AtomicLong skippedNanos = new AtomicLong();
    private final Ticker ticker = () -> System.nanoTime() + skippedNanos.get();
    private final Set<EntryKind> hints = ConcurrentHashMap.newKeySet();
    private EtcdCluster original;
    private EtcdCluster empty;

    @BeforeEach
    void start() {
        original = EtcdCluster.start(1);
        empty = EtcdCluster.start(1);
        original.put(LEADER_KEY, "b");
        empty.awaitQuorum();
    }

    @AfterEach
    void stop() {
        if (original != null) {
            original.close();
        }
        if (empty != null) {
            empty.close();
        }
    }

    @Test
    void aNewClientChoosesTheClusterWithTheLeaderKey() {
        // Each client begins at a random endpoint.
        for (int i = 0; i < 8; i++) {
            try (Dcs dcs = open(Map.of())) {
                assertThat(leader(dcs, 30)).contains("b");
                hints.clear();
                await("a hint from the watch")
                        .atMost(Duration.ofSeconds(30))
                        .until(
                                () -> {
                                    original.put("/service/batman/config", "{}");
                                    return hints.contains(EntryKind.CONFIG);
                                });
            }
        }
    }

    @Test
    void aMemberLeavesAnEmptyClusterForOneThatIsInitialized() {
        original.ctl("del", LEADER_KEY);
        original.put("/service/batman/initialize", "42");
        original.kill(0);
        try (Dcs dcs = open(Map.of())) {
            assertThat(dcs.read(Opening.SCOPE, within(30)).entry(EntryKind.INITIALIZE)).isEmpty();
            dcs.touch(Opening.replica("a", "{}"), within(30));
            original.restart(0);
            original.awaitQuorum();

            await().atMost(Duration.ofSeconds(20))
                    .until(
                            () ->
                                    dcs.read(Opening.SCOPE, within(30))
                                            .entry(EntryKind.INITIALIZE)
                                            .isPresent());
            dcs.touch(Opening.replica("a", "{}"), within(30));
            assertThat(original.ctl("get", "/service/batman/members/a")).isNotBlank();
        }
    }

    @Test
    void aMemberKeepsALeaseThatOnlyAnotherClusterDoesNotKnow() {
        try (Dcs dcs = openAtOriginal()) {
            dcs.touch(Opening.replica("a", "{}"), within(30));
            String lease = memberLease(dcs);
            original.freeze(0);
            assertThatThrownBy(() -> dcs.touch(Opening.replica("a", "{\"n\":1}"), within(3)))
                    .isInstanceOf(DcsException.class);
            original.thaw(0);

            dcs.touch(Opening.replica("a", "{\"n\":2}"), within(30));
            assertThat(memberLease(dcs)).isEqualTo(lease);
        }
    }

    private String memberLease(Dcs dcs) {
        return dcs.read(Opening.SCOPE, within(30)).members().get("a").session().orElseThrow();
    }

    @Test
    void aMemberStaysWithItsClusterThroughAnOutageAndWarnsOnce() {
        try (Warnings warnings = new Warnings();
                Dcs dcs = openAtOriginal()) {
            original.freeze(0);
            assertThatThrownBy(() -> leader(dcs, 2)).isInstanceOf(DcsException.NotApplied.class);
            assertThatThrownBy(() -> dcs.touch(Opening.replica("a", "{}"), within(2)))
                    .isInstanceOf(DcsException.class);
            original.thaw(0);

            assertThat(leader(dcs, 30)).contains("b");
            assertThat(empty.ctl("get", "--prefix", "/service")).isBlank();
            assertThat(warnings.messages())
                    .filteredOn(message -> message.contains(empty.url(0)))
                    .singleElement()
                    .asString()
                    .contains("belongs to another etcd cluster");
        }
    }

    @Test
    void aMemberSwitchesWhenItsClusterStaysDown() {
        try (Dcs dcs = openAtOriginal()) {
            original.kill(0);
            assertThatThrownBy(() -> leader(dcs, 2))
                    .isInstanceOf(DcsException.NotApplied.class)
                    .hasMessageContaining("belongs to another etcd cluster");

            skippedNanos.addAndGet(Duration.ofSeconds(30).toNanos());
            assertThat(leader(dcs, 30)).isEmpty();
            assertThat(dcs.acquire(Snapshot.empty(0), within(30)).isApplied()).isTrue();
            assertThat(empty.ctl("get", LEADER_KEY)).endsWith("a\n");
        }
    }

    @Test
    void aClusterThatIsRebuiltAtTheSameAddressesIsUsedAtOnce() throws IOException {
        try (Warnings warnings = new Warnings();
                Dcs dcs = open(Map.of("hosts", original.hosts()))) {
            assertThat(leader(dcs, 30)).contains("b");
            original.rebuildWithNewId(0);

            assertThat(dcs.acquire(Snapshot.empty(0), within(20)).isApplied()).isTrue();
            assertThat(warnings.messages())
                    .anyMatch(message -> message.contains("switched from etcd cluster"));
        }
    }

    /** A server that was set up again usually has no users. */
    @Test
    void theReportNamesBothClusters() {
        original.enableUsers("secret");
        try (Dcs dcs = open(Map.of("username", "root", "password", "secret"))) {
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(
                            () ->
                                    assertThat(dcs.report(within(10)).problems())
                                            .filteredOn(
                                                    problem ->
                                                            problem.contains("different clusters"))
                                            .singleElement()
                                            .asString()
                                            .contains(original.url(0), empty.url(0)));
        }
    }

    private Dcs openAtOriginal() {
        empty.kill(0);
        Dcs dcs = open(Map.of());
        assertThat(leader(dcs, 30)).contains("b");
        empty.restart(0);
        empty.awaitQuorum();
        return dcs;
    }

    private Dcs open(Map<String, Object> settings) {
        Map<String, Object> section = new HashMap<>(settings);
        section.putIfAbsent("hosts", original.hosts() + "," + empty.hosts());
        DcsConfig config =
                new DcsConfig(
                        Opening.SCOPE,
                        Optional.of("a"),
                        new Section("etcd3", section),
                        Opening.settings(Duration.ofMinutes(5)),
                        ticker);
        return new EtcdProvider().open(config, hints::addAll);
    }

    private Optional<String> leader(Dcs dcs, int seconds) {
        return dcs.read(Opening.SCOPE, within(seconds)).entry(EntryKind.LEADER).map(Entry::text);
    }

    private Deadline within(int seconds) {
        return Deadline.after(ticker, Duration.ofSeconds(seconds));
    }
}
