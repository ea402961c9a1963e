package io.matriarch.servercommands;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The configuration and the four-letter commands of a ZooKeeper server on loopback. */
public record ZooKeeperServer(int clientPort) {
    private static final String HOST = "127.0.0.1";
    private static final String MODE = "Mode: ";

    /** The lines of {@code zoo.cfg}. A later line overrides an earlier one. */
    public List<String> configuration(Path data, String... settings) {
        List<String> lines =
                new ArrayList<>(
                        List.of(
                                "dataDir=" + data,
                                "clientPort=" + clientPort,
                                "clientPortAddress=" + HOST,
                                "admin.enableServer=false"));
        lines.addAll(List.of(settings));
        return lines;
    }

    /** Sends a four-letter command. Only {@code srvr} is enabled by default. */
    public String ask(String command, Duration timeout) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(HOST, clientPort), (int) timeout.toMillis());
            socket.setSoTimeout((int) timeout.toMillis());
            socket.getOutputStream().write(command.getBytes(StandardCharsets.US_ASCII));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /**
     * Returns standalone, leader or follower from a response to {@code srvr}, or nothing if the
     * server does not serve clients.
     */
    public static Optional<String> mode(String response) {
        return response.lines()
                .filter(line -> line.startsWith(MODE))
                .map(line -> line.substring(MODE.length()).trim())
                .findFirst();
    }
}
