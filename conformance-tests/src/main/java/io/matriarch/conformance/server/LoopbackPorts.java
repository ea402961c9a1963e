package io.matriarch.conformance.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Ports for servers of tests. They are none that a system with usual settings gives to outgoing
 * connections: a connection could take one before the server does, or while it is restarted, and
 * hold it. And each process has a block of its own, because a port that is free now may be meant
 * for a server that another process is about to start. Safe for use by any thread.
 */
public final class LoopbackPorts {
    private static final int FIRST = 10_000;

    /** The first that a system usually gives to outgoing connections: gVisor 16000, Linux 32768. */
    static final int END = 16_000;

    private static final int BLOCK = 200;
    private static final int BLOCKS = (END - FIRST) / BLOCK;

    /** Listens on the first port of the block as long as the process lives, and so claims it. */
    private final ServerSocket claim;

    private int given;

    LoopbackPorts() throws IOException {
        this.claim = claimed();
    }

    /** Claimed when the first port is asked for. */
    private static final class Own {
        private static final LoopbackPorts PORTS = open();

        private static LoopbackPorts open() {
            try {
                return new LoopbackPorts();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /**
     * Ports that nobody listened on a moment ago, on any address; all different. None comes again
     * before some two hundred others were given.
     *
     * @throws UncheckedIOException if there are not as many
     */
    public static List<Integer> free(int count) {
        try {
            return Own.PORTS.take(count);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    synchronized List<Integer> take(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        for (int tried = 1; tried < BLOCK && ports.size() < count; tried++) {
            int port = claim.getLocalPort() + 1 + given++ % (BLOCK - 1);
            if (isFree(port)) {
                ports.add(port);
            }
        }
        if (ports.size() < count) {
            throw new IOException(
                    "could not find " + count + " free ports above " + claim.getLocalPort());
        }
        return ports;
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port)) {
            return socket.isBound();
        } catch (IOException e) {
            return false; // somebody listens there: another one will do
        }
    }

    private static ServerSocket claimed() throws IOException {
        int start = ThreadLocalRandom.current().nextInt(BLOCKS);
        IOException last = new IOException("no port was tried");
        for (int i = 0; i < BLOCKS; i++) {
            try {
                return new ServerSocket(
                        FIRST + (start + i) % BLOCKS * BLOCK, 1, InetAddress.getLoopbackAddress());
            } catch (IOException e) {
                last = e; // another process has it
            }
        }
        throw last;
    }
}
