package io.matriarch.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Who counts as being there. */
class KnockTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private static ServerSocket listening() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    private static InetSocketAddress address(ServerSocket server) {
        return (InetSocketAddress) server.getLocalSocketAddress();
    }

    private static Optional<String> answeredWith(String text) throws IOException {
        try (ServerSocket server = listening()) {
            var heard =
                    CompletableFuture.supplyAsync(
                            () -> Knock.at(address(server), "?", LONG),
                            task -> new Thread(task).start());
            try (Socket client = server.accept()) {
                assertThat(client.getInputStream().read()).isEqualTo('?');
                client.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
            }
            return heard.join();
        }
    }

    @Test
    void whoeverAnswersIsThereAndWhoeverHangsUpIsNot() throws IOException {
        assertThat(answeredWith("yes")).contains("yes");
        assertThat(answeredWith("")).isEmpty();
    }

    @Test
    void aSilentServerIsThereUntilItsPortIsClosed() throws IOException {
        ServerSocket server = listening();
        try (server) {
            assertThat(Knock.at(address(server), "", Duration.ofMillis(1))).contains("");
        }
        assertThat(Knock.at(address(server), "", LONG)).isEmpty();
    }
}
