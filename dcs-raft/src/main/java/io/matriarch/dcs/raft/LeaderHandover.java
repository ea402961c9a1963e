package io.matriarch.dcs.raft;

import io.matriarch.dcs.raft.HandoverAttempts.Action;
import io.matriarch.dcs.raft.HandoverPolicy.Follower;
import io.matriarch.dcs.raft.HandoverPolicy.Handover;
import io.matriarch.spi.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the {@link HandoverPolicy}. Ratis replaces a leader only if its heartbeats stop, and
 * they continue when its disk hangs or its port is blocked. Used by one thread.
 */
final class LeaderHandover {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderHandover.class);

    private final RaftSettings settings;
    private final HealthLimits limits;
    private final PeerProbes probes;
    private final HandoverAttempts attempts;
    private CompletableFuture<?> lastRequest = CompletableFuture.completedFuture(null);

    LeaderHandover(RaftSettings settings, PeerProbes probes) {
        this.settings = settings;
        this.limits = new HealthLimits(settings.electionMin());
        this.probes = probes;
        this.attempts = new HandoverAttempts(settings.electionMin());
    }

    /**
     * Measures the member's disk, and hands over if it is a sick leader. Waits for neither the disk
     * nor the network.
     *
     * @return the time until the next check, at most the usual interval
     */
    Duration check(RaftServer.Division member, Duration usualInterval) throws IOException {
        // Until it runs, the member may not have opened its log.
        if (member.getInfo().getLifeCycleState() != LifeCycle.State.RUNNING) {
            return usualInterval;
        }
        FlushTimes flushes = RatisMachine.of(member).flushes();
        flushes.endPeriod(
                member.getRaftLog()::getFlushIndex, member.getRaftLog().getNextIndex() - 1);
        HandoverPolicy policy = policy(member, flushes.sustained(limits.stall()));
        if (lastRequest.isDone()) {
            apply(policy, member);
        }
        return flushes.nextPeriod(usualInterval, limits.stall(), policy.stallLimit());
    }

    /** Returns when another member leads, or the transfer has failed. */
    void beforeStop(RaftServer.Division member, Deadline deadline) {
        if (!member.getInfo().isLeader()) {
            return;
        }
        Optional<Address> successor = policy(member, Duration.ZERO).successorAtStop();
        if (successor.isEmpty()) {
            return;
        }
        try {
            request(member, successor);
            lastRequest.get(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
        } catch (IOException | ExecutionException | TimeoutException e) {
            LOG.debug("the transfer of the Raft leadership has not finished", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (member.getInfo().isLeader()) {
            LOG.warn(
                    "could not hand the Raft leadership to {} in time; the other voters will hold an election",
                    successor.get());
        } else {
            LOG.info("handed the Raft leadership to {} before the stop", successor.get());
        }
    }

    private void apply(HandoverPolicy policy, RaftServer.Division member) throws IOException {
        Optional<Handover> handover = policy.decide();
        if (handover.isEmpty()) {
            attempts.recovered();
            return;
        }
        long term = member.getInfo().getCurrentTerm();
        Action action = attempts.next(term, policy.isStalled(), System.nanoTime());
        if (action == Action.STEP_DOWN) {
            LOG.warn(
                    "the transfer of the Raft leadership has not finished; requesting a step-down");
            request(member, Optional.empty());
        } else if (action == Action.TRANSFER) {
            log(handover.get(), policy);
            request(member, Optional.of(handover.get().successor()));
        }
    }

    private HandoverPolicy policy(RaftServer.Division member, Duration flushTime) {
        long committed = member.getRaftLog().getLastCommittedIndex();
        Map<Address, Long> responding = FollowerProgress.responding(member, settings.electionMin());
        long flushed = member.getRaftLog().getFlushIndex();
        List<Follower> followers =
                responding.entrySet().stream()
                        .map(
                                follower ->
                                        new Follower(
                                                follower.getKey(),
                                                follower.getValue() > flushed,
                                                follower.getValue() >= committed,
                                                probes.report(follower.getKey())))
                        .toList();
        return new HandoverPolicy(
                settings.self().orElseThrow(),
                member.getRaftConf().getAllPeers().size(),
                flushTime,
                limits.slowFlush(),
                settings.electionMax(),
                followers);
    }

    private static void log(Handover handover, HandoverPolicy policy) {
        switch (handover.cause()) {
            case NETWORK ->
                    LOG.warn(
                            "most Raft voters get no response or late responses from {}; handing"
                                    + " the Raft leadership to {}; check the firewall, the network"
                                    + " and the load of this host",
                            policy.leader(),
                            handover.successor());
            case DISK ->
                    LOG.warn(
                            "a write to the Raft log has not returned for {} ms on {}; handing the"
                                    + " Raft leadership to {}; check the disk of raft.data_dir",
                            policy.flushTime().toMillis(),
                            policy.leader(),
                            handover.successor());
        }
    }

    /** Needs no write on the leader. The leader accepts no requests until the transfer ends. */
    private void request(RaftServer.Division member, Optional<Address> successor)
            throws IOException {
        TransferLeadershipRequest request =
                new TransferLeadershipRequest(
                        ClientId.randomId(),
                        member.getId(),
                        member.getGroup().getGroupId(),
                        0,
                        successor.map(Group::id).orElse(null),
                        settings.electionMin().toMillis());
        lastRequest =
                member.getRaftServer()
                        .transferLeadershipAsync(request)
                        .whenComplete(LeaderHandover::logFailure);
    }

    /** A transfer that has worked can time out too: the member may not learn of its new leader. */
    private static void logFailure(RaftClientReply reply, Throwable thrown) {
        Throwable failure = thrown == null ? reply.getException() : thrown;
        if (failure != null) {
            LOG.debug("the change of the Raft leader was not confirmed", failure);
        }
    }
}
