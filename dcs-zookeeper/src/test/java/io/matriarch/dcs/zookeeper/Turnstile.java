package io.matriarch.dcs.zookeeper;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException.Code;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The way between a client and a ZooKeeper server, on which a reply can be held with all that
 * follow it: then the server has carried a request out, and the client does not know. Safe for use
 * by any thread.
 */
final class Turnstile implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Turnstile.class);
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** A request by its type and a path in it. */
    private record Wanted(int type, String path) {
        boolean is(byte[] request) {
            ByteBuffer frame = ByteBuffer.wrap(request);
            return frame.capacity() >= 2 * Integer.BYTES
                    && frame.getInt(Integer.BYTES) == type
                    && names(frame);
        }

        /** Strings come with their length before them. */
        private boolean names(ByteBuffer frame) {
            byte[] text = path.getBytes(StandardCharsets.UTF_8);
            for (int at = 2 * Integer.BYTES;
                    at + Integer.BYTES + text.length <= frame.capacity();
                    at++) {
                if (frame.getInt(at) == text.length
                        && frame.slice(at + Integer.BYTES, text.length)
                                .equals(ByteBuffer.wrap(text))) {
                    return true;
                }
            }
            return false;
        }
    }

    private final InetSocketAddress server;
    private final ServerSocket listener;
    private final Set<Passage> passages = ConcurrentHashMap.newKeySet();
    private Optional<Wanted> wanted = Optional.empty();
    private Optional<Passage> held = Optional.empty();
    private volatile boolean throttling;

    private Turnstile(InetSocketAddress server, ServerSocket listener) {
        this.server = server;
        this.listener = listener;
    }

    static Turnstile before(InetSocketAddress server) {
        try {
            Turnstile turnstile =
                    new Turnstile(server, new ServerSocket(0, 0, InetAddress.getLoopbackAddress()));
            daemon("turnstile", turnstile::accept);
            return turnstile;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** {@code host:port} for the client. */
    String host() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    /**
     * Holds the reply to the next such request.
     *
     * @param type as {@link org.apache.zookeeper.ZooDefs.OpCode} numbers them
     */
    synchronized void holdReplyTo(int type, String path) {
        wanted = Optional.of(new Wanted(type, path));
    }

    /** Replaces the reply to the next such read with that of an overloaded server. */
    synchronized void throttleRead(int type, String path) {
        throttling = true;
        holdReplyTo(type, path);
    }

    /** Waits until a reply is held. */
    void awaitHeld() throws InterruptedException {
        if (!holdsWithin(PATIENCE)) {
            throw new AssertionError("no such request was answered");
        }
    }

    synchronized boolean holdsWithin(Duration patience) throws InterruptedException {
        long end = System.nanoTime() + patience.toNanos();
        for (long left = end - System.nanoTime();
                held.isEmpty() && left > 0;
                left = end - System.nanoTime()) {
            // The extra millisecond keeps a remainder below one from being a wait for ever.
            TimeUnit.NANOSECONDS.timedWait(this, left + 1_000_000);
        }
        return held.isPresent();
    }

    /** Passes on what is held, and holds nothing more. */
    synchronized void release() {
        wanted = Optional.empty();
        held = Optional.empty();
        notifyAll();
    }

    /** Passes on what is held, and holds the reply to the next such request. */
    synchronized void releaseUntil(int type, String path) {
        release();
        holdReplyTo(type, path);
    }

    /** Ends the connection on which something is held: it is lost. */
    void lose() {
        Optional<Passage> lost;
        synchronized (this) {
            lost = held;
        }
        lost.orElseThrow().end();
        release();
    }

    /** Whether the client ends the connection on which something is held. */
    boolean losesWithin(Duration patience) throws InterruptedException {
        Passage used;
        synchronized (this) {
            used = held.orElseThrow();
        }
        long end = System.nanoTime() + patience.toNanos();
        while (passages.contains(used) && System.nanoTime() - end < 0) {
            TimeUnit.MILLISECONDS.sleep(10);
        }
        return !passages.contains(used);
    }

    private synchronized boolean isWanted(byte[] request) {
        boolean found = wanted.filter(one -> one.is(request)).isPresent();
        if (found) {
            wanted = Optional.empty();
        }
        return found;
    }

    private synchronized void hold(Passage passage) throws InterruptedException {
        held = Optional.of(passage);
        notifyAll();
        while (held.filter(passage::equals).isPresent()) {
            wait();
        }
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Passage passage = new Passage(listener.accept());
                passages.add(passage);
                daemon("turnstile-requests", passage::carryRequests);
            } catch (IOException e) {
                LOG.debug("no more clients: {}", e.getMessage());
            }
        }
    }

    private static void daemon(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            LOG.debug("closing: {}", e.getMessage());
        }
        passages.forEach(Passage::end);
        release();
    }

    /** One connection. Both sides send frames with their length before them. */
    private final class Passage {
        private final Socket client;
        private final Socket upstream = new Socket();
        private volatile Optional<Integer> watched = Optional.empty();

        Passage(Socket client) {
            this.client = client;
        }

        void carryRequests() {
            try {
                upstream.connect(server);
                daemon("turnstile-replies", this::carryReplies);
                DataInputStream from = new DataInputStream(client.getInputStream());
                DataOutputStream to = new DataOutputStream(upstream.getOutputStream());
                // The first one asks for a session.
                pass(to, from.readNBytes(from.readInt()));
                while (true) {
                    byte[] request = from.readNBytes(from.readInt());
                    if (isWanted(request)) {
                        watched = Optional.of(ByteBuffer.wrap(request).getInt());
                    }
                    pass(to, request);
                }
            } catch (IOException e) {
                LOG.debug("no more requests: {}", e.getMessage());
                end();
            }
        }

        private void carryReplies() {
            try {
                DataInputStream from = new DataInputStream(upstream.getInputStream());
                DataOutputStream to = new DataOutputStream(client.getOutputStream());
                pass(to, from.readNBytes(from.readInt()));
                while (true) {
                    byte[] reply = from.readNBytes(from.readInt());
                    int number = ByteBuffer.wrap(reply).getInt();
                    if (watched.filter(one -> one == number).isPresent()) {
                        watched = Optional.empty();
                        if (throttling) {
                            pass(to, throttled(reply));
                            continue;
                        }
                        hold(this);
                    }
                    pass(to, reply);
                }
            } catch (IOException e) {
                LOG.debug("no more replies: {}", e.getMessage());
                end();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                end();
            }
        }

        /** The header of a reply has the request's number, a transaction ID and an error code. */
        private static byte[] throttled(byte[] reply) {
            int errorAt = Integer.BYTES + Long.BYTES;
            return ByteBuffer.allocate(errorAt + Integer.BYTES)
                    .put(reply, 0, errorAt)
                    .putInt(Code.THROTTLEDOP.intValue())
                    .array();
        }

        private static void pass(DataOutputStream to, byte[] frame) throws IOException {
            to.write(ByteBuffer.allocate(Integer.BYTES).putInt(frame.length).array());
            to.write(frame);
        }

        void end() {
            passages.remove(this);
            for (Socket socket : new Socket[] {client, upstream}) {
                try {
                    socket.close();
                } catch (IOException e) {
                    LOG.debug("closing: {}", e.getMessage());
                }
            }
        }
    }
}
