package io.matriarch.cli;

import io.matriarch.cli.client.CtlLogging;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.engine.api.DocumentCodec;
import io.matriarch.engine.api.SnapshotDocument;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.CtlConfig;
import io.matriarch.engine.config.DnsCache;
import io.matriarch.engine.tls.TlsContexts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Scanner;
import java.util.stream.Stream;
import javax.net.ServerSocketFactory;

/**
 * The training run for the CDS archive of matriarchctl. It shows a made-up cluster over HTTP and
 * over HTTPS, from a stub on the loopback interface. It reads no configuration of the operator.
 */
final class Warmup {
    private static final String HOST = "127.0.0.1";
    private static final String CONFIG =
            "{scope: training, ctl: {cacert: %s, certfile: %s, members: ['%s://%s:%s']}}";
    private static final String MEMBER =
            """
            {"conn_url": "postgres://pg:5432/postgres", "state": "running", "role": "replica",
             "tags": {"clonefrom": true}, "timeline": 1, "receive_lsn": 96, "replay_lsn": 96}""";
    private static final Map<String, Object> KEYS =
            Map.of(
                    "initialize",
                    "7711187191231420287",
                    "config",
                    "{\"ttl\":30,\"postgresql\":{\"parameters\":{\"max_connections\":100}}}",
                    "leader",
                    "one",
                    "status",
                    "{\"optime\":96}",
                    "members/one",
                    MEMBER,
                    "members/two",
                    MEMBER);

    private final Path directory;
    private final String ca;
    private final String certificate;

    private Warmup(Path directory) {
        this.directory = directory;
        this.ca = directory.resolve("cluster/ca.crt").toString();
        this.certificate = directory.resolve("cluster/one/member.pem").toString();
    }

    /** Exits with 0 if all commands have succeeded. */
    public static void main(String[] arguments) throws IOException {
        DnsCache.configure();
        CtlLogging.set(Map.of());
        Path directory = Files.createTempDirectory("matriarchctl-");
        int code;
        try {
            code = new Warmup(directory).train();
        } finally {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
        System.exit(code);
    }

    private int train() throws IOException {
        int code = show("http", ServerSocketFactory.getDefault());
        String output = "--output=" + directory.resolve("cluster");
        code |= run("generate", "cluster", output, "--bin-dir=/unused", "training", "one=" + HOST);
        Optional<String> none = Optional.empty();
        CtlConfig keys =
                new CtlConfig(
                        false, Optional.of(ca), Optional.of(certificate), none, none, none, none);
        return code | show("https", TlsContexts.client(keys, false).getServerSocketFactory());
    }

    private int show(String scheme, ServerSocketFactory sockets) throws IOException {
        try (ServerSocket stub = sockets.createServerSocket(0, 2, InetAddress.getByName(HOST))) {
            Thread thread = new Thread(() -> serve(stub), "stub");
            thread.setDaemon(true);
            thread.start();
            int port = stub.getLocalPort();
            String config =
                    CONFIG.formatted(
                            Json.compact(ca), Json.compact(certificate), scheme, HOST, port);
            Path file = Files.writeString(directory.resolve("matriarchctl.yml"), config);
            // On a busy machine, the first attempt can time out while it loads the classes.
            run("-c", file.toString(), "list");
            return Stream.of("list", "show-config", "history", "topology")
                    .mapToInt(command -> run("-c", file.toString(), command))
                    .max()
                    .orElseThrow();
        }
    }

    private static int run(String... arguments) {
        return Ctl.run(Surroundings.ofNobody(), arguments);
    }

    private static void serve(ServerSocket stub) {
        String body = DocumentCodec.text(new SnapshotDocument("/service/training", true, 0, KEYS));
        String response = "HTTP/1.1 200 OK\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
        while (!stub.isClosed()) {
            try (Socket client = stub.accept()) {
                new Scanner(client.getInputStream(), StandardCharsets.US_ASCII)
                        .findWithinHorizon("\r\n\r\n", 0);
                client.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
            } catch (IOException e) {
                // The command has ended, or it fails and its exit code tells the launcher.
                continue;
            }
        }
    }
}
