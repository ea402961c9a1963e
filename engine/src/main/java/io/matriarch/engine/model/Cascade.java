package io.matriarch.engine.model;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Where a replica streams from, by its {@code replicatefrom} tag and the member keys. The replica,
 * the replication slots and the selection of synchronous standbys all use this, so that they agree.
 * An empty upstream means the leader.
 */
public final class Cascade {
    /** One WAL segment. Members publish their positions at different times. */
    private static final long TOLERATED_LAG = 16L << 20;

    private Cascade() {}

    /** The standby that the tag names, in any state. A tag that is part of a cycle is ignored. */
    public static Optional<Member> configured(ClusterView view, String replica, Tags tags) {
        return tagged(view, tags).filter(any -> !isInCycle(view, replica, tags));
    }

    /** Whether the tags lead back to this replica without passing the leader. */
    public static boolean isInCycle(ClusterView view, String replica, Tags tags) {
        Set<String> visited = new HashSet<>();
        Optional<Member> next = tagged(view, tags);
        while (next.isPresent() && visited.add(next.get().name())) {
            next = tagged(view, next.get().tags());
        }
        return visited.contains(replica);
    }

    private static Optional<Member> tagged(ClusterView view, Tags tags) {
        return tags.replicatefrom()
                .filter(name -> !view.isLeader(name))
                .map(view.members()::get)
                .filter(member -> member.connUrl().isPresent());
    }

    /** The configured upstream, if it receives WAL. */
    public static Optional<Member> upstream(ClusterView view, Member replica) {
        return configured(view, replica.name(), replica.tags()).filter(Cascade::receivesWal);
    }

    /** The upstream, if the replica streams from it or is about to leave the leader for it. */
    public static Optional<Member> usableUpstream(ClusterView view, Member replica) {
        return upstream(view, replica).filter(upstream -> hasCaughtUp(upstream, replica));
    }

    /** A member with the {@code nostream} tag is meant to get its WAL from an archive. */
    public static boolean receivesWal(Member standby) {
        return standby.isRunning() && (standby.tags().nostream() || isStreaming(standby));
    }

    /**
     * Whether the replica can leave the leader for this upstream. PostgreSQL cannot stream from a
     * server that has less WAL.
     */
    public static boolean hasCaughtUp(Member upstream, Member replica) {
        return lead(replica, upstream) <= TOLERATED_LAG;
    }

    /** Whether the keys show that the replica gets its WAL from the leader instead. */
    public static boolean isBypassed(Member upstream, Member replica) {
        return !receivesWal(upstream) && isStreaming(replica) && lead(replica, upstream) > 0;
    }

    /** In bytes; 0 if a position is unknown. */
    private static long lead(Member replica, Member upstream) {
        return replica.position().flatMap(own -> upstream.position().map(own::minus)).orElse(0L);
    }

    public static boolean isStreaming(Member member) {
        return member.replicationState().equals(Optional.of("streaming"));
    }
}
