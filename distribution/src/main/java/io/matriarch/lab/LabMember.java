package io.matriarch.lab;

import io.matriarch.conformance.proxy.FaultProxy;
import io.matriarch.conformance.server.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/**
 * The ports of a member. The public ports are those of its proxies, if it has any.
 *
 * @param postgresPort where PostgreSQL listens
 * @param restPort where the REST API listens
 * @param publicPostgresPort where clients and standbys connect
 * @param publicRestPort where clients of the REST API connect
 * @param storePort where this member reaches the DCS, or where its embedded Raft listens
 * @param proxies carry all traffic to and from this member; empty if it cannot be cut off
 */
public record LabMember(
        String name,
        int postgresPort,
        int restPort,
        int publicPostgresPort,
        int publicRestPort,
        int storePort,
        List<FaultProxy> proxies)
        implements AutoCloseable {
    /** A member that others reach directly. */
    public static LabMember direct(String name, int storePort) {
        List<Integer> ports = LoopbackPorts.free(2);
        int postgres = ports.get(0);
        int rest = ports.get(1);
        return new LabMember(name, postgres, rest, postgres, rest, storePort, List.of());
    }

    /** A member that can be cut off from the DCS, from other members and from clients. */
    public static LabMember behindProxies(String name, int storePort) throws IOException {
        List<Integer> ports = LoopbackPorts.free(5);
        List<FaultProxy> proxies =
                List.of(
                        proxy(ports.get(2), ports.get(0), Duration.ZERO),
                        proxy(ports.get(3), ports.get(1), Duration.ZERO),
                        proxy(ports.get(4), storePort, Duration.ZERO));
        return new LabMember(
                name,
                ports.get(0),
                ports.get(1),
                ports.get(2),
                ports.get(3),
                ports.get(4),
                proxies);
    }

    /** Starts a proxy between two ports of the loopback address. */
    static FaultProxy proxy(int port, int target, Duration roundTrip) throws IOException {
        InetAddress host = InetAddress.getLoopbackAddress();
        return FaultProxy.listen(
                new InetSocketAddress(host, port), new InetSocketAddress(host, target), roundTrip);
    }

    /** The same ports under another name. The copy cannot be cut off. */
    LabMember named(String other) {
        return new LabMember(
                other,
                postgresPort,
                restPort,
                publicPostgresPort,
                publicRestPort,
                storePort,
                List.of());
    }

    public void cutOff() {
        proxies.forEach(FaultProxy::blackHole);
    }

    public void reconnect() {
        proxies.forEach(FaultProxy::heal);
    }

    @Override
    public void close() {
        proxies.forEach(FaultProxy::close);
    }
}
