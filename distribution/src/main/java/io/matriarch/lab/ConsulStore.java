package io.matriarch.lab;

import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.servercommands.ConsulCommand;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** One Consul server, which is also the only agent. */
final class ConsulStore extends SingleServerStore {
    private final List<String> command;

    ConsulStore(Children children, Scratch scratch) throws IOException, LabException {
        super(children, scratch, "consul.log");
        Path program = scratch.readableFile(Installed.program("consul", "dev/consul"));
        ConsulCommand consul = ConsulCommand.of(program);
        List<Integer> free = LoopbackPorts.free(3);
        var ports = new ConsulCommand.Ports(port, free.get(0), free.get(1), -1, free.get(2));
        String metrics = ", \"telemetry\": {\"prometheus_retention_time\": \"24h\"}";
        String json = consul.configuration("demo", scratch.file("consul-data"), ports, 1, metrics);
        this.command = consul.line(scratch.write("consul.json", json, "rw-r--r--"));
    }

    @Override
    public void start() throws LabException {
        launch(command, Map.of());
    }

    @Override
    String sectionAt(int clientPort) {
        return "consul:\n  host: 127.0.0.1:" + clientPort + "\n";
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
        return PlainHttp.get(URI.create("http://127.0.0.1:" + port + path));
    }

    @Override
    public String title() {
        return "Consul";
    }
}
