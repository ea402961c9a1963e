package io.matriarch.lab;

import io.matriarch.servercommands.ZooKeeperServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One ZooKeeper server beside the members. */
final class ZooKeeperStore extends SingleServerStore {
    /** Where Debian's package has it; other installations have it on the PATH. */
    private static final Path PACKAGED = Path.of("/usr/share/zookeeper/bin/zkServer.sh");

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private final ZooKeeperServer server = new ZooKeeperServer(port);
    private final Path script;

    ZooKeeperStore(Children children, Scratch scratch) throws IOException, LabException {
        super(children, scratch, "zookeeper.log");
        this.script = Installed.onPath("zkServer.sh").orElseGet(() -> PACKAGED);
        if (!Files.isExecutable(script)) {
            throw new LabException("no ZooKeeper found; install a package such as zookeeper");
        }
        List<String> lines = server.configuration(scratch.file("zookeeper"), "tickTime=500");
        scratch.write("zoo.cfg", String.join("\n", lines) + "\n", "rw-r--r--");
    }

    /**
     * Waits, because ZooKeeper may neither answer nor close a connection that arrives while it
     * starts (ZOOKEEPER-5051). Patroni exits if that is its first connection.
     */
    @Override
    public void start() throws LabException {
        launch(
                List.of(script.toString(), "start-foreground", scratch.file("zoo.cfg").toString()),
                Map.of("ZOO_LOG_DIR", scratch.directory().toString()));
        try {
            Optional<String> failure = awaitReady(this::serves, START_TIMEOUT);
            if (failure.isPresent()) {
                String log = scratch.tail("zookeeper.log", 15);
                throw new LabException("ZooKeeper did not start: " + failure.get() + "\n" + log);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LabException("interrupted while ZooKeeper started", e);
        }
    }

    @Override
    String sectionAt(int clientPort) {
        return "zookeeper:\n  hosts: ['127.0.0.1:" + clientPort + "']\n";
    }

    @Override
    public String counters() throws IOException {
        return server.ask("srvr", RESPONSE_TIMEOUT);
    }

    @Override
    public boolean serves() throws IOException {
        return ZooKeeperServer.mode(counters()).isPresent();
    }

    @Override
    public String title() {
        return "ZooKeeper";
    }
}
