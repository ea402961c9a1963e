package io.matriarch.daemon.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.engine.plugin.DcsProviders;
import io.matriarch.spi.DcsException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test begins with a daemon that is waiting for its first read of the DCS. */
class MemberProcessTest {
    private static final String YAML =
            """
            scope: batman
            name: node1
            restapi: {listen: '127.0.0.1:%d'}
            silent: {token: %s}
            postgresql:
              listen: 127.0.0.1:%d
              data_dir: %s
              authentication:
                superuser: {username: postgres, password: zebra}
                replication: {username: replicator, password: zebra}
            """;

    @TempDir Path directory;

    private final DcsProviders providers = DcsProviders.find(Optional.empty());
    private int restPort;
    private int postgresPort;
    private MemberProcess process;
    private FutureTask<Integer> exit;
    private Thread daemon;
    private SilentProvider.Backend dcs;

    @BeforeEach
    void start() throws Exception {
        try (ServerSocket rest = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket postgres = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            restPort = rest.getLocalPort();
            postgresPort = postgres.getLocalPort();
        }
        LocalFile local =
                new LocalFile(Optional.of(configure("one")), Map.of(), false, providers.plugIns());
        process = new MemberProcess(local, providers, Optional.empty());
        exit = new FutureTask<>(process::run);
        daemon = new Thread(exit);
        daemon.start();
        dcs = SilentProvider.OPENED.poll(60, TimeUnit.SECONDS);
        assertThat(dcs.calls.poll(60, TimeUnit.SECONDS)).isEqualTo("read");
    }

    @AfterEach
    void stop() throws InterruptedException {
        dcs.timeOut();
        process.stop();
        daemon.join(60_000);
        providers.close();
    }

    private Path configure(String token) throws IOException {
        return Files.writeString(
                directory.resolve("node1.yml"),
                YAML.formatted(restPort, token, postgresPort, directory.resolve("data")));
    }

    @Test
    void theRestApiResponds() throws IOException {
        URI uri = URI.create("http://127.0.0.1:" + restPort + "/primary");
        HttpURLConnection request = (HttpURLConnection) uri.toURL().openConnection();
        request.setReadTimeout(60_000);
        assertThat(request.getResponseCode()).isEqualTo(503);
        request.disconnect();
    }

    @Test
    void aMisconfiguredDcsEndsTheDaemonBeforeTheHaLoopHasSentARequest() {
        dcs.failure.complete(new DcsException.Misconfigured("wrong password"));
        assertThatThrownBy(() -> exit.get(60, TimeUnit.SECONDS))
                .hasCauseInstanceOf(DcsException.Misconfigured.class);
        assertThat(dcs.calls).containsExactly("prepareToClose", "close");
    }

    @Test
    void aStopIsAnnouncedToTheBackendAtOnce() throws Exception {
        process.stop();
        assertThat(dcs.calls.poll(20, TimeUnit.SECONDS)).isEqualTo("prepareToClose");
        dcs.timeOut();
        assertThat(exit.get(60, TimeUnit.SECONDS)).isZero();
        assertThat(dcs.calls).endsWith("close").doesNotContain("prepareToClose");
    }

    @Test
    void aReloadReachesTheBackend() throws Exception {
        configure("two");
        process.reload();
        assertThat(dcs.reloaded.poll(60, TimeUnit.SECONDS)).isEqualTo(Set.of("token"));
    }
}
