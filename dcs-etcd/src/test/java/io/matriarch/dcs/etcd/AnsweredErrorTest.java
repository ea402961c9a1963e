package io.matriarch.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.conformance.Opening;
import io.matriarch.servers.EtcdCluster;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Value;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A server that says no has a good connection. The watch on it goes on: a watch that is made anew
 * begins with a hint of no kind.
 */
@Tag("long")
@Tag("real")
class AnsweredErrorTest {
    private static final int TIMES = 5;
    private static final String CONFIG = Opening.SCOPE.path() + "/config";

    private final BlockingQueue<Set<EntryKind>> hints = new LinkedBlockingQueue<>();

    private void mustTellNext(EntryKind kind) throws InterruptedException {
        assertThat(hints.poll(10, TimeUnit.SECONDS)).containsExactly(kind);
    }

    @Test
    void aStoreThatIsFullIsWatchedAllTheSame() throws InterruptedException {
        try (EtcdCluster etcd = EtcdCluster.start(1, "--quota-backend-bytes=" + (1 << 20))) {
            etcd.awaitQuorum();
            etcd.put(CONFIG, "{}");
            try (Dcs dcs = Opened.member(etcd.hosts(), "a", hints::add)) {
                assertThat(hints.poll(10, TimeUnit.SECONDS)).isEmpty();
                fill(etcd);
                for (int i = 0; i < TIMES; i++) {
                    assertThatThrownBy(
                                    () ->
                                            dcs.write(
                                                    EntryKind.SYNC,
                                                    Optional.of(Value.of("{}")),
                                                    Guard.any(),
                                                    Opening.within(5)))
                            .isInstanceOf(DcsException.NotApplied.class)
                            .hasMessageContaining("database space exceeded");
                }
                etcd.ctl("del", CONFIG);
                mustTellNext(EntryKind.CONFIG);
            }
        }
    }

    /** It grants no new lease, which a member takes else when etcd has another leader. */
    @Test
    void aLeaseOutlivesAChangeOfTheLeaderOfAFullStore() {
        try (EtcdCluster etcd = EtcdCluster.start(1, "--quota-backend-bytes=" + (1 << 20))) {
            etcd.awaitQuorum();
            try (Dcs dcs = Opened.member(etcd.hosts(), "a", hints::add)) {
                Snapshot free = dcs.read(Opening.SCOPE, Opening.within(5));
                assertThat(dcs.acquire(free, Opening.within(5)).isApplied()).isTrue();
                fill(etcd);
                etcd.kill(0);
                etcd.restart(0);
                etcd.awaitLeader(0);
                for (int i = 0; i < 2; i++) {
                    assertThat(
                                    dcs.renew(
                                                    Snapshot.empty(0),
                                                    LeaderUpdate.NONE,
                                                    Opening.within(10))
                                            .isApplied())
                            .isTrue();
                }
            }
        }
    }

    private static void fill(EtcdCluster etcd) {
        String much = "x".repeat(200_000);
        for (int i = 0; i < 100; i++) {
            try {
                etcd.put("/filler/" + i, much);
            } catch (IllegalStateException e) {
                assertThat(e).hasMessageContaining("database space exceeded");
                return;
            }
        }
        throw new AssertionError("etcd takes more than its quota");
    }

    @Test
    void aRightThatIsMissingElsewhereDoesNotEndTheWatch() throws InterruptedException {
        try (EtcdCluster etcd = EtcdCluster.start(1)) {
            etcd.awaitQuorum();
            etcd.ctl("role", "add", "batman");
            String prefix = Opening.SCOPE.path() + "/";
            etcd.ctl("role", "grant-permission", "--prefix=true", "batman", "readwrite", prefix);
            etcd.ctl("user", "add", "batman:secret");
            etcd.ctl("user", "grant-role", "batman", "batman");
            etcd.enableUsers("right");
            Map<String, Object> section =
                    Map.of("hosts", etcd.hosts(), "username", "batman", "password", "secret");
            try (Dcs dcs = Opened.member(section, "a", Duration.ofSeconds(20), hints::add)) {
                assertThat(hints.poll(10, TimeUnit.SECONDS)).isEmpty();
                for (int i = 0; i < TIMES; i++) {
                    assertThatThrownBy(() -> dcs.read(new Scope("/other/", "x"), Opening.within(5)))
                            .isInstanceOf(DcsException.Misconfigured.class)
                            .hasMessageContaining("grant");
                }
                etcd.ctl("--user=root:right", "put", CONFIG, "{}");
                mustTellNext(EntryKind.CONFIG);
            }
        }
    }
}
