package io.matriarch.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.Opening;
import io.matriarch.conformance.tls.LoopbackCertificates;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client whose certificate the agent refuses is told so, also when its request broke before the
 * alert could be read. An agent that ends every other connection after the handshake and refuses
 * those between, because a real one cannot be made to be faster than the request.
 */
class RefusalTest {
    private static final Logger LOG = LoggerFactory.getLogger(RefusalTest.class);
    private static final Optional<String> NO_TOKEN = Optional.empty();

    private static LoopbackCertificates made;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private ServerSocket server;
    private SSLContext tls;
    private Agent agent;

    @BeforeAll
    static void createCertificates(@TempDir Path folder) {
        made = new LoopbackCertificates(folder);
    }

    @BeforeEach
    void listen() throws IOException {
        tls = new Tls(files(Optional.of(made.server()), Optional.of(made.serverKey()))).context();
        server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        agent = agent(new Tls(files(Optional.empty(), Optional.empty())));
    }

    private ConsulSettings.TlsFiles files(Optional<Path> certificate, Optional<Path> key) {
        return new ConsulSettings.TlsFiles(true, Optional.of(made.authority()), certificate, key);
    }

    private Agent agent(Tls tls) {
        return new Agent(
                "test",
                Address.of(true, new InetSocketAddress("127.0.0.1", server.getLocalPort())),
                () -> NO_TOKEN,
                new Connections(true, tls));
    }

    @AfterEach
    void end() throws IOException {
        agent.close();
        server.close();
        threads.shutdownNow();
    }

    private enum End {
        RESET,
        REFUSED
    }

    /** Ends one connection after the other like this, again and again. */
    private void serve(End... ends) {
        threads.execute(
                () -> {
                    for (int i = 0; !server.isClosed(); i++) {
                        serveOne(ends[i % ends.length]);
                    }
                });
    }

    private void serveOne(End end) {
        try (Socket plain = server.accept()) {
            SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket(plain, null, false);
            socket.setNeedClientAuth(end == End.REFUSED);
            socket.startHandshake();
            // Closing the plain one means a reset then, without a goodbye of TLS.
            plain.setSoLinger(true, 0);
        } catch (IOException e) {
            LOG.debug("{} and {}", end, e.toString());
        }
    }

    @Test
    void theAlertIsAskedForWhenTheRequestBroke() {
        serve(End.RESET, End.REFUSED);
        Unanswered.Kind kind = unanswered();
        // On a busy machine the alert may come too late.
        Deadline deadline = Opening.within(60);
        while (kind == Unanswered.Kind.LOST && !deadline.passed()) {
            kind = unanswered();
        }
        assertThat(kind).isEqualTo(Unanswered.Kind.LOST_TO_BAD_TLS);
    }

    private Unanswered.Kind unanswered() {
        try {
            throw new AssertionError(agent.send(Ask.get("/v1/status/leader"), Opening.within(60)));
        } catch (Unanswered e) {
            return e.kind();
        }
    }

    @Test
    void aConnectionThatBrokeWithoutARefusalIsALostOne() {
        serve(End.RESET);
        assertThat(unanswered()).isEqualTo(Unanswered.Kind.LOST);
    }

    /** The files may have been replaced since the request arrived. */
    @Test
    void aWriteThatBrokeIsInDoubtWhateverIsRefusedAfterIt() {
        serve(End.RESET, End.REFUSED);
        try (Calls calls = new Calls(agent, Optional.empty())) {
            calls.timing(Duration.ofMinutes(3));
            DcsException last = written(calls);
            Deadline deadline = Opening.within(60);
            while (!last.getMessage().contains("alert") && !deadline.passed()) {
                last = written(calls);
            }
            assertThat(last).hasMessageContaining("alert").hasMessageContaining("cert");
        }
    }

    private static DcsException written(Calls calls) {
        Ask write = Ask.put("/v1/kv/x", "1");
        try {
            throw new AssertionError(
                    calls.call("writing", Calls.Repeat.NEVER, write, Opening.within(60)));
        } catch (DcsException e) {
            assertThat(e).isInstanceOf(DcsException.OutcomeUnknown.class);
            return e;
        }
    }
}
