package io.matriarch.dcs.raft;

import io.matriarch.backend.KeyStores;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;

/**
 * How members and clients prove themselves to each other: by certificates of one authority, by a
 * password, or not at all. Both sides of a connection prove themselves always.
 */
final class Security {

    private static final Map<String, PasswordIdentity> COMPUTED = new ConcurrentHashMap<>();

    private Security() {}

    /** Empty if connections are neither encrypted nor checked. */
    static Optional<GrpcTlsConfig> of(RaftSettings settings) {
        try {
            if (settings.tls().isPresent()) {
                CertificateFiles files = new CertificateFiles(settings.tls().get());
                return Optional.of(mutual(files.identity(), files.trust()));
            }
            if (settings.password().isPresent()) {
                PasswordIdentity own = computed(settings.password().get());
                return Optional.of(
                        mutual(
                                identity(own.key(), List.of(own.certificate())),
                                new TrustOneKey(own.certificate().getPublicKey())));
            }
            return Optional.empty();
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new DcsException.Misconfigured(
                    "could not load the TLS files for embedded Raft: "
                            + ErrorText.of(e)
                            + "; check raft.cafile, raft.certfile and raft.keyfile",
                    e);
        }
    }

    /** Computing it takes long, by design, and always gives the same key. */
    private static PasswordIdentity computed(String password) throws GeneralSecurityException {
        PasswordIdentity known = COMPUTED.get(password);
        if (known == null) {
            known = new PasswordIdentity(password);
            COMPUTED.put(password, known);
        }
        return known;
    }

    /** The JDK's own TLS: the bundled native one would have to be unpacked to be loaded. */
    private static GrpcTlsConfig mutual(KeyManager identity, TrustManager trust) {
        return GrpcTlsConfig.newBuilder()
                .setKeyManager(identity)
                .setTrustManager(trust)
                .setMutualTls(true)
                .setSslProvider(SslProvider.JDK)
                .build();
    }

    static X509ExtendedKeyManager identity(PrivateKey key, List<X509Certificate> chain)
            throws IOException, GeneralSecurityException {
        return KeyStores.identity(KeyStores.ofKey(key, chain, ""));
    }
}
