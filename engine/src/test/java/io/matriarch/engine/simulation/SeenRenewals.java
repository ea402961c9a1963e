package io.matriarch.engine.simulation;

import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Snapshot;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Knows when a daemon's reads of the DCS last showed that another member renewed its lease. */
final class SeenRenewals implements Observer {
    /** In the rest of a lease, its holder may already be shutting down. */
    private static final double WRITABLE_PART = 0.7;

    private final Cluster cluster;
    private final Map<Node, Snapshot> inFlight = new HashMap<>();
    private final Map<Node, Read> lastRead = new HashMap<>();
    private final Map<Node, Renewal> seen = new HashMap<>();

    private record Read(long sentAt, Snapshot snapshot) {}

    private record Renewal(String holder, long after) {}

    SeenRenewals(Cluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void atStore(Node node, StoreCall.Operation operation) {
        if (operation.verb() == StoreCall.Verb.READ) {
            inFlight.put(node, cluster.store().snapshot());
        }
    }

    @Override
    public void answered(Node node, StoreCall.Operation operation) {
        if (operation.verb() != StoreCall.Verb.READ || !inFlight.containsKey(node)) {
            return;
        }
        Snapshot snapshot = inFlight.remove(node);
        Read before = lastRead.put(node, new Read(operation.sentAt(), snapshot));
        if (before != null
                && Stream.of(EntryKind.LEADER, EntryKind.STATUS)
                        .anyMatch(key -> !before.snapshot.entry(key).equals(snapshot.entry(key)))) {
            snapshot.leader()
                    .ifPresent(holder -> seen.put(node, new Renewal(holder, before.sentAt)));
        }
    }

    /** Whether the running daemon of the reader can know that the holder's lease is still valid. */
    boolean sawRecently(Node reader, Node holder) {
        Renewal renewal = seen.get(reader);
        long lease = Math.min(shortest(reader, "ttl"), shortest(reader, "short_ttl"));
        return renewal != null
                && renewal.holder.equals(holder.name())
                && reader.isOlderThan(renewal.after)
                && cluster.world().nanos() - renewal.after < lease * WRITABLE_PART;
    }

    /** The smallest value that this setting has had, in nanoseconds. */
    private long shortest(Node reader, String setting) {
        Object first = reader.options().bootstrap().orElseThrow().get(setting);
        int seconds = first instanceof Integer value ? value : Integer.MAX_VALUE;
        return Duration.ofSeconds(Math.min(seconds, cluster.edits(setting).getMin())).toNanos();
    }
}
