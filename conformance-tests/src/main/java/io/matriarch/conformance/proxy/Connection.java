package io.matriarch.conformance.proxy;

import io.matriarch.conformance.proxy.Weather.Fault;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One connection through the proxy: a thread for requests, one that reads replies, and one that
 * passes them on, so that a delayed reply does not hold up the reading of the next.
 */
final class Connection {
    private static final System.Logger LOG = System.getLogger(Connection.class.getName());
    private static final int CHUNK = 16 * 1024;
    private static final int CONNECT_MILLIS = 5_000;

    /** Pieces of replies that can wait in the proxy. They allow 400 MB/s at a latency of 20 ms. */
    private static final int WAITING = 512;

    /** The server gets this long for a held request before it sees that the client has given up. */
    private static final int HEAD_START_MILLIS = 100;

    /** What a client sends within this time counts as one request. */
    private static final int REQUEST_MILLIS = 20;

    /** A piece of a reply, or its end if it is empty. */
    private record Piece(byte[] bytes, long readAt) {
        boolean isEnd() {
            return bytes.length == 0;
        }
    }

    private final Socket client;
    private final Socket server = new Socket();
    private final InetSocketAddress serverAddress;
    private final long roundTripNanos;
    private final Weather weather;
    private final Set<Connection> all;
    private final BlockingQueue<Piece> replies = new ArrayBlockingQueue<>(WAITING);
    private volatile boolean lostBytes;
    private volatile boolean silent;
    private volatile boolean held;
    private final AtomicInteger requestsToPass = new AtomicInteger();

    Connection(
            Socket client,
            InetSocketAddress serverAddress,
            Duration roundTrip,
            Weather weather,
            Set<Connection> all) {
        this.client = client;
        this.serverAddress = serverAddress;
        this.roundTripNanos = roundTrip.toNanos();
        this.weather = weather;
        this.all = all;
    }

    /** Whether what was sent over it has gaps, or nothing gets through it any more. */
    boolean broken() {
        return lostBytes || silent;
    }

    /** Lets this many requests pass before one is held. */
    void passBeforeHolding(int requests) {
        requestsToPass.set(requests);
    }

    boolean isHeld() {
        return held;
    }

    /** From now on it loses everything, in both directions, and never ends. */
    void silence() {
        silent = true;
    }

    /** Connects to the server as soon as the weather allows it, and carries both directions. */
    void carryRequests() {
        try {
            if (!weather.awaitPassage()) {
                return;
            }
            TimeUnit.NANOSECONDS.sleep(roundTripNanos);
            server.connect(serverAddress, CONNECT_MILLIS);
            server.setTcpNoDelay(true);
            client.setTcpNoDelay(true);
            FaultProxy.daemon("proxy-replies", this::readReplies);
            FaultProxy.daemon("proxy-delivery", this::deliverReplies);
            forwardRequests();
        } catch (IOException e) {
            // The other side has to see what happened here: a refused or broken connection.
            LOG.log(Level.DEBUG, "requests to {0}: {1}", serverAddress, e.getMessage());
            // Either side may have broken.
            breakOff(Fault.REQUESTS_DROPPED, Fault.REPLIES_DROPPED);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            reset();
        }
    }

    private void forwardRequests() throws IOException, InterruptedException {
        InputStream in = client.getInputStream();
        OutputStream out = server.getOutputStream();
        byte[] chunk = new byte[CHUNK];
        for (int length = in.read(chunk); length >= 0; length = in.read(chunk)) {
            int size =
                    weather.fault() == Fault.REQUESTS_HELD ? holdIfDue(in, chunk, length) : length;
            if (!weather.awaitPassage()) {
                return;
            }
            Fault fault = weather.fault();
            if (silent || fault == Fault.REQUESTS_DROPPED) {
                lose(fault);
            } else {
                out.write(chunk, 0, size);
            }
            if (held) {
                Thread.sleep(HEAD_START_MILLIS);
                held = false;
            }
        }
        if (passesEnd(Fault.REQUESTS_DROPPED)) {
            server.shutdownOutput();
        }
    }

    /** Reads the rest of a request into the chunk, and returns its size when it may travel on. */
    private int holdIfDue(InputStream in, byte[] chunk, int length)
            throws IOException, InterruptedException {
        Thread.sleep(REQUEST_MILLIS);
        int size = length + in.readNBytes(chunk, length, Math.min(in.available(), CHUNK - length));
        if (requestsToPass.getAndDecrement() <= 0) {
            held = true;
            weather.awaitRelease();
        }
        return size;
    }

    /**
     * Whether one side may hear that the other has ended: as late as any bytes, and not at all
     * where they are lost.
     */
    private boolean passesEnd(Fault... losing) throws InterruptedException {
        if (!weather.awaitPassage()) {
            return false;
        }
        Fault fault = weather.fault();
        boolean lost = silent || List.of(losing).contains(fault);
        if (lost) {
            lose(fault);
        }
        return !lost;
    }

    /** Resets both sides after one of them broke, if that can be heard. */
    private void breakOff(Fault... losing) {
        try {
            if (passesEnd(losing)) {
                reset();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            reset();
        }
    }

    private void readReplies() {
        try {
            InputStream in = server.getInputStream();
            byte[] chunk = new byte[CHUNK];
            for (int length = in.read(chunk); length >= 0; length = in.read(chunk)) {
                enqueue(Arrays.copyOf(chunk, length));
            }
            enqueue(new byte[0]);
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "replies from {0}: {1}", serverAddress, e.getMessage());
            breakOff(Fault.REPLIES_DROPPED);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            reset();
        }
    }

    /** Nobody takes pieces of a connection that was reset. */
    private void enqueue(byte[] bytes) throws InterruptedException {
        Piece piece = new Piece(bytes, System.nanoTime());
        while (!client.isClosed() && !replies.offer(piece, 1, TimeUnit.SECONDS)) {
            LOG.log(Level.TRACE, "{0} waits for its client", serverAddress);
        }
    }

    private void deliverReplies() {
        try {
            OutputStream out = client.getOutputStream();
            for (Piece piece = nextPiece(); !piece.isEnd(); piece = nextPiece()) {
                long due = piece.readAt() + roundTripNanos;
                TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
                weather.awaitReplyDelay(due);
                if (!delivered(out, piece.bytes())) {
                    return;
                }
            }
            if (passesEnd(Fault.REPLIES_DROPPED)) {
                client.shutdownOutput();
                close();
            }
        } catch (IOException e) {
            LOG.log(
                    Level.DEBUG,
                    "replies to the client of {0}: {1}",
                    serverAddress,
                    e.getMessage());
            // A held request still arrives. Its thread then sees that the client is gone.
            if (!held) {
                breakOff(Fault.REQUESTS_DROPPED);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            reset();
        }
    }

    private Piece nextPiece() throws IOException, InterruptedException {
        Piece piece = replies.poll(1, TimeUnit.SECONDS);
        while (piece == null) {
            if (client.isClosed()) {
                throw new IOException("the connection was closed");
            }
            piece = replies.poll(1, TimeUnit.SECONDS);
        }
        return piece;
    }

    private boolean delivered(OutputStream out, byte[] bytes)
            throws IOException, InterruptedException {
        for (int passed = 0; passed < bytes.length; ) {
            if (!weather.awaitPassage()) {
                return false;
            }
            passed += reply(out, bytes, passed, bytes.length);
        }
        return true;
    }

    /** Passes on, or loses, as much of a reply as the weather lets through at once. */
    private int reply(OutputStream out, byte[] chunk, int from, int length)
            throws IOException, InterruptedException {
        Fault fault = weather.fault();
        if (silent || fault == Fault.REPLIES_DROPPED) {
            lose(fault);
            return length - from;
        }
        if (fault == Fault.TRICKLING && !weather.awaitTrickle()) {
            return 0;
        }
        int count = fault == Fault.TRICKLING ? 1 : length - from;
        out.write(chunk, from, count);
        return count;
    }

    /**
     * Whoever ended the fault meanwhile reset the connections that had lost something by then; this
     * one may not have been among them. A silent one stays silent until then.
     */
    private void lose(Fault fault) {
        lostBytes = true;
        if (!silent && fault != Fault.NONE && weather.fault() == Fault.NONE) {
            reset();
        }
    }

    /** Ends the connection as a crashed peer would: without a goodbye. */
    void reset() {
        abort(client);
        abort(server);
        all.remove(this);
    }

    private static void abort(Socket socket) {
        try {
            socket.setSoLinger(true, 0);
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "socket is closed already: {0}", e.getMessage());
        }
        close(socket);
    }

    private void close() {
        close(client);
        close(server);
        all.remove(this);
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "closing: {0}", e.getMessage());
        }
    }
}
