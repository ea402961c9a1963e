package io.matriarch.daemon.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.matriarch.engine.client.RestClient;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.CtlConfig;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.MemberControl.Reply;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.WalOffer;
import io.matriarch.engine.port.WalSource;
import io.matriarch.engine.rest.WalTransfer;
import io.matriarch.engine.tls.TlsContexts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The WAL transfer of a crash handover between two REST servers. */
class HandoverEndpointsTest {
    private static final String SEGMENT = "000000010000000000000000";
    private static final WalPosition END = new WalPosition(Branch.FIRST, new Lsn(2 << 20));
    private static final WalOffer OFFER = new WalOffer("pg1", END);
    private static final Duration BUDGET = Duration.ofSeconds(60);
    private static final PostgresConfig CONFIG = Transfers.CONFIG;
    private static final RestClient CLIENT = Transfers.CLIENT;

    private final List<Api> servers = new ArrayList<>();

    private record Daemon(Api api, WalTransfer transfer, Member member) {}

    @AfterEach
    void close() {
        servers.forEach(Api::close);
    }

    @Test
    void theSuccessorReadsWalOnlyWhileTheOfferIsOpen() throws Exception {
        Daemon leader = daemon("pg1", CONFIG);
        Daemon successor = daemon("pg2", CONFIG);
        CompletableFuture<Optional<String>> outcome = offer(leader.transfer(), successor);
        WalSource source = source(successor, leader.member());

        assertThat(source.read(SEGMENT, 8, WalSource.MAX_BYTES))
                .isEqualTo(Transfers.bytes(8, WalSource.MAX_BYTES));
        assertThatIOException()
                .isThrownBy(() -> source.read(SEGMENT, END.end().bytes(), 1))
                .withMessage("pg1 responded with HTTP status 400: beyond the end");
        assertThat(outcome).isNotDone();

        successor.api().member.fetch.complete(new Reply(200, "the fetch succeeded"));
        assertThat(outcome.join()).isEmpty();
        assertThatIOException()
                .isThrownBy(() -> source.read(SEGMENT, 0, 8))
                .withMessageContaining("409: no such WAL offer is open");
    }

    @Test
    void theOfferEndsWithItsBudgetOrWithAFailure() throws Exception {
        Daemon leader = daemon("pg1", CONFIG);
        Daemon successor = daemon("pg2", CONFIG);
        CompletableFuture<Optional<String>> outcome =
                leader.transfer().offer(successor.member(), OFFER, Duration.ofSeconds(3));
        WalSource source = source(successor, leader.member());
        assertThat(outcome.join()).isPresent();
        assertThatIOException()
                .isThrownBy(() -> source.read(SEGMENT, 0, 8))
                .withMessageContaining("409");

        Daemon failing = daemon("pg3", CONFIG);
        failing.api().member.fetch.complete(new Reply(503, "the fetch failed: disk full"));
        assertThat(offer(leader.transfer(), failing).join())
                .contains("the fetch failed: disk full");
    }

    @Test
    void bothRoutesNeedAuthentication() throws Exception {
        Api protectedApi = daemon("pg1", CONFIG).api();
        Api open = new Api();
        servers.add(open);
        for (String path : List.of("/handover", "/handover-wal")) {
            assertThat(protectedApi.call("POST", path, "{\"a\":1}")).startsWith("401");
            assertThat(
                            Transfers.client("wrong")
                                    .post(
                                            protectedApi.uri("/").toString(),
                                            path,
                                            "{\"a\":1}",
                                            BUDGET)
                                    .status())
                    .isEqualTo(401);
            assertThat(open.call("POST", path, "{\"a\":1}"))
                    .startsWith("403")
                    .contains("set restapi.authentication");
        }
        assertThat(
                        CLIENT.post(
                                        protectedApi.uri("/").toString(),
                                        "/handover",
                                        "{\"a\":1}",
                                        BUDGET)
                                .status())
                .isEqualTo(400);
    }

    @Test
    void anOfferNeedsProofOfMembership() throws Exception {
        Daemon successor = daemon("pg2", CONFIG);
        PostgresConfig otherPassword = Transfers.config("password: other", "");
        Daemon misnamed =
                new Daemon(successor.api(), successor.transfer(), member("pg3", successor.api()));

        assertThat(
                        List.of(
                                offer(
                                        Transfers.of("demo", "pg1", otherPassword, CLIENT),
                                        successor),
                                offer(Transfers.of("other", "pg1", CONFIG, CLIENT), successor),
                                offer(Transfers.of("demo", "pg1", CONFIG, CLIENT), misnamed)))
                .allSatisfy(
                        it ->
                                assertThat(it.join().orElseThrow())
                                        .contains("403: the proof of membership is wrong"));
        assertThat(successor.api().member.asked).isEmpty();
    }

    @Test
    void aReadNeedsProofOfMembership() throws Exception {
        Daemon leader = daemon("pg1", CONFIG);
        try (Stub standby = new Stub()) {
            leader.transfer().offer(Transfers.member("pg2", standby.url()), OFFER, BUDGET);
            String nonce = standby.request().get("nonce").toString();
            for (Object proof : List.of("", standby.request().get("proof"))) {
                String body =
                        "{\"nonce\":\"%s\",\"segment\":\"%s\",\"offset\":0,\"length\":8,\"proof\":\"%s\"}"
                                .formatted(nonce, SEGMENT, proof);
                assertThat(
                                CLIENT.post(
                                                leader.api().uri("/").toString(),
                                                "/handover-wal",
                                                body,
                                                BUDGET)
                                        .status())
                        .isEqualTo(403);
            }
        }
    }

    @Test
    void walWithoutProofIsRejected() throws Exception {
        Daemon successor = daemon("pg2", CONFIG);
        offer(Transfers.of("demo", "pg1", CONFIG, CLIENT), successor);
        try (Stub stranger = new Stub()) {
            stranger.respond();
            WalSource source = source(successor, Transfers.member("pg1", stranger.url()));
            assertThatIOException()
                    .isThrownBy(() -> source.read(SEGMENT, 0, 8))
                    .withMessageContaining("has a wrong proof of membership");
        }
    }

    @Test
    void refusesWithoutASecretAndWithLessEncryptionThanReplication() throws Exception {
        WalTransfer leader = Transfers.of("demo", "pg1", CONFIG, CLIENT);
        Daemon withoutPassword = daemon("pg2", Transfers.config("sslmode: prefer", ""));
        assertThat(offer(leader, withoutPassword).join().orElseThrow())
                .contains("pg2 has no secret");
        assertThat(offer(withoutPassword.transfer(), daemon("pg3", CONFIG)).join().orElseThrow())
                .startsWith("pg2 has no secret");

        for (PostgresConfig encrypted :
                List.of(
                        Transfers.config(Transfers.PASSWORD, "ssl: 'on'"),
                        Transfers.config(Transfers.PASSWORD + ", sslmode: require", ""))) {
            Daemon plain = daemon("pg2", encrypted);
            assertThat(offer(leader, plain).join().orElseThrow()).contains("set restapi.certfile");
            // Without an HTTP status, because the proof is not sent.
            assertThat(offer(plain.transfer(), daemon("pg3", CONFIG)).join().orElseThrow())
                    .startsWith("replication is encrypted");
            assertThat(
                            CLIENT.post(
                                            plain.api().uri("/").toString(),
                                            "/handover-wal",
                                            "{\"a\":1}",
                                            BUDGET)
                                    .text())
                    .contains("set restapi.certfile");
        }
    }

    @Test
    void clientCertificatesAreEnoughAuthentication(@TempDir Path directory) throws Exception {
        Certificates certificates = Certificates.in(directory);
        Api.Settings settings = certificates.settings();
        settings.verifyClient = "optional";
        Function<String, Optional<String>> file =
                name -> Optional.of(certificates.file(name).toString());
        Optional<String> none = Optional.empty();
        CtlConfig ctl =
                new CtlConfig(
                        false,
                        file.apply("ca.pem"),
                        file.apply("client.pem"),
                        file.apply("client.key"),
                        none,
                        none,
                        none);
        PostgresConfig encrypted = Transfers.config(Transfers.PASSWORD, "ssl: 'on'");
        List<Daemon> daemons = new ArrayList<>();
        for (String name : List.of("pg1", "pg2")) {
            WalTransfer transfer = Transfers.of("demo", name, encrypted, RestClient.ofMember(ctl));
            Api api = new Api(settings.config(), Limits.DEFAULT, transfer);
            servers.add(api);
            daemons.add(
                    new Daemon(
                            api,
                            transfer,
                            Transfers.member(name, "https://127.0.0.1:" + api.port())));
        }

        offer(daemons.get(0).transfer(), daemons.get(1));
        WalSource source = source(daemons.get(1), daemons.get(0).member());
        assertThat(source.read(SEGMENT, 0, WalSource.MAX_BYTES))
                .isEqualTo(Transfers.bytes(0, WalSource.MAX_BYTES));
        try (SSLSocket socket =
                (SSLSocket)
                        TlsContexts.client(ctl, true)
                                .getSocketFactory()
                                .createSocket("127.0.0.1", daemons.get(0).api().port())) {
            assertThat(socket.getSession().getCipherSuite())
                    .as("the fastest cipher")
                    .contains("CHACHA20");
        }
    }

    private Daemon daemon(String name, PostgresConfig config) throws IOException {
        Api.Settings settings = new Api.Settings();
        settings.username = Optional.of("admin");
        settings.password = Optional.of("secret");
        WalTransfer transfer = Transfers.of("demo", name, config, CLIENT);
        Api api = new Api(settings.config(), Limits.DEFAULT, transfer);
        servers.add(api);
        return new Daemon(api, transfer, member(name, api));
    }

    private static Member member(String name, Api api) {
        return Transfers.member(name, api.uri("/patroni").toString());
    }

    private static CompletableFuture<Optional<String>> offer(WalTransfer from, Daemon to) {
        return from.offer(to.member(), OFFER, BUDGET);
    }

    private static WalSource source(Daemon successor, Member leader) {
        PostgresAction.FetchOfferedWal action = new PostgresAction.FetchOfferedWal(leader, END);
        return await().atMost(BUDGET)
                .until(() -> successor.transfer().source(action), Optional::isPresent)
                .orElseThrow();
    }

    /** A server that is no member. It responds with zeros. */
    private static final class Stub implements AutoCloseable {
        private final com.sun.net.httpserver.HttpServer server =
                com.sun.net.httpserver.HttpServer.create(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        private final CompletableFuture<Map<String, Object>> request = new CompletableFuture<>();
        private final CompletableFuture<Void> mayRespond = new CompletableFuture<>();

        Stub() throws IOException {
            server.createContext(
                    "/",
                    exchange -> {
                        request.complete(
                                Json.object(
                                        new String(
                                                exchange.getRequestBody().readAllBytes(),
                                                StandardCharsets.UTF_8)));
                        mayRespond.join();
                        exchange.sendResponseHeaders(200, 36);
                        exchange.getResponseBody().write(new byte[36]);
                        exchange.close();
                    });
            server.start();
        }

        String url() {
            return "http://127.0.0.1:" + server.getAddress().getPort();
        }

        Map<String, Object> request() {
            return request.orTimeout(BUDGET.toSeconds(), TimeUnit.SECONDS).join();
        }

        void respond() {
            mayRespond.complete(null);
        }

        @Override
        public void close() {
            respond();
            server.stop(0);
        }
    }
}
