package io.matriarch.dcs.raft;

import io.matriarch.dcs.raft.machine.ClockBacklog;
import io.matriarch.dcs.raft.machine.Command;
import io.matriarch.dcs.raft.machine.Reply;
import io.matriarch.dcs.raft.machine.ReplyCodec;
import io.matriarch.dcs.raft.machine.Request;
import io.matriarch.dcs.raft.machine.RequestCodec;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** Submits the entries of the replicated clock to the local member, without the network. */
final class LocalProposal {
    private final Address self;
    private final Supplier<Optional<RaftServer>> running;
    private final Supplier<GroupIdentity> group;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();

    LocalProposal(
            Address self, Supplier<Optional<RaftServer>> running, Supplier<GroupIdentity> group) {
        this.self = self;
        this.running = running;
        this.group = group;
    }

    /** Returns when the command is appended or rejected, so consecutive calls keep their order. */
    CompletableFuture<Reply> submit(Command command) {
        Optional<RaftServer> server = running.get();
        if (server.isEmpty()) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("the Raft member is not running"));
        }
        byte[] entry =
                RequestCodec.encode(new Request(ClockBacklog.PROCESS, calls.get(), 0, command));
        RaftClientRequest request =
                RaftClientRequest.newBuilder()
                        .setClientId(client)
                        .setServerId(Group.id(self))
                        .setGroupId(group.get().id())
                        .setCallId(calls.incrementAndGet())
                        .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry)))
                        .setType(RaftClientRequest.writeRequestType())
                        .build();
        try {
            return server.get().submitClientRequestAsync(request).thenApply(LocalProposal::decode);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static Reply decode(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            throw new IllegalStateException(reply.getException());
        }
        return ReplyCodec.decode(reply.getMessage().getContent().toByteArray());
    }
}
