package io.matriarch.daemon.wiring;

import io.matriarch.daemon.logging.Logs;
import io.matriarch.engine.api.StatusDocument;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestClient;
import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.plugin.DcsProviders;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.ErrorText;
import io.matriarch.spi.Scope;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the daemon's code for a moment, so that Java can record which library classes it loads.
 *
 * <p>A run uses only a temporary directory and its own loopback ports. It reads neither the
 * operator's configuration nor the PATRONI_ variables, and never starts PostgreSQL.
 */
public final class TrainingRun {
    private static final Logger LOG = LoggerFactory.getLogger(TrainingRun.class);

    /** The run has a low priority, so it is slow on a busy machine. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final long RETRY_MILLIS = 100;

    private static final byte[] HTTP2_EMPTY_SETTINGS = {0, 0, 0, 4, 0, 0, 0, 0, 0};
    private static final int HTTP2_PREFACE_BYTES = 24;
    private static final int HTTP2_FLAGS_AND_STREAM_BYTES = 5;
    private static final byte HTTP2_DATA = 0;

    /** Without a bootstrap section, the member only waits for a leader. */
    private static final String CONFIGURATION =
            """
            scope: training
            name: training
            restapi:
              listen: 127.0.0.1:%1$d
              connect_address: 127.0.0.1:%1$d
              authentication: {username: training, password: '%3$s'}
            postgresql:
              listen: 127.0.0.1:%1$d
              data_dir: '%2$s/data'
              bin_dir: '%2$s'
              pgpass: '%2$s/pgpass'
              authentication:
                superuser: {username: postgres, password: training}
                replication: {username: replicator, password: training}
            watchdog: {mode: 'off'}
            """;

    private final DcsProviders providers;
    private final Path directory;

    /** Keeps other local users out of the REST API and the DCS: an installation runs as root. */
    private final String password = UUID.randomUUID().toString();

    private TrainingRun(DcsProviders providers, Path directory) {
        this.providers = providers;
        this.directory = directory;
    }

    private interface Step {
        void run(TrainingRun training)
                throws IOException,
                        InterruptedException,
                        ExecutionException,
                        TimeoutException,
                        NoResponseException;
    }

    /** Starts a member on a one-node embedded Raft, calls its REST API, and stops it. */
    public static void member(DcsProviders providers) throws StartFailure {
        run(providers, TrainingRun::runMember);
    }

    /** Lets the etcd client send a request to a socket that never responds to it. */
    public static void etcdClient(DcsProviders providers) throws StartFailure {
        run(providers, TrainingRun::runEtcdClient);
    }

    private static void run(DcsProviders providers, Step step) throws StartFailure {
        try {
            Path directory = Files.createTempDirectory("matriarch-training-");
            try {
                step.run(new TrainingRun(providers, directory));
            } finally {
                delete(directory);
            }
        } catch (IOException | ExecutionException | TimeoutException | NoResponseException e) {
            throw new StartFailure("the training run failed: " + ErrorText.of(e), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartFailure("the training run was interrupted", e);
        }
    }

    private void runMember()
            throws IOException,
                    InterruptedException,
                    ExecutionException,
                    TimeoutException,
                    NoResponseException {
        int restPort;
        LocalFile local;
        try (ServerSocket rest = listen();
                ServerSocket raft = listen()) {
            restPort = rest.getLocalPort();
            String section =
                    "raft: {self_addr: '127.0.0.1:%d', data_dir: '%s/raft', password: '%s'}";
            local =
                    configure(
                            restPort, section.formatted(raft.getLocalPort(), directory, password));
        }
        MemberProcess process = new MemberProcess(local, providers, Optional.empty());
        FutureTask<Integer> running = new FutureTask<>(process::run);
        Threads.named("training").newThread(running).start();
        try {
            callRestApi(RestClient.ofMember(local.config().ctl()), restPort, running);
        } finally {
            process.stop();
            running.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private static void callRestApi(RestClient client, int port, FutureTask<Integer> running)
            throws InterruptedException, TimeoutException, NoResponseException {
        String url = "http://127.0.0.1:" + port;
        Deadline deadline = Deadline.after(System::nanoTime, TIMEOUT);
        while (!readsDcs(client, url)) {
            if (running.isDone() || deadline.passed()) {
                throw new TimeoutException("the member has not read the DCS");
            }
            Thread.sleep(RETRY_MILLIS);
        }
        for (String path : List.of("/primary", "/patroni", "/cluster", "/metrics", "/explain")) {
            client.get(url, path, TIMEOUT).as(StatusDocument.class);
        }
        // The cluster has no leader, so the member refuses this.
        client.post(url, "/switchover", "{\"leader\":\"training\"}", TIMEOUT);
    }

    /** The REST API opens before embedded Raft has started. */
    private static boolean readsDcs(RestClient client, String url) {
        try {
            return client.get(url, "/cluster", TIMEOUT).status() == HttpURLConnection.HTTP_OK;
        } catch (NoResponseException e) {
            LOG.debug("the REST API is not open yet", e);
            return false;
        }
    }

    private void runEtcdClient() throws IOException {
        try (ServerSocket etcd = listen()) {
            int port = etcd.getLocalPort();
            LocalConfig config =
                    configure(port, "etcd3: {host: '127.0.0.1:" + port + "'}").config();
            DcsConfig dcsConfig =
                    new DcsConfig(
                            config.scope(),
                            Optional.of(config.name()),
                            config.dcs(),
                            DcsSettings.defaults(),
                            System::nanoTime);
            try (Dcs dcs = providers.open(dcsConfig, changed -> {})) {
                Threads.named("training").newThread(() -> read(dcs, config.scope(), etcd)).start();
                try (Socket connection = etcd.accept()) {
                    awaitRequest(connection);
                } catch (EOFException | SocketException e) {
                    // The client times out on a very busy machine. Most of its classes are loaded.
                    LOG.info("the etcd client sent no request: {}", ErrorText.of(e));
                }
            }
        }
    }

    /** Closes the server at the end, so that it does not wait for a client that has given up. */
    private static void read(Dcs dcs, Scope scope, ServerSocket server) {
        try (server) {
            dcs.read(scope, Deadline.after(System::nanoTime, TIMEOUT));
        } catch (DcsException | IOException e) {
            LOG.debug("the etcd client got no response, as expected", e);
        }
    }

    /** Accepts an HTTP/2 connection (RFC 9113), and reads frames until one has a request body. */
    private static void awaitRequest(Socket connection) throws IOException {
        connection.setSoTimeout(Math.toIntExact(TIMEOUT.toMillis()));
        connection.getOutputStream().write(HTTP2_EMPTY_SETTINGS);
        DataInputStream in = new DataInputStream(connection.getInputStream());
        in.skipNBytes(HTTP2_PREFACE_BYTES);
        int lengthAndType;
        do {
            lengthAndType = in.readInt();
            in.skipNBytes(HTTP2_FLAGS_AND_STREAM_BYTES + (lengthAndType >>> Byte.SIZE));
        } while ((byte) lengthAndType != HTTP2_DATA);
    }

    private LocalFile configure(int restPort, String dcsSection) throws IOException {
        Path file = directory.resolve("matriarch.yml");
        Files.writeString(
                file, CONFIGURATION.formatted(restPort, directory, password) + dcsSection);
        LocalFile local = new LocalFile(Optional.of(file), Map.of(), false, providers.plugIns());
        Logs.apply(local.config().log());
        return local;
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"));
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
