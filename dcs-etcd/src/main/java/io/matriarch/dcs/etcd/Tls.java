package io.matriarch.dcs.etcd;

import io.grpc.netty.GrpcSslContexts;
import io.matriarch.backend.KeyStores;
import io.matriarch.backend.PemFiles;
import io.matriarch.spi.tls.NamedServer;
import io.matriarch.spi.tls.TrustEveryone;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS from PEM files. The files are read for each new set of connections, so that rotated
 * certificates need no restart. {@link #context} and {@link #changed} belong to {@link
 * Connections}, which guards them; the rest is safe for any thread.
 */
final class Tls {
    private static final Logger LOG = LoggerFactory.getLogger(Tls.class);

    private final PemFiles files;
    private final AtomicBoolean warned = new AtomicBoolean();
    private List<FileTime> read = List.of();

    Tls(EtcdSettings.TlsFiles files) {
        this.files = new PemFiles(files.authority(), files.certificate(), files.key());
    }

    /** Whether a file was replaced since {@link #context} read it. */
    boolean changed() {
        return !read.isEmpty() && !read.equals(files.times());
    }

    /** For the client library. */
    SslContext context(Endpoint server) {
        read = files.times();
        return PemFiles.usable(
                "etcd",
                () -> {
                    SslContextBuilder builder =
                            GrpcSslContexts.forClient().trustManager(trust(server));
                    if (files.certificate().isPresent()) {
                        builder.keyManager(files.identity());
                    }
                    return builder.build();
                });
    }

    /** For plain HTTP requests. */
    SSLContext forHttp(Endpoint server) {
        return PemFiles.usable("etcd", () -> KeyStores.context(files.identity(), trust(server)));
    }

    private TrustManager trust(Endpoint server) throws IOException, GeneralSecurityException {
        if (files.authority().isEmpty()) {
            // Encrypted, and nobody is identified: as the peer does.
            if (!warned.getAndSet(true)) {
                LOG.warn(
                        "cacert is not set, so the certificate of etcd is not verified and any"
                                + " server at its address is trusted; set cacert");
            }
            return new TrustEveryone();
        }
        X509TrustManager known = files.trust();
        // The JDK would not even compare an odd name with that of the certificate.
        return server.isPlain() ? known : new NamedServer(known, server.host());
    }
}
