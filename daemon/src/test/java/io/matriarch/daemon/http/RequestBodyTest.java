package io.matriarch.daemon.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** When the server reads a body, and which bodies it refuses. */
class RequestBodyTest {
    private static final String UNSENT = " HTTP/1.1\r\nHost: x\r\nContent-Length: 1000\r\n\r\n";

    @Test
    void routeAndPasswordAreCheckedBeforeTheBodyIsRead() throws IOException {
        Api.Settings settings = new Api.Settings();
        settings.username = Optional.of("admin");
        settings.password = Optional.of("secret");
        try (Api api = new Api(settings.config())) {
            assertThat(RawHttp.send(api.port(), "POST /unknown" + UNSENT)).contains(" 501 ");
            assertThat(RawHttp.send(api.port(), "PATCH /config" + UNSENT)).contains(" 401 ");
            assertThat(RawHttp.send(api.port(), "POST /failsafe" + UNSENT)).contains(" 401 ");
            assertThat(RawHttp.send(api.port(), "GET /primary" + UNSENT)).contains(" 200 ");
        }
    }

    @Test
    void theAllowlistIsCheckedBeforeTheBodyIsRead() throws IOException {
        Api.Settings settings = new Api.Settings();
        settings.allowlist = List.of("::1");
        settings.includeMembers = true;
        try (Api api = new Api(settings.config())) {
            assertThat(RawHttp.send(api.port(), "PATCH /config" + UNSENT)).contains(" 403 ");
            api.threeMembers();
            assertThat(api.call("PATCH", "/config", "{\"ttl\": 40}")).startsWith("200 ");
        }
    }

    /** Together the bodies are larger than the budget, so each must be released. */
    @Test
    void largeBodiesAreReadWithALengthAndInChunks() throws Exception {
        String body = "{\"ttl\": 40" + " ".repeat(1_000_000) + "}";
        HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        try (Api api = new Api().threeMembers()) {
            HttpRequest chunked =
                    HttpRequest.newBuilder(api.uri("/config"))
                            .method(
                                    "PATCH",
                                    HttpRequest.BodyPublishers.ofInputStream(
                                            () ->
                                                    new ByteArrayInputStream(
                                                            body.getBytes(StandardCharsets.UTF_8))))
                            .build();
            for (int i = 0; i < 5; i++) {
                assertThat(api.call("PATCH", "/config", body)).startsWith("200 {\"ttl\": 40");
                assertThat(client.send(chunked, HttpResponse.BodyHandlers.ofString()).body())
                        .startsWith("{\"ttl\": 40");
            }
        }
    }

    @Test
    void aChunkedBodyOverTheLimitIsRefused() throws IOException {
        String request =
                "PATCH /config HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n100001\r\n"
                        + " ".repeat(0x100001);
        try (Api api = new Api().threeMembers()) {
            assertThat(RawHttp.send(api.port(), request)).startsWith("HTTP/1.1 413 ");
        }
    }

    @Test
    void aDocumentOverALimitIsRefusedWithTheReason() throws IOException {
        try (Api api = new Api().threeMembers()) {
            assertThat(api.call("PATCH", "/config", "{\"a\":" + "[".repeat(900)))
                    .isEqualTo(
                            "413 could not read the request body: the nesting exceeds the limit of 40 levels");
            assertThat(api.call("PUT", "/config", "{\"a\":[" + "{},".repeat(300_000) + "1]}"))
                    .startsWith("413 ")
                    .endsWith("the number of values exceeds the limit of 20000");
        }
    }

    @Test
    void patchesCannotGrowTheConfigurationBeyondTheLimit() throws IOException {
        String list = "[" + "1,".repeat(15_000) + "1]";
        try (Api api = new Api().threeMembers()) {
            assertThat(api.call("PATCH", "/config", "{\"a\":" + list + "}")).startsWith("200 ");
            assertThat(api.call("PATCH", "/config?force=true", "{\"b\":" + list + "}"))
                    .startsWith("422 ")
                    .contains("cannot store the dynamic configuration");
        }
    }
}
