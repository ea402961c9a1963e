package io.matriarch.dcs.raft;

import io.matriarch.backend.Daemons;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Ticker;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps Ratis's own channels to the other members ready for an election. Used by one thread, which
 * never waits for the network.
 */
final class RatisChannels {
    private static final Logger LOG = LoggerFactory.getLogger(RatisChannels.class);
    private static final Duration KEEPALIVE = Duration.ofSeconds(15);

    private final Duration heartbeatTimeout;
    private final Map<Address, Deadline> nextKeepalive = new HashMap<>();

    RatisChannels(Duration heartbeatTimeout) {
        this.heartbeatTimeout = heartbeatTimeout;
    }

    /**
     * In Ratis, a follower connects to the other voters only when it campaigns. On a busy host, the
     * TLS handshakes then take much of the election timeout.
     */
    void keepOpen(RaftServer.Division member, Address peer) {
        nextKeepalive.values().removeIf(Deadline::passed);
        DivisionInfo info = member.getInfo();
        boolean follows = info.isFollower() && info.getLeaderId() != null;
        boolean votes = member.getRaftConf().getPeer(Group.id(peer)) != null;
        if (follows && votes && !nextKeepalive.containsKey(peer)) {
            nextKeepalive.put(peer, Deadline.after(Ticker.system(), KEEPALIVE));
            Daemons.thread("raft-keepalive", () -> sendKeepalive(member, peer)).start();
        }
    }

    /**
     * Ratis has no ping. It declines this request, which names no log entry, before it takes any
     * lock. A pre-vote would block a thread of a member whose disk hangs.
     */
    private void sendKeepalive(RaftServer.Division member, Address peer) {
        RaftRpcRequestProto.Builder header =
                RaftRpcRequestProto.newBuilder()
                        .setRequestorId(member.getId().toByteString())
                        .setReplyId(Group.id(peer).toByteString())
                        .setRaftGroupId(
                                ProtoUtils.toRaftGroupIdProtoBuilder(
                                        member.getMemberId().getGroupId()));
        var request = StartLeaderElectionRequestProto.newBuilder().setServerRequest(header).build();
        try {
            member.getRaftServer().getServerRpc().startLeaderElection(request);
        } catch (StatusRuntimeException e) {
            LOG.debug("no response to a keepalive from {}", peer, e);
            // Otherwise gRPC would fail the next calls until its backoff has passed.
            reconnect(member, peer);
        } catch (IOException e) {
            LOG.debug("the channel to {} is closed", peer, e);
        }
    }

    /**
     * Replaces the channel to a member, unless replication runs on it. Ratis keeps a dead
     * connection for as long as TCP retransmits, and a channel caches the address of a host name
     * for 30 s. Thread-safe.
     */
    void reconnect(RaftServer.Division member, Address peer) {
        if (FollowerProgress.responding(member, heartbeatTimeout).containsKey(peer)) {
            return;
        }
        IOException cause = new IOException(peer + " was unreachable");
        // Closing a channel waits for its calls, for several seconds.
        Daemons.thread(
                        "raft-reconnect",
                        () ->
                                member.getRaftServer()
                                        .getServerRpc()
                                        .handleException(Group.id(peer), cause, true))
                .start();
    }
}
