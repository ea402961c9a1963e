package io.matriarch.engine.tls;

import io.matriarch.spi.tls.Pem;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;

/**
 * Checks TLS files before they are used. Every failure is an {@link IllegalArgumentException} whose
 * message names the file.
 */
public final class CertificateCheck {
    private static final Duration WARNING_PERIOD = Duration.ofDays(30);

    /** Short-lived certificates are usually renewed when a third of their lifetime is left. */
    private static final int LIFETIME_DIVISOR = 4;

    private CertificateCheck() {}

    /** Whether the certificate has expired, or should be renewed now. */
    public static boolean expiresSoon(X509Certificate certificate, Instant now) {
        Instant end = certificate.getNotAfter().toInstant();
        Duration lifetime = Duration.between(certificate.getNotBefore().toInstant(), end);
        return now.isAfter(end.minus(WARNING_PERIOD))
                && now.isAfter(end.minus(lifetime.dividedBy(LIFETIME_DIVISOR)));
    }

    /** Returns the first certificate of a chain. */
    public static X509Certificate ofChain(Path file) {
        return KeyFiles.read(file, Pem::certificates).get(0);
    }

    /** Returns the CA that expires last. A bundle may keep expired ones. */
    public static X509Certificate ofCaBundle(Path file) {
        return Collections.max(
                KeyFiles.read(file, Pem::certificates),
                Comparator.comparing(X509Certificate::getNotAfter));
    }

    /** Returns the certificate if the key belongs to it. */
    public static X509Certificate ofKeyPair(
            Path certFile, Path keyFile, Optional<String> password) {
        PrivateKey key =
                KeyFiles.read(keyFile, file -> Pem.key(file, "keyfile_password", password));
        X509Certificate certificate = ofChain(certFile);
        String mismatch =
                "the private key in " + keyFile + " does not match the certificate in " + certFile;
        try {
            if (!Pem.matches(key, certificate)) {
                throw new IllegalArgumentException(mismatch);
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(mismatch + ": " + e.getMessage(), e);
        }
        return certificate;
    }
}
