package io.matriarch.lab;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Free ports of the loopback address, from a block that this process has for itself: what is free
 * now may be meant for a server that another process, or this one, is about to start. A server
 * keeps its port while it is down, so it is none that an outgoing connection may be given
 * meanwhile. Safe for use by any thread.
 */
public final class Ports {
    // LoopbackPorts of the conformance kit claims blocks in the same way, which excludes one of the
    // other only while both have the same FIRST and BLOCK; neither module may import the other.
    private static final int FIRST = 10_000;
    private static final int BLOCK = 200;

    /** They end at 16000, from where gVisor gives ports to outgoing connections; Linux later. */
    private static final int BLOCKS = 30;

    /** Kept open once there is one: nobody else can listen there and claim the block. */
    private static ServerSocket claim;

    private static int given;

    private Ports() {}

    /**
     * So many different ports that nobody listened on a moment ago. None comes again before some
     * two hundred others were given.
     */
    public static synchronized List<Integer> free(int count) throws IOException {
        if (claim == null) {
            claim = claimed();
        }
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
        try {
            listening(port).close();
            return true;
        } catch (IOException e) {
            return false; // somebody listens there: another one will do
        }
    }

    private static ServerSocket claimed() throws IOException {
        int start = ThreadLocalRandom.current().nextInt(BLOCKS);
        IOException last = new IOException("no port was tried");
        for (int i = 0; i < BLOCKS; i++) {
            try {
                return listening(FIRST + (start + i) % BLOCKS * BLOCK);
            } catch (IOException e) {
                last = e; // another process has that block
            }
        }
        throw last;
    }

    private static ServerSocket listening(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}
