package io.matriarch.conformance.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The faults of the proxy before a server that answers each byte with the same byte. */
class FaultProxyTest {
    private static final int PATIENCE_MILLIS = 60_000;
    private static final int SILENCE_MILLIS = 60;

    /** Of a connection, in whatever way. */
    private static final int END = -1;

    /** What arrived at the server. */
    private final BlockingQueue<Integer> arrived = new LinkedBlockingQueue<>();

    private final List<Socket> accepted = new CopyOnWriteArrayList<>();

    private ServerSocket server;
    private FaultProxy proxy;

    @BeforeEach
    void start() throws IOException {
        server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        FaultProxy.daemon("echo-accept", this::accept);
        proxy =
                FaultProxy.before(
                        new InetSocketAddress(server.getInetAddress(), server.getLocalPort()));
    }

    @AfterEach
    void stop() throws IOException {
        proxy.close();
        server.close();
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                Socket client = server.accept();
                accepted.add(client);
                FaultProxy.daemon("echo", () -> echo(client));
            } catch (IOException e) {
                // The port was closed by the end of the test.
                return;
            }
        }
    }

    private void echo(Socket client) {
        try (client) {
            for (int next = client.getInputStream().read();
                    next >= 0;
                    next = client.getInputStream().read()) {
                arrived.add(next);
                client.getOutputStream().write(next);
            }
            arrived.add(END);
        } catch (IOException e) {
            // A connection that the proxy reset ends here.
            arrived.add(END);
        }
    }

    private Socket connect() throws IOException {
        return connect(proxy);
    }

    private static Socket connect(FaultProxy through) throws IOException {
        Socket socket = new Socket(through.address().getAddress(), through.address().getPort());
        socket.setSoTimeout(PATIENCE_MILLIS);
        return socket;
    }

    private static int ask(Socket socket, int value) throws IOException {
        socket.getOutputStream().write(value);
        return socket.getInputStream().read();
    }

    private void awaitLoss() {
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS);
        while (!proxy.lostBytes()) {
            assertThat(System.nanoTime() - until).as("waiting for a lost reply").isNegative();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    private void assertSilent(Socket socket) throws IOException {
        socket.setSoTimeout(SILENCE_MILLIS);
        assertThatThrownBy(() -> socket.getInputStream().read())
                .isInstanceOf(SocketTimeoutException.class);
        socket.setSoTimeout(PATIENCE_MILLIS);
    }

    @Test
    void forwardsBothWaysAndTheEnd() throws IOException {
        try (Socket socket = connect()) {
            assertThat(ask(socket, 1)).isEqualTo(1);
            assertThat(ask(socket, 2)).isEqualTo(2);
            socket.shutdownOutput();
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void aHeldRequestArrivesAfterNewerOnesEvenIfItsSenderHasGone() throws Exception {
        try (Socket old = connect()) {
            ask(old, 8);
            proxy.holdRequests(1);
            assertThat(ask(old, 9)).isEqualTo(9);
            arrived.clear();
            old.getOutputStream().write(1);
            while (!proxy.holdsRequests()) {
                assertSilent(old);
            }
        }
        proxy.allowOvertaking();
        try (Socket newer = connect()) {
            assertThat(ask(newer, 2)).isEqualTo(2);
            proxy.heal();

            assertThat(List.of(arrived.take(), arrived.take(), arrived.take()))
                    .containsExactly(2, 1, END);
        }
    }

    @Test
    void whatMeetsABlackHoleArrivesLate() throws Exception {
        try (Socket old = connect()) {
            ask(old, 1);
            arrived.clear();
            proxy.blackHole();
            old.getOutputStream().write(2);
            assertSilent(old);
            try (Socket young = connect()) {
                young.getOutputStream().write(3);
                assertSilent(young);
                assertThat(arrived).isEmpty();
                proxy.heal();
                assertThat(old.getInputStream().read()).isEqualTo(2);
                assertThat(young.getInputStream().read()).isEqualTo(3);
            }
        }
    }

    /** Whoever dies behind a black hole is not heard to die. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEndArrivesNoSoonerThanBytesDo(boolean abrupt) throws Exception {
        Socket client = connect();
        ask(client, 1);
        arrived.clear();
        proxy.blackHole();
        client.setSoLinger(abrupt, 0);
        client.close();
        assertThat(arrived.poll(SILENCE_MILLIS, TimeUnit.MILLISECONDS)).as("the end").isNull();
        proxy.heal();
        assertThat(arrived.poll(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(END);
    }

    @Test
    void anEndIsDroppedWithTheRequests() throws Exception {
        Socket client = connect();
        ask(client, 1);
        arrived.clear();
        proxy.dropRequests();
        client.close();
        assertThat(arrived.poll(SILENCE_MILLIS, TimeUnit.MILLISECONDS)).as("the end").isNull();
        proxy.heal();
        assertThat(arrived.poll(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(END);
    }

    @ParameterizedTest
    @EnumSource
    void theEndOfTheServerIsNotHeard(Deafness deafness) throws Exception {
        try (Socket client = connect()) {
            ask(client, 1);
            deafness.begin.accept(proxy);
            accepted.forEach(FaultProxyTest::close);
            assertSilent(client);
            proxy.heal();
            assertThat(isOver(client)).isTrue();
        }
    }

    /** What keeps the end of a server from its clients. */
    private enum Deafness {
        BLACK_HOLE(FaultProxy::blackHole),
        DROPPED_REPLIES(FaultProxy::dropReplies),
        HALF_OPEN(FaultProxy::halfOpen);

        private final Consumer<FaultProxy> begin;

        Deafness(Consumer<FaultProxy> begin) {
            this.begin = begin;
        }
    }

    private static boolean isOver(Socket client) throws IOException {
        try {
            return client.getInputStream().read() < 0;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void droppedRepliesNeverArriveAndTheirConnectionIsReset() throws Exception {
        try (Socket socket = connect()) {
            ask(socket, 1);
            arrived.clear();
            proxy.dropReplies();
            socket.getOutputStream().write(2);
            assertThat(arrived.poll(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(2);
            // The server answers after that; what comes when all is well again is no dropped reply.
            awaitLoss();
            assertSilent(socket);
            proxy.heal();
            assertThatThrownBy(() -> socket.getInputStream().read())
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(SocketTimeoutException.class);
        }
        try (Socket fresh = connect()) {
            assertThat(ask(fresh, 3)).isEqualTo(3);
        }
    }

    @Test
    void aCutResetsOldAndNewConnections() throws Exception {
        try (Socket old = connect()) {
            ask(old, 1);
            proxy.cut();
            assertThatThrownBy(() -> old.getInputStream().read()).isInstanceOf(IOException.class);
        }
        assertUnusable(proxy);
        proxy.heal();
        try (Socket fresh = connect()) {
            assertThat(ask(fresh, 3)).isEqualTo(3);
        }
    }

    @Test
    void delayedRepliesTakeTheirTime() throws Exception {
        try (Socket socket = connect()) {
            ask(socket, 1);
            Duration delay = Duration.ofMillis(80);
            proxy.delayReplies(delay);
            long before = System.nanoTime();
            assertThat(ask(socket, 2)).isEqualTo(2);
            assertThat(System.nanoTime() - before).isGreaterThanOrEqualTo(delay.toNanos());
        }
    }

    /** The delay is the way's length, not its width. */
    @Test
    @Tag("long")
    void repliesAreDelayedAllAtOnce() throws Exception {
        Duration delay = Duration.ofMillis(300);
        Duration bound = delay.multipliedBy(2).minusMillis(20);
        Duration least = fiveReplies(delay);
        // A busy machine is late now and then; replies that wait for each other are it each time.
        for (int i = 0; i < 5 && least.compareTo(bound) > 0; i++) {
            Duration next = fiveReplies(delay);
            least = next.compareTo(least) < 0 ? next : least;
        }
        assertThat(least).isBetween(delay, bound);
    }

    private Duration fiveReplies(Duration delay) throws Exception {
        try (Socket socket = connect()) {
            proxy.heal();
            ask(socket, 1);
            arrived.clear();
            proxy.delayReplies(delay);
            long before = System.nanoTime();
            for (int value = 2; value <= 6; value++) {
                socket.getOutputStream().write(value);
                assertThat(arrived.poll(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)).isNotNull();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
            }
            for (int value = 2; value <= 6; value++) {
                assertThat(socket.getInputStream().read()).isEqualTo(value);
            }
            return Duration.ofNanos(System.nanoTime() - before);
        }
    }

    @Test
    void tricklingRepliesComeByteByByte() throws Exception {
        try (Socket socket = connect()) {
            ask(socket, 1);
            proxy.trickleReplies();
            long before = System.nanoTime();
            socket.getOutputStream().write(new byte[] {2, 3, 4});
            for (int value = 2; value <= 4; value++) {
                assertThat(socket.getInputStream().read()).isEqualTo(value);
            }
            long least = TimeUnit.MILLISECONDS.toNanos(3 * Weather.TRICKLE_MILLIS);
            assertThat(System.nanoTime() - before).isGreaterThanOrEqualTo(least);
        }
    }

    @Test
    void latencyDelaysTheConnectionAndEachReplyAlsoAfterAFault() throws Exception {
        Duration roundTrip = Duration.ofMillis(100);
        InetSocketAddress target = (InetSocketAddress) server.getLocalSocketAddress();
        InetSocketAddress anyPort = new InetSocketAddress(server.getInetAddress(), 0);
        long start = System.nanoTime();
        try (FaultProxy distant = FaultProxy.listen(anyPort, target, roundTrip);
                Socket socket = connect(distant)) {
            assertThat(ask(socket, 1)).isEqualTo(1);
            distant.blackHole();
            distant.heal();
            assertThat(ask(socket, 2)).isEqualTo(2);
        }
        assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(3 * roundTrip.toNanos());
    }

    @Test
    void aServerThatIsNotThereIsSeenByTheClient() throws Exception {
        ServerSocket nobody = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        int port = nobody.getLocalPort();
        nobody.close();
        InetSocketAddress gone = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        try (FaultProxy lonely = FaultProxy.before(gone)) {
            assertUnusable(lonely);
        }
    }

    private static void assertUnusable(FaultProxy through) {
        assertThatThrownBy(
                        () -> {
                            try (Socket socket = connect(through)) {
                                if (ask(socket, 1) < 0) {
                                    throw new IOException("closed");
                                }
                            }
                        })
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(SocketTimeoutException.class);
    }
}
