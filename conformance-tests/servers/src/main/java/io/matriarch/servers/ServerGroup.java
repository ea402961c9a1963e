package io.matriarch.servers;

import io.matriarch.conformance.server.ServerProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The servers of one DCS, numbered from 0. Each is a process that a test can kill or freeze. */
public abstract class ServerGroup implements AutoCloseable {
    final ServerProcesses processes;

    ServerGroup(String name) {
        this.processes = new ServerProcesses(name, this::command);
    }

    /** The command line of a server. Its directory {@code home} exists. */
    abstract List<String> command(int server, Path home) throws IOException;

    public List<Long> pids() {
        return processes.pids();
    }

    public void kill(int server) {
        processes.kill(server);
    }

    public void freeze(int server) {
        processes.freeze(server);
    }

    public void thaw(int server) {
        processes.thaw(server);
    }

    /** Starts a killed server on its old data, and does not wait for it. */
    public void launchAgain(int server) {
        processes.start(server);
    }

    @Override
    public void close() {
        processes.close();
    }
}
