package io.matriarch.engine.simulation;

import io.matriarch.engine.restore.DataSet;

/** Checks B1 and B2. Commits count separately on the previous and on the restored data. */
final class RestoreLedger extends ProcedureLedger {
    private final RestoreSimulation simulation;

    /** The operator has gone on without the restoring member, after the warning. */
    boolean hostGivenUp;

    RestoreLedger(RestoreSimulation simulation) {
        super(simulation, "B2");
        this.simulation = simulation;
    }

    /** The restored data leaves the first timeline exactly at the target. */
    DataSet dataOf(Timeline timeline) {
        WalEnd target = simulation.atTarget.wal();
        return timeline.extentOf(target.timeline(), Long.MAX_VALUE) == target.position()
                ? DataSet.RESTORED
                : DataSet.PREVIOUS;
    }

    @Override
    void checkNewPrimary(Node node) {
        WalEnd wal = WalEnd.of(node.server());
        DataSet data = dataOf(wal.timeline());
        boolean byCutover = simulation.disk(node.name()).isStarted;
        if (byCutover) {
            simulation.serving = data;
        } else if (data != simulation.serving && !hostGivenUp) {
            simulation.world.violated(
                    "B1",
                    node.name() + " was elected with the " + data + " data, which was given up");
        }
        if (byCutover
                && data == DataSet.RESTORED
                && !simulation.promotionMayLose
                && acknowledged.entrySet().stream()
                        .anyMatch(it -> wal.extentOn(it.getKey()) < it.getValue())) {
            simulation.world.violated(
                    "B1", node.name() + " lacks commits after a restore to the end");
        }
        // A rollback gives up the commits on the restored data.
        boolean mayLose =
                byCutover
                        ? data == DataSet.RESTORED || simulation.rollbackMayLose
                        : simulation.mode.isEmpty() || hostGivenUp && data == DataSet.RESTORED;
        acknowledged.replaceAll(
                (branch, end) -> {
                    long kept = dataOf(branch) == data ? Math.min(wal.extentOn(branch), end) : end;
                    if (kept < end && !mayLose) {
                        simulation.world.violated(
                                "B1",
                                node.name() + " lacks the commits from " + kept + " to " + end);
                    }
                    return kept;
                });
    }
}
