package io.matriarch.hostfaults;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.Signals;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A fault of a host's disk or daemon. */
interface LocalFault extends HostFault {
    /** Each fsync and fdatasync on the host takes this much longer. */
    record SlowFsync(Duration delay) implements LocalFault {
        @Override
        public String label() {
            return "fsync-" + BigDecimal.valueOf(delay.toMillis(), 3).stripTrailingZeros() + "s";
        }

        @Override
        public void inject(GeneratedCluster cluster, Topology topology, String host)
                throws Exception {
            HostDisk disk = cluster.hosts().disk(host);
            disk.delayFsync(delay);
            assertSlowWrite(cluster, host, disk.directory(), delay);
        }

        @Override
        public void heal(GeneratedCluster cluster, Topology topology, String host)
                throws IOException {
            cluster.hosts().disk(host).delayFsync(Duration.ZERO);
        }

        /** A commit waits for the fsync that is in progress, and then for its own. */
        @Override
        public Duration commitDelay() {
            return delay.multipliedBy(2);
        }
    }

    /** Like {@link SlowFsync}, but only in the directory of embedded Raft or of etcd. */
    record SlowVoter(Duration delay) implements LocalFault {
        @Override
        public String label() {
            return "slow-voter";
        }

        @Override
        public void inject(GeneratedCluster cluster, Topology topology, String host)
                throws Exception {
            HostDisk disk = cluster.hosts().disk(host);
            Path directory = disk.directory().resolve(cluster.software().raftDirectory());
            disk.delayFsync(delay, directory.toRealPath());
            assertSlowWrite(cluster, host, directory, delay);
        }

        @Override
        public void heal(GeneratedCluster cluster, Topology topology, String host)
                throws IOException {
            cluster.hosts().disk(host).delayFsync(Duration.ZERO);
        }
    }

    /** No write returns. */
    record StalledDisk() implements LocalFault {
        @Override
        public String label() {
            return "stalled-disk";
        }

        @Override
        public void inject(GeneratedCluster cluster, Topology topology, String host)
                throws Exception {
            cluster.hosts().disk(host).stall();
            assertThat(cluster.hosts().startTestWrite(host).waitFor(5, TimeUnit.SECONDS))
                    .as("a write has returned")
                    .isFalse();
        }

        @Override
        public void heal(GeneratedCluster cluster, Topology topology, String host)
                throws IOException {
            cluster.hosts().disk(host).resume();
        }
    }

    /** No file can grow. Writes to space that WAL and the Raft log have allocated still work. */
    record FullDisk() implements LocalFault {
        @Override
        public String label() {
            return "full-disk";
        }

        @Override
        public void inject(GeneratedCluster cluster, Topology topology, String host)
                throws Exception {
            cluster.hosts().disk(host).fill();
            assertThat(cluster.hosts().startTestWrite(host).waitFor())
                    .as("exit code of a write")
                    .isNotZero();
        }

        @Override
        public void heal(GeneratedCluster cluster, Topology topology, String host)
                throws IOException {
            cluster.hosts().disk(host).free();
        }
    }

    /** The daemon gets SIGSTOP. PostgreSQL, the guardian and etcd keep running. */
    record FrozenDaemon() implements LocalFault {
        @Override
        public String label() {
            return "frozen-daemon";
        }

        @Override
        public void inject(GeneratedCluster cluster, Topology topology, String host)
                throws Exception {
            Signals.freeze(cluster.services().daemon(host).pid());
            assertThat(cluster.get(host, "/liveness").status())
                    .as("HTTP status from the daemon")
                    .isZero();
        }

        @Override
        public void heal(GeneratedCluster cluster, Topology topology, String host)
                throws Exception {
            Signals.thaw(cluster.services().daemon(host).pid());
        }
    }

    /** The daemon gets SIGTERM, as from {@code systemctl stop}. etcd keeps running. */
    record StoppedDaemon() implements LocalFault {
        /** The shortest election timeout of embedded Raft. */
        private static final Duration LONGEST_TRANSFER = Duration.ofSeconds(1);

        @Override
        public String label() {
            return "stopped-daemon";
        }

        @Override
        public void inject(GeneratedCluster cluster, Topology topology, String host)
                throws Exception {
            cluster.software()
                    .timeWithoutRaftLeader(() -> stopDaemon(cluster, host))
                    .map(time -> Measurement.of("no Raft leader", time, LONGEST_TRANSFER))
                    .ifPresent(cluster::report);
        }

        @Override
        public void heal(GeneratedCluster cluster, Topology topology, String host)
                throws IOException {
            cluster.services().start(host);
        }
    }

    /** The daemon is stopped and started at once, as by {@code systemctl restart}. */
    record RestartedDaemon() implements LocalFault {
        @Override
        public String label() {
            return "restarted-daemon";
        }

        @Override
        public void inject(GeneratedCluster cluster, Topology topology, String host)
                throws Exception {
            stopDaemon(cluster, host);
            cluster.services().start(host);
        }

        @Override
        public void heal(GeneratedCluster cluster, Topology topology, String host)
                throws IOException {
            cluster.services().start(host);
        }
    }

    private static void stopDaemon(GeneratedCluster cluster, String host)
            throws InterruptedException {
        long start = System.nanoTime();
        cluster.services().stopDaemon(host);
        cluster.report(Measurement.of("daemon stop", Duration.ofNanos(System.nanoTime() - start)));
    }

    private static void assertSlowWrite(
            GeneratedCluster cluster, String host, Path directory, Duration delay)
            throws IOException, InterruptedException {
        Path file = directory.resolve("test-write");
        long start = System.nanoTime();
        assertThat(cluster.hosts().startTestWrite(host, file).waitFor())
                .as("exit code of a write")
                .isZero();
        assertThat(Duration.ofNanos(System.nanoTime() - start))
                .as("duration of a write")
                .isGreaterThan(delay);
        Files.delete(file);
    }
}
