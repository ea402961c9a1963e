package io.matriarch.servers;

import io.matriarch.conformance.ThreeServersConformance;
import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.conformance.server.Programs;
import io.matriarch.servercommands.EtcdCommand;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** An etcd cluster of one or more members. Its election timeout is half of etcd's default. */
public final class EtcdCluster extends ServerGroup implements ThreeServersConformance.Servers {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Pattern VERSION = Pattern.compile("\"version\":\"([^\"]+)\"");
    private static final Pattern MEMBER_ID = Pattern.compile("\"member_id\":(\\d+)");
    private static final Pattern LEADER_ID = Pattern.compile("\"leader\":(\\d+)");
    private static final Pattern WATCHERS =
            Pattern.compile("(?m)^etcd_debugging_mvcc_watcher_total (\\d+)$");

    /**
     * Where a member listens, and how it is started.
     *
     * @param prefix arguments before the command, such as {@code ip netns exec NAME}
     * @param options etcd's options for this member only
     */
    public record Member(
            String clientHost, String peerHost, List<String> prefix, List<String> options) {
        public static final Member LOOPBACK =
                new Member("127.0.0.1", "127.0.0.1", List.of(), List.of());
        public static final Member IPV6_LOOPBACK =
                new Member("[::1]", "[::1]", List.of(), List.of());
    }

    private final String scheme;
    private final List<Member> members;
    private final List<String> options;
    private final List<Integer> clientPorts;
    private final List<Integer> peerPorts;
    private String tokenSuffix = "";

    private EtcdCluster(String scheme, List<Member> members, List<String> options) {
        super("etcd");
        this.scheme = scheme;
        this.members = members;
        this.options = options;
        List<Integer> ports = LoopbackPorts.free(2 * members.size());
        this.clientPorts = ports.subList(0, members.size());
        this.peerPorts = ports.subList(members.size(), ports.size());
    }

    public static EtcdCluster start(int size, String... options) {
        return start("http", Collections.nCopies(size, Member.LOOPBACK), List.of(options));
    }

    public static EtcdCluster start(List<Member> members) {
        return start("http", members, List.of());
    }

    /** Serves clients over TLS. The options must name the certificate and its key. */
    public static EtcdCluster startTls(int size, List<String> options) {
        return start("https", Collections.nCopies(size, Member.LOOPBACK), options);
    }

    /** Starts one member with etcd's default heartbeat interval and election timeout. */
    public static EtcdCluster startWithDefaultTimeouts() {
        return start(1, "--heartbeat-interval=100", "--election-timeout=1000");
    }

    /** Starts the members, and waits until each listens. They may not have a leader yet. */
    public static EtcdCluster start(String scheme, List<Member> members, List<String> options) {
        assumeInstalled("etcd");
        EtcdCluster cluster = new EtcdCluster(scheme, members, options);
        cluster.processes.begin(members.size(), cluster::awaitAllListening);
        return cluster;
    }

    /** Skips the test unless this program of etcd is on the PATH. */
    public static void assumeInstalled(String program) {
        Programs.assumeInstalled(
                program, "install etcd-server and etcd-client (dev/provision does)");
    }

    /** {@code host:port} of all members, separated by commas. */
    public String hosts() {
        return commaList(this::host);
    }

    public String host(int member) {
        return members.get(member).clientHost() + ":" + clientPorts.get(member);
    }

    public String url(int member) {
        return scheme + "://" + host(member);
    }

    public InetSocketAddress address(int member) {
        return new InetSocketAddress(members.get(member).clientHost(), clientPorts.get(member));
    }

    public InetSocketAddress peerAddress(int member) {
        return new InetSocketAddress(members.get(member).peerHost(), peerPorts.get(member));
    }

    @Override
    public int size() {
        return members.size();
    }

    /** Starts a killed member on its old data, and waits until it listens. */
    public void restart(int member) {
        launchAgain(member);
        awaitListening(member);
    }

    /** Moves a killed member's data away. The member cannot rejoin other members after that. */
    public void loseData(int member) throws IOException {
        Path home = processes.home(member);
        Files.move(home.resolve("data"), home.resolve("lost"));
    }

    /** Replaces the only member with an empty one at the same address, under a new cluster ID. */
    public void rebuildWithNewId(int member) throws IOException {
        kill(member);
        loseData(member);
        tokenSuffix = "-rebuilt";
        restart(member);
        awaitQuorum();
    }

    /** Waits until any member serves a linearizable read. */
    public void awaitQuorum() {
        processes.await(0, "an etcd with a quorum", TIMEOUT, () -> servesReads(etcdctl()));
    }

    /** Waits until this member serves a linearizable read. A quorum can exist without it. */
    public void awaitMember(int member) {
        processes.await(
                member, "an etcd that serves reads", TIMEOUT, () -> servesReads(etcdctl(member)));
    }

    /** The timeout is short, because a read that was forwarded to a frozen leader hangs. */
    private static boolean servesReads(Etcdctl etcdctl) {
        return etcdctl.succeeds("get", "x", "--command-timeout=1s");
    }

    @Override
    public void awaitServingWithout(int victim) {
        awaitQuorum();
    }

    @Override
    public void awaitServing() {
        awaitAllListening();
        awaitQuorum();
    }

    private void awaitAllListening() {
        IntStream.range(0, size()).forEach(this::awaitListening);
    }

    private void awaitListening(int member) {
        processes.await(member, "an etcd that listens", TIMEOUT, () -> listens(member));
    }

    private boolean listens(int member) {
        try (Socket socket = new Socket()) {
            socket.connect(address(member), 500);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Runs etcdctl with all members as its endpoints, and returns its output. */
    public String ctl(String... arguments) {
        return etcdctl().run(arguments);
    }

    /** Writes a key. The value goes to etcdctl's standard input, so it can have any characters. */
    public void put(String key, String value) {
        etcdctl().runWithInput(value, "put", key);
    }

    /** Enables authentication, with root as the only user. */
    public void enableUsers(String password) {
        awaitQuorum();
        ctl("user", "add", "root:" + password);
        ctl("user", "grant-role", "root", "root");
        ctl("auth", "enable");
    }

    /** Changes root's password, which invalidates its tokens. */
    public void changePassword(String oldPassword, String newPassword) {
        new Etcdctl(commaList(this::url), "--user=root:" + oldPassword)
                .runWithInput(newPassword + "\n", "user", "passwd", "root", "--interactive=false");
    }

    /** The first member's version, such as {@code etcd 3.4.23}. */
    public String version() {
        Matcher version = VERSION.matcher(ctl("endpoint", "status", "--write-out=json"));
        return "etcd " + (version.find() ? version.group(1) : "of unknown version");
    }

    /** Transfers the leadership to a member. Retries while an election is in progress. */
    public void makeLeader(int member) {
        String id = Long.toHexString(field(status(member), MEMBER_ID).orElseThrow());
        processes.await(member, "the leader of etcd", TIMEOUT, () -> tryToMakeLeader(member, id));
    }

    private boolean tryToMakeLeader(int member, String id) {
        for (int other = 0; other < size(); other++) {
            if (other != member && leads(other)) {
                // This fails if the leader has just changed, and the caller retries.
                etcdctl(other).succeeds("move-leader", id);
            }
        }
        return leads(member);
    }

    /** Whether a member reports itself as the leader. During an election, it reports no leader. */
    public boolean leads(int member) {
        String status = status(member);
        return field(status, LEADER_ID).equals(field(status, MEMBER_ID));
    }

    /** Waits until a member is the leader. Unlike a read, this needs no authentication. */
    public void awaitLeader(int member) {
        processes.await(member, "the leader of etcd", TIMEOUT, () -> respondsAsLeader(member));
    }

    private boolean respondsAsLeader(int member) {
        try {
            return leads(member);
        } catch (IllegalStateException e) {
            return false;
        }
    }

    private String status(int member) {
        return etcdctl(member).run("endpoint", "status", "--write-out=json");
    }

    private static Optional<Long> field(String status, Pattern field) {
        return field.matcher(status)
                .results()
                .findFirst()
                .map(match -> Long.parseUnsignedLong(match.group(1)));
    }

    /** How many watches a member serves. */
    public int watchers(int member) {
        return metric(member, WATCHERS);
    }

    /** How many messages a member has received for a gRPC method, such as LeaseKeepAlive. */
    public int requests(int member, String method) {
        String line = "grpc_server_msg_received_total.*grpc_method=\"" + method + "\".* (\\d+)";
        return metric(member, Pattern.compile(line));
    }

    private int metric(int member, Pattern line) {
        try (InputStream metrics = URI.create(url(member) + "/metrics").toURL().openStream()) {
            Matcher value =
                    line.matcher(new String(metrics.readAllBytes(), StandardCharsets.UTF_8));
            if (!value.find()) {
                throw new IllegalStateException("etcd has no metric that matches " + line);
            }
            return Integer.parseInt(value.group(1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The default timeout of 5 s is too short for a busy machine. */
    private Etcdctl etcdctl() {
        return new Etcdctl(commaList(this::url), "--command-timeout=" + TIMEOUT.toSeconds() + "s");
    }

    private Etcdctl etcdctl(int member) {
        return new Etcdctl(url(member));
    }

    @Override
    List<String> command(int member, Path home) {
        Map<String, String> peers = new LinkedHashMap<>();
        IntStream.range(0, size()).forEach(i -> peers.put("m" + i, peerUrl(i)));
        EtcdCommand etcd = new EtcdCommand("m" + member, home.resolve("data"), url(member), peers);
        List<String> command = new ArrayList<>(members.get(member).prefix());
        command.addAll(
                etcd.line(
                        "etcd",
                        "--heartbeat-interval=50",
                        "--election-timeout=500",
                        "--logger=zap"));
        command.add("--initial-cluster-token=" + processes.directory().getFileName() + tokenSuffix);
        command.addAll(options);
        command.addAll(members.get(member).options());
        return command;
    }

    private String peerUrl(int member) {
        return "http://" + members.get(member).peerHost() + ":" + peerPorts.get(member);
    }

    private String commaList(IntFunction<String> ofMember) {
        return IntStream.range(0, size()).mapToObj(ofMember).collect(Collectors.joining(","));
    }
}
