package io.matriarch.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.matriarch.conformance.Opening;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Section;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * How a call waits for etcd's return. Attempts are counted, and the times are such that no machine
 * is too slow or too fast for them.
 */
class ReturnTest {
    private final AtomicInteger attempts = new AtomicInteger();
    private ServerSocket server;
    private Connections connections;
    private Calls calls;

    @BeforeEach
    void open() throws IOException {
        server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        EtcdSettings settings =
                EtcdSettings.of(
                        new Section("etcd3", Map.of("host", "127.0.0.1:" + server.getLocalPort())));
        connections = new Connections(settings, new Tls(settings));
        calls = new Calls(new Endpoints(settings.endpoints()), connections);
    }

    @AfterEach
    void close() throws IOException {
        calls.close();
        connections.close();
        server.close();
    }

    private String call(int failures, String why, Deadline deadline) {
        return calls.call(
                "reading",
                Calls.Repeat.READ,
                deadline,
                client ->
                        attempts.incrementAndGet() > failures
                                ? CompletableFuture.completedFuture("back")
                                : CompletableFuture.failedFuture(
                                        Status.UNAVAILABLE
                                                .withDescription(why)
                                                .asRuntimeException()));
    }

    /** Takes 3 s; with pauses that grow it would take 45. */
    @Test
    @Tag("long")
    void withoutALeaderThePausesStayShort() {
        assertThat(call(60, "etcdserver: no leader", Opening.within(40))).isEqualTo("back");
    }

    @Test
    void anOverloadedServerIsAskedEverMoreRarely() {
        assertThatThrownBy(() -> call(6, "etcdserver: too many requests", Opening.within(1.5)))
                .isInstanceOf(DcsException.NotApplied.class);
    }

    @Test
    void soIsOneThatListensAndTakesNoConnection() {
        assertThatThrownBy(() -> call(6, "io exception", Opening.within(1.5)))
                .isInstanceOf(DcsException.NotApplied.class);
    }

    /** On a clock that stands only a knock can lead to the second attempt. */
    @Test
    void aKnockFindsTheServerThatIsBack() {
        assertThat(call(1, "io exception", Deadline.after(() -> 0, Duration.ofMinutes(1))))
                .isEqualTo("back");
    }

    @Test
    void aClosedPortSparesAttemptsButNotForEver() throws IOException, InterruptedException {
        server.close();
        AtomicLong now = new AtomicLong();
        Deadline far = Deadline.after(now::get, Duration.ofHours(1));
        Endpoint endpoint = new Endpoint(false, "127.0.0.1", server.getLocalPort());
        Absences absences = new Absences();
        assertThat(absences.lasting(endpoint, far)).isEmpty();
        boolean spared = false;
        // A knock that is late tells nothing.
        for (int i = 0; i < 100 && !spared; i++) {
            absences.note(endpoint, new IOException("refused"), now::get);
            spared = absences.lasting(endpoint, far).isPresent();
        }
        assertThat(spared).isTrue();
        now.set(Absences.BELIEVED.toNanos());
        assertThat(absences.lasting(endpoint, far)).isEmpty();
    }
}
