package io.matriarch.servercommands;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The command line and the configuration file of a Consul agent on loopback. */
public record ConsulCommand(Path program, String version) {
    private static final Pattern VERSION = Pattern.compile("Consul v?(\\d\\S*)");

    /** A port of -1 is disabled. */
    public record Ports(int http, int server, int serf, int https, int grpcTls) {}

    /** Runs the program to read its version. */
    public static ConsulCommand of(Path program) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(program.toString(), "version");
        try (InputStream output = builder.redirectErrorStream(true).start().getInputStream()) {
            Matcher version =
                    VERSION.matcher(new String(output.readAllBytes(), StandardCharsets.UTF_8));
            return new ConsulCommand(
                    program, version.find() ? version.group(1) : "of unknown version");
        }
    }

    /** Consul 1.14 and later have the {@code tls} block and the port {@code grpc_tls}. */
    public boolean hasTlsBlock() {
        return !version.matches("1\\.(\\d|1[0-3])\\..*");
    }

    /**
     * @param servers how many servers bootstrap the cluster, or 0 for a client agent
     * @param settings more JSON fields, each with a comma before it
     */
    public String configuration(String node, Path data, Ports ports, int servers, String settings) {
        // Newer versions open this port by default, and older versions reject its name.
        String grpcTls = hasTlsBlock() ? ", \"grpc_tls\": " + ports.grpcTls() : "";
        return """
               {"server": %b, "bootstrap_expect": %d, "node_name": "%s", "datacenter": "dc1",
                "data_dir": "%s", "bind_addr": "127.0.0.1", "client_addr": "127.0.0.1",
                "ports": {"http": %d, "server": %d, "serf_lan": %d, "https": %d,
                          "serf_wan": -1, "dns": -1, "grpc": -1%s},
                "performance": {"raft_multiplier": 1},
                "disable_update_check": true, "log_level": "warn"%s}
               """
                .formatted(
                        servers > 0,
                        servers,
                        node,
                        data,
                        ports.http(),
                        ports.server(),
                        ports.serf(),
                        ports.https(),
                        grpcTls,
                        settings);
    }

    public List<String> line(Path configurationFile) {
        return List.of(program.toString(), "agent", "-config-file", configurationFile.toString());
    }
}
