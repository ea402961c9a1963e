package io.matriarch.engine.tls;

import io.matriarch.engine.codec.FileErrors;
import io.matriarch.spi.tls.Pem;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.crypto.spec.PBEParameterSpec;

/**
 * Loads certificate and key files into in-memory key stores. Every failure is an {@link
 * IllegalArgumentException} whose message names the file.
 */
final class KeyFiles {
    private static final String CIPHER = "PBEWithHmacSHA256AndAES_256";

    /**
     * A key store encrypts its keys. These stores have no password and are never saved, so the
     * default of 10,000 iterations would only cost CPU.
     */
    private static final PBEParameterSpec ONE_ITERATION = new PBEParameterSpec(new byte[8], 1);

    private KeyFiles() {}

    /**
     * A key store with one key and its certificate chain.
     *
     * @param setting the name of the setting that holds the password
     */
    static KeyStore keyStore(
            Path certFile, Path keyFile, String setting, Optional<String> password) {
        PrivateKey key = read(keyFile, file -> Pem.key(file, setting, password));
        List<X509Certificate> chain = read(certFile, Pem::certificates);
        try {
            KeyStore store = empty();
            store.setEntry(
                    "key",
                    new KeyStore.PrivateKeyEntry(key, chain.toArray(X509Certificate[]::new)),
                    new KeyStore.PasswordProtection(new char[0], CIPHER, ONE_ITERATION));
            return store;
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "the private key in "
                            + keyFile
                            + " cannot be used with the certificate in "
                            + certFile,
                    e);
        }
    }

    /** A key store with CA certificates. */
    static KeyStore trustStore(Path file) {
        List<X509Certificate> certificates = read(file, Pem::certificates);
        try {
            KeyStore store = empty();
            for (X509Certificate certificate : certificates) {
                store.setCertificateEntry("ca-" + store.size(), certificate);
            }
            return store;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException(
                    "the certificates in " + file + " cannot be used as CA certificates", e);
        }
    }

    private static KeyStore empty() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    interface Reader<T> {
        T read(Path file) throws IOException, GeneralSecurityException;
    }

    static <T> T read(Path file, Reader<T> reader) {
        try {
            return reader.read(file);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "could not read " + file + ": " + FileErrors.reason(e), e);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("could not read " + file + ": " + e.getMessage(), e);
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
