package io.matriarch.lab;

import io.matriarch.conformance.server.LoopbackPorts;
import java.io.IOException;
import java.net.URI;
import java.util.Map;

/** One etcd member without TLS. */
final class EtcdStore extends SingleServerStore {
    private final Binaries binaries;
    private final String peerUrl = "http://127.0.0.1:" + LoopbackPorts.free(1).get(0);

    EtcdStore(Binaries binaries, Children children, Scratch scratch) {
        super(children, scratch, "etcd.log");
        this.binaries = binaries;
    }

    URI url() {
        return URI.create("http://127.0.0.1:" + port);
    }

    @Override
    public void start() throws LabException {
        launch(binaries.etcdCommand(scratch.file("etcd"), url().toString(), peerUrl), Map.of());
    }

    /** With {@code use_proxies}, a member does not discover etcd's port and bypass its relay. */
    @Override
    public String section(LabMember member) {
        return super.section(member) + "  use_proxies: true\n";
    }

    @Override
    String sectionAt(int clientPort) {
        return "etcd3:\n  hosts: 127.0.0.1:" + clientPort + "\n";
    }

    @Override
    public String counters() throws IOException, InterruptedException {
        return PlainHttp.get(url().resolve("/metrics"));
    }

    @Override
    public String title() {
        return "etcd";
    }
}
