package io.matriarch.engine.simulation;

import java.util.Optional;
import java.util.stream.Stream;

/** Why a cluster waits for the operator. {@code docs/election.md} has the remedy for each. */
enum OperatorCause {
    UNFENCED_LEADER("was the leader in maintenance mode"),
    EMPTIED_DCS("can rule out a later leader"),
    REPLACED_DATA("was replaced after the leader had listed it"),
    BELOW_FLOOR("but commits were acknowledged up to"),
    NO_QUORUM("no quorum"),
    NOT_SYNCHRONOUS("is not a synchronous standby"),
    LAG("exceeds maximum replication lag"),
    ABANDONED_TIMELINE("is not in the history of the cluster's timeline"),
    FAILED_CATCH_UP("could not fetch the WAL"),
    NOT_IN_FAILSAFE_KEY("the /failsafe key does not list"),
    DEMOTED_CLUSTER("not promoting yet"),
    NOFAILOVER("not allowed to promote"),
    NO_DATA("waiting for leader to bootstrap"),
    PATRONI_WAITS("Patroni waits");

    private final String phrase;

    OperatorCause(String phrase) {
        this.phrase = phrase;
    }

    /** The words by which the manual lists it. */
    String phrase() {
        return phrase;
    }

    /** The cause that a member's log line names. */
    static Optional<OperatorCause> of(String message) {
        return Stream.of(values()).filter(cause -> message.contains(cause.phrase)).findFirst();
    }
}
