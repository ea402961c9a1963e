package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.tls.CertificateCheck;
import io.matriarch.spi.tls.Pem;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The CA of one cluster. */
final class CertificateAuthority {
    private static final Duration LIFETIME = Duration.ofDays(20 * 365);

    private static final int PEM_COLUMNS = 64;

    /** The type of a subject alternative name (RFC 5280). */
    private static final int DNS_NAME = 2;

    private final X509Certificate certificate;
    private final PrivateKey key;

    private CertificateAuthority(X509Certificate certificate, PrivateKey key) {
        this.certificate = certificate;
        this.key = key;
    }

    static CertificateAuthority create(String cluster, Instant now)
            throws GeneralSecurityException, IOException {
        KeyPair keys = newKeys();
        return new CertificateAuthority(
                CertificateBuilder.ofCa(cluster, keys, now, now.plus(LIFETIME)), keys.getPrivate());
    }

    /** Empty if the key belongs to no certificate of the bundle. */
    static Optional<CertificateAuthority> find(List<X509Certificate> bundle, Path keyFile)
            throws GeneralSecurityException, IOException {
        PrivateKey key = Pem.key(keyFile);
        for (X509Certificate certificate : bundle) {
            if (Pem.matches(key, certificate)) {
                return Optional.of(new CertificateAuthority(certificate, key));
            }
        }
        return Optional.empty();
    }

    /**
     * Whether the file has a key and a certificate of this CA for these hosts, which lasts a while.
     */
    boolean hasIssued(Path file, List<String> hosts, Instant now) {
        try {
            X509Certificate issued = CertificateCheck.ofKeyPair(file, file, Optional.empty());
            issued.verify(certificate.getPublicKey());
            Set<Object> names =
                    Optional.ofNullable(issued.getSubjectAlternativeNames())
                            .orElse(List.of())
                            .stream()
                            .filter(name -> name.get(0).equals(DNS_NAME))
                            .map(name -> name.get(1))
                            .collect(Collectors.toSet());
            return names.equals(Set.copyOf(hosts)) && !CertificateCheck.expiresSoon(issued, now);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            // The file is missing, damaged or from another CA.
            return false;
        }
    }

    X509Certificate certificate() {
        return certificate;
    }

    static String pem(List<X509Certificate> bundle) throws GeneralSecurityException {
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : bundle) {
            text.append(pem("CERTIFICATE", certificate.getEncoded()));
        }
        return text.toString();
    }

    String keyPem() {
        return pem("PRIVATE KEY", key.getEncoded());
    }

    /**
     * Returns a new certificate and its new key, as PEM.
     *
     * @param hosts empty for a certificate that only a client can use
     */
    String issue(String name, List<String> hosts, Instant now, Instant expiry)
            throws GeneralSecurityException, IOException {
        Instant limit = certificate.getNotAfter().toInstant();
        if (expiry.isAfter(limit)) {
            throw new CtlError(
                    "The CA expires at "
                            + limit
                            + ", before the new certificates would; lower --days");
        }
        KeyPair keys = newKeys();
        X509Certificate issued =
                new CertificateBuilder(name, hosts, keys.getPublic(), now, expiry)
                        .signedBy(certificate, key);
        return pem("CERTIFICATE", issued.getEncoded())
                + pem("PRIVATE KEY", keys.getPrivate().getEncoded());
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private static String pem(String type, byte[] der) {
        String body = Base64.getMimeEncoder(PEM_COLUMNS, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + type + "-----\n" + body + "\n-----END " + type + "-----\n";
    }
}
