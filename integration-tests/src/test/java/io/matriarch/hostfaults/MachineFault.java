package io.matriarch.hostfaults;

import java.io.IOException;
import java.time.Duration;

/** A fault of all processes of a host. */
interface MachineFault extends HostFault {
    /** All processes die, and no packet leaves the host. Unflushed writes are not lost. */
    record PowerLoss() implements MachineFault {
        @Override
        public String label() {
            return "power-loss";
        }

        @Override
        public void inject(GeneratedCluster cluster, Topology topology, String host)
                throws Exception {
            cluster.hosts().firewall().isolate(host);
            cluster.services().kill(host);
        }

        @Override
        public void heal(GeneratedCluster cluster, Topology topology, String host)
                throws IOException {
            cluster.hosts().firewall().clear();
            cluster.services().start(host);
        }
    }

    /** All processes stop for a time, while the host's clocks keep running. */
    record Pause(Duration time) implements MachineFault {
        @Override
        public String label() {
            return "pause-" + time.toSeconds() + "s";
        }

        @Override
        public void inject(GeneratedCluster cluster, Topology topology, String host)
                throws Exception {
            HostCgroup cgroup = cluster.hosts().cgroup(host);
            cgroup.freeze();
            cluster.runFor(time);
            cgroup.thaw();
        }

        @Override
        public void heal(GeneratedCluster cluster, Topology topology, String host)
                throws IOException {
            cluster.hosts().cgroup(host).thaw();
        }
    }

    /** Every host, not just the target, gets this share of one core. */
    record CpuQuota(int percent) implements MachineFault {
        @Override
        public String label() {
            return "cpu-" + percent;
        }

        @Override
        public void inject(GeneratedCluster cluster, Topology topology, String host)
                throws IOException {
            apply(cluster.hosts());
        }

        void apply(FaultyHosts hosts) throws IOException {
            for (String host : FaultyHosts.NAMES) {
                hosts.cgroup(host).limitCpu(percent);
            }
        }

        @Override
        public void heal(GeneratedCluster cluster, Topology topology, String host)
                throws IOException {
            for (String each : FaultyHosts.NAMES) {
                cluster.hosts().cgroup(each).removeCpuLimit();
            }
        }

        /** PostgreSQL shares the quota with the daemon. */
        @Override
        public Duration commitDelay() {
            return Duration.ofSeconds(2);
        }
    }

    /** A new cluster has the quota from its first start. */
    record FirstStart(CpuQuota quota) implements MachineFault {
        @Override
        public String label() {
            return "first-start-with-" + quota.label();
        }

        @Override
        public void inject(GeneratedCluster cluster, Topology topology, String host)
                throws IOException {
            quota.inject(cluster, topology, host);
        }

        @Override
        public void heal(GeneratedCluster cluster, Topology topology, String host)
                throws IOException {
            quota.heal(cluster, topology, host);
        }

        @Override
        public Duration commitDelay() {
            return quota.commitDelay();
        }
    }
}
