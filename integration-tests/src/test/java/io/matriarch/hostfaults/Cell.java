package io.matriarch.hostfaults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One cell of the matrix.
 *
 * @param target the host that has the fault
 * @param raftLeader the host that leads embedded Raft, or etcd, when the fault begins
 * @param limits what must hold; empty if that follows from the target's role
 */
record Cell(HostFault fault, Role target, Role raftLeader, Optional<Limits> limits) {
    static final Duration NORMAL_PAUSE = Duration.ofSeconds(2);

    Cell(HostFault fault, Role target, Role raftLeader) {
        this(fault, target, raftLeader, Optional.empty());
    }

    Cell with(Limits newLimits) {
        return new Cell(fault, target, raftLeader, Optional.of(newLimits));
    }

    static List<Cell> all() {
        List<Cell> cells = singleFaults();
        ChosenCells.SUITES.forEach(cells::addAll);
        return cells;
    }

    /** The faults of the primary come last, because they change the roles. */
    static List<Cell> singleFaults() {
        List<Cell> cells = new ArrayList<>();
        for (Role target : Role.values()) {
            for (HostFault fault : HostFault.ALL) {
                raftLeaders(fault, target)
                        .forEach(leader -> cells.add(new Cell(fault, target, leader)));
            }
        }
        return cells;
    }

    /**
     * A cut link is a fault of both its ends. It is listed once, under the end with the stricter
     * promise, and with the Raft leader on each of the three hosts.
     */
    private static List<Role> raftLeaders(HostFault fault, Role target) {
        if (fault instanceof NetworkFault.CutLink link) {
            return target.compareTo(link.peer()) < 0 ? List.of(Role.values()) : List.of();
        }
        // The cells of the other roles show the fault on a Raft follower.
        return target == Role.REPLICA ? List.of(target) : List.of(target, Role.REPLICA);
    }

    /** Such as {@code fsync-1s/replica/raft-on-replica}. */
    String name() {
        return fault.label() + "/" + target + "/raft-on-" + raftLeader;
    }

    /** A longer time without a commit means that writes have stopped, and are not just slow. */
    Duration longestPause() {
        return mayStopWrites() ? NORMAL_PAUSE.plus(fault.commitDelay()) : NORMAL_PAUSE;
    }

    boolean mayStopWrites() {
        return target != Role.REPLICA || limits.isPresent();
    }
}
