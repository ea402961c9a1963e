package io.matriarch.postgres.sql;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import javax.net.SocketFactory;
import org.postgresql.PGProperty;

/**
 * Provides {@code hostaddr} to the JDBC driver, which lacks it. The driver does no lookup if its
 * socket is already connected, and still verifies the certificate against the host name. Public
 * only because the driver creates it by name.
 */
public final class AddressSocketFactory extends SocketFactory {
    private final Properties properties;

    /**
     * @param properties of the connection
     */
    public AddressSocketFactory(Properties properties) {
        this.properties = properties;
    }

    /** Makes a connection with these properties go to this IP address. */
    static void set(Properties properties, String address) {
        PGProperty.SOCKET_FACTORY.set(properties, AddressSocketFactory.class.getName());
        PGProperty.SOCKET_FACTORY_ARG.set(properties, address);
    }

    @Override
    public Socket createSocket() throws IOException {
        InetSocketAddress server =
                new InetSocketAddress(
                        PGProperty.SOCKET_FACTORY_ARG.getOrDefault(properties),
                        Integer.parseInt(PGProperty.PG_PORT.getOrDefault(properties)));
        int seconds = Integer.parseInt(PGProperty.CONNECT_TIMEOUT.getOrDefault(properties));
        Socket socket = new Socket();
        try {
            socket.connect(server, (int) TimeUnit.SECONDS.toMillis(seconds));
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        throw unsupported();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort)
            throws IOException {
        throw unsupported();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        throw unsupported();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
            throws IOException {
        throw unsupported();
    }

    private static SocketException unsupported() {
        return new SocketException("this socket factory connects only to its own address");
    }
}
