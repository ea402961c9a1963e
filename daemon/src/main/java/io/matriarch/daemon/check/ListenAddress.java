package io.matriarch.daemon.check;

import io.matriarch.engine.config.value.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Optional;

/** Whether this machine lets somebody listen at an address. */
public final class ListenAddress {
    private ListenAddress() {}

    /** Why nobody can, in the words of the system; empty if it is free. */
    public static Optional<String> obstacle(HostPort address) {
        for (String host : address.hosts()) {
            try (ServerSocket socket = new ServerSocket()) {
                socket.setReuseAddress(true);
                socket.bind(
                        host.equals("*") || host.isEmpty()
                                ? new InetSocketAddress(address.port())
                                : new InetSocketAddress(host, address.port()));
            } catch (IOException e) {
                return Optional.of(String.valueOf(e.getMessage()));
            }
        }
        return Optional.empty();
    }
}
