package io.matriarch.dcs.raft;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * The connection to one member. A late response is no reason to replace it, because a TLS handshake
 * makes a busy host busier. Instead the member gets a ping, which needs no disk and no quorum. The
 * connection is replaced only if nothing at all arrives within the {@link PingTimeout}: it could
 * then lead into a black hole for as long as TCP retransmits. Thread-safe.
 */
final class MemberConnection {
    /** How long responses can still arrive on a connection that was replaced. */
    static final Duration LINGER = Duration.ofSeconds(15);

    private final Function<ClientInterceptor, ManagedChannel> dial;
    private final ScheduledExecutorService timer;
    private final PingTimeout limit = new PingTimeout();
    private Optional<WatchedChannel> current = Optional.empty();

    /** When the first ping since the last response was sent. */
    private OptionalLong silentSince = OptionalLong.empty();

    /** Whether a connection has failed since the last response. */
    private boolean failed;

    /**
     * @param dial builds a channel with this interceptor
     */
    MemberConnection(
            Function<ClientInterceptor, ManagedChannel> dial, ScheduledExecutorService timer) {
        this.dial = dial;
        this.timer = timer;
    }

    synchronized ManagedChannel channel() {
        if (current.isEmpty()) {
            current = Optional.of(new WatchedChannel());
        }
        return current.get().channel;
    }

    /** False after the channel has been replaced. */
    synchronized boolean uses(ManagedChannel channel) {
        return current.filter(watched -> watched.channel == channel).isPresent();
    }

    /** Whether the connection has failed, or a ping has had no response for this long. */
    synchronized boolean isUnresponsive(Duration time) {
        long now = System.nanoTime();
        return failed || silentSince.isPresent() && now - silentSince.getAsLong() >= time.toNanos();
    }

    /** Call when a response is late. Sends a ping, unless one is in flight. */
    void check() {
        Optional<WatchedChannel> watched;
        synchronized (this) {
            watched = current;
        }
        watched.ifPresent(WatchedChannel::check);
    }

    void close() {
        Optional<WatchedChannel> last;
        synchronized (this) {
            last = current;
            current = Optional.empty();
        }
        last.ifPresent(watched -> watched.channel.shutdownNow());
    }

    /** One channel. No call is started or ended with the lock held, because gRPC calls back. */
    private final class WatchedChannel implements ClientInterceptor {
        private final ManagedChannel channel = dial.apply(this);
        private long arrivals;
        private boolean checking;

        void check() {
            boolean connected = channel.getState(false) == ConnectivityState.READY;
            long sentAt = System.nanoTime();
            long before;
            Duration wait;
            synchronized (MemberConnection.this) {
                if (checking || !uses(channel)) {
                    return;
                }
                checking = true;
                before = arrivals;
                silentSince = OptionalLong.of(silentSince.orElse(sentAt));
                wait = limit.of(connected, sentAt);
            }
            CallOptions options =
                    CallOptions.DEFAULT.withDeadlineAfter(LINGER.toNanos(), TimeUnit.NANOSECONDS);
            ControlService.call(channel.newCall(ControlService.IDENTIFY, options), "")
                    .thenRun(() -> pingReturned(sentAt));
            timer.schedule(() -> endCheck(before, connected), wait.toNanos(), TimeUnit.NANOSECONDS);
        }

        private void pingReturned(long sentAt) {
            synchronized (MemberConnection.this) {
                limit.responded(sentAt, System.nanoTime());
            }
        }

        private void endCheck(long arrivalsBefore, boolean connected) {
            boolean hasConnected = !connected && channel.getState(false) == ConnectivityState.READY;
            synchronized (MemberConnection.this) {
                checking = false;
                if (arrivals > arrivalsBefore || hasConnected || !uses(channel)) {
                    return;
                }
                limit.exceeded(connected);
            }
            retire();
        }

        private void arrived() {
            synchronized (MemberConnection.this) {
                arrivals++;
                silentSince = OptionalLong.empty();
                failed = false;
            }
        }

        /** A new channel also resolves the member's name again, and has no backoff. */
        private void retire() {
            synchronized (MemberConnection.this) {
                if (!uses(channel)) {
                    return;
                }
                current = Optional.empty();
                failed = true;
            }
            channel.shutdown();
            timer.schedule(channel::shutdownNow, LINGER.toNanos(), TimeUnit.NANOSECONDS);
        }

        /** A status that was received has no cause. */
        private void ended(Status status) {
            Status.Code code = status.getCode();
            if (code == Status.Code.DEADLINE_EXCEEDED || code == Status.Code.CANCELLED) {
                check();
            } else if (code == Status.Code.UNAVAILABLE || status.getCause() != null) {
                retire();
            } else {
                arrived();
            }
        }

        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(
                MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    super.start(observing(listener), headers);
                }
            };
        }

        private <R> ClientCall.Listener<R> observing(ClientCall.Listener<R> listener) {
            return new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onMessage(R message) {
                    arrived();
                    super.onMessage(message);
                }

                @Override
                public void onClose(Status status, Metadata trailers) {
                    ended(status);
                    super.onClose(status, trailers);
                }
            };
        }
    }
}
