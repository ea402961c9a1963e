package io.matriarch.dcs.etcd;

import io.grpc.netty.GrpcSslContexts;
import io.matriarch.backend.PemFiles;
import io.matriarch.backend.TlsCredentials;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.ErrorText;
import io.matriarch.spi.tls.NamedServer;
import io.matriarch.spi.tls.Pem;
import io.matriarch.spi.tls.TrustEveryone;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The TLS settings of the connections to etcd. Thread-safe. */
final class Tls {
    private static final Logger LOG = LoggerFactory.getLogger(Tls.class);

    private final PemFiles files;
    private final Optional<Boolean> verify;
    private final AtomicBoolean warned = new AtomicBoolean();

    Tls(EtcdSettings settings) {
        this.verify = settings.verify();
        this.files = new PemFiles("etcd", "cacert, cert and key", settings.tls(), Pem::key);
    }

    /** The newest usable contents of the files. */
    TlsCredentials credentials() {
        return files.current();
    }

    SslContext forGrpc(Endpoint server) {
        TlsCredentials credentials = files.current();
        SslContextBuilder builder =
                GrpcSslContexts.forClient().trustManager(trust(credentials, server));
        if (credentials.key().isPresent()) {
            builder.keyManager(credentials.identity());
        }
        try {
            return builder.build();
        } catch (SSLException e) {
            throw new DcsException.Misconfigured(
                    "could not set up TLS for etcd: " + ErrorText.of(e), e);
        }
    }

    SSLContext forHttp(Endpoint server) {
        TlsCredentials credentials = files.current();
        return credentials.context(trust(credentials, server));
    }

    private TrustManager trust(TlsCredentials credentials, Endpoint server) {
        if (credentials.authorities().isEmpty() && !verify.orElse(false)) {
            // As in Patroni, the connection is encrypted but the server is not verified.
            if (verify.isEmpty() && !warned.getAndSet(true)) {
                LOG.warn(
                        "cacert is not set, so the certificate of etcd is not verified and any"
                                + " server at its address is trusted; set cacert or verify");
            }
            return new TrustEveryone();
        }
        X509TrustManager chain = credentials.trust();
        // The JDK does not verify a host name that is invalid in a URL, such as db_one.
        return server.isPlain() ? chain : new NamedServer(chain, server.host());
    }
}
