package io.matriarch.postgres.monitor;

import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.server.PostmasterFile;
import io.matriarch.spi.net.HostResolver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Opens a new connection to the local server, and blocks until the server responds or closes it. It
 * needs no password, no TLS and no free connection slot.
 */
final class ConnectionProbe {
    private static final int PROTOCOL_3_0 = 3 << 16;
    private static final int CONNECT_MILLIS = 3000;

    private final PostmasterFile server;
    private final boolean preferSocket;

    /**
     * @param server names the addresses in effect, which can differ from the configured ones
     */
    ConnectionProbe(PostmasterFile server, boolean preferSocket) {
        this.server = server;
        this.preferSocket = preferSocket;
    }

    /**
     * Sends nothing. The postmaster forks a backend, which sees the end of the stream and exits
     * without a log line.
     */
    void connect() throws IOException {
        try (SocketChannel channel = open()) {
            channel.shutdownOutput();
            channel.read(ByteBuffer.allocate(1));
        }
    }

    /**
     * Sends a startup message. To respond, the backend needs shared memory and the catalogs, so
     * this also finds a server whose backends all wait for a lock. A refusal appears in the
     * server's log.
     */
    void beginLogin(String user, String database) throws IOException {
        byte[] parameters =
                String.join("\0", "user", user, "database", database, "", "")
                        .getBytes(StandardCharsets.UTF_8);
        int length = 2 * Integer.BYTES + parameters.length;
        ByteBuffer message =
                ByteBuffer.allocate(length).putInt(length).putInt(PROTOCOL_3_0).put(parameters);
        try (SocketChannel channel = open()) {
            channel.write(message.flip());
            // Reading to the end lets the backend exit without a "connection reset" in its log.
            channel.shutdownOutput();
            ByteBuffer response = ByteBuffer.allocate(1024);
            while (channel.read(response) >= 0) {
                response.clear();
            }
        }
    }

    private SocketChannel open() throws IOException {
        if (server.sockets().startsWith("/") && (preferSocket || server.host().isEmpty())) {
            Path file = Path.of(server.sockets(), ".s.PGSQL." + server.port());
            return SocketChannel.open(UnixDomainSocketAddress.of(file));
        }
        InetSocketAddress address =
                new InetSocketAddress(
                        HostResolver.system().addresses(host()).get(0), server.port());
        while (ProcFs.exists(server.pid())) {
            SocketChannel channel = SocketChannel.open();
            try {
                channel.socket().connect(address, CONNECT_MILLIS);
                return channel;
            } catch (SocketTimeoutException e) {
                // The listen queue is full. The kernel's own timeout would look like a response.
                channel.close();
            }
        }
        throw new IOException("the postmaster has exited");
    }

    /** Java would replace a wildcard by the address of this host's name, which may be wrong. */
    private String host() {
        return switch (server.host()) {
            case "*" -> "localhost";
            case "0.0.0.0" -> "127.0.0.1";
            case "::" -> "::1";
            default -> server.host();
        };
    }
}
