package io.matriarch.engine.simulation;

import io.matriarch.spi.EntryKind;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * F1: a primary that reaches every member goes on without the store. That never two members write
 * is {@link WriterChecks}'s.
 */
final class FailsafeChecks implements World.Watcher {
    /** Who was well for so long has asked everybody, and was answered. */
    private static final long STEADY = Duration.ofSeconds(45).toNanos();

    private static final long SAMPLE = Duration.ofMillis(50).toNanos();

    private final Cluster cluster;
    private final World world;

    /** Whoever writes, and whether there is nothing that could end it. */
    private final Map<Node, Boolean> shouldGoOn = new HashMap<>();

    private long unsteadyAt;
    private long lookedAt;

    FailsafeChecks(Cluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
    }

    @Override
    public void until(long time) {
        if (time - lookedAt < SAMPLE || cluster.store().failsafe().isEmpty()) {
            return;
        }
        lookedAt = time;
        boolean steady = time - unsteadyAt > STEADY;
        if (!isCalm()) {
            unsteadyAt = time;
        }
        boolean alone = steady && !cluster.store().serves();
        for (Node node : cluster.nodes()) {
            Server server = node.server();
            if (server.takesWrites()) {
                shouldGoOn.put(node, alone && !node.isPeer());
            } else if (server.isStalled()) {
                shouldGoOn.remove(node);
            } else if (!server.isAlive()) {
                // One that was killed by somebody else was not shut down, and an operator may
                // restart it.
                boolean told = server.control().equals("shut down") && !node.orderedWithin(STEADY);
                if (shouldGoOn.getOrDefault(node, false) && told) {
                    world.violated(
                            "F1",
                            node.name()
                                    + " stops taking writes without the store although all members"
                                    + " answer");
                }
                shouldGoOn.remove(node);
            }
        }
    }

    @Override
    public void after() {
        // Only what lasts is judged.
    }

    /** Everybody whom the key names can be asked and answers, and nobody was told anything. */
    private boolean isCalm() {
        Set<String> named = cluster.store().failsafe();
        String key = cluster.store().text(EntryKind.FAILSAFE).orElse("");
        boolean all =
                cluster.nodes().stream()
                        .allMatch(
                                node ->
                                        node.isDaemonRunning()
                                                && node.server().isUp()
                                                && !node.server().hang().isOn()
                                                && !node.isLeaving()
                                                && !node.orderedWithin(STEADY)
                                                && named.contains(node.name())
                                                && node.server().listensAt(key));
        boolean connected =
                cluster.nodes().stream()
                        .allMatch(
                                one ->
                                        cluster.nodes().stream()
                                                .allMatch(
                                                        o ->
                                                                cluster.network()
                                                                        .passes(
                                                                                one.name(),
                                                                                o.name())));
        return all && connected && !cluster.store().pausedWithin(Checks.PAUSE_GRACE);
    }
}
