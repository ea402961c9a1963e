package io.matriarch.dcs.zookeeper;

import io.matriarch.backend.HostAddresses;
import io.matriarch.backend.KeyStores;
import io.matriarch.backend.PemFiles;
import io.matriarch.backend.TlsErrors;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.ErrorText;
import io.matriarch.spi.tls.Pem;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import javax.net.ssl.SSLException;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ClientX509Util;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS for ZooKeeper's client, which wants its keys in files of its own kind: made from the PEM
 * files in a private folder, sealed with a password that only this process knows, and made anew
 * before each connection, so that neither rotated certificates nor a cleanup of the temporary
 * directory need a restart.
 *
 * <p>The client says nothing about why TLS failed but in its log. So the second attempt to connect
 * is preceded by one of our own, whose failure is a clear sentence. With {@code verify} off, the
 * certificate that such an attempt is shown is the one that is trusted.
 *
 * <p>The settings count as wrong only if the handshake with every server ends in a rejection. One
 * server can have an expired certificate while the others work.
 *
 * <p>Safe for use by any thread.
 */
final class TlsStores implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TlsStores.class);

    private final Optional<ZooKeeperSettings.TlsFiles> files;
    private final Optional<PemFiles> pemFiles;
    private final String section;
    private final List<String> servers;
    private final String password = HexFormat.of().formatHex(random());
    private Optional<KeyDirectory> folder = Optional.empty();
    private boolean closed;
    private volatile Optional<DcsException.Misconfigured> distrusted = Optional.empty();

    /** The failed handshakes since the last connection, by server. */
    private final Map<String, HandshakeFailure> failures = new ConcurrentSkipListMap<>();

    private record HandshakeFailure(String message, boolean rejection) {}

    TlsStores(ZooKeeperSettings settings) {
        this.servers = settings.hosts().stream().map(HostAddresses::authority).toList();
        this.files = settings.tls();
        this.section = settings.section();
        this.pemFiles = files.map(this::pemFiles);
    }

    private PemFiles pemFiles(ZooKeeperSettings.TlsFiles tls) {
        return new PemFiles(
                "ZooKeeper",
                "cacert, cert, key and key_password in section " + section,
                new PemFiles.Locations(tls.authority(), tls.certificate(), tls.key()),
                file -> Pem.key(file, "key_password", tls.keyPassword()));
    }

    private static byte[] random() {
        byte[] bytes = new byte[32];
        new SecureRandom().nextBytes(bytes);
        return bytes;
    }

    /**
     * How the library connects.
     *
     * @throws DcsException.Misconfigured if the files cannot be used
     */
    synchronized ZKClientConfig config() {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        if (files.isEmpty()) {
            return config;
        }
        config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
        config.setProperty(
                ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET,
                "org.apache.zookeeper.ClientCnxnSocketNetty");
        store(config, Optional.empty(), probe());
        return config;
    }

    /** The library reads these properties for each connection. */
    private void pointToStores(ZKClientConfig config) {
        try (ClientX509Util names = new ClientX509Util()) {
            config.setProperty(
                    names.getSslHostnameVerificationEnabledProperty(),
                    Boolean.toString(files.get().verify()));
            if (files.get().certificate().isPresent()) {
                config.setProperty(names.getSslKeystoreLocationProperty(), file("own"));
                config.setProperty(names.getSslKeystorePasswdProperty(), password);
                config.setProperty(names.getSslKeystoreTypeProperty(), KeyStores.TYPE);
            }
            if (ownTrust()) {
                config.setProperty(names.getSslTruststoreLocationProperty(), file("trusted"));
                config.setProperty(names.getSslTruststorePasswdProperty(), password);
                config.setProperty(names.getSslTruststoreTypeProperty(), KeyStores.TYPE);
            }
        }
    }

    /** Without cacert the authorities that Java knows are trusted. */
    private boolean ownTrust() {
        return files.orElseThrow().authority().isPresent() || !files.get().verify();
    }

    private String file(String name) {
        return folder.orElseThrow().path().resolve(name + ".jks").toString();
    }

    /** Called on the sending thread of the library, which may be held up a little. */
    void beforeAttempt(ZKClientConfig config, InetSocketAddress server, boolean again) {
        if (files.isEmpty()) {
            return;
        }
        try {
            TlsProbe probe = probe();
            boolean shown = !files.get().verify();
            Optional<X509Certificate> certificate =
                    shown || again ? handshake(probe, server) : Optional.empty();
            store(config, shown ? certificate : Optional.empty(), probe);
        } catch (DcsException.Misconfigured e) {
            distrusted = Optional.of(e);
        }
    }

    private Optional<X509Certificate> handshake(TlsProbe probe, InetSocketAddress server) {
        String address = HostAddresses.authority(server);
        try {
            Optional<X509Certificate> certificate = probe.ask(server);
            failures.remove(address);
            return certificate;
        } catch (SSLException e) {
            String message = probe.describe(server, e);
            failures.put(address, new HandshakeFailure(message, TlsErrors.isRejection(e)));
            if (servers.stream().map(failures::get).allMatch(it -> it != null && it.rejection())) {
                throw new DcsException.Misconfigured(message, e);
            }
            return Optional.empty();
        }
    }

    /** The message of a failed handshake since the last connection, if there was one. */
    Optional<String> handshakeFailure() {
        return failures.values().stream().map(HandshakeFailure::message).findFirst();
    }

    /**
     * A probe with the newest usable credentials. Only for a section with TLS.
     *
     * @throws DcsException.Misconfigured if the files have never been usable
     */
    TlsProbe probe() {
        return new TlsProbe(files.orElseThrow(), section, pemFiles.orElseThrow().current());
    }

    /** The library is through: whatever was wrong is not any more. */
    void connected() {
        failures.clear();
        distrusted = Optional.empty();
    }

    /** Why TLS cannot be had, if that is known. */
    Optional<DcsException.Misconfigured> distrusted() {
        return distrusted;
    }

    private synchronized void store(
            ZKClientConfig config, Optional<X509Certificate> shown, TlsProbe probe) {
        if (closed) {
            return;
        }
        try {
            if (folder.isEmpty() || !folder.get().exists()) {
                folder = Optional.of(KeyDirectory.create());
            }
            KeyStore own = probe.credentials().keyStore(password);
            List<X509Certificate> authorities =
                    files.orElseThrow().verify()
                            ? probe.credentials().authorities()
                            : shown.stream().toList();
            KeyStore trusted = KeyStores.ofAuthorities(authorities);
            write(own, file("own"));
            if (trusted.size() > 0 || !Files.exists(Path.of(file("trusted")))) {
                write(trusted, file("trusted"));
            }
            pointToStores(config);
        } catch (IOException | GeneralSecurityException e) {
            throw new DcsException.Misconfigured(
                    "could not write the key stores for ZooKeeper to the temporary directory: "
                            + ErrorText.of(e),
                    e);
        }
    }

    private void write(KeyStore store, String file) throws IOException, GeneralSecurityException {
        try (OutputStream out = Files.newOutputStream(Path.of(file))) {
            store.store(out, password.toCharArray());
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (folder.isEmpty()) {
            return;
        }
        try {
            folder.get().delete();
        } catch (IOException e) {
            LOG.warn("could not remove directory \"{}\": {}", folder.get().path(), ErrorText.of(e));
        }
    }
}
