package io.matriarch.engine.simulation;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Records the acknowledged commits during a procedure, and checks that no two members accept
 * writes.
 */
abstract class ProcedureLedger implements World.Watcher {
    final Map<Timeline, Long> acknowledged = new LinkedHashMap<>();
    private final ProcedureSimulation simulation;
    private final String splitBrainCheck;

    /** Where each running primary has opened. */
    private final Map<Node, Long> primaries = new HashMap<>();

    ProcedureLedger(ProcedureSimulation simulation, String splitBrainCheck) {
        this.simulation = simulation;
        this.splitBrainCheck = splitBrainCheck;
    }

    abstract void checkNewPrimary(Node node);

    boolean refusesClients(Server server) {
        return false;
    }

    @Override
    public void until(long time) {}

    @Override
    public void after() {
        if (simulation.cluster.fleet().writers() > 1) {
            simulation.world.violated(
                    splitBrainCheck,
                    "two members accept writes: " + simulation.cluster.fleet().describe());
        }
        for (Node node : simulation.cluster.nodes()) {
            if (!node.server().takesWrites()) {
                primaries.remove(node);
            } else if (primaries.putIfAbsent(node, node.server().received()) == null) {
                checkNewPrimary(node);
            }
        }
    }

    void collectAcknowledgements() {
        primaries.forEach(
                (node, openedAt) -> {
                    Server server = node.server();
                    long confirmed =
                            Math.min(
                                    server.received(),
                                    server.commits()
                                            .confirmedNow(server.received(), server.standbys()));
                    if (server.takesWrites() && confirmed > openedAt && !refusesClients(server)) {
                        acknowledged.merge(server.timeline(), confirmed, Math::max);
                    }
                });
    }
}
