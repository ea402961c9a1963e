package io.matriarch.engine.simulation;

import io.matriarch.engine.simulation.CommitLedger.Batch;

/** The primary lacks the commits of the batch that follow the position {@code kept}. */
record Loss(Node primary, Batch batch, long kept) {
    boolean isPartlyIn(WalEnd wal) {
        return wal.extentOn(batch.branch) > kept;
    }

    /** The primary was already running when another one acknowledged these commits. */
    boolean isConcurrent() {
        return primary.server().enteredAt() < batch.lastAt();
    }

    boolean isOtherDatabase() {
        return primary.server().timeline().root() != batch.branch.root();
    }

    String describe() {
        return "%s lacks the commits from %d to %d that %s acknowledged on timeline %d from %d"
                .formatted(
                        primary.server().describe(),
                        kept,
                        batch.owedTo(),
                        batch.writer.name(),
                        batch.branch.number(),
                        batch.branch.begins());
    }
}
