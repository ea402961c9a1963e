package io.matriarch.servers;

import io.matriarch.conformance.ThreeServersConformance;
import io.matriarch.conformance.proxy.FaultProxy;
import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.conformance.tls.LoopbackCertificates;
import io.matriarch.servercommands.ZooKeeperServer;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/**
 * One or more ZooKeeper servers on loopback. Starting waits until all serve clients.
 *
 * <p>The servers run on the jars of the test's class path, which must have ZooKeeper, metrics-core
 * and snappy-java. Settings are lines of {@code zoo.cfg}, and override the fixture's own.
 */
public final class Ensemble extends ServerGroup implements ThreeServersConformance.Servers {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String HOST = "127.0.0.1";

    private final int servers;
    private final List<String> settings;

    /** Whether clients use TLS. The fixture still sends four-letter commands to the plain port. */
    private final boolean tls;

    /** The key is the connecting server and its target. Empty if they connect directly. */
    private final Map<List<Integer>, FaultProxy> proxies = new HashMap<>();

    /** The client ports, then a quorum and an election port for each server, then the TLS ports. */
    private final List<Integer> ports;

    private Ensemble(int servers, List<String> settings, boolean tls) {
        super("zookeeper");
        this.servers = servers;
        this.settings = settings;
        this.tls = tls;
        this.ports = LoopbackPorts.free(4 * servers);
    }

    public static Ensemble start(int servers, String... settings) {
        return start(servers, Arrays.asList(settings), false, false);
    }

    /** Starts servers that reach the quorum ports of the others through proxies. */
    public static Ensemble startWithProxies(int servers, String... settings) {
        return start(servers, Arrays.asList(settings), false, true);
    }

    /** Starts one server that requires client certificates. */
    public static Ensemble startTls(LoopbackCertificates certificates) {
        return startTls(certificates, "0.0.0.0");
    }

    /** As {@link #startTls(LoopbackCertificates)}, with TLS only on this address. */
    public static Ensemble startTls(LoopbackCertificates certificates, String address) {
        String password = "sealed";
        return start(
                1,
                List.of(
                        "secureClientPortAddress=" + address,
                        "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
                        "ssl.keyStore.location=" + certificates.serverStore(password),
                        "ssl.keyStore.password=" + password,
                        "ssl.keyStore.type=PKCS12",
                        "ssl.trustStore.location=" + certificates.authority(),
                        "ssl.trustStore.type=PEM",
                        "ssl.clientHostnameVerification=false",
                        "ssl.clientAuth=need"),
                true,
                false);
    }

    private static Ensemble start(
            int servers, List<String> settings, boolean tls, boolean withProxies) {
        Ensemble ensemble = new Ensemble(servers, settings, tls);
        if (withProxies) {
            ensemble.startProxies();
        }
        ensemble.processes.begin(servers, ensemble::awaitServing);
        return ensemble;
    }

    private void startProxies() {
        for (int from = 0; from < servers; from++) {
            for (int to = 0; to < servers; to++) {
                if (from != to) {
                    InetSocketAddress target = new InetSocketAddress(HOST, quorumPort(to));
                    proxies.put(List.of(from, to), FaultProxy.before(target));
                }
            }
        }
    }

    /** Blocks all traffic between this server and the others, except for leader elections. */
    public void cutOff(int server) {
        proxiesOf(server).forEach(FaultProxy::blackHole);
    }

    /** Drops what a follower sends to its leader. The other direction still works. */
    public void dropRequests(int follower, int leader) {
        proxies.get(List.of(follower, leader)).dropRequests();
    }

    public void reconnect(int server) {
        proxiesOf(server).forEach(FaultProxy::heal);
    }

    private List<FaultProxy> proxiesOf(int server) {
        return proxies.entrySet().stream()
                .filter(proxy -> proxy.getKey().contains(server))
                .map(Map.Entry::getValue)
                .toList();
    }

    private int quorumPort(int server) {
        return ports.get(servers + 2 * server);
    }

    @Override
    public int size() {
        return processes.size();
    }

    public String hosts() {
        return IntStream.range(0, size()).mapToObj(this::host).collect(Collectors.joining(","));
    }

    public String host(int server) {
        return HOST + ":" + ports.get(tls ? 3 * servers + server : server);
    }

    public InetSocketAddress address(int server) {
        return new InetSocketAddress(HOST, ports.get(server));
    }

    @Override
    public void awaitServing() {
        IntStream.range(0, size()).forEach(this::awaitServer);
    }

    /** Waits for a leader first, because the follower of a frozen leader still responds. */
    @Override
    public void awaitServingWithout(int victim) {
        List<Integer> others =
                IntStream.range(0, size()).filter(server -> server != victim).boxed().toList();
        processes.await(
                others.get(0),
                "an elected leader",
                TIMEOUT,
                () -> others.stream().anyMatch(this::leads));
        others.forEach(this::awaitServer);
    }

    private void awaitServer(int server) {
        processes.await(server, "a ZooKeeper that serves", TIMEOUT, () -> mode(server).isPresent());
    }

    /** Returns standalone, leader or follower, or nothing if the server does not serve clients. */
    private Optional<String> mode(int server) {
        return ZooKeeperServer.mode(ask(server, "srvr"));
    }

    /** The version of the jar, such as {@code ZooKeeper 3.9.6}. */
    public String version() {
        return "ZooKeeper " + org.apache.zookeeper.Version.getVersion();
    }

    /** Returns the leader, and waits if an election is in progress. */
    public int leader() {
        return processes.awaitOne("an ensemble with a leader", TIMEOUT, this::leads);
    }

    private boolean leads(int server) {
        return mode(server).filter("leader"::equals).isPresent();
    }

    /** Sends a four-letter command. Returns an empty string if the server does not respond. */
    public String ask(int server, String command) {
        try {
            return new ZooKeeperServer(ports.get(server)).ask(command, Duration.ofSeconds(1));
        } catch (IOException e) {
            return "";
        }
    }

    /** Repeats a four-letter command until a server responds, and returns the response. */
    public String askAny(String command) {
        StringBuilder response = new StringBuilder();
        processes.awaitOne(
                "a response to " + command,
                TIMEOUT,
                server -> !response.append(ask(server, command)).isEmpty());
        return response.toString();
    }

    @Override
    List<String> command(int server, Path home) throws IOException {
        Files.writeString(home.resolve("myid"), Integer.toString(server + 1));
        Path file = home.resolve("zoo.cfg");
        Files.write(file, configuration(server, home));
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx96m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath(),
                "-Dzookeeper.4lw.commands.whitelist=*",
                "-Dzookeeper.forceSync=no",
                QuorumPeerMain.class.getName(),
                file.toString());
    }

    private List<String> configuration(int server, Path home) {
        List<String> lines =
                new ZooKeeperServer(ports.get(server))
                        .configuration(
                                home,
                                "tickTime=200",
                                "initLimit=25",
                                "syncLimit=5",
                                "maxSessionTimeout=60000",
                                "maxClientCnxns=0");
        if (servers > 1) {
            for (int i = 0; i < servers; i++) {
                FaultProxy proxy = proxies.get(List.of(server, i));
                int quorum = proxy == null ? quorumPort(i) : proxy.address().getPort();
                int election = ports.get(servers + 2 * i + 1);
                lines.add("server." + (i + 1) + "=" + HOST + ":" + quorum + ":" + election);
            }
        }
        if (tls) {
            lines.add("secureClientPort=" + ports.get(3 * servers + server));
        }
        lines.addAll(settings);
        return lines;
    }

    /** The jars of the test's class path, without Logback. */
    private static String classPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> entry.endsWith(".jar") && !entry.contains("logback"))
                .collect(Collectors.joining(File.pathSeparator));
    }

    @Override
    public void close() {
        super.close();
        proxies.values().forEach(FaultProxy::close);
    }
}
