package io.matriarch.dcs.raft;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Rejects the pre-votes of a leader for a while after an election to replace it has begun.
 *
 * <p>The successor in a handover can lose its election if it is slow, or if the leader runs an
 * older release, which appends entries meanwhile. The sick leader must not win the next one: with a
 * slow disk, it needs most of a short lease to become ready.
 */
final class FormerLeaderInterceptor implements ServerInterceptor {
    private record FormerLeader(RaftPeerId id, long term, long rejectedUntil) {}

    private final Supplier<Optional<DivisionInfo>> member;
    private final Duration duration;
    private volatile Optional<FormerLeader> former = Optional.empty();

    /**
     * @param electionMax the other voters get twice this time to elect one of themselves
     */
    FormerLeaderInterceptor(Supplier<Optional<DivisionInfo>> member, Duration electionMax) {
        this.member = member;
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
        if (request instanceof RequestVoteRequestProto vote) {
            if (vote.getPreVote()) {
                return former.filter(it -> isRejected(vote, it)).isEmpty();
            }
            member.get().filter(info -> replacesLeader(vote, info)).ifPresent(this::rememberLeader);
        } else if (request instanceof StartLeaderElectionRequestProto start
                && start.hasLeaderLastEntry()) {
            // Without an entry, it is a keepalive of RatisChannels.
            member.get().ifPresent(this::rememberLeader);
        }
        return true;
    }

    /** A late request of an earlier election does not, nor does one of the leader itself. */
    private static boolean replacesLeader(RequestVoteRequestProto vote, DivisionInfo info) {
        return vote.getCandidateTerm() > info.getCurrentTerm()
                && !candidate(vote).equals(info.getLeaderId());
    }

    private void rememberLeader(DivisionInfo info) {
        long term = info.getCurrentTerm();
        long until = System.nanoTime() + duration.toNanos();
        Optional.ofNullable(info.getLeaderId())
                .ifPresent(id -> former = Optional.of(new FormerLeader(id, term, until)));
    }

    /** An entry of a later term shows that the election is over, and this is another one. */
    private static boolean isRejected(RequestVoteRequestProto preVote, FormerLeader leader) {
        return candidate(preVote).equals(leader.id())
                && preVote.getCandidateLastEntry().getTerm() <= leader.term()
                && System.nanoTime() - leader.rejectedUntil() < 0;
    }

    private static RaftPeerId candidate(RequestVoteRequestProto vote) {
        return RaftPeerId.valueOf(vote.getServerRequest().getRequestorId());
    }
}
