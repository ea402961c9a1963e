package io.matriarch.dcs.raft;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Rejects the pre-votes of a leader for a while after an election to replace it has begun.
 *
 * <p>The successor in a handover can lose its election, because the leader may append one more
 * entry meanwhile. The sick leader must not win the next one: with a slow disk, it needs most of a
 * short lease to become ready.
 */
final class FormerLeaderInterceptor implements ServerInterceptor {
    private record FormerLeader(RaftPeerId id, long rejectedUntil) {}

    private final Supplier<Optional<Address>> leader;
    private final Duration duration;
    private volatile Optional<FormerLeader> former = Optional.empty();

    /**
     * @param leader the member that this one follows
     * @param electionMax the other voters get twice this time to elect one of themselves
     */
    FormerLeaderInterceptor(Supplier<Optional<Address>> leader, Duration electionMax) {
        this.leader = leader;
        this.duration = electionMax.multipliedBy(2);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ServerCall.Listener<Q> listener = next.startCall(call, headers);
        String service = call.getMethodDescriptor().getServiceName();
        if (!RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(service)) {
            return listener;
        }
        return new SimpleForwardingServerCallListener<>(listener) {
            private boolean rejected;

            @Override
            public void onMessage(Q request) {
                rejected = !admit(request);
                if (!rejected) {
                    super.onMessage(request);
                }
            }

            @Override
            public void onHalfClose() {
                if (rejected) {
                    call.close(
                            Status.ABORTED.withDescription("the candidate has just been replaced"),
                            new Metadata());
                } else {
                    super.onHalfClose();
                }
            }
        };
    }

    private boolean admit(Object request) {
        if (request instanceof RequestVoteRequestProto vote && vote.getPreVote()) {
            return !isFormerLeader(RaftPeerId.valueOf(vote.getServerRequest().getRequestorId()));
        }
        if (request instanceof RequestVoteRequestProto
                || request instanceof StartLeaderElectionRequestProto) {
            long until = System.nanoTime() + duration.toNanos();
            leader.get()
                    .ifPresent(it -> former = Optional.of(new FormerLeader(Group.id(it), until)));
        }
        return true;
    }

    private boolean isFormerLeader(RaftPeerId candidate) {
        return former.filter(it -> it.id().equals(candidate))
                .filter(it -> System.nanoTime() - it.rejectedUntil() < 0)
                .isPresent();
    }
}
