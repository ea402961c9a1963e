package io.matriarch.engine.simulation;

import io.matriarch.engine.model.Tags;
import java.time.Duration;
import java.util.Map;

/**
 * A snapshot of a member that runs under the same scope and name in another namespace, for example
 * to get deleted rows back. S7: the copy gets no WAL from the cluster that it was taken from.
 */
final class SnapshotCopy {
    private static final Duration POLL = Duration.ofMillis(500);

    private final World world;
    private final Node copy;

    SnapshotCopy(Cluster original, Node member, DataImage image) {
        this.world = original.world();
        Map<String, Object> configuration = member.options().bootstrap().orElseThrow();
        this.copy = original.inOtherNamespace().add(member.name(), Tags.NONE, configuration);
        copy.changeAddress();
        copy.restoreSnapshot(image);
        copy.startDaemon();
        check();
    }

    void stop() {
        copy.loseMachine();
    }

    private void check() {
        Server server = copy.server();
        if (server.hasReceivedWal()) {
            world.violated("S7", "the copy of " + server.describe() + " has fetched WAL");
        } else if (!copy.isLost()) {
            world.after(POLL, this::check);
        }
    }
}
