package io.matriarch.dcs.raft;

import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Asks the leader for all entries after this member's commit index if their logs conflict.
 *
 * <p>An isolated leader appends several entries a second that are never committed. Ratis would go
 * back over them at one entry a second, and the member would not count toward a quorum meanwhile.
 * The index is only a hint: Ratis still checks the entries that the leader then sends.
 */
final class LogConflictInterceptor implements ServerInterceptor {
    private final Supplier<Optional<RaftServer.Division>> member;

    LogConflictInterceptor(Supplier<Optional<RaftServer.Division>> member) {
        this.member = member;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ServerCall<Q, R> hinting =
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendMessage(R response) {
                        super.sendMessage(withHint(response));
                    }
                };
        return next.startCall(hinting, headers);
    }

    @SuppressWarnings("unchecked") // The copy has the type of the response.
    private <R> R withHint(R response) {
        if (response instanceof AppendEntriesReplyProto reply && isConflict(reply)) {
            long next = Math.min(reply.getNextIndex(), reply.getFollowerCommit() + 1);
            return (R) reply.toBuilder().setNextIndex(next).build();
        }
        return response;
    }

    /** A member that is only behind asks for the entry after its last one. */
    private boolean isConflict(AppendEntriesReplyProto reply) {
        return reply.getResult() == AppendResult.INCONSISTENCY
                && member.get()
                        .filter(own -> reply.getNextIndex() < own.getRaftLog().getNextIndex())
                        .isPresent();
    }
}
