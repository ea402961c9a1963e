package io.matriarch.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.matriarch.conformance.Opening;
import io.matriarch.conformance.tls.LoopbackCertificates;
import io.matriarch.servers.ConsulBinary;
import io.matriarch.servers.ConsulServers;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.MemberEntry;
import io.matriarch.spi.Value;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SNIMatcher;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** {@code service_check_tls_server_name}, with an agent that asks a REST API on TLS. */
@Tag("long")
@Tag("real")
class ConsulServiceTlsTest {
    private static final String PASSWORD = "zebra";

    @TempDir Path folder;

    /** The names under which the REST API was asked for; the agent has an address only. */
    private final BlockingQueue<String> names = new LinkedBlockingQueue<>();

    @Test
    void theAgentExpectsTheNameInTheCertificate() throws IOException, GeneralSecurityException {
        HttpsServer api = api(new LoopbackCertificates(folder));
        try (ConsulServers consul = ConsulServers.start(ConsulBinary.CURRENT, 1)) {
            registered(consul, api, "pg.example.org");
            assertThat(polled(names)).isEqualTo("pg.example.org");
            registered(consul, api, "db.example.org");
            names.clear();
            assertThat(polled(names)).isEqualTo("db.example.org");
        } finally {
            api.stop(0);
        }
    }

    /** It does not know the field, and says so; the member is what it is without a service. */
    @Test
    void anOldAgentDoesNotTakeTheName() throws IOException, GeneralSecurityException {
        HttpsServer api = api(new LoopbackCertificates(folder));
        Logger logger = (Logger) LoggerFactory.getLogger(ServiceRecord.class);
        ListAppender<ILoggingEvent> heard = new ListAppender<>();
        heard.start();
        logger.addAppender(heard);
        try (ConsulServers consul = ConsulServers.start(ConsulBinary.OLD, 1)) {
            registered(consul, api, "pg.example.org");
            assertThat(heard.list)
                    .singleElement()
                    .asString()
                    .contains(
                            "could not update the registration", "unknown field", "TLSServerName");
        } finally {
            logger.detachAppender(heard);
            api.stop(0);
        }
    }

    private static void registered(ConsulServers consul, HttpsServer api, String name) {
        Map<String, Object> section =
                Map.of(
                        "host",
                        consul.host(0),
                        "register_service",
                        true,
                        "service_check_interval",
                        "1s",
                        "service_check_tls_server_name",
                        name);
        try (Dcs dcs = Opened.member(section, "a", Duration.ofSeconds(30))) {
            Value value =
                    new Value(
                            "{}",
                            Map.of(
                                    "conn_url",
                                    "postgres://127.0.0.1:5432/postgres",
                                    "api_url",
                                    "https://127.0.0.1:"
                                            + api.getAddress().getPort()
                                            + "/patroni"));
            MemberEntry me = new MemberEntry("a", value, "replica", "running");
            assertThat(dcs.touch(me, Opening.within(5)).isApplied()).isTrue();
        }
    }

    private static String polled(BlockingQueue<String> queue) {
        try {
            return queue.poll(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private HttpsServer api(LoopbackCertificates made)
            throws IOException, GeneralSecurityException {
        KeyStore own = KeyStore.getInstance("PKCS12");
        try (InputStream store = Files.newInputStream(made.serverStore(PASSWORD))) {
            own.load(store, PASSWORD.toCharArray());
        }
        KeyManagerFactory keys =
                KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(own, PASSWORD.toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        HttpsServer api =
                HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        api.setHttpsConfigurator(
                new HttpsConfigurator(tls) {
                    @Override
                    public void configure(HttpsParameters parameters) {
                        SSLParameters listening = getSSLContext().getDefaultSSLParameters();
                        listening.setSNIMatchers(List.of(new Listener()));
                        parameters.setSSLParameters(listening);
                    }
                });
        api.createContext(
                "/",
                exchange -> {
                    exchange.sendResponseHeaders(200, -1);
                    exchange.close();
                });
        api.start();
        return api;
    }

    /** Hears the name that a client asks for, and takes any. */
    private final class Listener extends SNIMatcher {
        Listener() {
            super(0);
        }

        @Override
        public boolean matches(SNIServerName name) {
            names.add(new String(name.getEncoded(), StandardCharsets.US_ASCII));
            return true;
        }
    }
}
