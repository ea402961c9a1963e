package io.matriarch.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.conformance.Opening;
import io.matriarch.servers.EtcdCluster;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Snapshot;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The requests that the backend saves in a switchover, and that it stays correct without them. */
@Tag("long")
@Tag("real")
class EtcdHandoverTest {
    /** So long that a lease counts as just renewed during a whole test. */
    private static final Duration TTL = Duration.ofHours(1);

    private static final String LEADER = Opening.SCOPE.path() + "/leader";

    private final List<Set<EntryKind>> hints = new CopyOnWriteArrayList<>();
    private EtcdCluster etcd;
    private Dcs dcs;
    private Snapshot withoutLeader;

    @BeforeEach
    void start() {
        etcd = EtcdCluster.start(1);
        dcs = Opened.member(Map.of("hosts", etcd.hosts()), "a", TTL, hints::add);
        withoutLeader = read();
        awaitHint(Set.of());
    }

    @AfterEach
    void stop() {
        if (dcs != null) {
            dcs.close();
        }
        if (etcd != null) {
            etcd.close();
        }
    }

    @Test
    void theLeaseIsAcquiredAndReleasedWithoutARead() {
        int reads = etcd.requests(0, "Range");

        for (int round = 0; round < 3; round++) {
            assertThat(dcs.release(acquire(), Optional.empty(), soon()).isApplied()).isTrue();
        }

        // The first probe of the watch is a read too.
        assertThat(etcd.requests(0, "Range") - reads).isLessThanOrEqualTo(1);
        assertThat(read().entry(EntryKind.LEADER)).isEmpty();
    }

    @Test
    void anOutdatedViewNeitherTakesNorDeletesTheKeyOfAnotherMember() {
        Lease lease = acquire();
        etcd.put(LEADER, "b");

        assertThat(dcs.release(lease, Optional.empty(), soon()).isApplied()).isFalse();
        assertThat(dcs.acquire(withoutLeader, soon()).isApplied()).isFalse();

        assertThat(read().entry(EntryKind.LEADER).map(Entry::text)).contains("b");
    }

    @Test
    void onlyTheLeaderKeyOfAnotherMemberCausesAHint() {
        acquire();
        // Events arrive in order, so this hint comes after any for the leader key.
        etcd.put(Opening.SCOPE.path() + "/config", "{}");
        await().until(() -> hints.stream().anyMatch(hint -> hint.contains(EntryKind.CONFIG)));
        assertThat(hints).noneMatch(hint -> hint.contains(EntryKind.LEADER));

        etcd.put(LEADER, "b");
        awaitHint(Set.of(EntryKind.LEADER));
    }

    @Test
    void aChangedMemberKeyDoesNotRenewALeaseThatWasJustRenewed() {
        acquire();
        int renewals = etcd.requests(0, "LeaseKeepAlive");

        touch("{\"n\":1}");
        assertThat(etcd.requests(0, "LeaseKeepAlive")).isEqualTo(renewals);

        touch("{\"n\":1}");
        assertThat(etcd.requests(0, "LeaseKeepAlive")).isEqualTo(renewals + 1);
    }

    @Test
    void theMemberKeyIsWrittenAgainIfAJustRenewedLeaseWasRevoked() {
        touch("{\"n\":1}");
        String lease = etcd.ctl("lease", "list").lines().toList().get(1);
        etcd.ctl("lease", "revoke", lease);

        touch("{\"n\":2}");

        assertThat(read().members().get("a").text()).isEqualTo("{\"n\":2}");
    }

    @Test
    void oneWarmUpTransactionIsSentAndWritesNothing() {
        // On a busy machine, the warm-up can time out before it is sent. A new client tries again.
        await().atMost(Duration.ofMinutes(1)).until(() -> transactionsOfANewClient() == 1);
        assertThat(etcd.ctl("get", "--prefix", "--keys-only", "/").strip())
                .isEqualTo(Opening.SCOPE.path() + "/members/a");
    }

    private int transactionsOfANewClient() {
        dcs.close();
        int before = etcd.requests(0, "Txn");
        dcs = Opened.member(Map.of("hosts", etcd.hosts()), "a", TTL, hints::add);
        touch("{\"n\":1}");
        touch("{\"n\":2}");
        return etcd.requests(0, "Txn") - before;
    }

    private Lease acquire() {
        return dcs.acquire(withoutLeader, soon()).applied().orElseThrow();
    }

    private void touch(String text) {
        assertThat(dcs.touch(Opening.replica("a", text), soon()).isApplied()).isTrue();
    }

    private Snapshot read() {
        return dcs.read(Opening.SCOPE, soon());
    }

    private void awaitHint(Set<EntryKind> hint) {
        await().atMost(Duration.ofSeconds(30)).until(() -> hints.contains(hint));
    }

    private static Deadline soon() {
        return Opening.within(15);
    }
}
