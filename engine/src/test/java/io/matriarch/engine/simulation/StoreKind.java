package io.matriarch.engine.simulation;

import io.matriarch.spi.EntryKind;
import java.time.Duration;

/** How the leases of each store end, as {@code docs/dcs.md} tells it. */
enum StoreKind {
    /** On the dot, also while it does not serve: the least that the contract allows. */
    EXACT(0, 0, false),
    ETCD(1, 0, true),
    EMBEDDED(2, 0, true),
    ZOOKEEPER(0, 3, true),
    KUBERNETES(1, 0, false),
    CONSUL(1, 0, true);

    private static final double USUAL_TTL = 30;

    private final int late;
    private final int unproven;
    private final boolean rests;

    /**
     * @param late seconds by which a lease of the usual length outlasts its time
     * @param unproven seconds of it for which a proof does not hold
     * @param rests no lease ends while it does not serve
     */
    StoreKind(int late, int unproven, boolean rests) {
        this.late = late;
        this.unproven = unproven;
        this.rests = rests;
    }

    /** Seconds of a lease that pass in a true one. */
    double pace() {
        return USUAL_TTL / (USUAL_TTL + late);
    }

    /** Nanoseconds by which a proof is shorter than the lease. */
    long unproven(Duration ttl) {
        return (long) (ttl.toNanos() * unproven / USUAL_TTL);
    }

    boolean restsInAnOutage() {
        return rests;
    }

    /**
     * Whether its watch reports a new value of such a key. New and deleted member keys always are.
     */
    boolean reportsRewriteOf(EntryKind key) {
        return this != ETCD
                || switch (key) {
                    case MEMBER, STATUS, HISTORY, FAILSAFE -> false;
                    default -> true;
                };
    }

    boolean mayEndEarly() {
        return this == CONSUL;
    }

    boolean grantsShortLeases() {
        return this != CONSUL && this != ZOOKEEPER;
    }
}
