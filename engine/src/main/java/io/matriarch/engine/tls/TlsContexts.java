package io.matriarch.engine.tls;

import io.matriarch.engine.config.CtlConfig;
import io.matriarch.engine.config.RestApiConfig;
import io.matriarch.spi.tls.NamedServer;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * TLS for both ends of the REST API. An unusable file is an {@link IllegalArgumentException} of one
 * sentence.
 */
public final class TlsContexts {
    private TlsContexts() {}

    /**
     * For the server.
     *
     * @throws IllegalArgumentException also if no certificate is configured
     */
    public static SSLContext server(RestApiConfig config) {
        Path cert =
                Path.of(
                        config.certFile()
                                .orElseThrow(
                                        () ->
                                                new IllegalArgumentException(
                                                        "restapi.certfile is not set")));
        KeyManager[] keys = keyPair(cert, config.keyFile(), config.keyFilePassword());
        TrustManager[] trust =
                config.caFile().map(file -> trust(KeyFiles.trustStore(Path.of(file)))).orElse(null);
        return context(keys, trust);
    }

    /**
     * For calls to REST servers.
     *
     * @param insecure the host name is not verified. The chain is, if there is a client
     *     certificate, or a CA and a password to protect
     */
    public static SSLContext client(CtlConfig config, boolean insecure) {
        KeyManager[] keys = clientKeys(config);
        // Read in any case: a file that cannot be used is told at once.
        Optional<TrustManager[]> authorities = authorities(config);
        if (!insecure) {
            return context(keys, authorities.orElse(null));
        }
        Optional<X509TrustManager> chain =
                keys != null
                        ? Optional.of(
                                (X509TrustManager) authorities.orElseGet(() -> trust(null))[0])
                        : authorities
                                .filter(any -> verifiesOnlyForPassword(config))
                                .map(managers -> new IssuerCheck((X509TrustManager) managers[0]));
        return context(keys, new TrustManager[] {new NoName(chain)});
    }

    /** Whether an insecure {@link #client} verifies servers only because it sends a password. */
    public static boolean verifiesOnlyForPassword(CtlConfig config) {
        return config.certFile().isEmpty()
                && config.caCert().isPresent()
                && config.username().isPresent();
    }

    /** For calls that send no credentials. Servers are not verified. */
    public static SSLContext anonymous() {
        return context(null, new TrustManager[] {new NoName(Optional.empty())});
    }

    /**
     * For calls to one server that is reached by its address: the JDK would look for that in the
     * certificate, which names the server.
     */
    public static SSLContext clientOf(CtlConfig config, String server) {
        X509TrustManager chain =
                (X509TrustManager) authorities(config).orElseGet(() -> trust(null))[0];
        return context(clientKeys(config), new TrustManager[] {new NamedServer(chain, server)});
    }

    /** For a client with this key. Servers are verified only with a CA file, and not by name. */
    static SSLContext withKey(KeyStore key, Optional<Path> caFile) {
        Optional<X509TrustManager> chain =
                caFile.map(file -> (X509TrustManager) trust(KeyFiles.trustStore(file))[0]);
        return context(keys(key), new TrustManager[] {new NoName(chain)});
    }

    private static KeyManager[] clientKeys(CtlConfig config) {
        return config.certFile()
                .map(file -> keyPair(Path.of(file), config.keyFile(), config.keyFilePassword()))
                .orElse(null);
    }

    /** Refuses a key that does not match the certificate, as in the middle of a renewal. */
    private static KeyManager[] keyPair(
            Path cert, Optional<String> keyFile, Optional<String> password) {
        Path key = keyFile.map(Path::of).orElse(cert);
        CertificateCheck.ofKeyPair(cert, key, password);
        return keys(KeyFiles.keyStore(cert, key, "keyfile_password", password));
    }

    private static Optional<TrustManager[]> authorities(CtlConfig config) {
        return config.caCert().map(file -> trust(KeyFiles.trustStore(Path.of(file))));
    }

    private static KeyManager[] keys(KeyStore store) {
        try {
            KeyManagerFactory factory =
                    KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(store, new char[0]);
            return factory.getKeyManagers();
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(
                    "could not use the private key: " + e.getMessage(), e);
        }
    }

    /** Null stands for the authorities that the Java runtime trusts. */
    private static TrustManager[] trust(KeyStore store) {
        try {
            TrustManagerFactory factory =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return factory.getTrustManagers();
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(
                    "could not use the CA certificates: " + e.getMessage(), e);
        }
    }

    private static SSLContext context(KeyManager[] keys, TrustManager[] trust) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, trust, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("could not set up TLS: " + e.getMessage(), e);
        }
    }

    /**
     * Verifies the chain, if there is anything to verify it with, and never the host name: the
     * extended methods are where the JDK would check it.
     */
    private static final class NoName extends X509ExtendedTrustManager {
        private final Optional<X509TrustManager> chain;

        NoName(Optional<X509TrustManager> chain) {
            this.chain = chain;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] certificates, String type)
                throws CertificateException {
            if (chain.isPresent()) {
                chain.get().checkServerTrusted(certificates, type);
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] certificates, String type, Socket socket)
                throws CertificateException {
            checkServerTrusted(certificates, type);
        }

        @Override
        public void checkServerTrusted(
                X509Certificate[] certificates, String type, SSLEngine engine)
                throws CertificateException {
            checkServerTrusted(certificates, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] certificates, String type)
                throws CertificateException {
            throw new CertificateException("a TLS client cannot verify client certificates");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] certificates, String type, Socket socket)
                throws CertificateException {
            checkClientTrusted(certificates, type);
        }

        @Override
        public void checkClientTrusted(
                X509Certificate[] certificates, String type, SSLEngine engine)
                throws CertificateException {
            checkClientTrusted(certificates, type);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
