package io.matriarch.dcs.raft;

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
    private static final Duration RETRY = Duration.ofMillis(250);

    /**
     * The survivor may have missed the last writes. An outdated /sync, /failsafe or /history key
     * would mislead the leader election, so the members write those again.
     */
    private static final List<String> KEPT_KEYS = List.of("config", "initialize");

    /**
     * @param survivor empty if the member has no Raft data
     */
    static Recovery from(Optional<RaftServer.Division> survivor, GroupIdentity group)
            throws IOException {
        if (survivor.isEmpty()) {
            return new Recovery(group, Map.of());
        }
        // After a restart, the survivor does not know which of its entries were committed.
        RaftServer.Division member = survivor.get();
        Machine state = RatisMachine.of(member).stateAtEndOf(member.getRaftLog());
        return new Recovery(group, state.values(KEPT_KEYS));
    }

    /**
     * Whether a majority of the voters responds to the local member, or its commit index advances.
     * A group with a quorum commits a batch of clock ticks every two seconds.
     *
     * <p>A known leader proves nothing in Ratis. A leader without a quorum remains the leader while
     * clients send requests, and a follower treats a granted pre-vote as a message from its leader.
     *
     * @param survivor empty if the member has no Raft data
     */
    static boolean findsQuorum(
            Optional<RaftServer.Division> survivor,
            Wire wire,
            List<Address> members,
            Duration within)
            throws InterruptedException {
        Deadline deadline = Deadline.after(Ticker.system(), within);
        long before = commitIndex(survivor);
        // The leader may still reach a member that cannot connect to the others.
        while (commitIndex(survivor) == before && !deadline.passed()) {
            if (MemberSurvey.take(wire, members, deadline).majorityResponds()) {
                return true;
            }
            TimeUnit.MILLISECONDS.sleep(RETRY.toMillis());
        }
        return commitIndex(survivor) > before;
    }

    private static long commitIndex(Optional<RaftServer.Division> member) {
        return member.map(division -> division.getRaftLog().getLastCommittedIndex()).orElse(-1L);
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
