package io.matriarch.dcs.raft;

import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/** Corrects the indexes in a follower's replies to AppendEntries. */
final class AppendReplyInterceptor implements ServerInterceptor {
    private final Supplier<Optional<RaftServer.Division>> member;

    AppendReplyInterceptor(Supplier<Optional<RaftServer.Division>> member) {
        this.member = member;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ServerCall<Q, R> correcting =
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendMessage(R response) {
                        super.sendMessage(corrected(response));
                    }
                };
        return next.startCall(correcting, headers);
    }

    @SuppressWarnings("unchecked") // The copy has the type of the response.
    private <R> R corrected(R response) {
        if (response instanceof AppendEntriesReplyProto reply) {
            return (R) member.get().map(own -> correct(reply, own.getRaftLog())).orElse(reply);
        }
        return response;
    }

    private static AppendEntriesReplyProto correct(AppendEntriesReplyProto reply, RaftLog log) {
        return switch (reply.getResult()) {
            case SUCCESS -> onlyFlushed(reply, log);
            case INCONSISTENCY -> withConflictHint(reply, log);
            default -> reply;
        };
    }

    /** Ratis acknowledges a repeated entry at once, even while its first copy is being flushed. */
    private static AppendEntriesReplyProto onlyFlushed(AppendEntriesReplyProto reply, RaftLog log) {
        long flushed = log.getFlushIndex();
        return reply.getMatchIndex() <= flushed
                ? reply
                : reply.toBuilder().setMatchIndex(flushed).build();
    }

    /**
     * Asks the leader for all entries after this member's commit index if their logs conflict.
     *
     * <p>An isolated leader appends entries that are never committed. Ratis would go back over them
     * at one entry a second. The index is only a hint: Ratis still checks the entries that the
     * leader then sends.
     */
    private static AppendEntriesReplyProto withConflictHint(
            AppendEntriesReplyProto reply, RaftLog log) {
        if (reply.getNextIndex() >= log.getNextIndex()) {
            return reply; // This member is only behind.
        }
        long next = Math.min(reply.getNextIndex(), reply.getFollowerCommit() + 1);
        return reply.toBuilder().setNextIndex(next).build();
    }
}
