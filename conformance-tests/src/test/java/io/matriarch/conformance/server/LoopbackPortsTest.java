package io.matriarch.conformance.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LoopbackPortsTest {
    private static final Path OUTGOING = Path.of("/proc/sys/net/ipv4/ip_local_port_range");

    /** Else a connection of anybody can be where the server is to listen, and stay there. */
    @Test
    void noneIsOneThatAConnectionMayGet() throws IOException {
        assumeThat(firstOutgoing())
                .as("the first port of outgoing connections, here set lower than is usual")
                .isGreaterThanOrEqualTo(LoopbackPorts.END);
        List<Integer> ports = LoopbackPorts.free(40);
        assertThat(ports).doesNotHaveDuplicates();
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket server = new ServerSocket(0, 50, loopback)) {
            for (int i = 0; i < 40; i++) {
                try (Socket socket = new Socket(loopback, server.getLocalPort())) {
                    assertThat(ports).allMatch(port -> port < socket.getLocalPort());
                }
            }
        }
    }

    /** A port is meant for a server that may start only after the next ports were asked for. */
    @Test
    void noneIsGivenToTwo() throws IOException {
        List<Integer> given = new ArrayList<>();
        LoopbackPorts another = new LoopbackPorts();
        for (int i = 0; i < 30; i++) {
            given.addAll(LoopbackPorts.free(5));
            given.addAll(another.take(5));
        }
        assertThat(given).doesNotHaveDuplicates();
    }

    @Test
    void itSaysSoWhenNoneAreLeft() throws IOException {
        LoopbackPorts ports = new LoopbackPorts();
        assertThatThrownBy(() -> ports.take(500))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("could not find 500 free ports above ");
    }

    /** Some containers hide it; it is the usual one then. */
    private static int firstOutgoing() throws IOException {
        if (!Files.isReadable(OUTGOING)) {
            return LoopbackPorts.END;
        }
        // The kernel tells all of it to the first reading and nothing more to a second one.
        try (BufferedReader range = Files.newBufferedReader(OUTGOING)) {
            return Integer.parseInt(range.readLine().trim().split("\\s+")[0]);
        }
    }
}
