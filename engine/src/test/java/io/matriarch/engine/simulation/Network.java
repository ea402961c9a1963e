package io.matriarch.engine.simulation;

import io.matriarch.spi.Ticker;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Who can send to whom: machines among each other, for REST and for replication. */
final class Network {
    private record Link(String from, String to) {}

    private final Ticker ticker;
    private final Set<Link> cut = new HashSet<>();
    private final Map<Link, Long> changedAt = new HashMap<>();

    Network(Ticker ticker) {
        this.ticker = ticker;
    }

    /** One way only. */
    void cut(String from, String to) {
        cut.add(new Link(from, to));
        changedAt.put(new Link(from, to), ticker.nanos());
    }

    void cutBoth(String one, String other) {
        cut(one, other);
        cut(other, one);
    }

    void mend(String from, String to) {
        if (cut.remove(new Link(from, to))) {
            changedAt.put(new Link(from, to), ticker.nanos());
        }
    }

    void mendBoth(String one, String other) {
        mend(one, other);
        mend(other, one);
    }

    void mendAll() {
        Set.copyOf(cut).forEach(link -> mend(link.from(), link.to()));
    }

    boolean passes(String from, String to) {
        return cut.isEmpty() || !cut.contains(new Link(from, to));
    }

    /** They could talk for all of this time. */
    boolean talksFor(String one, String other, long nanos) {
        return talks(one, other)
                && ticker.nanos() - changed(one, other) >= nanos
                && ticker.nanos() - changed(other, one) >= nanos;
    }

    private long changed(String from, String to) {
        return changedAt.getOrDefault(new Link(from, to), Long.MIN_VALUE / 2);
    }

    /** A question and its answer, or a TCP connection. */
    boolean talks(String one, String other) {
        return passes(one, other) && passes(other, one);
    }
}
