package io.matriarch.dcs.raft;

import io.matriarch.dcs.raft.machine.Clock;
import io.matriarch.dcs.raft.machine.Command;
import io.matriarch.dcs.raft.machine.Machine;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Ticker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.server.RaftServer;

/**
 * The creation of a new Raft group whose only voter is the local member.
 *
 * @param keys what the new group takes over: values by cluster path and key
 */
record Recovery(GroupIdentity group, Map<String, Map<String, String>> keys) {
    private static final Duration STARTUP = Duration.ofSeconds(30);

    /** Longer than an election with the default timeouts, and half of the CLI's timeout. */
    private static final Duration QUORUM_WAIT = Duration.ofSeconds(5);

    /**
     * The survivor may have missed the last writes. An outdated /sync, /failsafe or /history key
     * would mislead the leader election, so the members write those again.
     */
    private static final List<String> KEPT_KEYS = List.of("config", "initialize");

    /**
     * @param survivor empty if the member has no Raft data
     */
    static Recovery from(Optional<RaftServer.Division> survivor, GroupIdentity group) {
        return new Recovery(
                group,
                survivor.map(member -> (RatisMachine) member.getStateMachine())
                        .map(machine -> machine.inspect(Recovery::keptKeys))
                        .orElse(Map.of()));
    }

    private static Map<String, Map<String, String>> keptKeys(Machine machine) {
        return machine.values(KEPT_KEYS);
    }

    /**
     * Watches the member's commit index for up to {@link #QUORUM_WAIT}. A group with a quorum
     * commits a tick of its clock four times per second.
     *
     * <p>A known leader proves nothing in Ratis. A leader without a quorum stays in office while
     * clients send requests, and a follower takes a granted pre-vote for a message from its leader.
     */
    static boolean seesQuorum(RaftServer.Division member) throws InterruptedException {
        Deadline deadline = Deadline.after(Ticker.system(), QUORUM_WAIT);
        long before = member.getRaftLog().getLastCommittedIndex();
        while (!deadline.passed()) {
            TimeUnit.MILLISECONDS.sleep(Clock.PERIOD.toMillis());
            if (member.getRaftLog().getLastCommittedIndex() > before) {
                return true;
            }
        }
        return false;
    }

    /** Whether the member has committed entries that it has not applied yet, as after a start. */
    static boolean isReplaying(RaftServer.Division member) {
        return member.getInfo().getLastAppliedIndex() < member.getRaftLog().getLastCommittedIndex();
    }

    /**
     * @param server started, without any group
     */
    void run(RaftServer server, RaftSettings settings, Optional<GrpcTlsConfig> security)
            throws IOException {
        Address self = settings.self().orElseThrow();
        Joining.enter(server, group.with(List.of(self)));
        NewestGroup unpublished = new NewestGroup();
        unpublished.offer(group);
        try (Wire wire = new Wire(security, settings.routes(), unpublished)) {
            awaitLeader(wire, self, settings);
            writeKeys(new Membership(wire, List.of(self), settings));
        }
    }

    private static void awaitLeader(Wire wire, Address self, RaftSettings settings) {
        Duration timeout = STARTUP.plus(settings.electionMax().multipliedBy(2));
        new Submission(wire, List.of(self), Ticker.system())
                .read(
                        new Command.CountSessions(),
                        "start the new Raft group",
                        Deadline.after(Ticker.system(), timeout));
    }

    private void writeKeys(Membership membership) throws IOException {
        for (Map.Entry<String, Map<String, String>> cluster : keys.entrySet()) {
            for (Map.Entry<String, String> key : cluster.getValue().entrySet()) {
                // An empty /initialize key stands for a bootstrap that no member will finish.
                if (!key.getValue().isEmpty()) {
                    membership.put(cluster.getKey(), key.getKey(), Optional.of(key.getValue()));
                }
            }
        }
    }
}
