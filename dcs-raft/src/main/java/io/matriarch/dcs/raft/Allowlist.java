package io.matriarch.dcs.raft;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.net.HostResolver;
import io.matriarch.spi.net.IpNetwork;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/**
 * The setting {@code raft.allowlist}.
 *
 * @param hosts names, which are resolved when a client connects
 */
record Allowlist(List<IpNetwork> networks, List<String> hosts) {
    /**
     * @throws DcsException.Misconfigured if an item is no address, network or host name
     */
    static Allowlist of(List<String> items) {
        List<IpNetwork> networks = new ArrayList<>();
        List<String> hosts = new ArrayList<>();
        for (String item : items) {
            try {
                if (HostResolver.isAddress(item.split("/", 2)[0])) {
                    networks.addAll(IpNetwork.parse(item));
                } else if (item.matches("[\\w.-]+")) {
                    hosts.add(item);
                } else {
                    throw new UnknownHostException(item);
                }
            } catch (UnknownHostException | IllegalArgumentException e) {
                throw new DcsException.Misconfigured(
                        "raft.allowlist has the invalid entry \"%s\"; write a host name, an IP address without a port, or a network such as 10.0.0.0/24"
                                .formatted(item),
                        e);
            }
        }
        return new Allowlist(List.copyOf(networks), List.copyOf(hosts));
    }

    /** Whether one of the networks has this address. */
    boolean contains(InetAddress address) {
        return networks.stream().anyMatch(network -> network.contains(address));
    }
}
