package io.matriarch.engine.tls;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLSocketFactory;

/**
 * TLS with a client certificate for connections to PostgreSQL. The JDBC driver reads only a few of
 * the key formats that libpq reads.
 */
public final class LibpqTls {
    private record Cached(List<Object> contents, SSLSocketFactory factory) {}

    /**
     * An encrypted key is derived from its password, which costs more CPU than the login itself.
     */
    private static final Map<List<Object>, Cached> CACHE = new ConcurrentHashMap<>();

    private LibpqTls() {}

    /**
     * A socket factory that presents the client certificate. It verifies the server's chain if
     * {@code sslmode} says so; the driver verifies the host name.
     *
     * @param connection the properties {@code sslmode}, {@code sslcert}, {@code sslkey}, {@code
     *     sslpassword} and {@code sslrootcert}; the files default as in libpq
     * @return empty if there is no certificate or key file, or if the key is a PKCS#12 file, which
     *     the driver reads
     * @throws IllegalArgumentException if a file cannot be used
     */
    public static Optional<SSLSocketFactory> socketFactory(Properties connection) {
        Path certificate = file(connection, "sslcert", "postgresql.crt");
        Path key = file(connection, "sslkey", "postgresql.key");
        if (!Files.isRegularFile(certificate)
                || !Files.isRegularFile(key)
                || key.toString().matches("(?i).*\\.(p12|pfx)")) {
            return Optional.empty();
        }
        Optional<String> password = Optional.ofNullable(connection.getProperty("sslpassword"));
        boolean verifies = connection.getProperty("sslmode", "").matches("(?i)verify-.*");
        Optional<Path> ca =
                verifies
                        ? Optional.of(file(connection, "sslrootcert", "root.crt"))
                        : Optional.empty();
        List<Object> files = List.of(certificate, key, ca);
        List<Object> contents =
                List.of(bytes(certificate), bytes(key), ca.map(LibpqTls::bytes), password);
        Cached cached = CACHE.get(files);
        if (cached == null || !cached.contents().equals(contents)) {
            KeyStore store = KeyFiles.keyStore(certificate, key, "sslpassword", password);
            cached = new Cached(contents, TlsContexts.withKey(store, ca).getSocketFactory());
            CACHE.put(files, cached);
        }
        return Optional.of(cached.factory());
    }

    private static ByteBuffer bytes(Path file) {
        return ByteBuffer.wrap(KeyFiles.read(file, Files::readAllBytes));
    }

    private static Path file(Properties connection, String property, String defaultName) {
        return Optional.ofNullable(connection.getProperty(property))
                .map(Path::of)
                .orElse(Path.of(System.getProperty("user.home"), ".postgresql", defaultName));
    }
}
