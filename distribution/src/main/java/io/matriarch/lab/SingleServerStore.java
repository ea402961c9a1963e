package io.matriarch.lab;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** A DCS with one server on loopback, which all members use. */
abstract class SingleServerStore implements LabStore {
    final Scratch scratch;

    /** The port for clients. */
    final int port = Ports.free(1).get(0);

    private final Children children;
    private final String log;
    private List<Process> servers = List.of();

    SingleServerStore(Children children, Scratch scratch, String log) throws IOException {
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
