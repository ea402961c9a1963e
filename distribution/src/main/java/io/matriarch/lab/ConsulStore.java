package io.matriarch.lab;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** One Consul server beside the members, which is its only agent. */
final class ConsulStore implements LabStore {
    private static final Pattern BEFORE_GRPC_TLS = Pattern.compile("Consul v?1\\.(\\d|1[0-3])\\.");

    private final Children children;
    private final Scratch scratch;
    private final Path program;
    private final List<Integer> ports;
    private List<Process> servers = List.of();

    ConsulStore(Children children, Scratch scratch) throws IOException, LabException {
        this.children = children;
        this.scratch = scratch;
        this.program = scratch.readableFile(Installed.program("consul", "dev/consul"));
        this.ports = Ports.free(4);
        scratch.write("consul.json", configuration(), "rw-r--r--");
    }

    private String configuration() throws IOException {
        return """
               {"server": true, "bootstrap_expect": 1, "node_name": "demo", "datacenter": "dc1",
                "data_dir": "%s", "bind_addr": "127.0.0.1", "client_addr": "127.0.0.1",
                "ports": {"http": %d, "server": %d, "serf_lan": %d, "serf_wan": -1, "dns": -1,
                          "grpc": -1%s},
                "performance": {"raft_multiplier": 1},
                "telemetry": {"prometheus_retention_time": "24h"},
                "disable_update_check": true, "log_level": "warn"}
               """
                .formatted(
                        scratch.file("consul-data"),
                        ports.get(0),
                        ports.get(1),
                        ports.get(2),
                        knowsGrpcTls() ? ", \"grpc_tls\": " + ports.get(3) : "");
    }

    /** One that knows this port opens it unasked, and an older one refuses its name. */
    private boolean knowsGrpcTls() throws IOException {
        Process asked =
                new ProcessBuilder(program.toString(), "version").redirectErrorStream(true).start();
        try (InputStream said = asked.getInputStream()) {
            return !BEFORE_GRPC_TLS
                    .matcher(new String(said.readAllBytes(), StandardCharsets.UTF_8))
                    .find();
        }
    }

    @Override
    public void start() throws LabException {
        servers =
                List.of(
                        children.start(
                                List.of(
                                        program.toString(),
                                        "agent",
                                        "-config-file",
                                        scratch.file("consul.json").toString()),
                                scratch.file("consul.log")));
    }

    @Override
    public String section(LabMember member) {
        return sectionAt(member.storePort());
    }

    @Override
    public String sectionOfTool() {
        return sectionAt(ports.get(0));
    }

    private static String sectionAt(int port) {
        return """
               consul:
                 host: 127.0.0.1:%d
               """
                .formatted(port);
    }

    @Override
    public int portFor(String member) {
        return ports.get(0);
    }

    @Override
    public List<Process> servers() {
        return servers;
    }

    @Override
    public String counters() throws IOException, InterruptedException {
        return get("/v1/agent/metrics?format=prometheus");
    }

    @Override
    public boolean serves() throws IOException, InterruptedException {
        return get("/v1/status/leader").contains(":");
    }

    private String get(String path) throws IOException, InterruptedException {
        return PlainHttp.get(URI.create("http://127.0.0.1:" + ports.get(0) + path));
    }

    @Override
    public String title() {
        return "Consul";
    }
}
