package io.matriarch.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.Lab;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.Signals;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The store is lost under clients that write, with failsafe_mode. */
@Tag("real")
class FailsafeTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** No client waited longer for a row than one does on a machine that is busy. */
    private static final Duration HITCH = Duration.ofSeconds(2);

    /** What one server with the lab's short ticks grants at most, in seconds. */
    private static final int ZOOKEEPER_LEASE = 10;

    /**
     * Seconds from a store that answers to a row, on a busy machine. Consul has to elect itself
     * first; what it takes with etcd on an idle machine is a mark of the benchmark.
     */
    private static final double BACK = 5;

    private static LabPlan plan(LabPlan plan) {
        return plan.customized(
                (name, yaml) ->
                        yaml.replace(
                                "maximum_lag_on_failover: 1048576",
                                "maximum_lag_on_failover: 1048576\n    failsafe_mode: true"));
    }

    @Test
    @Tag("long")
    void writesGoOnWhileAllMembersAgreeAndEndInTimeWhenOneIsLost() throws Exception {
        int ttl = 6;
        try (Lab lab = Product.lab(plan(LabPlan.three().timed(ttl, 2, 3)))) {
            lab.start();
            String leader = lab.awaitWhole(PATIENCE).leader().orElseThrow();
            awaitMembers(lab, leader);
            Writers writers = Writers.on(lab);
            try {
                long silent = freezeStore(lab);
                TimeUnit.SECONDS.sleep(ttl + 2);
                assertNoOutage(writers, silent);
                assertThat(get(lab.member(leader), "/patroni"))
                        .contains("\"failsafe_mode_is_active\": true")
                        .contains("stays the leader without the DCS, acknowledged by all members");

                LabMember lost = StoreEvent.others(lab, leader).get(0);
                Signals.freeze(lab.daemon(lost.name()).pid());
                long over = System.nanoTime() + TimeUnit.SECONDS.toNanos(ttl);
                TimeUnit.SECONDS.sleep(ttl + 1);
                assertThat(writers.ledger().movedSince(over))
                        .as("writes after the lease")
                        .isFalse();

                Signals.thaw(lab.daemon(lost.name()).pid());
                awaitWrites("writes with the member, before the store", writers);
                for (Process server : lab.storeServers()) {
                    Signals.thaw(server.pid());
                }
                assertThat(lab.awaitWhole(PATIENCE).leader()).contains(leader);
                assertThat(writers.ledger().overlapNanos(silent, System.nanoTime())).isZero();
            } finally {
                writers.stop();
            }
        }
    }

    /** Then one member is cut off: it could lead in the end, so writes have to wait for it. */
    @ParameterizedTest
    @EnumSource(names = {"ETCD3", "CONSUL", "ZOOKEEPER"})
    @Tag("long")
    void tenMinutesWithoutTheStoreEndNoWrites(LabPlan.Store store) throws Exception {
        try (Lab lab = Product.lab(plan(LabPlan.three().on(store).withProxies(true)))) {
            lab.start();
            String leader = lab.awaitWhole(PATIENCE).leader().orElseThrow();
            awaitMembers(lab, leader);
            Writers writers = Writers.on(lab);
            try {
                long gone = System.nanoTime();
                for (Process server : lab.storeServers()) {
                    server.destroyForcibly().waitFor();
                }
                TimeUnit.SECONDS.sleep(Integer.getInteger("failsafe.seconds", 600));
                assertNoOutage(writers, gone);

                LabMember lost = StoreEvent.others(lab, leader).get(0);
                lost.cutOff();
                long cut = System.nanoTime();
                TimeUnit.SECONDS.sleep(lab.plan().ttl());
                lost.reconnect();
                long plugged = System.nanoTime();
                awaitWrites("writes with the member", writers);
                // It acknowledged within the two seconds before the cut, which permits writes for
                // one lease. The stop may take a fifth of that.
                int lease = grantedLease(lab);
                assertEnded(writers, cut, plugged, lease * 4 / 5 - 3, lease);

                long whole = System.nanoTime();
                lab.startStore();
                assertThat(lab.awaitWhole(PATIENCE).leader()).contains(leader);
                assertNoOutage(writers, whole);
                writers.stop();
                assertThat(writers.lost(lab)).isZero();
            } finally {
                writers.stop();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"ETCD3", "CONSUL", "ZOOKEEPER"})
    @Tag("long")
    void withoutItWritesLastAsLongAsTheLeaseAndComeBackWithTheStore(LabPlan.Store store)
            throws Exception {
        try (Lab lab = Product.lab(LabPlan.three().on(store))) {
            lab.start();
            lab.awaitWhole(PATIENCE);
            Writers writers = Writers.on(lab);
            try {
                TimeUnit.SECONDS.sleep(lab.plan().loopWait());
                long silent = freezeStore(lab);
                TimeUnit.SECONDS.sleep(lab.plan().ttl() + 5);
                for (Process server : lab.storeServers()) {
                    Signals.thaw(server.pid());
                }
                long back = System.nanoTime();
                awaitWrites("writes with the store", writers);
                // The last renewal is as old as a loop, and the stop may take a fifth of the lease.
                int lease = grantedLease(lab);
                int loop = lab.plan().loopWait();
                assertEnded(writers, silent, back, lease * 4 / 5 - loop - 1, lease);
                assertThat(seconds(back, writers.ledger().firstSince(back).orElseThrow()))
                        .as("seconds until writes were back")
                        .isLessThan(BACK);
            } finally {
                writers.stop();
            }
        }
    }

    private static int grantedLease(Lab lab) {
        return lab.plan().store() == LabPlan.Store.ZOOKEEPER ? ZOOKEEPER_LEASE : lab.plan().ttl();
    }

    private static void awaitWrites(String what, Writers writers) {
        long now = System.nanoTime();
        Awaitility.await(what).atMost(PATIENCE).until(() -> writers.ledger().movedSince(now));
    }

    /** The last row before the outage came so many seconds after the fault. */
    private static void assertEnded(
            Writers writers, long fault, long healed, double earliest, double latest) {
        long first = writers.ledger().firstSince(healed).orElseThrow();
        long last = first - writers.ledger().outageNanos(fault, first);
        System.out.printf(
                "writes went on for %.1f s, and were back after %.2f s%n",
                seconds(fault, last), seconds(healed, first));
        assertThat(seconds(fault, last)).as("seconds of writes").isBetween(earliest, latest);
    }

    private static double seconds(long from, long to) {
        return (to - from) / 1e9;
    }

    /** The leader can ask nobody before it has read its own name in the key. */
    private static void awaitMembers(Lab lab, String leader) {
        Awaitility.await("all members in the failsafe key")
                .atMost(PATIENCE)
                .until(
                        () -> {
                            String named = get(lab.member(leader), "/failsafe");
                            return lab.members().stream().allMatch(m -> named.contains(m.name()));
                        });
    }

    private static long freezeStore(Lab lab) throws Exception {
        for (Process server : lab.storeServers()) {
            Signals.freeze(server.pid());
        }
        return System.nanoTime();
    }

    private static void assertNoOutage(Writers writers, long since) {
        long now = System.nanoTime();
        assertThat(Duration.ofNanos(writers.ledger().outageNanos(since, now)))
                .as("without a row")
                .isLessThan(HITCH);
        assertThat(writers.ledger().movedSince(now - HITCH.toNanos())).as("still writing").isTrue();
    }

    private static String get(LabMember member, String path) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + member.publicRestPort() + path);
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
