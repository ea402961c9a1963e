package io.matriarch.engine.simulation;

import io.matriarch.engine.model.StandbyNames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The commits that clients have had acknowledged, by any primary, with or without a lease. The
 * ledger reads only the model of PostgreSQL. Nothing removes an entry.
 */
final class CommitLedger {
    private final World world;
    private final List<Batch> batches = new ArrayList<>();
    private final Map<Node, Batch> latest = new HashMap<>();

    CommitLedger(World world) {
        this.world = world;
    }

    /**
     * The circumstances in which commits were acknowledged.
     *
     * @param names the primary's synchronous_standby_names
     * @param promise see {@link SynchronousPromise#current}
     * @param unfenced why the primary could still write after another member had taken the lease
     */
    record Conditions(StandbyNames names, Optional<Long> promise, Optional<Assumption> unfenced) {}

    /** Successive commits of one primary on one branch, acknowledged under the same conditions. */
    static final class Batch {
        final Node writer;
        final Timeline branch;
        final Conditions conditions;
        final long from;
        final long firstAt;
        private long to;
        private long lastAt;
        private long lostFrom = Long.MAX_VALUE;

        private Batch(Node writer, Conditions conditions, long from, long now) {
            this.writer = writer;
            this.branch = writer.server().timeline();
            this.conditions = conditions;
            this.from = from;
            this.firstAt = now;
        }

        /** The end of the commits whose loss has not been judged yet. */
        long owedTo() {
            return Math.min(to, lostFrom);
        }

        long lastAt() {
            return lastAt;
        }

        /** The position after which this WAL lacks commits of the batch, if it lacks any. */
        Optional<Long> missingIn(WalEnd wal) {
            long kept = Math.max(from, wal.extentOn(branch));
            return kept < owedTo() ? Optional.of(kept) : Optional.empty();
        }

        /** Records that the loss of the commits after this position has been judged. */
        void lostAfter(long position) {
            lostFrom = position;
        }
    }

    /** Records that the primary acknowledged the commits between these two positions. */
    void record(Node primary, long from, long to, Conditions conditions) {
        Batch batch = latest.get(primary);
        boolean continues =
                batch != null
                        && batch.owedTo() == from
                        && batch.to == from
                        && batch.branch == primary.server().timeline()
                        && batch.conditions.equals(conditions);
        if (!continues) {
            batch = new Batch(primary, conditions, from, world.nanos());
            batches.add(batch);
            latest.put(primary, batch);
        }
        batch.to = to;
        batch.lastAt = world.nanos();
    }

    /** The end of the commits that this primary has acknowledged on its current timeline. */
    Optional<WalEnd> acknowledgedBy(Node primary) {
        return Optional.ofNullable(latest.get(primary))
                .filter(batch -> batch.branch == primary.server().timeline())
                .map(batch -> new WalEnd(batch.branch, batch.owedTo()));
    }

    List<Batch> batches() {
        return Collections.unmodifiableList(batches);
    }
}
