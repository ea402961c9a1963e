package io.matriarch.dcs.zookeeper;

import io.matriarch.backend.HostAddresses;
import io.matriarch.backend.TlsCredentials;
import io.matriarch.spi.ErrorText;
import io.matriarch.spi.tls.TrustEveryone;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The contents of the PEM files, and a handshake with them that tells what is wrong. */
final class TlsProbe {
    private static final Logger LOG = LoggerFactory.getLogger(TlsProbe.class);

    /** For connecting, and again for the handshake: the sending thread waits meanwhile. */
    private static final int PATIENCE_MILLIS = 500;

    private final ZooKeeperSettings.TlsFiles files;
    private final String section;
    private final TlsCredentials credentials;

    TlsProbe(ZooKeeperSettings.TlsFiles files, String section, TlsCredentials credentials) {
        this.files = files;
        this.section = section;
        this.credentials = credentials;
    }

    TlsCredentials credentials() {
        return credentials;
    }

    /**
     * Shakes hands with a server and leaves.
     *
     * @return the certificate that it showed; empty if it cannot be reached
     * @throws SSLException if the handshake fails
     */
    Optional<X509Certificate> ask(InetSocketAddress server) throws SSLException {
        try (Socket plain = new Socket()) {
            plain.connect(server, PATIENCE_MILLIS);
            plain.setSoTimeout(PATIENCE_MILLIS);
            try (SSLSocket socket = encrypted(plain, server)) {
                socket.startHandshake();
                X509Certificate shown =
                        (X509Certificate) socket.getSession().getPeerCertificates()[0];
                listen(socket);
                return Optional.of(shown);
            }
        } catch (SSLException e) {
            throw e;
        } catch (IOException e) {
            LOG.debug("could not connect to {}: {}", server, e.getMessage());
            return Optional.empty();
        }
    }

    /** Over a connection that stands; shakes hands when it is first used. */
    SSLSocket encrypted(Socket plain, InetSocketAddress server) throws IOException {
        SSLContext context =
                credentials.context(files.verify() ? credentials.trust() : new TrustEveryone());
        SSLSocket socket =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket(
                                        plain, server.getHostString(), server.getPort(), true);
        if (files.verify()) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
        }
        return socket;
    }

    /** The message for a failure of {@link #ask}, with the settings to check. */
    String describe(InetSocketAddress server, SSLException e) {
        String way =
                tellsOfNames(e)
                        ? "; unlike Patroni, Matriarch verifies the host name: use a name from the"
                                + " certificate in hosts, issue a certificate for this host, or turn"
                                + " verification off with verify: false in section "
                        : "; check use_ssl, cacert, cert, key and verify in section ";
        return "could not establish a TLS connection to ZooKeeper at "
                + HostAddresses.authority(server)
                + ": "
                + ErrorText.of(e)
                + way
                + section;
    }

    /** The JDK has no type of its own for a good certificate of another host. */
    private static boolean tellsOfNames(SSLException e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            String message = Objects.toString(cause.getMessage(), "");
            if (cause instanceof CertificateException
                    && (message.startsWith("No name matching")
                            || message.startsWith("No subject alternative"))) {
                return true;
            }
        }
        return false;
    }

    /** With TLS 1.3 a server rejects the client's certificate only after the handshake. */
    private static void listen(SSLSocket socket) throws IOException {
        try {
            socket.getInputStream().read();
        } catch (SocketTimeoutException e) {
            LOG.trace("the server accepted the TLS handshake");
        }
    }
}
