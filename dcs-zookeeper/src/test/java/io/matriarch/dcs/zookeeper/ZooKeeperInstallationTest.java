package io.matriarch.dcs.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.backend.ResponseTime;
import io.matriarch.conformance.Opening;
import io.matriarch.conformance.tls.LoopbackCertificates;
import io.matriarch.servers.Ensemble;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Section;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.StoreReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an installation may bring: IPv6, a chroot path, and a job that cleans up /tmp. */
@Tag("real")
@Tag("long")
class ZooKeeperInstallationTest {
    @TempDir Path folder;

    private static Dcs member(Map<String, Object> section) {
        DcsSettings timing =
                new DcsSettings(
                        Duration.ofSeconds(6), Duration.ofSeconds(8), Duration.ofSeconds(8));
        return Opened.open("zookeeper", section, Optional.of("a"), timing, hint -> {});
    }

    private static void assertAcquires(Dcs dcs) {
        Snapshot seen = dcs.read(Opening.SCOPE, Opening.within(60));
        assertThat(dcs.acquire(seen, Opening.within(30)).isApplied()).isTrue();
    }

    private static Map<String, Object> tls(String hosts, LoopbackCertificates made) {
        return Map.of(
                "hosts", hosts,
                "use_ssl", true,
                "cacert", made.authority().toString(),
                "cert", made.client().toString(),
                "key", made.clientKey().toString());
    }

    @Test
    void aServerAtAnIpv6Address() {
        LoopbackCertificates made = new LoopbackCertificates(folder);
        try (Ensemble ensemble = Ensemble.startTls(made, "::1")) {
            String hosts = ensemble.hosts().replace("127.0.0.1", "[::1]");
            try (Dcs dcs = member(tls(hosts, made))) {
                assertAcquires(dcs);
                assertThat(dcs.report(Opening.within(5)).servers())
                        .map(StoreReport.Server::address)
                        .containsExactly(hosts);
            }
        }
    }

    @Test
    void allZnodesAreBelowTheChroot() throws InterruptedException {
        Scope absolute = new Scope("/apps/pg/service", Opening.SCOPE.name());
        Semaphore changes = new Semaphore(0);
        try (Ensemble ensemble = Ensemble.start(1);
                Dcs plain = member(Map.of("hosts", ensemble.hosts()));
                Dcs rooted = member(Map.of("hosts", ensemble.hosts() + "/apps/pg"));
                Dcs watcher =
                        Opened.member(
                                ensemble.hosts() + "/apps/pg",
                                "b",
                                hint -> changes.release(hint.size()))) {
            watcher.read(Opening.SCOPE, Opening.within(30));
            assertAcquires(rooted);
            rooted.touch(Opening.replica("a", "{}"), Opening.within(15));

            assertThat(changes.tryAcquire(60, TimeUnit.SECONDS)).isTrue();
            assertThat(watcher.read(Opening.SCOPE, Opening.within(15)).members()).containsKey("a");
            Snapshot seen = plain.read(absolute, Opening.within(15));
            assertThat(seen.entries()).containsKey(EntryKind.LEADER);
            assertThat(seen.members()).containsKey("a");
            assertThat(plain.read(Opening.SCOPE, Opening.within(15)).entries()).isEmpty();

            rooted.purge(Opening.within(15));
            assertThat(plain.read(absolute, Opening.within(15)).entries()).isEmpty();
        }
    }

    @Test
    void aRemovedKeyDirectoryIsReplaced() throws IOException, InterruptedException {
        LoopbackCertificates made = new LoopbackCertificates(folder);
        Semaphore connections = new Semaphore(0);
        try (Ensemble ensemble = Ensemble.startTls(made)) {
            ZooKeeperSettings settings =
                    ZooKeeperSettings.of(new Section("zookeeper", tls(ensemble.hosts(), made)));
            Path replaced;
            try (TlsStores stores = new TlsStores(settings);
                    Pings pings = new Pings();
                    Connection connection = connection(settings, stores, pings, connections)) {
                connection.start();
                assertThat(connections.tryAcquire(60, TimeUnit.SECONDS)).isTrue();
                Path keys = directory(stores);
                Files.delete(keys.resolve("own.jks"));
                Files.delete(keys.resolve("trusted.jks"));
                Files.delete(keys);

                ensemble.kill(0);
                ensemble.launchAgain(0);
                ensemble.awaitServing();
                assertThat(connections.tryAcquire(60, TimeUnit.SECONDS)).isTrue();
                replaced = directory(stores);
            }
            assertThat(replaced).doesNotExist();
        }
    }

    private static Path directory(TlsStores stores) {
        return Path.of(stores.config().getProperty("zookeeper.ssl.keyStore.location")).getParent();
    }

    private static Connection connection(
            ZooKeeperSettings settings, TlsStores stores, Pings pings, Semaphore connections) {
        Connection.Observer observer =
                new Connection.Observer() {
                    @Override
                    public void connected(Live live, boolean newSession) {
                        connections.release();
                    }

                    @Override
                    public void changed() {}
                };
        Connection.Terms terms =
                new Connection.Terms(Duration.ofSeconds(60), Duration.ofSeconds(10));
        return new Connection(
                settings,
                stores,
                terms,
                pings,
                new ResponseTime(Opening.TICKER),
                Opening.TICKER,
                true,
                observer);
    }
}
