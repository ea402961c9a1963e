package io.matriarch.engine.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestClient;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.config.CtlConfig;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.Scheduler;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The client against sockets that answer as the peer does, or not at all. */
class RestClientTest {
    private static final Duration BUDGET = Duration.ofSeconds(60);
    private static final String OK = "HTTP/1.0 200 OK\r\n\r\n";
    private final RestClient client = RestClient.ofMember(config());

    @Test
    void readsAnswersOfThePeer() throws Exception {
        try (Peer peer =
                new Peer("HTTP/1.0 200 OK\r\nServer: x\r\nlsn: 17\r\n\r\nAccepted", true)) {
            RestResponse answer =
                    client.post(peer.url(), "/switchover", "{\"leader\": \"\u00e4\"}", BUDGET);
            assertThat(answer.status()).isEqualTo(200);
            assertThat(answer.body()).isEqualTo("Accepted");
            assertThat(answer.header("LSN")).contains("17");
            assertThat(peer.received.get(60, TimeUnit.SECONDS))
                    .startsWith("POST /switchover HTTP/1.1\r\n")
                    .contains("Authorization: Basic YWRtaW46czplIGNyZXQ=\r\n")
                    .containsIgnoringCase("Content-Length: 16\r\n")
                    .contains("User-Agent: Matriarch/");
        }
        try (Peer peer = new Peer("HTTP/1.0 503 Service Unavailable\r\n\r\n", true)) {
            assertThat(client.get(peer.url(), "/replica", BUDGET).status()).isEqualTo(503);
        }
    }

    @Test
    void aMemberRepeatsAPostOnceIfTheConnectionClosesWithoutAResponse() throws Exception {
        try (Peer peer = new Peer(1, OK, true)) {
            assertThat(client.post(peer.url(), "/restore", "{}", BUDGET).status()).isEqualTo(200);
        }
        try (Peer peer = new Peer(2, OK, true)) {
            assertThatThrownBy(() -> client.post(peer.url(), "/restore", "{}", BUDGET))
                    .isInstanceOf(NoResponseException.class);
            assertThat(peer.received).isNotDone();
        }
    }

    @Test
    void aMemberDoesNotRepeatAPostWhoseResponseIsCutShort() throws Exception {
        try (Peer peer = new Peer("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf", true)) {
            // A second request would time out, because the server accepts only one connection.
            assertThatThrownBy(() -> client.post(peer.url(), "/restore", "{}", BUDGET))
                    .isInstanceOf(NoResponseException.class)
                    .cause()
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(HttpTimeoutException.class);
        }
    }

    @Test
    void matriarchctlNeverRepeatsAPost() throws Exception {
        RestClient operator = RestClient.ofOperator(config(), IllegalArgumentException::new);
        try (Peer peer = new Peer(1, OK, true)) {
            assertThatThrownBy(() -> operator.post(peer.url(), "/restart", "{}", BUDGET))
                    .isInstanceOfSatisfying(
                            NoResponseException.class,
                            failure -> assertThat(failure.mayHaveArrived()).isTrue());
            assertThat(peer.received).isNotDone();
        }
    }

    @Test
    void refusesAnOversizedResponse() throws Exception {
        String response = "HTTP/1.0 200 OK\r\n\r\n" + "x".repeat((1 << 20) + 1);
        try (Peer peer = new Peer(response, true)) {
            assertThatThrownBy(() -> client.get(peer.url(), "/patroni", BUDGET))
                    .isInstanceOf(NoResponseException.class)
                    .hasMessageEndingWith("the response exceeds the limit of 1 MB");
        }
    }

    /** The server keeps the connection open, so only the budget can end the request. */
    @ParameterizedTest
    @ValueSource(strings = {"", "HTTP/1.0 200 OK\r\n\r\nhalf an ans"})
    @Timeout(60)
    void silenceEndsWithTheBudget(String begun) throws IOException {
        try (Peer peer = new Peer(begun, false)) {
            assertThatThrownBy(() -> client.get(peer.url(), "/", Duration.ofMillis(300)))
                    .isInstanceOf(NoResponseException.class)
                    .hasMessage(
                            "http://127.0.0.1:"
                                    + peer.port()
                                    + " is not reachable: no response within 300 ms");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "HTTP/1.0 200 OK\r\n\r\nhalf an ans"})
    @Tag("long")
    void silenceEndsSoonAfterTheBudget(String begun) throws IOException {
        silenceEndsWithTheBudget(begun); // Loads the classes.

        assertTimeout(Duration.ofSeconds(1), () -> silenceEndsWithTheBudget(begun));
    }

    @Test
    void saysWhatIsWrongWithAnAddress() throws Exception {
        int port;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = socket.getLocalPort();
        }
        assertThatThrownBy(() -> client.get("http://127.0.0.1:" + port + "/x", "/", BUDGET))
                .isInstanceOf(NoResponseException.class)
                .hasMessage("http://127.0.0.1:" + port + " is not reachable: connection refused");
        assertThatThrownBy(() -> client.get("nonsense", "/", BUDGET))
                .isInstanceOf(NoResponseException.class)
                .hasMessage("\"nonsense\" is not a valid REST API address");
        assertThatThrownBy(() -> client.get("ftp://127.0.0.1/x", "/", BUDGET))
                .isInstanceOf(NoResponseException.class);
    }

    @Test
    void probesMembersOnTheDecisionLane() throws Exception {
        PeerProbe probe = new PeerProbe(new Direct(), () -> client);
        try (Peer peer =
                new Peer(
                        "HTTP/1.0 200 OK\r\n\r\n"
                                + "{\"state\": \"running\", \"role\": \"replica\", \"xlog\":"
                                + " {\"received_location\": 17, \"replayed_location\": 5},"
                                + " \"timeline\": 3, \"tags\": {\"nofailover\": true}}",
                        true)) {
            PeerStatus status = probe(probe, at(peer.url())).orElseThrow();
            assertThat(status.lsn().bytes()).isEqualTo(17);
            assertThat(status.timeline()).isEqualTo(3);
            assertThat(status.tags().nofailover()).isTrue();
            assertThat(status.runningAsPrimary()).isFalse();
        }
        try (Peer peer = new Peer("HTTP/1.0 200 OK\r\n\r\n{\"state\": \"stopped\"}", true)) {
            assertThat(probe(probe, at(peer.url())).orElseThrow().running()).isFalse();
        }
        assertThat(probe(probe, Member.named("pg9"))).isEmpty();
        assertThat(probe(probe, at("http://127.0.0.1:1/patroni"))).isEmpty();
        assertThat(probe(probe, at("ftp://127.0.0.1:1/patroni"))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "matriarch-member, /service/demo/b, true",
        "matriarch-member, /service/demo/c, false",
        "lsn, 17, false"
    })
    void aFailsafeAcknowledgementIsIdentifiedByItsHeader(
            String header, String value, boolean identified) throws Exception {
        FailsafeQuestion question =
                new FailsafeQuestion("a", "", "", Map.of(), Optional.empty())
                        .inCluster("/service/demo")
                        .forMember("b");
        CompletableFuture<PeerPort.Word> word = new CompletableFuture<>();
        try (Peer peer =
                new Peer(
                        "HTTP/1.0 200 OK\r\n" + header + ": " + value + "\r\n\r\nAccepted", true)) {
            new PeerProbe(new Direct(), () -> client)
                    .plead(peer.url(), question, BUDGET, word::complete);

            assertThat(word.get(60, TimeUnit.SECONDS).agreed()).isTrue();
            assertThat(word.get().identified()).isEqualTo(identified);
        }
    }

    @Test
    void aTcpAddressRespondsWhileItsPortIsOpen() throws Exception {
        PeerProbe probe = new PeerProbe(new Direct(), () -> client);
        Member partner;
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            partner = at("tcp://127.0.0.1:" + server.getLocalPort());
            assertThat(probe(probe, partner))
                    .hasValueSatisfying(status -> assertThat(status.running()).isFalse());
            try (Socket accepted = server.accept()) {
                assertThat(accepted.getInputStream().read()).as("nothing was sent").isEqualTo(-1);
            }
        }
        assertThat(probe(probe, partner)).isEmpty();
        assertThat(probe(probe, at("tcp://127.0.0.1:port"))).isEmpty();
    }

    /** To a URL 127.1 is no host, as db_one is none; name services know both. */
    @Test
    void asksMembersWhoseNamesAreNoneToAUrl() throws Exception {
        PeerProbe probe = new PeerProbe(new Direct(), () -> client);
        try (Peer peer =
                new Peer(
                        "HTTP/1.0 200 OK\r\n\r\n{\"state\": \"running\", \"role\": \"replica\","
                                + " \"xlog\": {\"received_location\": 17}}",
                        true)) {
            Member member = at(peer.url().replace("127.0.0.1", "127.1"));
            assertThat(probe(probe, member).orElseThrow().lsn().bytes()).isEqualTo(17);
        }
    }

    @Test
    void tellsAnUnknownHostFromAnAddressThatIsNone() {
        assertThatThrownBy(() -> client.get("http://no_such.invalid:8008/x", "/", BUDGET))
                .isInstanceOf(NoResponseException.class)
                .hasMessage(
                        "http://no_such.invalid:8008 is not reachable: could not resolve the host"
                                + " name");
        PeerProbe probe = new PeerProbe(new Direct(), () -> client);
        for (String url : new String[] {"http://db_one:8008/patroni", "https://[::1]:1/x"}) {
            assertThat(probe.isAskable(at(url))).as(url).isTrue();
        }
        for (String url : new String[] {"http://*:8008/patroni", "ftp://a/x", "http://a b:1/"}) {
            assertThat(probe.isAskable(at(url))).as(url).isFalse();
        }
        assertThat(probe.isAskable(Member.named("pg9"))).isFalse();
    }

    private static Optional<PeerStatus> probe(PeerProbe probe, Member member) throws Exception {
        CompletableFuture<Optional<PeerStatus>> answer = new CompletableFuture<>();
        probe.probe(member, BUDGET, answer::complete);
        return answer.get(60, TimeUnit.SECONDS);
    }

    private static Member at(String url) {
        Situation situation = Situation.replica();
        situation.members.put("pg9", "{\"api_url\":\"" + url + "\"}");
        return situation.view().members().get("pg9");
    }

    private static CtlConfig config() {
        return new CtlConfig(
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of("admin"),
                Optional.of("s:e cret"));
    }

    /** Answers the first connection with one text. */
    private static final class Peer implements AutoCloseable {
        final CompletableFuture<String> received = new CompletableFuture<>();
        private final ServerSocket socket;
        private final CompletableFuture<Void> done = new CompletableFuture<>();

        Peer(String answer, boolean close) throws IOException {
            this(0, answer, close);
        }

        /**
         * @param dropped the number of connections to close without a response first
         */
        Peer(int dropped, String answer, boolean close) throws IOException {
            socket = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
            Thread thread = new Thread(() -> serve(dropped, answer, close));
            thread.setDaemon(true);
            thread.start();
        }

        private Socket acceptAfter(int dropped) throws IOException {
            for (int count = 0; count < dropped; count++) {
                try (Socket client = socket.accept()) {
                    readRequest(client.getInputStream());
                }
            }
            return socket.accept();
        }

        private void serve(int dropped, String answer, boolean close) {
            try (Socket client = acceptAfter(dropped)) {
                received.complete(readRequest(client.getInputStream()));
                client.getOutputStream().write(answer.getBytes(StandardCharsets.UTF_8));
                client.getOutputStream().flush();
                if (!close) {
                    done.join();
                }
            } catch (IOException e) {
                received.completeExceptionally(e);
            }
        }

        /** Returns the head, and skips the body. */
        private static String readRequest(InputStream in) throws IOException {
            StringBuilder head = new StringBuilder();
            while (head.indexOf("\r\n\r\n") < 0) {
                int next = in.read();
                if (next < 0) {
                    throw new EOFException("incomplete request: " + head);
                }
                head.append((char) next);
            }
            Matcher length = Pattern.compile("(?i)content-length: (\\d+)").matcher(head);
            in.skipNBytes(length.find() ? Long.parseLong(length.group(1)) : 0);
            return head.toString();
        }

        int port() {
            return socket.getLocalPort();
        }

        String url() {
            return "http://127.0.0.1:" + port() + "/patroni";
        }

        @Override
        public void close() throws IOException {
            done.complete(null);
            socket.close();
        }
    }

    /** A lane that is the caller's own thread. */
    private static final class Direct implements Scheduler {
        @Override
        public long nanos() {
            return System.nanoTime();
        }

        @Override
        public Instant wall() {
            return Instant.now();
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public Cancellable after(Duration delay, Runnable task) {
            throw new UnsupportedOperationException("nothing here waits");
        }
    }
}
