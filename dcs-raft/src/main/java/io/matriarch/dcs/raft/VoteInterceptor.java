package io.matriarch.dcs.raft;

import io.matriarch.spi.Deadline;
import io.matriarch.spi.Ticker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Holds back a granted vote until it is durable. Ratis has no callback between its write of {@code
 * raft-meta} and its response.
 *
 * <p>That takes two fsyncs, and a candidate waits only for one election timeout before it begins
 * the next term. So a slow voter stores its vote when it grants the pre-vote, which the candidate
 * repeats in the same term for as long as it takes. This is safe: a stored vote only keeps the
 * voter from voting for others in that term, and the real request is checked as usual.
 */
final class VoteInterceptor implements ServerInterceptor {
    private static final String REQUEST_VOTE =
            RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName();

    /** How long the member counts as slow after one slow vote or flush. */
    private static final Duration SLOW_PERIOD = Duration.ofMinutes(1);

    private final Supplier<RaftServer.Division> member;
    private final Duration slowVote;
    private volatile Deadline slowUntil = Deadline.after(Ticker.system(), Duration.ZERO);

    /**
     * @param member if it throws, the candidate gets an error instead of the vote
     */
    VoteInterceptor(Supplier<RaftServer.Division> member, Duration electionMin) {
        this.member = member;
        this.slowVote = electionMin.dividedBy(2);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (!call.getMethodDescriptor().getFullMethodName().equals(REQUEST_VOTE)) {
            return next.startCall(call, headers);
        }
        long startedAt = System.nanoTime();
        AtomicReference<RequestVoteRequestProto> request = new AtomicReference<>();
        ServerCall<Q, R> syncing =
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    @SuppressWarnings("unchecked") // The result has the type of the response.
                    public void sendMessage(R response) {
                        var reply = (RequestVoteReplyProto) response;
                        // A candidate that has given up its pre-vote may follow a leader again.
                        if (!request.get().getPreVote() || !call.isCancelled()) {
                            reply = durable(request.get(), reply, startedAt);
                        }
                        super.sendMessage((R) reply);
                    }
                };
        return new SimpleForwardingServerCallListener<>(next.startCall(syncing, headers)) {
            @Override
            public void onMessage(Q message) {
                request.set((RequestVoteRequestProto) message);
                super.onMessage(message);
            }
        };
    }

    private RequestVoteReplyProto durable(
            RequestVoteRequestProto request, RequestVoteReplyProto reply, long startedAt) {
        if (!reply.getServerReply().getSuccess()) {
            return reply;
        }
        RatisMachine machine = RatisMachine.of(member.get());
        if (!request.getPreVote()) {
            machine.syncVote();
            measured(Duration.ofNanos(System.nanoTime() - startedAt));
            return reply;
        }
        measured(machine.flushes().worst().multipliedBy(2));
        if (slowUntil.passed() || !voteInNextTerm(request)) {
            return reply;
        }
        machine.syncVote();
        // The candidate would skip the term of the stored vote if it learned of that term.
        return reply.toBuilder().setTerm(request.getCandidateTerm()).build();
    }

    private void measured(Duration vote) {
        if (vote.compareTo(slowVote) >= 0) {
            slowUntil = Deadline.after(Ticker.system(), SLOW_PERIOD);
        }
    }

    private boolean voteInNextTerm(RequestVoteRequestProto preVote) {
        RequestVoteRequestProto vote =
                preVote.toBuilder()
                        .setPreVote(false)
                        .setCandidateTerm(preVote.getCandidateTerm() + 1)
                        .build();
        try {
            return member.get().getRaftServer().requestVote(vote).getServerReply().getSuccess();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
