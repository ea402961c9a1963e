package io.matriarch.postgres.sql;

import io.matriarch.engine.tls.LibpqTls;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CRLException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CRL;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.postgresql.PGProperty;
import org.postgresql.ssl.LibPQFactory;
import org.postgresql.util.PSQLException;
import org.postgresql.util.PSQLState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whom a connection trusts, as libpq decides it where the JDBC driver does otherwise: lists of
 * revoked certificates, the system's authorities, and {@code sslmode=require} with an authority.
 * Also presents client keys that the driver cannot read. Public only because the driver creates it
 * by name.
 */
public final class ServerTrust extends LibPQFactory {
    private static final Logger LOG = LoggerFactory.getLogger(ServerTrust.class);
    private static final String FILE = "sslcrl";
    private static final String FOLDER = "sslcrldir";

    /** What OpenSSL looks for in such a folder: a hash of the issuer, and a number. */
    private static final Pattern HASHED = Pattern.compile("[0-9a-f]{8}\\.r\\d+");

    private static final Path HOME = Path.of(System.getProperty("user.home"), ".postgresql");
    private static final Path DEFAULT_LIST = HOME.resolve("root.crl");
    private static final Path DEFAULT_AUTHORITIES = HOME.resolve("root.crt");

    /** Debian, Red Hat, SUSE, Alpine. */
    private static final List<String> SYSTEM =
            List.of(
                    "/etc/ssl/certs/ca-certificates.crt",
                    "/etc/pki/tls/certs/ca-bundle.crt",
                    "/etc/ssl/ca-bundle.pem",
                    "/etc/ssl/cert.pem");

    private static final Set<Path> TOLD = ConcurrentHashMap.newKeySet();
    private static final Set<String> KEY_ERRORS = ConcurrentHashMap.newKeySet();

    private final Properties properties;
    private Optional<SSLSocket> socket = Optional.empty();

    /**
     * @param properties of the connection
     * @throws PSQLException if an authority or a key cannot be read
     */
    public ServerTrust(Properties properties) throws PSQLException {
        super(properties);
        this.properties = properties;
        try {
            LibpqTls.socketFactory(properties).ifPresent(withKey -> factory = withKey);
        } catch (IllegalArgumentException e) {
            // The connection still works if the server needs no certificate.
            if (KEY_ERRORS.add(e.getMessage())) {
                LOG.warn(
                        "could not load the client certificate for PostgreSQL: {}", e.getMessage());
            }
        }
    }

    /** Sets what libpq would do with these keys. */
    static void set(Properties properties, Map<String, String> keys) {
        PGProperty.SSL_FACTORY.set(properties, ServerTrust.class.getName());
        String root = keys.get("sslrootcert");
        String mode = keys.getOrDefault("sslmode", "prefer");
        if ("system".equals(root)) {
            PGProperty.SSL_MODE.set(properties, "verify-full");
            PGProperty.SSL_ROOT_CERT.set(properties, systemAuthorities());
            return;
        }
        boolean known = Files.isReadable(root == null ? DEFAULT_AUTHORITIES : Path.of(root));
        if (known && mode.equals("require")) {
            mode = "verify-ca";
        }
        PGProperty.SSL_MODE.set(properties, mode);
        if (root != null) {
            PGProperty.SSL_ROOT_CERT.set(properties, root);
        }
        boolean listed = keys.containsKey(FILE) || keys.containsKey(FOLDER);
        if (known && mode.startsWith("verify-") && (listed || Files.isReadable(DEFAULT_LIST))) {
            properties.setProperty(
                    FILE, keys.getOrDefault(FILE, listed ? "" : DEFAULT_LIST.toString()));
            properties.setProperty(FOLDER, keys.getOrDefault(FOLDER, ""));
        }
    }

    private static String systemAuthorities() {
        // An unreadable SSL_CERT_FILE must fail, and not widen the trust to all CAs.
        return Optional.ofNullable(System.getenv("SSL_CERT_FILE"))
                .filter(file -> !file.isEmpty())
                .or(() -> SYSTEM.stream().filter(it -> Files.isReadable(Path.of(it))).findFirst())
                .orElse(SYSTEM.get(0));
    }

    @Override
    public Socket createSocket(Socket plain, String host, int port, boolean close)
            throws IOException {
        Socket secured = super.createSocket(plain, host, port, close);
        socket = Optional.of((SSLSocket) secured);
        return secured;
    }

    /** Called by the driver after the handshake, before it tells the server anything. */
    @Override
    public void throwKeyManagerException() throws PSQLException {
        super.throwKeyManagerException();
        if (socket.isEmpty() || properties.getProperty(FILE) == null) {
            return;
        }
        try {
            Optional<List<X509CRL>> lists = lists();
            if (lists.isPresent()) {
                check(List.of(socket.get().getSession().getPeerCertificates()), lists.get());
            }
        } catch (GeneralSecurityException | IOException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new PSQLException(
                    "could not verify the server certificate against the certificate revocation"
                            + " lists ("
                            + Stream.of(FILE, FOLDER)
                                    .filter(key -> !properties.getProperty(key).isEmpty())
                                    .map(key -> key + " " + properties.getProperty(key))
                                    .collect(Collectors.joining(", "))
                            + "): "
                            + ErrorText.of(cause),
                    PSQLState.CONNECTION_FAILURE,
                    e);
        }
    }

    /** Every certificate below the authority needs a valid list of who issued it. */
    private void check(List<Certificate> chain, List<X509CRL> lists)
            throws GeneralSecurityException, IOException {
        Path authorities =
                Optional.ofNullable(PGProperty.SSL_ROOT_CERT.getOrDefault(properties))
                        .map(Path::of)
                        .orElse(DEFAULT_AUTHORITIES);
        Set<TrustAnchor> anchors;
        try (InputStream in = Files.newInputStream(authorities)) {
            anchors =
                    CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
                            .map(authority -> new TrustAnchor((X509Certificate) authority, null))
                            .collect(Collectors.toSet());
        }
        X509CertSelector server = new X509CertSelector();
        server.setCertificate((X509Certificate) chain.get(0));
        // Looks only at the lists given here, and asks nobody over the network.
        PKIXBuilderParameters wanted = new PKIXBuilderParameters(anchors, server);
        List<Object> known = new ArrayList<>(chain);
        known.addAll(lists);
        wanted.addCertStore(
                CertStore.getInstance("Collection", new CollectionCertStoreParameters(known)));
        CertPathBuilder.getInstance("PKIX").build(wanted);
    }

    /**
     * Without {@code sslcrl} as a list there is no check, and of the folder only what is needed has
     * to be one: so it is with libpq.
     */
    private Optional<List<X509CRL>> lists() throws IOException {
        List<X509CRL> lists = new ArrayList<>();
        String file = properties.getProperty(FILE);
        if (!file.isEmpty()) {
            lists.addAll(read(Path.of(file)));
            if (lists.isEmpty()) {
                return Optional.empty();
            }
        }
        String folder = properties.getProperty(FOLDER);
        if (!folder.isEmpty()) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(Path.of(folder))) {
                for (Path list : files) {
                    if (HASHED.matcher(list.getFileName().toString()).matches()) {
                        lists.addAll(read(list));
                    }
                }
            }
        }
        return Optional.of(lists);
    }

    /** What is no list is told once. */
    private static List<X509CRL> read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            List<X509CRL> lists =
                    CertificateFactory.getInstance("X.509").generateCRLs(in).stream()
                            .map(X509CRL.class::cast)
                            .toList();
            if (lists.isEmpty()) {
                throw new CRLException("the file contains no CRL");
            }
            return lists;
        } catch (IOException | GeneralSecurityException e) {
            if (TOLD.add(file)) {
                LOG.warn(
                        "could not load certificate revocation list {}, ignoring it: {}",
                        file,
                        ErrorText.of(e));
            }
            return List.of();
        }
    }
}
