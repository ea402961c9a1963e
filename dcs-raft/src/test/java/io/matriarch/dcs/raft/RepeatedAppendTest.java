package io.matriarch.dcs.raft;

import static io.matriarch.dcs.raft.InProcessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test takes the leader's place, and repeats an entry that the follower is still flushing. */
@Tag("long")
@Tag("real")
class RepeatedAppendTest {
    private InProcessCluster cluster;
    private ManagedChannel channel;
    private SlowDisk disk;
    private Address leader;
    private Address follower;
    private RaftLog log;
    private TermIndex last;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = new InProcessCluster(directory, 2);
        cluster.start(0);
        cluster.start(1);
        cluster.awaitLog(0, "embedded Raft started");
        cluster.awaitLog(1, "embedded Raft started");
        await("a leader", () -> cluster.leader().isPresent());
        int first = cluster.leader().orElseThrow();
        leader = cluster.address(first);
        follower = cluster.address(1 - first);
        log = cluster.division(1 - first).getRaftLog();
        await("a commit on the follower", () -> log.getLastCommittedIndex() >= 0);
        cluster.stop(first);
        await("no leader", () -> cluster.division(1 - first).getInfo().getLeaderId() == null);
        last = log.getLastEntryTermIndex();
        channel =
                NettyChannelBuilder.forAddress(follower.host(), follower.port())
                        .usePlaintext()
                        .build();
        append(0).join(); // A change of the leader needs the disk too.
        disk = new SlowDisk(cluster.division(1 - first), Duration.ofMinutes(1));
        append(1);
        await("the first entry", () -> log.getNextIndex() > last.getIndex() + 1);
    }

    @AfterEach
    void close() {
        disk.close();
        channel.shutdownNow();
        cluster.close();
    }

    @Test
    void aLongerRequestIsStoredWhole() {
        CompletableFuture<Long> acknowledged = append(2);
        await("the second entry", () -> log.getNextIndex() > last.getIndex() + 2);
        disk.close();

        assertThat(acknowledged.join()).isEqualTo(last.getIndex() + 2);
    }

    @Test
    void anEntryIsNotAcknowledgedBeforeItsFlush() {
        assertThat(append(1).join()).isLessThanOrEqualTo(last.getIndex());
    }

    /** Sends so many entries on a new stream. The result is the acknowledged index. */
    private CompletableFuture<Long> append(int entries) {
        var request =
                AppendEntriesRequestProto.newBuilder()
                        .setLeaderTerm(last.getTerm())
                        .setPreviousLog(last.toProto());
        request.getServerRequestBuilder()
                .setRequestorId(Group.id(leader).toByteString())
                .setReplyId(Group.id(follower).toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(Group.ID));
        for (int entry = 1; entry <= entries; entry++) {
            request.addEntriesBuilder()
                    .setTerm(last.getTerm())
                    .setIndex(last.getIndex() + entry)
                    .setMetadataEntry(MetadataProto.getDefaultInstance());
        }
        FirstReply reply = new FirstReply(new CompletableFuture<>());
        RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(reply).onNext(request.build());
        return reply.index.orTimeout(30, TimeUnit.SECONDS);
    }

    private record FirstReply(CompletableFuture<Long> index)
            implements StreamObserver<AppendEntriesReplyProto> {
        @Override
        public void onNext(AppendEntriesReplyProto reply) {
            index.complete(reply.getMatchIndex());
        }

        @Override
        public void onError(Throwable error) {
            index.completeExceptionally(error);
        }

        @Override
        public void onCompleted() {
            index.cancel(false);
        }
    }
}
