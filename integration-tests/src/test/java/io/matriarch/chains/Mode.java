package io.matriarch.chains;

import io.matriarch.election.Plans;
import io.matriarch.lab.LabPlan;

/** The replication mode of a cluster. */
enum Mode {
    SYNCHRONOUS,
    QUORUM,
    ASYNCHRONOUS;

    LabPlan plan() {
        return switch (this) {
            case SYNCHRONOUS -> Plans.synchronous();
            case QUORUM -> Plans.quorum();
            case ASYNCHRONOUS -> Plans.withDynamic(Plans.asynchronous(), "synchronous_mode: false");
        };
    }

    /** Whether every acknowledged commit must survive an automatic failover. */
    boolean isSynchronous() {
        return this != ASYNCHRONOUS;
    }
}
