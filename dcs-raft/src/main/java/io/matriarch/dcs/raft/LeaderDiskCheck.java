package io.matriarch.dcs.raft;

import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the Raft leader if its disk hangs. Ratis commits only what the leader itself has
 * flushed, but keeps sending heartbeats, so no follower starts an election. Used by one thread.
 */
final class LeaderDiskCheck {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderDiskCheck.class);

    /** Neither action needs a write on the leader. */
    enum Action {
        NONE,
        /** A follower starts the election at once, which keeps a short leader lease alive. */
        TRANSFER,
        /** The transfer has not worked. The followers wait for their election timeout. */
        STEP_DOWN
    }

    private record Stall(long flushIndex, long since, boolean transferRequested) {}

    private final Duration limit;
    private Optional<Stall> stall = Optional.empty();

    LeaderDiskCheck(Duration limit) {
        this.limit = limit;
    }

    /** Call about once a second. Waits for neither the disk nor the network. */
    void run(RaftServer.Division member) throws IOException {
        long[] followers = member.getInfo().getFollowerMatchIndices();
        if (followers == null) {
            // The member does not lead, and may not have opened its log yet.
            stall = Optional.empty();
            return;
        }
        Action action = decide(member.getRaftLog().getFlushIndex(), followers, System.nanoTime());
        if (action == Action.TRANSFER) {
            LOG.warn(
                    "a write to the Raft log has not returned for {} ms; requesting the election of"
                            + " another Raft leader; check the disk of raft.data_dir",
                    limit.toMillis());
            request(member, lastResponder(member));
        } else if (action == Action.STEP_DOWN) {
            LOG.warn(
                    "the transfer of the Raft leadership has not finished; requesting a step-down");
            request(member, Optional.empty());
        }
    }

    /**
     * Acts if the leader has flushed nothing for the limit, although the followers with more
     * entries form a majority. Without that majority, another leader could commit no more than this
     * one. A member that is being added counts as a voter.
     *
     * @param followers the last index that each follower has flushed
     * @param now monotonic, in nanoseconds
     */
    Action decide(long flushIndex, long[] followers, long now) {
        long ahead = Arrays.stream(followers).filter(index -> index > flushIndex).count();
        if (ahead <= (followers.length + 1) / 2) {
            stall = Optional.empty();
            return Action.NONE;
        }
        Stall current =
                stall.filter(it -> it.flushIndex() == flushIndex)
                        .orElse(new Stall(flushIndex, now, false));
        boolean due = now - current.since() >= limit.toNanos();
        stall = Optional.of(new Stall(flushIndex, current.since(), due));
        if (!due) {
            return Action.NONE;
        }
        return current.transferRequested() ? Action.STEP_DOWN : Action.TRANSFER;
    }

    private static Optional<RaftPeerId> lastResponder(RaftServer.Division member) {
        return member.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                .min(Comparator.comparingLong(ServerRpcProto::getLastRpcElapsedTimeMs))
                .map(follower -> RaftPeerId.valueOf(follower.getId().getId()));
    }

    private void request(RaftServer.Division member, Optional<RaftPeerId> successor)
            throws IOException {
        TransferLeadershipRequest request =
                new TransferLeadershipRequest(
                        ClientId.randomId(),
                        member.getId(),
                        member.getGroup().getGroupId(),
                        0,
                        successor.orElse(null),
                        limit.toMillis());
        member.getRaftServer()
                .transferLeadershipAsync(request)
                .whenComplete(LeaderDiskCheck::logFailure);
    }

    /** A transfer that has worked can time out too: the member cannot record its new leader. */
    private static void logFailure(RaftClientReply reply, Throwable thrown) {
        Throwable failure = thrown == null ? reply.getException() : thrown;
        if (failure != null) {
            LOG.info("the change of the Raft leader was not confirmed: {}", ErrorText.of(failure));
        }
    }
}
