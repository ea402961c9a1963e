package io.matriarch.daemon.http;

import io.undertow.protocols.ssl.UndertowXnioSsl;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import javax.net.ssl.SSLContext;
import org.xnio.ChannelListener;
import org.xnio.ChannelListeners;
import org.xnio.IoUtils;
import org.xnio.OptionMap;
import org.xnio.Options;
import org.xnio.StreamConnection;
import org.xnio.XnioWorker;
import org.xnio.channels.AcceptingChannel;

/** Opens sockets that listen, and hands each connection to who serves it. */
final class Listeners {
    /** XNIO makes it only together with a thread that accepts for all others. */
    private static final String SERVER = "org.xnio.nio.NioTcpServer";

    private Listeners() {}

    /**
     * Connections are accepted by the thread that serves them: to hand one over from another thread
     * takes as long as to answer a health check.
     *
     * @param options of the socket; they name its backlog
     */
    static AcceptingChannel<?> plain(
            XnioWorker worker,
            InetSocketAddress address,
            OptionMap options,
            ChannelListener<StreamConnection> serve)
            throws IOException {
        ServerSocketChannel socket = ServerSocketChannel.open();
        try {
            socket.setOption(StandardSocketOptions.SO_REUSEADDR, true).configureBlocking(false);
            socket.socket().bind(address, options.get(Options.BACKLOG));
            AcceptingChannel<StreamConnection> server = server(worker, socket, options);
            server.getAcceptSetter().set(ChannelListeners.openListenerAdapter(serve));
            return server;
        } catch (IOException | RuntimeException e) {
            IoUtils.safeClose(socket);
            throw e;
        }
    }

    @SuppressWarnings("unchecked") // the class says so, which cannot be named here
    private static AcceptingChannel<StreamConnection> server(
            XnioWorker worker, ServerSocketChannel socket, OptionMap options) throws IOException {
        try {
            Constructor<?> constructor =
                    Class.forName(SERVER)
                            .getDeclaredConstructor(
                                    worker.getClass(),
                                    ServerSocketChannel.class,
                                    OptionMap.class,
                                    boolean.class);
            constructor.setAccessible(true);
            return (AcceptingChannel<StreamConnection>)
                    constructor.newInstance(worker, socket, options, false);
        } catch (InvocationTargetException e) {
            throw new IOException(e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "the XNIO library is not the version that Matriarch was built with", e);
        }
    }

    /** XNIO's usual server: to hand a connection over is nothing beside a TLS handshake. */
    static AcceptingChannel<?> tls(
            XnioWorker worker,
            InetSocketAddress address,
            OptionMap options,
            SSLContext context,
            ChannelListener<StreamConnection> serve)
            throws IOException {
        return new UndertowXnioSsl(
                        worker.getXnio(),
                        OptionMap.create(Options.USE_DIRECT_BUFFERS, true),
                        context)
                .createSslConnectionServer(
                        worker, address, ChannelListeners.openListenerAdapter(serve), options);
    }
}
