package io.matriarch.dcs.raft;

import io.matriarch.backend.Daemons;
import io.matriarch.backend.HostAddresses;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NegotiationType;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.MetadataUtils;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's connections to the members of the store.
 *
 * <p>The library's own client retries, waits and remembers in ways that fit no deadline, so only
 * its messages are used. Thread-safe.
 */
final class Wire implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Wire.class);
    private static final int LARGEST_MESSAGE = 32 << 20;
    private static final Duration IDENTIFY = Duration.ofSeconds(2);

    /** Allows one lost SYN. Netty's default is 30 s, in which a name is not resolved again. */
    private static final Duration CONNECT = Duration.ofSeconds(2);

    /** How a request goes through the store. */
    enum Way {
        /** As an entry of the log. */
        LOG,
        /** As an entry of the log, which a follower forwards to its leader. */
        FORWARDED,
        /** To the very member that is asked. */
        MEMBER
    }

    /** What came of one attempt. */
    sealed interface Answer {
        /** The store's answer. */
        record Content(byte[] bytes) implements Answer {}

        /**
         * The member does not lead. The request may all the same stand in the log: a leader that is
         * deposed says so too.
         */
        record NotLeader(Optional<String> leader) implements Answer {}

        /** No answer. */
        record Failed(Failure failure, String detail) implements Answer {}
    }

    /** Why there was no answer. */
    enum Failure {
        /** Nothing was sent. */
        NOT_SENT,
        /** The other side and this one do not trust each other; nothing was sent. */
        NOT_TRUSTED,
        /** It may have been sent. */
        UNKNOWN
    }

    /**
     * Serves all clients of this process, and is never ended: the library tells the end of such a
     * group on a thread that is not a daemon.
     */
    private static final EventLoopGroup LOOP =
            new NioEventLoopGroup(2, Daemons.named("raft-client"));

    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private final NewestGroup newest;
    private final AdminCalls admin;
    private final AdminCalls forwardedAdmin;
    private final Optional<SslContext> tls;
    private final Map<Address, Address> routes;
    private final Map<Address, MemberConnection> connections = new HashMap<>();
    private volatile List<RaftPeerProto> leaderPeers = List.of();
    private volatile Optional<String> token = Optional.empty();
    private boolean closed;

    Wire(Optional<GrpcTlsConfig> security, Map<Address, Address> routes) {
        this(security, routes, new NewestGroup());
    }

    /**
     * @param routes where a member is reached, if not under its address
     * @param newest the group that all requests are addressed to
     */
    Wire(Optional<GrpcTlsConfig> security, Map<Address, Address> routes, NewestGroup newest) {
        GrpcResolver.install();
        this.newest = newest;
        this.admin = new AdminCalls(this, newest, false);
        this.forwardedAdmin = new AdminCalls(this, newest, true);
        this.routes = routes;
        this.tls = security.map(GrpcUtil::buildSslContextForClient);
    }

    /** New connections identify the voter in this process with this token. */
    void sendToken(String own) {
        token = Optional.of(own);
    }

    AdminCalls admin() {
        return admin;
    }

    /** For calls to the member of this route. */
    AdminCalls admin(Route route) {
        return route.forwarded() ? forwardedAdmin : admin;
    }

    /**
     * The members that the Raft leader named in its last reply. The configuration may lack some.
     */
    List<Address> knownMembers() {
        return leaderPeers.stream().map(peer -> Group.address(peer.getAddress())).toList();
    }

    NewestGroup newest() {
        return newest;
    }

    GroupIdentity group() {
        return newest.get();
    }

    /** Never fails: what went wrong is in the answer, which comes by the end of the patience. */
    CompletableFuture<Answer> send(Address member, Way way, byte[] message, Duration patience) {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        RaftClientRequestProto request = request(member, way, message);
        Optional<ManagedChannel> channel = channel(member);
        if (channel.isEmpty()) {
            answer.complete(
                    new Answer.Failed(
                            Failure.NOT_SENT, "the connection to embedded Raft was closed"));
            return answer;
        }
        try {
            StreamObserver<RaftClientRequestProto> stream =
                    RaftClientProtocolServiceGrpc.newStub(channel.get())
                            .withDeadlineAfter(patience.toNanos(), TimeUnit.NANOSECONDS)
                            .withOption(Forwarding.REQUESTED, way == Way.FORWARDED)
                            .unordered(new Replies(member, way, answer));
            stream.onNext(request);
            stream.onCompleted();
        } catch (RejectedExecutionException | IllegalStateException e) {
            // This side was closed meanwhile, or the call ended before it had begun.
            LOG.debug("could not finish sending a request to {}", member, e);
            answer.complete(
                    new Answer.Failed(
                            Failure.UNKNOWN, member + ": could not finish sending the request"));
        }
        return answer;
    }

    private RaftClientRequestProto request(Address member, Way way, byte[] message) {
        return ClientProtoUtils.toRaftClientRequestProto(
                RaftClientRequest.newBuilder()
                        .setClientId(client)
                        .setServerId(Group.id(member))
                        .setGroupId(group().id())
                        .setCallId(calls.incrementAndGet())
                        .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(message)))
                        .setType(
                                way == Way.MEMBER
                                        ? RaftClientRequest.staleReadRequestType(0)
                                        : RaftClientRequest.writeRequestType())
                        .build());
    }

    /** Empty after {@link #close}. */
    synchronized Optional<ManagedChannel> channel(Address member) {
        return closed ? Optional.empty() : Optional.of(connection(member).channel());
    }

    synchronized MemberConnection connection(Address member) {
        return connections.computeIfAbsent(
                member, key -> new MemberConnection(observer -> dial(member, observer), LOOP));
    }

    private ManagedChannel dial(Address member, ClientInterceptor observer) {
        String target = HostAddresses.grpcTarget(routes.getOrDefault(member, member).toString());
        NettyChannelBuilder builder =
                NettyChannelBuilder.forTarget(target)
                        .proxyDetector(address -> null)
                        .eventLoopGroup(LOOP)
                        .channelType(NioSocketChannel.class)
                        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) CONNECT.toMillis())
                        .intercept(new Forwarding.ClientSide(), observer)
                        .directExecutor()
                        .disableRetry()
                        // Otherwise gRPC sends a ping with each response, to tune the window.
                        .flowControlWindow(NettyChannelBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
                        .maxInboundMessageSize(LARGEST_MESSAGE);
        token.ifPresent(
                own -> {
                    Metadata headers = new Metadata();
                    headers.put(MemberAccess.TOKEN, own);
                    builder.intercept(MetadataUtils.newAttachHeadersInterceptor(headers));
                });
        if (routes.containsKey(member)) {
            // Its certificate names the member, not the way to it.
            builder.overrideAuthority(member.toString());
        }
        tls.ifPresentOrElse(
                context -> builder.useTransportSecurity().sslContext(context),
                () -> builder.negotiationType(NegotiationType.PLAINTEXT));
        return builder.build();
    }

    private final class Replies implements StreamObserver<RaftClientReplyProto> {
        private final Address member;
        private final Way way;
        private final CompletableFuture<Answer> answer;

        Replies(Address member, Way way, CompletableFuture<Answer> answer) {
            this.way = way;
            this.member = member;
            this.answer = answer;
        }

        @Override
        public void onNext(RaftClientReplyProto proto) {
            answer.complete(understood(ClientProtoUtils.toRaftClientReply(proto)));
        }

        @Override
        public void onError(Throwable failure) {
            LOG.debug("no response from {}", member, failure);
            Status.Code code = Status.fromThrowable(failure).getCode();
            if (!(GrpcUtil.unwrapThrowable(failure) instanceof IOException told)
                    || code != Status.Code.INTERNAL) {
                answer.complete(CallFailures.classify(member, failure));
            } else {
                // The member itself says that it cannot: it starts, or it ends.
                answer.complete(rejected(told));
            }
        }

        private Answer rejected(Throwable error) {
            if (error instanceof GroupMismatchException) {
                // After a recovery, the next attempt goes to the new group.
                admin.identify(member, IDENTIFY);
                return new Answer.Failed(Failure.UNKNOWN, member + " is not in the Raft group");
            }
            return new Answer.Failed(Failure.UNKNOWN, member + ": " + CallFailures.reason(error));
        }

        @Override
        public void onCompleted() {
            answer.complete(
                    new Answer.Failed(Failure.UNKNOWN, "no response from Raft member " + member));
        }

        private Answer understood(RaftClientReply reply) {
            if (reply.isSuccess()) {
                if (way != Way.MEMBER) {
                    leaderPeers =
                            reply.getCommitInfos().stream()
                                    .map(CommitInfoProto::getServer)
                                    .filter(peer -> !peer.getAddress().isEmpty())
                                    .toList();
                }
                return new Answer.Content(reply.getMessage().getContent().toByteArray());
            }
            if (reply.getException() instanceof NotLeaderException other) {
                return new Answer.NotLeader(
                        Optional.ofNullable(other.getSuggestedLeader()).map(RaftPeer::getAddress));
            }
            return rejected(reply.getException());
        }
    }

    @Override
    public void close() {
        List<MemberConnection> open;
        synchronized (this) {
            closed = true;
            open = List.copyOf(connections.values());
        }
        open.forEach(MemberConnection::close);
    }
}
