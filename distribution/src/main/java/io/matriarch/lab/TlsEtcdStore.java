package io.matriarch.lab;

import io.matriarch.cli.generate.ClusterConfigs;
import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.servercommands.EtcdCommand;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * An etcd member for each cluster member. Clients and peers use mutual TLS with the certificates of
 * {@link GeneratedFiles}, which must exist before the start.
 */
final class TlsEtcdStore implements LabStore {
    private static final String HOST = "127.0.0.1:";

    private record Listeners(int client, int peer, int metrics) {}

    private final Binaries binaries;
    private final Children children;
    private final Scratch scratch;
    private final Map<String, Listeners> ports = new LinkedHashMap<>();
    private final Map<String, Process> servers = new LinkedHashMap<>();

    TlsEtcdStore(Binaries binaries, Children children, Scratch scratch, List<String> members) {
        this.binaries = binaries;
        this.children = children;
        this.scratch = scratch;
        for (String member : members) {
            List<Integer> free = LoopbackPorts.free(3);
            ports.put(member, new Listeners(free.get(0), free.get(1), free.get(2)));
        }
    }

    @Override
    public void start() throws LabException {
        for (String member : ports.keySet()) {
            startServerOn(member);
        }
    }

    @Override
    public void startServerOn(String member) throws LabException {
        Listeners own = ports.get(member);
        Map<String, String> peers = new LinkedHashMap<>();
        ports.forEach((name, listeners) -> peers.put(name, https(listeners.peer())));
        EtcdCommand etcd =
                new EtcdCommand(member, scratch.file("etcd-" + member), https(own.client()), peers);
        List<String> command =
                etcd.line(
                        binaries.etcdServer().toString(),
                        "--listen-metrics-urls=http://" + HOST + own.metrics(),
                        "--client-cert-auth",
                        "--trusted-ca-file=" + caFile(),
                        "--cert-file=" + pemOf(member),
                        "--key-file=" + pemOf(member),
                        "--peer-client-cert-auth",
                        "--peer-trusted-ca-file=" + caFile(),
                        "--peer-cert-file=" + pemOf(member),
                        "--peer-key-file=" + pemOf(member),
                        // The default since etcd 3.5.
                        "--pre-vote");
        servers.put(member, children.start(command, scratch.file("etcd-" + member + ".log")));
    }

    @Override
    public Optional<Process> serverOn(String member) {
        return Optional.ofNullable(servers.get(member));
    }

    /**
     * The cluster member on whose host etcd's leader runs.
     *
     * @throws IOException if an etcd member is down or knows no leader
     */
    String leader() throws IOException, InterruptedException {
        Optional<String> leader = Optional.empty();
        for (String member : ports.keySet()) {
            List<String> metrics = metricsOf(member).lines().toList();
            if (!metrics.contains("etcd_server_has_leader 1")) {
                throw new IOException("the etcd member of " + member + " has no leader");
            }
            if (metrics.contains("etcd_server_is_leader 1")) {
                leader = Optional.of(member);
            }
        }
        return leader.orElseThrow(() -> new IOException("no etcd member is the leader"));
    }

    @Override
    public String section(LabMember member) {
        return section(pemOf(member.name()));
    }

    @Override
    public String sectionOfTool() {
        return section(GeneratedFiles.directory(scratch).resolve(ClusterConfigs.CTL_PEM));
    }

    private String section(Path pem) {
        String hosts =
                ports.values().stream()
                        .map(listeners -> HOST + listeners.client())
                        .collect(Collectors.joining(","));
        return """
               etcd3:
                 hosts: %s
                 protocol: https
                 cacert: %s
                 cert: %s
                 key: %s
               """
                .formatted(hosts, caFile(), pem, pem);
    }

    @Override
    public int portFor(String member) {
        return ports.get(member).client();
    }

    @Override
    public List<Process> servers() {
        return List.copyOf(servers.values());
    }

    /** The metrics of all etcd members, one after another. */
    @Override
    public String counters() throws IOException, InterruptedException {
        StringBuilder all = new StringBuilder();
        for (String member : ports.keySet()) {
            all.append(metricsOf(member));
        }
        return all.toString();
    }

    @Override
    public String title() {
        return "etcd";
    }

    private String metricsOf(String member) throws IOException, InterruptedException {
        return PlainHttp.get(
                URI.create("http://" + HOST + ports.get(member).metrics() + "/metrics"));
    }

    private Path caFile() {
        return GeneratedFiles.caFile(scratch);
    }

    private Path pemOf(String member) {
        return GeneratedFiles.directory(scratch).resolve(member).resolve(ClusterConfigs.MEMBER_PEM);
    }

    private static String https(int port) {
        return "https://" + HOST + port;
    }
}
