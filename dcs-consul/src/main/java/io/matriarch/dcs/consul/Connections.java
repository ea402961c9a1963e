package io.matriarch.dcs.consul;

import io.matriarch.backend.TlsCredentials;
import io.matriarch.spi.ErrorText;
import io.matriarch.spi.net.HostResolver;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HostnameVerifier;
import javax.net.ssl.SSLContext;
import org.apache.http.config.RegistryBuilder;
import org.apache.http.conn.socket.ConnectionSocketFactory;
import org.apache.http.conn.socket.PlainConnectionSocketFactory;
import org.apache.http.conn.ssl.DefaultHostnameVerifier;
import org.apache.http.conn.ssl.NoopHostnameVerifier;
import org.apache.http.conn.ssl.SSLConnectionSocketFactory;
import org.apache.http.impl.client.CloseableHttpClient;
import org.apache.http.impl.client.HttpClientBuilder;
import org.apache.http.impl.conn.PoolingHttpClientConnectionManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections to the agent for one purpose. They are replaced when the TLS credentials change.
 * Safe for any thread.
 */
final class Connections implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Connections.class);

    /** More requests than this at a time wait; the engine has a few, a watch has one. */
    private static final int MOST = 16;

    /** A connection that was idle for longer is tried before it is used. */
    private static final Duration IDLE = Duration.ofSeconds(1);

    /** A name is looked up again after this time. */
    private static final Duration LIFE = Duration.ofMinutes(1);

    private final boolean encrypted;
    private final Tls tls;
    private CloseableHttpClient client;
    private Optional<SSLContext> context = Optional.empty();
    private Optional<TlsCredentials> credentials = Optional.empty();
    private boolean closed;

    Connections(boolean encrypted, Tls tls) {
        this.encrypted = encrypted;
        this.tls = tls;
    }

    synchronized CloseableHttpClient client() {
        if (encrypted && !closed) {
            Optional<TlsCredentials> before = credentials;
            credentials = Optional.of(tls.credentials());
            if (client != null && !credentials.equals(before)) {
                end(client);
                client = null;
            }
        }
        if (client == null) {
            client = made();
        }
        return client;
    }

    /** What the connections of now are encrypted with; empty if they are not. */
    synchronized Optional<SSLContext> context() {
        return context;
    }

    private CloseableHttpClient made() {
        RegistryBuilder<ConnectionSocketFactory> sockets = RegistryBuilder.create();
        sockets.register("http", PlainConnectionSocketFactory.getSocketFactory());
        if (encrypted) {
            HostnameVerifier names =
                    tls.verifies() ? new DefaultHostnameVerifier() : NoopHostnameVerifier.INSTANCE;
            SSLContext made = tls.context();
            context = Optional.of(made);
            sockets.register("https", new SSLConnectionSocketFactory(made, names));
        }
        PoolingHttpClientConnectionManager pool =
                new PoolingHttpClientConnectionManager(
                        sockets.build(),
                        null,
                        null,
                        host -> HostResolver.system().addresses(host).toArray(InetAddress[]::new),
                        LIFE.toMillis(),
                        TimeUnit.MILLISECONDS);
        pool.setMaxTotal(MOST);
        pool.setDefaultMaxPerRoute(MOST);
        pool.setValidateAfterInactivity((int) IDLE.toMillis());
        // Repetitions are decided on in one place, Calls; a hidden one would apply a write twice.
        return HttpClientBuilder.create()
                .setConnectionManager(pool)
                .disableAutomaticRetries()
                .disableRedirectHandling()
                .disableCookieManagement()
                .disableAuthCaching()
                .disableConnectionState()
                .disableContentCompression()
                .build();
    }

    private static void end(CloseableHttpClient old) {
        try {
            old.close();
        } catch (IOException e) {
            LOG.debug("could not close the connections to Consul: {}", ErrorText.of(e));
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (client != null) {
            end(client);
        }
    }
}
