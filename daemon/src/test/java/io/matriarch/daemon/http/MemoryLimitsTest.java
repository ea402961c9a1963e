package io.matriarch.daemon.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.daemon.logging.Logs;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Many clients start a request and do not finish it. The server runs in a process of its own, with
 * the part of the daemon's heap that the rest of the daemon leaves free.
 */
@Tag("long")
@Timeout(300)
class MemoryLimitsTest {
    private static final int MEGABYTE = 1 << 20;
    private static final String PATCH = "PATCH /config HTTP/1.1\r\nHost: x\r\n";
    private static final String LOGIN =
            "Authorization: Basic "
                    + Base64.getEncoder()
                            .encodeToString("admin:secret".getBytes(StandardCharsets.UTF_8))
                    + "\r\n";

    @TempDir static Path directory;
    private static Process server;
    private static int port;

    private final List<Socket> clients = new ArrayList<>();

    /** Writes its port to a file, and runs until its standard input is closed. */
    static final class Server {
        private Server() {}

        public static void main(String[] arguments) throws IOException {
            // The default level would log a stack trace for each closed connection.
            Logs.early();
            Api.Settings settings = new Api.Settings();
            settings.username = Optional.of("admin");
            settings.password = Optional.of("secret");
            try (Api api = new Api(settings.config()).threeMembers()) {
                Files.writeString(Path.of(arguments[0]), api.port() + "\n");
                System.in.readAllBytes();
            }
        }
    }

    @BeforeAll
    static void startServer() throws IOException {
        Path portFile = Files.createFile(directory.resolve("port"));
        server =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx40m",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+ExitOnOutOfMemoryError",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Server.class.getName(),
                                portFile.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("log").toFile())
                        .start();
        Awaitility.await()
                .atMost(Duration.ofMinutes(3))
                .until(() -> Files.readString(portFile).endsWith("\n"));
        port = Integer.parseInt(Files.readString(portFile).strip());
    }

    @AfterAll
    static void stopServer() throws InterruptedException {
        server.destroyForcibly().waitFor();
    }

    @AfterEach
    void closeClients() throws IOException {
        for (Socket client : clients) {
            client.close();
        }
    }

    static Stream<Arguments> unfinishedRequests() {
        String announced = "Content-Length: " + MEGABYTE + "\r\n\r\n";
        String chunked = "Transfer-Encoding: chunked\r\n\r\n";
        String most = " ".repeat(MEGABYTE - 100);
        String chunk = Integer.toHexString(most.length()) + "\r\n" + most;
        String trailer = "0\r\nX: " + "x".repeat(MEGABYTE);
        String check = "GET /primary HTTP/1.1\r\nHost: x\r\n";
        String headers = repeated(95, "H%d: v\r\n") + "Long: " + "x".repeat(14_000);
        return Stream.of(
                flood("announced bodies", 100, PATCH + announced),
                flood("announced bodies with a password", 100, PATCH + LOGIN + announced),
                flood("partial bodies", 100, PATCH + LOGIN + announced + most),
                flood("bodies of health checks", 100, check + announced + most),
                flood("chunked bodies", 100, PATCH + LOGIN + chunked + chunk),
                flood("trailers", 100, PATCH + chunked + trailer),
                flood("trailers with a password", 100, PATCH + LOGIN + chunked + trailer),
                flood("large headers", 2000, check + headers),
                flood("query parameters", 2000, "GET /?" + repeated(990, "%d=&")),
                flood("idle connections", 2000, ""));
    }

    private static Arguments flood(String name, int clients, String text) {
        return Arguments.of(Named.of(name, text), clients);
    }

    private static String repeated(int times, String format) {
        return IntStream.range(0, times).mapToObj(format::formatted).collect(Collectors.joining());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("unfinishedRequests")
    void otherClientsAreStillServed(String text, int count) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        int closed = 0;
        for (int i = 0; i < count; i++) {
            try {
                Socket client = RawHttp.connect(port);
                clients.add(client);
                client.getOutputStream().write(bytes);
            } catch (SocketException e) {
                closed++;
            }
        }
        assertThat(directory.resolve("log"))
                .as("the server's log after it closed %d connections", closed)
                .content()
                .doesNotContain("OutOfMemoryError");
        assertThat(RawHttp.send(port, "GET /primary HTTP/1.0\r\n\r\n")).contains(" 200 ");
        assertThat(RawHttp.send(port, PATCH + LOGIN + "Content-Length: 10\r\n\r\n{\"ttl\":40}"))
                .startsWith("HTTP/1.1 200 ");
        assertThat(server.isAlive()).isTrue();
    }
}
