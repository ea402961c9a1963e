package io.matriarch.backend;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.ErrorText;
import io.matriarch.spi.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The files that {@code cacert}, {@code cert} and {@code key} name. Each method reads them anew, so
 * that rotated certificates need no restart.
 *
 * @param key empty if it stands in the certificate's file
 */
public record PemFiles(Optional<Path> authority, Optional<Path> certificate, Optional<Path> key) {
    /** Makes something from the files. */
    public interface Making<T> {
        T made() throws IOException, GeneralSecurityException;
    }

    /**
     * What is made, for the store of this name.
     *
     * @throws DcsException.Misconfigured if the files cannot be used
     */
    public static <T> T usable(String store, Making<T> making) {
        try {
            return making.made();
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new DcsException.Misconfigured(
                    "could not load the TLS files for "
                            + store
                            + ": "
                            + ErrorText.of(e)
                            + "; check cacert, cert and key",
                    e);
        }
    }

    /** Without an authority, those that the JDK knows are trusted. */
    public X509ExtendedTrustManager trust() throws IOException, GeneralSecurityException {
        return KeyStores.trust(authority.isEmpty() ? List.of() : Pem.certificates(authority.get()));
    }

    /** Without a certificate it shows none. */
    public X509ExtendedKeyManager identity() throws IOException, GeneralSecurityException {
        if (certificate.isEmpty()) {
            return KeyStores.identity(KeyStores.empty());
        }
        PrivateKey own = Pem.key(key.orElse(certificate.get()));
        return KeyStores.identity(KeyStores.ofKey(own, Pem.certificates(certificate.get()), ""));
    }

    /** Differs from what it was if a file has been replaced. */
    public List<FileTime> times() {
        return Stream.of(authority, certificate, key)
                .flatMap(Optional::stream)
                .map(PemFiles::time)
                .toList();
    }

    private static FileTime time(Path file) {
        try {
            return Files.getLastModifiedTime(file);
        } catch (IOException e) {
            // Being replaced, or missing: whoever reads it is told.
            return FileTime.fromMillis(0);
        }
    }
}
