package io.matriarch.dcs.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.matriarch.conformance.Opening;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Value;
import io.matriarch.spi.Version;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The reply to a write is lost, and it is not known whether it takes effect: nothing that happens
 * later in the same call may be told as if it had not been sent. A server that answers writes by a
 * script, because a real one cannot be made to lose one reply and to reject the next request.
 */
class LostReplyTest {
    private static final int LOST = 0;
    private static final int FOREIGN = -404;
    private static final int UNACCEPTABLE = 422;
    private static final int NO_NAMESPACE = 404;
    private static final int CREDENTIALS = 401;
    private static final int CONFLICT = 409;
    private static final Duration TTL = Duration.ofSeconds(60);

    private static final String NOT_FOUND =
            "{\"kind\": \"Status\", \"reason\": \"NotFound\", \"message\": \"not found\"}";

    @TempDir Path folder;

    /** The codes of writes, one after the other; below zero if something in between answers. */
    private final Deque<Integer> script = new ArrayDeque<>();

    private volatile Optional<String> stored = Optional.empty();

    /** What stands from the next write on whose reply is lost. */
    private Optional<String> storedLater = Optional.empty();

    private volatile boolean readsAreForeign;
    private volatile int largestRequest;
    private HttpServer server;
    private Wire wire;
    private Calls calls;
    private Entries entries;
    private LeaderObject leader;
    private MemberPod pod;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
        wire = Opened.wire(folder, server.getAddress().getPort());
        calls = new Calls(wire, new Servers(() -> Server.configured(wire.configured())), Set.of());
        KubernetesSettings settings = Opened.settings();
        Names names = new Names(Opening.SCOPE, settings);
        Store store = new Store(calls, settings.objects());
        Known known = new Known();
        entries = new Entries(names, store, known);
        leader =
                new LeaderObject(
                        "a",
                        names,
                        store,
                        known,
                        new Observation(Opening.TICKER, TTL, new LeaseEnd(hint -> {})),
                        new Subsets(settings, "a"),
                        deadline -> Optional.empty(),
                        calls,
                        Opening.TICKER,
                        TTL);
        pod = new MemberPod("a", names, settings.roles(), calls, () -> false);
    }

    @AfterEach
    void stop() {
        calls.close();
        wire.close();
        server.stop(0);
    }

    private synchronized void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            largestRequest =
                    Math.max(largestRequest, exchange.getRequestBody().readAllBytes().length);
            boolean reads = exchange.getRequestMethod().equals("GET");
            int code = reads ? stored.map(any -> 200).orElse(404) : script.remove();
            if (code == FOREIGN || reads && readsAreForeign) {
                exchange.sendResponseHeaders(404, -1);
                return;
            }
            if (code == LOST) {
                stored = storedLater.or(() -> stored);
                // Closing without an answer.
                return;
            }
            String text = code == 404 ? NOT_FOUND : stored.orElse("{}");
            byte[] body = text.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(code, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private void mustBeUnknown(Runnable call, Integer... codes) {
        writesEnd(codes);
        assertThatThrownBy(call::run).isInstanceOf(DcsException.OutcomeUnknown.class);
        assertThat(script).isEmpty();
    }

    private synchronized void writesEnd(Integer... codes) {
        script.addAll(Arrays.asList(codes));
    }

    private Outcome<Version> write() {
        return entries.write(
                EntryKind.SYNC, Optional.of(Value.of("{}")), Guard.absent(), Opening.within(60));
    }

    @Test
    void aWriteThatIsRejectedAfterALostReplyMayStillArrive() {
        mustBeUnknown(this::write, LOST, UNACCEPTABLE);
        mustBeUnknown(this::write, LOST, NO_NAMESPACE);
        // The client library asks once more by itself, with a token that it renewed.
        mustBeUnknown(this::write, LOST, CREDENTIALS, CREDENTIALS, CREDENTIALS, CREDENTIALS);
    }

    @Test
    void aWriteThatIsRejectedAtOnceDidNothing() {
        writesEnd(UNACCEPTABLE);
        assertThatThrownBy(this::write).isInstanceOf(DcsException.NotApplied.class);
        writesEnd(NO_NAMESPACE);
        assertThatThrownBy(this::write).isInstanceOf(DcsException.Misconfigured.class);
    }

    /** On a slow link, the upload alone would use up the deadline of the renewal. */
    @Test
    void aStatusAboveTheAnnotationLimitIsNotSent() {
        Value large = Value.of("\u00e9".repeat(Store.MAX_ANNOTATION_BYTES / 2));
        LeaderUpdate update = new LeaderUpdate(Optional.of(large), Optional.empty());
        stands("batman-leader", "{\"leader\": \"a\"}");
        writesEnd(200);
        assertThat(leader.renew(update, Opening.within(60)).isApplied()).isTrue();
        assertThat(largestRequest).isLessThan(1000);
    }

    @Test
    void aLeaseThatIsRejectedAfterALostReplyMayStillBeTaken() {
        mustBeUnknown(() -> leader.acquire(Opening.within(60)), LOST, UNACCEPTABLE);
        LeaderUpdate update = new LeaderUpdate(Optional.of(Value.of("{}")), Optional.empty());
        // What rides along is left out, and then the server does not accept the rest either.
        mustBeUnknown(
                () -> leader.renew(update, Opening.within(60)), LOST, UNACCEPTABLE, UNACCEPTABLE);
    }

    @Test
    void aReleaseThatIsRejectedAfterALostReplyMayStillArrive() {
        stands("batman-leader", "{\"leader\": \"a\"}");
        mustBeUnknown(
                () -> leader.release(Optional.of(Value.of("{}")), Opening.within(60)),
                LOST,
                UNACCEPTABLE,
                UNACCEPTABLE);
    }

    /** A proxy that knows no such path does not tell that there is no such object. */
    @Test
    void whatIsMissingInBetweenIsNotMissingInTheStore() {
        stands("batman-leader", "{\"leader\": \"a\"}");
        readsAreForeign = true;
        assertThatThrownBy(() -> leader.release(Optional.empty(), Opening.within(60)))
                .isInstanceOf(DcsException.NotApplied.class);
        assertThatThrownBy(
                        () ->
                                entries.write(
                                        EntryKind.SYNC,
                                        Optional.of(Value.of("{}")),
                                        Guard.version(new Version("4")),
                                        Opening.within(60)))
                .isInstanceOf(DcsException.NotApplied.class);
        readsAreForeign = false;
        // A write is made again, where that does no harm.
        writesEnd(FOREIGN, 200);
        assertThat(leader.release(Optional.empty(), Opening.within(60)).isApplied()).isTrue();
        assertThat(script).isEmpty();
        stored = Optional.empty();
        mustBeUnknown(this::write, FOREIGN);
        mustBeUnknown(
                () -> pod.touch(Opened.me("a", "{}", "replica", "running"), Opening.within(60)),
                FOREIGN);
    }

    private synchronized void stands(String object, String annotations) {
        stored = Optional.of(object(object, annotations, 4));
    }

    private static String object(String name, String annotations, int version) {
        return """
               {"metadata": {"name": "%s", "resourceVersion": "%d", "annotations": %s}}\
               """
                .formatted(name, version, annotations);
    }

    /** The lost reply may have been that it was released. */
    @Test
    void aReleaseIsUnknownIfAnotherLeadsAfterALostReply() {
        stands("batman-leader", "{\"leader\": \"a\"}");
        storedLater = Optional.of(object("batman-leader", "{\"leader\": \"b\"}", 6));
        mustBeUnknown(() -> leader.release(Optional.empty(), Opening.within(60)), LOST, CONFLICT);
        assertThat(leader.release(Optional.empty(), Opening.within(60)).isApplied()).isFalse();
    }

    @Test
    void aMemberRecordThatIsRejectedAfterALostReplyMayStillArrive() {
        mustBeUnknown(
                () -> pod.touch(Opened.me("a", "{}", "replica", "running"), Opening.within(60)),
                LOST,
                UNACCEPTABLE);
    }
}
