package io.matriarch.cli.apply;

import io.matriarch.cli.client.AtOnce;
import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.VirtualIp;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.VirtualIpRequest;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Connects to PostgreSQL at the virtual IP address, from a host that does not have it. */
record VirtualIpProbe(Ssh ssh, Facts facts) {
    private static final int CONNECT_MILLIS = 2000;

    /** Empty if the connection works, or if the cluster has no such address. */
    Optional<String> failure() {
        return facts.files().cluster().section(VirtualIp.class).flatMap(this::failure);
    }

    private Optional<String> failure(VirtualIp ip) {
        int port = facts.files().cluster().members().get(0).ports().postgres();
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(ip.address(), port), CONNECT_MILLIS);
            // The primary's own host reaches the address even if the network ignores ARP.
            return NetworkInterface.getByInetAddress(ip.address()) == null
                    ? Optional.empty()
                    : fromMembers(new VirtualIpRequest.Connect(ip.host(), port));
        } catch (IOException | StepFailure e) {
            return Optional.of(ErrorText.of(e));
        }
    }

    private Optional<String> fromMembers(VirtualIpRequest.Connect request) {
        List<Map<String, String>> results =
                AtOnce.ask(
                        facts.nodes().stream()
                                .map(Node::spec)
                                .filter(it -> !it.witness())
                                .map(ClusterNode::host)
                                .toList(),
                        host -> ssh.call(host, request));
        return Optional.of("only the primary's own host reaches it")
                .filter(any -> results.stream().anyMatch(it -> it.containsKey(Fact.FAILED.key())))
                .filter(
                        any ->
                                results.stream()
                                        .noneMatch(it -> it.containsKey(Fact.CONNECTED.key())));
    }
}
