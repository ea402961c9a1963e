package io.matriarch.hostfaults;

import static io.matriarch.hostfaults.Role.PRIMARY;
import static io.matriarch.hostfaults.Role.REPLICA;
import static io.matriarch.hostfaults.Role.SYNC;

import io.matriarch.hostfaults.LocalFault.SlowVoter;
import io.matriarch.hostfaults.MachineFault.CpuQuota;
import io.matriarch.hostfaults.MachineFault.FirstStart;
import io.matriarch.hostfaults.MachineFault.Pause;
import io.matriarch.hostfaults.MachineFault.PowerLoss;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The suites whose cells are chosen one by one, because all combinations would take hours. */
final class ChosenCells {
    private static final HostFault POWER_LOSS = new PowerLoss();
    private static final HostFault SLOW_VOTER = new SlowVoter(Duration.ofSeconds(1));
    private static final HostFault QUOTA = new CpuQuota(12);

    /**
     * A renewal lets the primary run for 8 s, and up to 2 s of that are over when a pause begins.
     */
    private static final HostFault SAFE_PAUSE = new Pause(Duration.ofSeconds(5));

    private static final HostFault SHORT_PAUSE = new Pause(Duration.ofSeconds(6));
    private static final HostFault LONG_PAUSE = new Pause(Duration.ofSeconds(9));
    private static final HostFault FLAPPING = NetworkFault.LinkDown.FLAPPING;
    private static final HostFault STOP = new LocalFault.StoppedDaemon();
    private static final HostFault RESTART = new LocalFault.RestartedDaemon();

    /** After the loss of a host, each Raft commit needs both of the other voters. */
    static final List<Cell> LOST_HOST =
            List.of(
                    new Cell(POWER_LOSS, PRIMARY, PRIMARY).with(Limits.ANY_PRIMARY),
                    new Cell(POWER_LOSS, PRIMARY, REPLICA).with(Limits.ANY_PRIMARY),
                    lostPrimary(SLOW_VOTER, REPLICA, PRIMARY),
                    lostPrimary(SLOW_VOTER, REPLICA, SYNC),
                    lostPrimary(SLOW_VOTER, REPLICA, REPLICA),
                    lostPrimary(SLOW_VOTER, SYNC, PRIMARY),
                    lostPrimary(SLOW_VOTER, SYNC, REPLICA),
                    lostPrimary(new NetworkFault.PacketLoss(), REPLICA, PRIMARY),
                    new Cell(pair(SLOW_VOTER, REPLICA, POWER_LOSS), SYNC, PRIMARY)
                            .with(Limits.SAME_PRIMARY),
                    // A Raft election beside the slow voter can outlast the lease.
                    new Cell(pair(SLOW_VOTER, REPLICA, POWER_LOSS), SYNC, SYNC)
                            .with(Limits.ANY_PRIMARY));

    static final List<Cell> CPU_QUOTA =
            List.of(
                    new Cell(new FirstStart(new CpuQuota(15)), PRIMARY, PRIMARY)
                            .with(Limits.ANY_PRIMARY),
                    new Cell(QUOTA, PRIMARY, PRIMARY).with(Limits.NO_CONNECTION_STORM),
                    pauseWithQuota(REPLICA, REPLICA),
                    pauseWithQuota(SYNC, SYNC),
                    pauseWithQuota(PRIMARY, PRIMARY),
                    pauseWithQuota(PRIMARY, REPLICA),
                    new Cell(withQuota(POWER_LOSS), PRIMARY, PRIMARY).with(Limits.ANY_PRIMARY));

    static final List<Cell> INTERRUPTIONS =
            List.of(
                    new Cell(LONG_PAUSE, REPLICA, REPLICA),
                    new Cell(LONG_PAUSE, SYNC, SYNC),
                    new Cell(FLAPPING, REPLICA, REPLICA),
                    new Cell(FLAPPING, SYNC, SYNC).with(Limits.SAME_PRIMARY),
                    new Cell(SAFE_PAUSE, PRIMARY, REPLICA).with(Limits.SAME_PRIMARY),
                    new Cell(NetworkFault.LinkDown.ONCE, PRIMARY, REPLICA)
                            .with(Limits.SAME_PRIMARY),
                    new Cell(SHORT_PAUSE, PRIMARY, REPLICA).with(Limits.ANY_PRIMARY),
                    new Cell(SHORT_PAUSE, PRIMARY, PRIMARY).with(Limits.ANY_PRIMARY),
                    new Cell(LONG_PAUSE, PRIMARY, REPLICA).with(Limits.ANY_PRIMARY),
                    new Cell(LONG_PAUSE, PRIMARY, PRIMARY).with(Limits.ANY_PRIMARY),
                    new Cell(FLAPPING, PRIMARY, PRIMARY).with(Limits.ANY_PRIMARY));

    static final List<Cell> DAEMON_STOPS =
            List.of(
                    new Cell(STOP, REPLICA, REPLICA),
                    new Cell(STOP, SYNC, SYNC),
                    new Cell(STOP, PRIMARY, PRIMARY).with(Limits.ANY_PRIMARY),
                    new Cell(STOP, PRIMARY, REPLICA).with(Limits.ANY_PRIMARY),
                    new Cell(pair(POWER_LOSS, REPLICA, RESTART), SYNC, PRIMARY)
                            .with(Limits.ANY_PRIMARY),
                    new Cell(pair(POWER_LOSS, REPLICA, RESTART), SYNC, SYNC)
                            .with(Limits.ANY_PRIMARY));

    static final List<List<Cell>> SUITES =
            List.of(LOST_HOST, CPU_QUOTA, INTERRUPTIONS, DAEMON_STOPS);

    private ChosenCells() {}

    private static Cell lostPrimary(HostFault first, Role firstTarget, Role raftLeader) {
        return new Cell(pair(first, firstTarget, POWER_LOSS), PRIMARY, raftLeader)
                .with(Limits.ANY_PRIMARY);
    }

    private static Cell pauseWithQuota(Role target, Role raftLeader) {
        return new Cell(withQuota(LONG_PAUSE), target, raftLeader).with(Limits.NO_CONNECTION_STORM);
    }

    private static HostFault pair(HostFault first, Role firstTarget, HostFault second) {
        return new FaultPair(first, Optional.of(firstTarget), second);
    }

    private static HostFault withQuota(HostFault second) {
        return new FaultPair(QUOTA, Optional.empty(), second);
    }
}
