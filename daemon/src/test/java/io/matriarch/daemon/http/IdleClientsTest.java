package io.matriarch.daemon.http;

import static io.matriarch.daemon.Waits.LIMIT;
import static io.matriarch.daemon.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.matriarch.engine.port.MemberControl.Reply;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Clients that send nothing, or too slowly, take nobody's turn and are cut off in time. */
@Tag("slow")
class IdleClientsTest {
    private static final Logger LOG = LoggerFactory.getLogger(IdleClientsTest.class);
    private static final Limits SHORT =
            new Limits(
                    Duration.ofMillis(400),
                    Duration.ofMillis(600),
                    Duration.ofMillis(500),
                    Duration.ofMillis(500),
                    Limits.DEFAULT.connections());

    private static final Duration DAY = Duration.ofDays(1);
    private static final Limits UNLIMITED = new Limits(DAY, DAY, DAY, DAY, 64);
    private static final int TRIES = 4;

    private static final String BEGUN = "GET /primary HTTP/1.1\r\nHost: x\r\n";
    private static final String BODYLESS =
            "POST /restart HTTP/1.1\r\nHost: x\r\nContent-Length: 100\r\n\r\n{";

    @TempDir Path dir;

    @Test
    @Tag("long")
    void aThousandIdleConnectionsCostNobodyATurn() throws IOException {
        try (Api api = new Api()) {
            assertThat(leastSlowWith(api.port(), 1000, "")).isLessThan(500);
            assertThat(leastSlowWith(api.port(), 1000, BEGUN)).isLessThan(500);
            assertThat(leastSlowWith(api.port(), 200, BODYLESS)).isLessThan(500);
        }
    }

    /**
     * A busy machine stands still now and then; a turn that idle clients take is lost each time.
     */
    private static long leastSlowWith(int port, int idle, String sent) throws IOException {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < TRIES && least >= 500; i++) {
            least = Math.min(least, slowestWith(port, idle, sent));
        }
        return least;
    }

    /** The slowest of 50 requests in milliseconds, on a connection of its own each. */
    private static long slowestWith(int port, int idle, String sent) throws IOException {
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < idle; i++) {
                Socket socket = RawHttp.connect(port);
                sockets.add(socket);
                socket.getOutputStream().write(sent.getBytes(StandardCharsets.US_ASCII));
            }
            long slowest = 0;
            for (int i = 0; i < 50; i++) {
                long start = System.nanoTime();
                String asked = i % 2 == 0 ? "HEAD /primary" : "GET /metrics";
                assertThat(RawHttp.send(port, asked + " HTTP/1.0\r\n\r\n"))
                        .startsWith("HTTP/1.")
                        .contains(" 200 ");
                slowest = Math.max(slowest, System.nanoTime() - start);
            }
            LOG.info(
                    "{} connections that sent \"{}\": slowest request {} us",
                    idle,
                    sent,
                    slowest / 1000);
            return TimeUnit.NANOSECONDS.toMillis(slowest);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "GET", BEGUN, BODYLESS})
    void aSilentClientIsCutOff(String sent) throws IOException {
        try (Api api = new Api(Api.plain(), SHORT);
                Socket socket = RawHttp.connect(api.port())) {
            awaitClosed(socket, sent);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /primary HTTP/1.1\r\nX-Long: ",
                "POST /restart HTTP/1.1\r\nHost: x\r\nContent-Length: 2000\r\n\r\n{"
            })
    void aClientThatDripsIsCutOff(String sent) throws IOException {
        try (Api api = new Api(Api.plain(), SHORT);
                Socket socket = RawHttp.connect(api.port())) {
            socket.getOutputStream().write(sent.getBytes(StandardCharsets.US_ASCII));
            assertThat(drip(socket)).isTrue();
        }
    }

    /** The time limit is shorter than each of the default limits. */
    @Test
    @Tag("long")
    void clientsAreCutOffAtTheConfiguredLimits() {
        Duration limit = Duration.ofMillis(4500);
        for (String sent : List.of("", "GET", BEGUN, BODYLESS)) {
            assertTimeout(limit, () -> aSilentClientIsCutOff(sent));
        }
        assertTimeout(limit, () -> aClientThatDripsIsCutOff("GET /primary HTTP/1.1\r\nX-Long: "));
    }

    /** Sends a byte every 50 ms (the pause is what is tested); true when the server hung up. */
    private static boolean drip(Socket socket) throws IOException {
        socket.setSoTimeout(50);
        for (int i = 0; i < LIMIT.toMillis() / 50; i++) {
            try {
                socket.getOutputStream().write('x');
                if (socket.getInputStream().read() < 0) {
                    return true;
                }
            } catch (SocketTimeoutException e) {
                continue;
            } catch (IOException e) {
                return true;
            }
        }
        return false;
    }

    @Test
    void aClientThatNeverShakesHandsIsCutOff() throws Exception {
        Api.Settings settings = Certificates.in(dir).settings();
        try (Api api = new Api(settings.config(), SHORT)) {
            for (String sent : List.of("", "\u0016\u0003\u0001\u0002\u0000\u0001")) {
                try (Socket socket = RawHttp.connect(api.port())) {
                    awaitClosed(socket, sent);
                }
            }
        }
    }

    @Test
    void pastTheLimitAClientWaitsUntilAnotherOneIsCutOff() {
        retried(IdleClientsTest::connectPastTheLimit);
    }

    private static void connectPastTheLimit() throws IOException {
        Limits one = new Limits(SHORT.headers(), SHORT.idle(), SHORT.body(), SHORT.write(), 1);
        try (Api api = new Api(Api.plain(), one);
                Socket idle = RawHttp.connect(api.port())) {
            assertThat(RawHttp.send(api.port(), "GET /primary HTTP/1.0\r\n\r\n")).contains(" 200 ");
            idle.setSoTimeout(1);
            assertThat(idle.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void aHostWithManyIdleConnectionsLosesItsOwnFirst() throws IOException {
        Duration hour = Duration.ofHours(1);
        InetAddress loopback = InetAddress.getByName("127.0.0.1");
        InetAddress other = InetAddress.getByName("127.0.0.2");
        try (Api api = new Api(Api.plain(), new Limits(hour, hour, hour, hour, 6));
                Socket balancer = new Socket(loopback, api.port(), other, 0);
                Socket first = RawHttp.connect(api.port());
                Socket second = RawHttp.connect(api.port())) {
            assertThat(RawHttp.send(api.port(), "GET /primary HTTP/1.0\r\n\r\n")).contains(" 200 ");
            assertThat(first.getInputStream().read()).isEqualTo(-1);
            for (Socket kept : List.of(balancer, second)) {
                kept.getOutputStream().write((BEGUN + "\r\n").getBytes(StandardCharsets.US_ASCII));
                assertThat(kept.getInputStream().readNBytes(12)).asString().endsWith(" 200");
            }
        }
    }

    @Test
    void anAnswerThatFillsEveryBufferArrivesWholeBeforeTheServerHangsUp() throws IOException {
        String body = "x".repeat(16 << 20);
        RequestHandler large =
                (head, unread) -> CompletableFuture.completedFuture(Response.text(200, body));
        try (HttpServer server = new UndertowServer(large, Api::plain, Limits.DEFAULT)) {
            server.listen(Api.plain());
            try (Socket client = RawHttp.connect(server.address().getPort())) {
                client.getOutputStream()
                        .write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                String answer =
                        new String(
                                client.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
                assertThat(answer.length() - answer.indexOf("xxx")).isEqualTo(body.length());
            }
        }
    }

    @Test
    void aLongRestartIsNotCutOff() {
        retried(IdleClientsTest::restartSlowly);
    }

    private static void restartSlowly() throws Exception {
        try (Api api = new Api(Api.plain(), SHORT)) {
            CompletableFuture<String> running = api.start("POST", "/restart", "{}");
            CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS)
                    .execute(
                            () ->
                                    api.member.restart.complete(
                                            new Reply(200, "restarted successfully")));
            assertThat(running.get(60, TimeUnit.SECONDS)).isEqualTo("200 restarted successfully");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", BEGUN, BODYLESS})
    void aReloadAppliesTheRequestTimeout(String sent) throws IOException {
        Api.Settings settings = new Api.Settings();
        try (Api api = new Api(settings.config(), UNLIMITED)) {
            settings.requestTimeout = Optional.of(SHORT.body());
            api.server.reload(settings.config());
            try (Socket socket = RawHttp.connect(api.port())) {
                awaitClosed(socket, sent);
            }
        }
    }

    @Test
    void theHandshakeTimeoutClosesOnlyUnfinishedHandshakes() throws Exception {
        Api.Settings settings = Certificates.in(dir).settings();
        SSLContext context = trusting(dir.resolve("ca.pem"));
        try (Api api = new Api(settings.config(), UNLIMITED)) {
            handshake(context, api).close(); // The first one in a JVM is slow.
            settings.handshakeTimeout = Optional.of(Duration.ofSeconds(2));
            api.server.reload(settings.config());
            retried(() -> outlastAnUnfinishedHandshake(context, api));
        }
    }

    private static void outlastAnUnfinishedHandshake(SSLContext context, Api api)
            throws IOException {
        try (Socket finished = handshake(context, api);
                Socket unfinished = RawHttp.connect(api.port())) {
            awaitClosed(unfinished, "");
            finished.getOutputStream().write((BEGUN + "\r\n").getBytes(StandardCharsets.US_ASCII));
            assertThat(finished.getInputStream().readNBytes(12)).asString().endsWith(" 200");
        }
    }

    private static Socket handshake(SSLContext context, Api api) throws IOException {
        SSLSocket socket =
                (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", api.port());
        socket.startHandshake();
        return socket;
    }

    private static SSLContext trusting(Path ca) throws Exception {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream in = Files.newInputStream(ca)) {
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    private static void awaitClosed(Socket socket, String sent) throws IOException {
        socket.setSoTimeout((int) LIMIT.toMillis());
        try {
            socket.getOutputStream().write(sent.getBytes(StandardCharsets.ISO_8859_1));
            socket.getInputStream().readAllBytes();
        } catch (SocketException e) {
            LOG.debug("the server has reset the connection instead of closing it", e);
        }
    }

    /**
     * A stalled machine can make a well-behaved client miss a short limit. A defect fails each try.
     */
    private static void retried(ThrowingRunnable test) {
        eventually().ignoreExceptions().untilAsserted(test);
    }
}
