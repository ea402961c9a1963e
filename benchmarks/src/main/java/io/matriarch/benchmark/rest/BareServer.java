package io.matriarch.benchmark.rest;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;

/**
 * The least that can be done for a request with a connection of its own: accept, read, answer,
 * close. What the machine itself takes for a connection is all that this one takes.
 */
final class BareServer implements AutoCloseable {
    private static final byte[] ANSWER =
            "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok"
                    .getBytes(StandardCharsets.US_ASCII);

    private final ServerSocketChannel socket;
    private final Thread thread;

    BareServer() throws IOException {
        socket = ServerSocketChannel.open();
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        thread = new Thread(this::serve, "bare server");
        thread.setDaemon(true);
        thread.start();
    }

    int port() throws IOException {
        return ((InetSocketAddress) socket.getLocalAddress()).getPort();
    }

    private void serve() {
        ByteBuffer request = ByteBuffer.allocateDirect(4096);
        ByteBuffer answer = ByteBuffer.allocateDirect(ANSWER.length).put(ANSWER);
        try {
            while (socket.isOpen()) {
                answer(socket.accept(), request.clear(), answer.flip());
            }
        } catch (ClosedChannelException e) {
            return; // by close()
        } catch (IOException e) {
            System.err.println("benchmarks/run: the baseline HTTP server failed: " + e);
        }
    }

    private static void answer(SocketChannel client, ByteBuffer request, ByteBuffer answer)
            throws IOException {
        try (client) {
            client.read(request);
            client.write(answer);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
