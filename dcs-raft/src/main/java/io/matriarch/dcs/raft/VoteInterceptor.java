package io.matriarch.dcs.raft;

import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Holds back a granted vote until it is durable. Ratis has no callback between its write of {@code
 * raft-meta} and its response.
 */
final class VoteInterceptor implements ServerInterceptor {
    private static final String REQUEST_VOTE =
            RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName();

    private final Runnable sync;

    /**
     * @param sync if it throws, the candidate gets an error instead of the vote
     */
    VoteInterceptor(Runnable sync) {
        this.sync = sync;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (!call.getMethodDescriptor().getFullMethodName().equals(REQUEST_VOTE)) {
            return next.startCall(call, headers);
        }
        ServerCall<Q, R> syncing =
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendMessage(R response) {
                        if (((RequestVoteReplyProto) response).getServerReply().getSuccess()) {
                            sync.run();
                        }
                        super.sendMessage(response);
                    }
                };
        return next.startCall(syncing, headers);
    }
}
