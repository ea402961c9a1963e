package io.matriarch.dcs.raft;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Decides whether the Raft leader hands over: only if a majority of the voters would do clearly
 * better without it. So a group whose members are all equally slow keeps its leader.
 *
 * @param voters how many there are, including the leader
 * @param flushTime the leader's sustained flush time
 * @param slowFlush shorter flushes are no reason to hand over
 * @param stallLimit a flush of this length means that the leader's disk hangs
 * @param followers the other voters that respond to the leader
 */
record HandoverPolicy(
        Address leader,
        int voters,
        Duration flushTime,
        Duration slowFlush,
        Duration stallLimit,
        List<HandoverPolicy.Follower> followers) {
    /**
     * @param ahead whether it has flushed entries that the leader has not
     * @param caughtUp whether it has flushed all committed entries
     * @param report older releases send none
     */
    record Follower(
            Address address, boolean ahead, boolean caughtUp, Optional<VoterReport> report) {
        LinkState linkTo(Address member) {
            return member.equals(address)
                    ? LinkState.GOOD
                    : report.map(known -> known.linkTo(member)).orElse(LinkState.FAIR);
        }

        /** The worse of the two directions. */
        LinkState linkWith(Follower other) {
            return linkTo(other.address()).worst(other.linkTo(address));
        }
    }

    enum Cause {
        NETWORK,
        DISK
    }

    record Handover(Address successor, Cause cause) {}

    Optional<Handover> decide() {
        return successor(this::hasBetterLink)
                .map(successor -> new Handover(successor, Cause.NETWORK))
                .or(
                        () ->
                                successor(this::hasFasterDisk)
                                        .map(successor -> new Handover(successor, Cause.DISK)));
    }

    /**
     * For a leader that is about to stop. Any follower will do if none has a majority, because a
     * voter that has just started is missing from the reports.
     */
    Optional<Address> successorAtStop() {
        return successor((voter, candidate) -> voter.linkWith(candidate) != LinkState.DOWN)
                .or(() -> best(followers.stream()));
    }

    boolean isStalled() {
        return flushTime.compareTo(stallLimit) >= 0;
    }

    /** A candidate that a majority prefers, itself included. */
    private Optional<Address> successor(BiPredicate<Follower, Follower> prefers) {
        return best(
                followers.stream()
                        .filter(candidate -> prefers.test(candidate, candidate))
                        .filter(candidate -> supporters(candidate, prefers).count() > voters / 2));
    }

    /** One that has caught up, because a transfer waits for that; then the fastest disk. */
    private Optional<Address> best(Stream<Follower> candidates) {
        return candidates
                .min(
                        Comparator.comparing((Follower candidate) -> !candidate.caughtUp())
                                .thenComparing(this::flushTimeOf))
                .map(Follower::address);
    }

    private Duration flushTimeOf(Follower follower) {
        return follower.report().map(VoterReport::flushTime).orElse(slowFlush);
    }

    private Stream<Follower> supporters(
            Follower candidate, BiPredicate<Follower, Follower> prefers) {
        return followers.stream().filter(voter -> prefers.test(voter, candidate));
    }

    private boolean hasBetterLink(Follower voter, Follower candidate) {
        return voter.linkTo(leader).isMuchWorseThan(voter.linkWith(candidate));
    }

    /**
     * Being ahead proves little without a report: among equally slow disks, followers are often one
     * flush ahead.
     */
    private boolean hasFasterDisk(Follower voter, Follower candidate) {
        boolean faster =
                voter.report()
                        .map(
                                report ->
                                        flushTime.compareTo(slowFlush) >= 0
                                                && report.flushTime()
                                                                .multipliedBy(2)
                                                                .compareTo(flushTime)
                                                        < 0)
                        .orElse(voter.ahead() && isStalled());
        return faster && voter.linkWith(candidate) != LinkState.DOWN;
    }
}
