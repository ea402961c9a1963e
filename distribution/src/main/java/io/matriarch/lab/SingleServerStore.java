package io.matriarch.lab;

import io.matriarch.conformance.server.LoopbackPorts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A DCS with one server on loopback, which all members use. */
abstract class SingleServerStore implements LabStore {
    interface ReadinessCheck {
        boolean passes() throws IOException, InterruptedException;
    }

    final Scratch scratch;

    /** The port for clients. */
    final int port = LoopbackPorts.free(1).get(0);

    private final Children children;
    private final String log;
    private List<Process> servers = List.of();

    SingleServerStore(Children children, Scratch scratch, String log) {
        this.children = children;
        this.scratch = scratch;
        this.log = log;
    }

    /** The DCS section of a configuration file, for a client that connects to this port. */
    abstract String sectionAt(int clientPort);

    /** Starts the server, and does not wait for it. */
    final void launch(List<String> command, Map<String, String> environment) throws LabException {
        servers = List.of(children.start(command, scratch.file(log), environment));
    }

    /**
     * Waits until the server is ready, has exited, or the timeout has expired.
     *
     * @return why the server is not ready, or nothing if it is
     */
    final Optional<String> awaitReady(ReadinessCheck check, Duration timeout)
            throws InterruptedException {
        long start = System.nanoTime();
        String reason = "it does not serve requests";
        while (servers.get(0).isAlive() && System.nanoTime() - start < timeout.toNanos()) {
            try {
                if (check.passes()) {
                    return Optional.empty();
                }
            } catch (IOException e) {
                reason = e.toString();
            }
            TimeUnit.MILLISECONDS.sleep(100);
        }
        return Optional.of(reason);
    }

    @Override
    public String section(LabMember member) {
        return sectionAt(member.storePort());
    }

    @Override
    public String sectionOfTool() {
        return sectionAt(port);
    }

    @Override
    public int portFor(String member) {
        return port;
    }

    @Override
    public List<Process> servers() {
        return servers;
    }
}
