package io.matriarch.engine.port;

import io.matriarch.spi.StoreReport;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state of the DCS servers, found by asking each. No decision depends on this.
 *
 * @param evidence one line with the servers that are down and their errors; empty text if unknown
 * @param embedded the DCS is embedded Raft, so its servers are Matriarch daemons
 * @param voters of embedded Raft; empty if they are unknown, and for any other DCS
 * @param slowDisks one line for each Raft voter whose disk is slow
 * @param fullDisks one line for each witness whose disk is nearly full
 * @param cpuShortage how this daemon is short of CPU time, if it is
 */
public record DcsDiagnosis(
        State state,
        String evidence,
        boolean embedded,
        List<StoreReport.Server> voters,
        List<String> slowDisks,
        List<String> fullDisks,
        Optional<String> cpuShortage) {

    /** The backend reports nothing about its servers. */
    public static final DcsDiagnosis UNKNOWN = new DcsDiagnosis(State.UNKNOWN, "", false);

    /** A diagnosis without voters. */
    public DcsDiagnosis(State state, String evidence, boolean embedded) {
        this(state, evidence, embedded, List.of(), List.of(), List.of(), Optional.empty());
    }

    public DcsDiagnosis withCpuShortage(Optional<String> shortage) {
        return new DcsDiagnosis(state, evidence, embedded, voters, slowDisks, fullDisks, shortage);
    }

    public boolean hasQuorum() {
        return state == State.QUORUM || state == State.NO_SPARE_VOTER;
    }

    /** The measurements that can explain late responses. */
    public List<String> causesOfDelay() {
        return Stream.concat(slowDisks.stream(), cpuShortage.stream()).toList();
    }

    /** The state of the DCS as a whole. */
    public enum State {
        /** No server responds. */
        UNREACHABLE,
        /** Some servers respond, but they are not a majority. */
        NO_QUORUM,
        /** Embedded Raft has a quorum, but would lose it with one more voter. */
        NO_SPARE_VOTER,
        /** The servers respond and have a quorum. */
        QUORUM,
        /** The backend cannot tell. */
        UNKNOWN
    }
}
