package io.matriarch.dcs.kubernetes;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.backend.HostAddresses;
import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.conformance.server.Programs;
import io.matriarch.conformance.server.ServerProcesses;
import io.matriarch.conformance.tls.TestAuthority;
import io.matriarch.servercommands.KubeApiServerCommand;
import io.matriarch.servers.EtcdCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A real API server, or several, on a real etcd, on loopback, with RBAC on: each a process of its
 * own that a test can kill, freeze, thaw and start again. There is no kubelet and no controller:
 * tests make Pods, service accounts and tokens themselves. Ends all processes when it is closed.
 */
final class ApiCluster implements AutoCloseable {
    private static final Duration START = Duration.ofMinutes(3);

    private final ServerProcesses processes = new ServerProcesses("kubernetes", this::command);
    private final Path folder = processes.directory();
    private final String program;
    private final String host;
    private final TestAuthority certificates;
    private final List<Integer> ports;
    private final List<String> serving = new ArrayList<>();
    private final Admin admin;
    private final EtcdCluster etcd;

    private ApiCluster(String program, String host, List<String> serving) throws IOException {
        this.program = program;
        this.host = host;
        this.certificates = certificates(folder);
        this.serving.addAll(serving);
        this.ports = LoopbackPorts.free(serving.size());
        Files.writeString(
                folder.resolve("tokens.csv"), KubeApiServerCommand.adminToken(Admin.TOKEN));
        this.admin = at(0, Admin.TOKEN);
        this.etcd = EtcdCluster.startWithDefaultTimeouts();
    }

    /** Speaks to this very server, whatever its certificate names. */
    Admin at(int server, String token) {
        String base = "https://" + address(server);
        Path authority = folder.resolve("ca.pem");
        return serving.get(server).equals("server")
                ? new Admin(base, authority, token)
                : Admin.ofUnnamed(base, authority, token);
    }

    /** With the key of service accounts. */
    private static TestAuthority certificates(Path folder) {
        TestAuthority authority = new TestAuthority(folder);
        authority.issue("server", "server", "serverAuth", "IP:127.0.0.1,IP:::1,DNS:localhost");
        // Its certificate names no address that it is reached at.
        authority.issue("unnamed", "server", "serverAuth", "DNS:kubernetes.default.svc");
        authority.issue("client", "operator", "clientAuth", "DNS:operator");
        authority.openssl("genrsa", "-out", authority.file("accounts.key").toString(), "2048");
        return authority;
    }

    static ApiCluster start() {
        return start(List.of("server"));
    }

    /**
     * @param serving for each API server the certificate that it shows
     */
    static ApiCluster start(List<String> serving) {
        return start("127.0.0.1", serving);
    }

    static ApiCluster startOnIpv6() {
        return start("::1", List.of("server"));
    }

    private static ApiCluster start(String host, List<String> serving) {
        String program = assumeInstalled();
        ApiCluster cluster;
        try {
            cluster = new ApiCluster(program, host, serving);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        try {
            cluster.processes.begin(serving.size(), cluster::awaitServing);
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private static String assumeInstalled() {
        EtcdCluster.assumeInstalled("etcd");
        Programs.assumeInstalled("openssl", "dev/provision installs it");
        Optional<String> found = apiServer();
        assumeTrue(
                found.isPresent(),
                "no kube-apiserver, so the Kubernetes backend was not tested: set KUBEBUILDER_ASSETS"
                        + " or run dev/kube-apiserver");
        return found.orElseThrow();
    }

    /** As the script finds one that is there; it builds none here. */
    private static Optional<String> apiServer() {
        Path script = Path.of("..", "dev", "kube-apiserver").toAbsolutePath().normalize();
        try {
            return Optional.of(Programs.run(List.of(script.toString(), "--find")).strip())
                    .filter(path -> !path.isEmpty());
        } catch (IllegalStateException e) {
            // It found none.
            return Optional.empty();
        }
    }

    Admin admin() {
        return admin;
    }

    /** As the first API server tells it. */
    String version() {
        return admin.get("/version").path("gitVersion").asString("");
    }

    /** The certificates {@code server}, {@code unnamed} and {@code client}, and their authority. */
    TestAuthority certificates() {
        return certificates;
    }

    int size() {
        return ports.size();
    }

    int port(int server) {
        return ports.get(server);
    }

    String address(int server) {
        return HostAddresses.authority(host, ports.get(server));
    }

    /** A file in the scratch folder of this cluster. */
    Path file(String name) {
        return folder.resolve(name);
    }

    void kill(int server) {
        processes.kill(server);
    }

    void restart(int server) {
        processes.start(server);
    }

    void freeze(int server) {
        processes.freeze(server);
    }

    void thaw(int server) {
        processes.thaw(server);
    }

    void each(java.util.function.IntConsumer action) {
        IntStream.range(0, size()).forEach(action);
    }

    void killStore() {
        etcd.kill(0);
    }

    void startStore() {
        etcd.launchAgain(0);
    }

    /** Writes into the store itself, past what the API server allows. */
    void plant(String key, String json) {
        etcd.ctl("put", key, json);
    }

    private List<String> command(int server, Path home) {
        String shown = serving.get(server);
        return new KubeApiServerCommand(
                        etcd.url(0),
                        port(server),
                        file("tokens.csv"),
                        certificates.file("accounts.key"))
                .standaloneLine(
                        program,
                        host,
                        "--tls-cert-file=" + certificates.file(shown + ".pem"),
                        "--tls-private-key-file=" + certificates.file(shown + ".key"),
                        "--client-ca-file=" + certificates.file("ca.pem"),
                        "--enable-priority-and-fairness=false",
                        "--profiling=false");
    }

    /** Waits until each server answers, and its store too. */
    void awaitServing() {
        for (int i = 0; i < size(); i++) {
            Admin each = at(i, Admin.TOKEN);
            processes.await(i, "an API server that serves", START, () -> ready(each));
        }
    }

    private static boolean ready(Admin each) {
        try {
            return each.send("GET", "/readyz", "application/json", "").code() == 200;
        } catch (IOException e) {
            // Not yet.
            return false;
        }
    }

    @Override
    public void close() {
        try (etcd) {
            processes.close();
        }
    }
}
