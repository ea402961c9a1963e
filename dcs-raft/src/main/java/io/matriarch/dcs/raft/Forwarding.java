package io.matriarch.dcs.raft;

import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Lets a client reach the Raft leader through a follower. The client marks a call with a header,
 * and the follower proxies the call without the header, so a call is forwarded at most once. A
 * member that leads, has no leader, or runs an older release handles the call itself.
 */
final class Forwarding {
    /** Set to true on a call that the member shall forward. */
    static final CallOptions.Key<Boolean> REQUESTED =
            CallOptions.Key.createWithDefault("forward", false);

    /** The follower could not reach the leader. The connection to the follower is intact. */
    static final Status.Code FAILED = Status.Code.ABORTED;

    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("matriarch-forward", Metadata.ASCII_STRING_MARSHALLER);

    private Forwarding() {}

    /** Turns the option {@link #REQUESTED} into the header. */
    static final class ClientSide implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(
                MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            ClientCall<Q, R> call = next.newCall(method, options);
            if (!options.getOption(REQUESTED)) {
                return call;
            }
            return new SimpleForwardingClientCall<>(call) {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    headers.put(HEADER, "leader");
                    super.start(listener, headers);
                }
            };
        }
    }

    /** Proxies the marked calls. gRPC passes their deadline and their cancellation on. */
    static final class ServerSide implements ServerInterceptor {
        private final Wire wire;
        private final Supplier<Optional<Address>> leader;

        /**
         * @param leader empty unless this member follows another one
         */
        ServerSide(Wire wire, Supplier<Optional<Address>> leader) {
            this.wire = wire;
            this.leader = leader;
        }

        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            Optional<Address> target =
                    headers.containsKey(HEADER) ? leader.get() : Optional.empty();
            return target.flatMap(wire::channel)
                    .map(channel -> proxy(call, target.get(), channel))
                    .orElseGet(() -> next.startCall(call, headers));
        }
    }

    private static <Q, R> ServerCall.Listener<Q> proxy(
            ServerCall<Q, R> incoming, Address leader, Channel channel) {
        ClientCall<Q, R> outgoing =
                channel.newCall(incoming.getMethodDescriptor(), CallOptions.DEFAULT);
        outgoing.start(new Responses<>(incoming, leader), new Metadata());
        outgoing.request(Integer.MAX_VALUE);
        incoming.request(Integer.MAX_VALUE);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Q request) {
                outgoing.sendMessage(request);
            }

            @Override
            public void onHalfClose() {
                outgoing.halfClose();
            }
        };
    }

    /** Passes the leader's responses to the client. */
    private static final class Responses<R> extends ClientCall.Listener<R> {
        private final ServerCall<?, R> client;
        private final Address leader;

        Responses(ServerCall<?, R> client, Address leader) {
            this.client = client;
            this.leader = leader;
        }

        @Override
        public void onHeaders(Metadata headers) {
            client.sendHeaders(new Metadata());
        }

        @Override
        public void onMessage(R response) {
            client.sendMessage(response);
        }

        /** Ratis sends its own exceptions as INTERNAL, with the details in the trailers. */
        @Override
        public void onClose(Status status, Metadata trailers) {
            if (status.isOk() || status.getCode() == Status.Code.INTERNAL) {
                client.close(status, trailers);
                return;
            }
            String reason =
                    "could not forward the request to Raft leader %s: %s"
                            .formatted(leader, CallFailures.reason(status.asException()));
            client.close(FAILED.toStatus().withDescription(reason), new Metadata());
        }
    }
}
