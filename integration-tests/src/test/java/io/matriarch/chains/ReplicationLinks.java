package io.matriarch.chains;

import io.matriarch.conformance.proxy.FaultProxy;
import io.matriarch.election.Node;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabMember;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Stalls the replication to one member, whichever member is the primary. Each member has a loopback
 * address with a proxy for each PostgreSQL port, and {@code PGHOSTADDR} leads its WAL receiver
 * there. The connections of the daemon and of {@code pg_rewind} are not affected.
 */
final class ReplicationLinks implements AutoCloseable {
    private final Map<Node, List<FaultProxy>> proxies = new HashMap<>();
    private final Set<Node> stalled = new HashSet<>();

    /** Call this before the member starts. The directory gets a script. */
    void connect(Node node, Lab lab, Path directory) throws IOException {
        String address = "127.0.0." + (11 + proxies.size());
        proxies.put(node, new ArrayList<>());
        for (LabMember server : lab.members()) {
            FaultProxy proxy =
                    FaultProxy.listen(
                            new InetSocketAddress(address, server.postgresPort()),
                            new InetSocketAddress("127.0.0.1", server.postgresPort()),
                            Duration.ZERO);
            proxies.get(node).add(proxy);
        }
        // The daemon would remove the variable from the environment of PostgreSQL.
        Path programs = lab.binaries().postgres();
        Path wrapper =
                Files.writeString(
                        directory.resolve("postgres"),
                        "#!/bin/sh\nPGHOSTADDR=%s exec %s/postgres \"$@\"\n"
                                .formatted(address, programs));
        Files.setPosixFilePermissions(wrapper, PosixFilePermissions.fromString("rwxr-xr-x"));
        node.editConfiguration(
                "  bin_dir:",
                "  bin_name: {postgres: %s}\n  bin_dir:".formatted(programs.relativize(wrapper)));
    }

    void stall(Node node) {
        stalled.add(node);
        proxies.get(node).forEach(FaultProxy::blackHole);
    }

    boolean isStalled(Node node) {
        return stalled.contains(node);
    }

    /** The WAL that was held back is dropped, because its sender may have lost power since. */
    void unstall() {
        for (Node node : stalled) {
            proxies.get(node).forEach(FaultProxy::reset);
            proxies.get(node).forEach(FaultProxy::heal);
        }
        stalled.clear();
    }

    @Override
    public void close() {
        proxies.values().stream().flatMap(List::stream).forEach(FaultProxy::close);
    }
}
