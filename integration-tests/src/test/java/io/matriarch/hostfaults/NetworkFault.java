package io.matriarch.hostfaults;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.faults.Network;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A fault of a host's network. It also affects the clients, except for a cut link. */
interface NetworkFault extends HostFault {
    @Override
    default void heal(GeneratedCluster cluster, Topology topology, String host) {
        cluster.hosts().firewall().clear();
    }

    /** Packets between the host and all others are dropped. */
    enum Drop implements NetworkFault {
        ALL_PACKETS(Firewall.ALL, Firewall.ALL),
        INCOMING_PACKETS(Firewall.ALL, null),
        OUTGOING_PACKETS(null, Firewall.ALL),
        /** A stateful firewall. It also drops existing connections, but not the host's own. */
        INCOMING_CONNECTIONS(Firewall.FROM_INITIATOR, null),
        OUTGOING_CONNECTIONS(null, Firewall.FROM_INITIATOR);

        private final Optional<String> incoming;
        private final Optional<String> outgoing;

        Drop(String incoming, String outgoing) {
            this.incoming = Optional.ofNullable(incoming);
            this.outgoing = Optional.ofNullable(outgoing);
        }

        @Override
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        @Override
        public void inject(GeneratedCluster cluster, Topology topology, String host)
                throws Exception {
            Firewall firewall = cluster.hosts().firewall();
            for (String peer : firewall.peersOf(host)) {
                incoming.ifPresent(packets -> firewall.drop(peer, host, packets));
                outgoing.ifPresent(packets -> firewall.drop(host, peer, packets));
            }
            for (String peer : firewall.peersOf(host)) {
                firewall.assertConnects(peer, host, this == OUTGOING_CONNECTIONS);
                firewall.assertConnects(host, peer, this == INCOMING_CONNECTIONS);
            }
        }
    }

    /** All packets between the host and one other host are dropped. */
    record CutLink(Role peer) implements NetworkFault {
        @Override
        public String label() {
            return "link-to-" + peer;
        }

        @Override
        public void inject(GeneratedCluster cluster, Topology topology, String host)
                throws Exception {
            Firewall firewall = cluster.hosts().firewall();
            String cut = topology.host(peer);
            firewall.drop(cut, host, Firewall.ALL);
            firewall.drop(host, cut, Firewall.ALL);
            for (String other : firewall.peersOf(host)) {
                firewall.assertConnects(host, other, !other.equals(cut));
            }
        }
    }

    /** One in five packets is lost, in each direction. */
    record PacketLoss() implements NetworkFault {
        @Override
        public String label() {
            return "packet-loss";
        }

        @Override
        public void inject(GeneratedCluster cluster, Topology topology, String host)
                throws Exception {
            Firewall firewall = cluster.hosts().firewall();
            for (String peer : firewall.peersOf(host)) {
                firewall.drop(peer, host, Firewall.ONE_IN_FIVE);
                firewall.drop(host, peer, Firewall.ONE_IN_FIVE);
            }
            // An attempt needs two packets, so 14 are expected to fail.
            assertThat(firewall.timeouts(Network.HUB, host, 40))
                    .as("timeouts of 40 connection attempts")
                    .isBetween(3L, 28L);
        }

        /** TCP doubles its timeout of 0.2 s with each retransmission. This allows for five. */
        @Override
        public Duration commitDelay() {
            return Duration.ofMillis(6200);
        }
    }

    /** The host's link is down several times, and up for 2 s in between. */
    record LinkDown(String label, Duration down, int times) implements NetworkFault {
        /** Longer than the election timeouts of Raft and etcd, and shorter than the lease. */
        static final LinkDown FLAPPING = new LinkDown("flapping-link", Duration.ofSeconds(3), 6);

        static final LinkDown ONCE = new LinkDown("link-down-5s", Duration.ofSeconds(5), 1);

        private static final Duration UP = Duration.ofSeconds(2);

        @Override
        public void inject(GeneratedCluster cluster, Topology topology, String host)
                throws Exception {
            Firewall firewall = cluster.hosts().firewall();
            for (int time = 0; time < times; time++) {
                cluster.runFor(time == 0 ? Duration.ZERO : UP);
                long start = System.nanoTime();
                firewall.isolate(host);
                firewall.assertConnects(Network.HUB, host, false);
                cluster.runFor(down.minusNanos(System.nanoTime() - start));
                firewall.clear();
            }
        }
    }

    /** The host is rebooted, and comes back with a new address under the same name. */
    record NewAddress() implements NetworkFault {
        @Override
        public String label() {
            return "new-address";
        }

        @Override
        public void inject(GeneratedCluster cluster, Topology topology, String host)
                throws Exception {
            Network network = cluster.hosts().network();
            String old = network.address(host);
            cluster.services().stop(List.of(host));
            network.changeAddress(host);
            cluster.services().start(host);
            assertThat(network.ask(Network.HUB, List.of("getent", "ahostsv4", host)))
                    .startsWith(network.address(host) + " ")
                    .doesNotContain(old + " ");
            cluster.hosts().firewall().assertConnects(Network.HUB, host, true);
        }
    }
}
