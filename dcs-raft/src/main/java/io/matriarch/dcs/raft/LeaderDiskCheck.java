package io.matriarch.dcs.raft;

import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the Raft leader step down if its disk hangs. Ratis commits only what the leader itself has
 * flushed, but keeps sending heartbeats, so no follower starts an election. Used by one thread.
 */
final class LeaderDiskCheck {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderDiskCheck.class);

    private record Stall(long flushIndex, long since) {}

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
        } else if (mustStepDown(
                member.getRaftLog().getFlushIndex(), followers, System.nanoTime())) {
            stepDown(member);
        }
    }

    /** Needs no write, because the term stays the same. After a failure, the next run retries. */
    private void stepDown(RaftServer.Division member) throws IOException {
        LOG.warn(
                "a write to the Raft log has not returned for {} ms; requesting the election of"
                        + " another Raft leader; check the disk of raft.data_dir",
                limit.toMillis());
        TransferLeadershipRequest request =
                new TransferLeadershipRequest(
                        ClientId.randomId(),
                        member.getId(),
                        member.getGroup().getGroupId(),
                        0,
                        null,
                        limit.toMillis());
        member.getRaftServer()
                .transferLeadershipAsync(request)
                .whenComplete(LeaderDiskCheck::logFailure);
    }

    private static void logFailure(RaftClientReply reply, Throwable thrown) {
        Throwable failure = thrown == null ? reply.getException() : thrown;
        if (failure != null) {
            LOG.warn("the Raft leader could not step down: {}", ErrorText.of(failure));
        }
    }

    /**
     * Whether the leader has flushed nothing for the limit, although the followers with more
     * entries form a majority. A member that is being added counts as a voter. Without such a
     * majority, another leader could commit no more than this one.
     *
     * @param followers the last index that each follower has flushed
     * @param now monotonic, in nanoseconds
     */
    boolean mustStepDown(long flushIndex, long[] followers, long now) {
        long ahead = Arrays.stream(followers).filter(index -> index > flushIndex).count();
        if (ahead <= (followers.length + 1) / 2) {
            stall = Optional.empty();
            return false;
        }
        Stall current =
                stall.filter(it -> it.flushIndex() == flushIndex)
                        .orElse(new Stall(flushIndex, now));
        stall = Optional.of(current);
        return now - current.since() >= limit.toNanos();
    }
}
