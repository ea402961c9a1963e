package io.matriarch.conformance.proxy;

import io.matriarch.conformance.proxy.Weather.Fault;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Forwards TCP connections to one server, and injects network faults on demand.
 *
 * <p>The faults behave as a network does below TCP. Bytes that meet a black hole arrive when it
 * ends, late and in order, as retransmitted segments would: a request that its sender has given up
 * may still reach the server. Dropped replies never arrive: connections that lost some are reset
 * when the fault ends. The end of a connection travels as bytes do. All threads are daemon threads
 * and end with {@link #close}. Safe for use by any thread.
 */
public final class FaultProxy implements AutoCloseable {
    // Not SLF4J, because the demo uses the proxy and does not configure logging.
    private static final System.Logger LOG = System.getLogger(FaultProxy.class.getName());

    private static final int BACKLOG = 200;

    private final InetSocketAddress server;
    private final Duration roundTrip;
    private final ServerSocket listener;
    private final Weather weather = new Weather();
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final AtomicInteger accepted = new AtomicInteger();

    private FaultProxy(InetSocketAddress server, Duration roundTrip, ServerSocket listener) {
        this.server = server;
        this.roundTrip = roundTrip;
        this.listener = listener;
    }

    /**
     * Starts a proxy before a server, which need not be there yet.
     *
     * @throws UncheckedIOException if no port can be had
     */
    public static FaultProxy before(InetSocketAddress server) {
        try {
            // Without its name, behind which clients may find another address as well.
            InetAddress loopback =
                    InetAddress.getByAddress(InetAddress.getLoopbackAddress().getAddress());
            return listen(new InetSocketAddress(loopback, 0), server, Duration.ZERO);
        } catch (IOException e) {
            throw new UncheckedIOException("no free port on loopback", e);
        }
    }

    /**
     * Starts a proxy on this address, for a server that may be far away.
     *
     * @param roundTrip the latency that is added to each new connection and to each reply
     * @throws IOException if the address cannot be bound
     */
    public static FaultProxy listen(
            InetSocketAddress address, InetSocketAddress server, Duration roundTrip)
            throws IOException {
        ServerSocket listener = new ServerSocket(address.getPort(), BACKLOG, address.getAddress());
        FaultProxy proxy = new FaultProxy(server, roundTrip, listener);
        daemon("proxy-accept", proxy::accept);
        return proxy;
    }

    /** Where clients connect instead of to the server. */
    public InetSocketAddress address() {
        return new InetSocketAddress(listener.getInetAddress(), listener.getLocalPort());
    }

    /** Accepts connections and bytes and passes none on until {@link #heal}, in no direction. */
    public void blackHole() {
        weather.set(Fault.BLACK_HOLE, Duration.ZERO);
    }

    /**
     * Holds requests back until {@link #heal} or another fault. Replies still arrive.
     *
     * @param after how many requests each existing connection forwards first
     */
    public void holdRequests(int after) {
        connections.forEach(connection -> connection.passBeforeHolding(after));
        weather.set(Fault.REQUESTS_HELD, Duration.ZERO);
    }

    /** Keeps holding the requests that wait now, but forwards those on other connections. */
    public void allowOvertaking() {
        weather.set(Fault.OVERTAKING, Duration.ZERO);
    }

    /** Whether {@link #holdRequests} has caught a request that is still waiting. */
    public boolean holdsRequests() {
        return connections.stream().anyMatch(Connection::isHeld);
    }

    /** Whether {@link #forwardOneRequest} would forward a request. */
    public boolean hasWaitingRequest() {
        return weather.hasWaitingRequest();
    }

    /** Forwards the held request that has waited longest, and keeps holding all others. */
    public void forwardOneRequest() {
        weather.releaseOne();
    }

    /** Throws requests away; what the server says of itself arrives. */
    public void dropRequests() {
        weather.set(Fault.REQUESTS_DROPPED, Duration.ZERO);
    }

    /**
     * Lets the connections that there are fall silent for ever, as a middlebox does that forgot
     * them. New ones work.
     */
    public void halfOpen() {
        weather.set(Fault.NONE, Duration.ZERO);
        connections.forEach(Connection::silence);
    }

    /** Passes requests on and throws the replies away. */
    public void dropReplies() {
        weather.set(Fault.REPLIES_DROPPED, Duration.ZERO);
    }

    /** Passes each piece of a reply on this much later. */
    public void delayReplies(Duration delay) {
        weather.set(Fault.NONE, delay);
    }

    /** Passes replies on one byte at a time, {@value Weather#TRICKLE_MILLIS} ms apart. */
    public void trickleReplies() {
        weather.set(Fault.TRICKLING, Duration.ZERO);
    }

    /** Resets all connections, and each new one at once. */
    public void cut() {
        weather.set(Fault.CUT, Duration.ZERO);
        reset();
    }

    /** Resets the connections that there are; new ones work. */
    public void reset() {
        connections.forEach(Connection::reset);
    }

    /** Forwards again. Connections that lost bytes or fell silent are reset. */
    public void heal() {
        weather.set(Fault.NONE, Duration.ZERO);
        connections.stream().filter(Connection::broken).forEach(Connection::reset);
    }

    /** Whether a connection that there is lost anything, or fell silent. */
    boolean lostBytes() {
        return connections.stream().anyMatch(Connection::broken);
    }

    /** How many connections there are now. */
    public int connections() {
        return connections.size();
    }

    /** How many connections clients have opened since the start. */
    public int accepted() {
        return accepted.get();
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            LOG.log(Level.WARNING, "could not close the port of the proxy: {0}", e.getMessage());
        }
        weather.end();
        reset();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                accepted.incrementAndGet();
                Connection connection =
                        new Connection(client, server, roundTrip, weather, connections);
                connections.add(connection);
                if (weather.fault() == Fault.CUT || listener.isClosed()) {
                    connection.reset();
                } else {
                    daemon("proxy-requests", connection::carryRequests);
                }
            } catch (IOException e) {
                // Closing the port ends accept() this way; anything else is worth a line.
                if (!listener.isClosed()) {
                    LOG.log(Level.WARNING, "could not accept a connection: {0}", e.getMessage());
                }
            }
        }
    }

    static void daemon(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
    }
}
