package io.matriarch.dcs.raft;

import org.junit.jupiter.api.Tag;

/** The contract on three voters. */
@Tag("long")
class RaftClusterConformanceTest extends RaftConformanceTest {
    @Override
    int voters() {
        return 3;
    }

    @Override
    protected String reportName() {
        return "raft-cluster";
    }
}
