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
    private final Optional<PrivateKey> key;

    private CertificateAuthority(X509Certificate certificate, Optional<PrivateKey> key) {
        this.certificate = certificate;
        this.key = key;
    }

    static CertificateAuthority create(String cluster, Instant now)
            throws GeneralSecurityException, IOException {
        KeyPair keys = newKeys();
        return new CertificateAuthority(
                CertificateBuilder.ofCa(cluster, keys, now, now.plus(LIFETIME)),
                Optional.of(keys.getPrivate()));
    }

    static CertificateAuthority withoutKey(X509Certificate certificate) {
        return new CertificateAuthority(certificate, Optional.empty());
    }

    private PrivateKey key() {
        return key.orElseThrow(
                () ->
                        new CtlError(
                                "Could not issue a certificate, because %s is missing; restore it from your copy, or first replace the CA with --add-ca and --switch-ca"
                                        .formatted(SecretFiles.CA_KEY)));
    }

    /** Empty if the key belongs to no certificate of the bundle. */
    static Optional<CertificateAuthority> find(List<X509Certificate> bundle, Path keyFile)
            throws GeneralSecurityException, IOException {
        PrivateKey key = Pem.key(keyFile);
        for (X509Certificate certificate : bundle) {
            if (Pem.matches(key, certificate)) {
                return Optional.of(new CertificateAuthority(certificate, Optional.of(key)));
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
            // Without the key, a member's certificate serves as a client's until the CA is
            // replaced.
            return key.isEmpty()
                    ? hosts.isEmpty() || names.equals(Set.copyOf(hosts))
                    : names.equals(Set.copyOf(hosts)) && !CertificateCheck.expiresSoon(issued, now);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            // The file is missing, damaged or from another CA.
            return false;
        }
    }

    /** False for a file that is missing or damaged, which is simply issued again. */
    static boolean isOfAnotherCa(Path file, List<X509Certificate> trusted) {
        X509Certificate issued;
        try {
            issued = Pem.certificates(file).getFirst();
        } catch (GeneralSecurityException | IOException | IllegalArgumentException _) {
            return false;
        }
        return trusted.stream().noneMatch(ca -> hasSigned(ca, issued));
    }

    private static boolean hasSigned(X509Certificate ca, X509Certificate issued) {
        try {
            issued.verify(ca.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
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
        return pem("PRIVATE KEY", key().getEncoded());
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
                        .signedBy(certificate, key());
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
