package io.matriarch.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.Opening;
import io.matriarch.servers.EtcdCluster;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.Deadline;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Current etcd releases ignore the progress requests of a new watch until a key is written. */
@Tag("real")
@Tag("long")
class EtcdIdleWatchTest {
    private static final String CONFIG = Opening.SCOPE.path() + "/config";

    /** More than the interval of the watch's probes and their timeout together. */
    private static final int PROBE_SECONDS = 5;

    /** Each new watch is announced by a hint without a kind. */
    private final Semaphore watches = new Semaphore(0);

    private final Semaphore changes = new Semaphore(0);

    @Test
    void aRestartedWatchIsKeptWhileNothingIsWritten() throws InterruptedException {
        try (EtcdCluster etcd = EtcdCluster.start(1);
                Dcs dcs = open(etcd)) {
            assertThat(watches.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
            etcd.put(CONFIG, "{}");
            assertThat(changes.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
            assertThat(watches.tryAcquire(PROBE_SECONDS, TimeUnit.SECONDS)).isFalse();

            etcd.kill(0);
            etcd.restart(0);
            assertThat(watches.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
            assertThat(watches.tryAcquire(2 * PROBE_SECONDS, TimeUnit.SECONDS))
                    .as("the watch was restarted although etcd is healthy")
                    .isFalse();

            etcd.put(CONFIG, "{\"ttl\":30}");
            assertThat(changes.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
            assertThat(dcs.read(Opening.SCOPE, Opening.within(15)).entries()).hasSize(1);
        }
    }

    @Test
    void aWatchThatHasSeenNoWriteIsRestartedIfTheServerFreezes() throws InterruptedException {
        try (EtcdCluster etcd = EtcdCluster.start(1);
                Dcs dcs = open(etcd)) {
            assertThat(watches.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
            etcd.freeze(0);
            TimeUnit.SECONDS.sleep(PROBE_SECONDS);
            etcd.thaw(0);
            assertThat(watches.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
            assertThat(dcs.read(Opening.SCOPE, Opening.within(15)).entries()).isEmpty();
        }
    }

    @Test
    void aWatchIsProbedOnlyTwicePerTtlWhileOtherRequestsAreAnswered() throws InterruptedException {
        Duration ttl = Duration.ofSeconds(20);
        try (EtcdCluster etcd = EtcdCluster.start(1);
                Dcs dcs =
                        Opened.member(
                                Map.of("hosts", etcd.hosts()),
                                "a",
                                ttl,
                                hint -> watches.release())) {
            assertThat(watches.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
            int before = etcd.requests(0, "Watch");
            Deadline end = Deadline.after(System::nanoTime, ttl.plusSeconds(2));
            while (!end.passed()) {
                dcs.read(Opening.SCOPE, Opening.within(15));
                TimeUnit.MILLISECONDS.sleep(200);
            }
            // The first probe follows the start of the watch, and may be counted too.
            assertThat(etcd.requests(0, "Watch") - before).isBetween(2, 3);
        }
    }

    private Dcs open(EtcdCluster etcd) {
        return Opened.member(
                etcd.hosts(), "a", hint -> (hint.isEmpty() ? watches : changes).release());
    }
}
