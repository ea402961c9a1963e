package io.matriarch.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.matriarch.conformance.Opening;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Value;
import io.matriarch.spi.Version;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The reply to a write is lost, and it is not known whether it takes effect: nothing that happens
 * later in the same call may be told as if it had not been sent. A server that answers writes by a
 * script, because a real one cannot be made to lose one reply and to reject the next request.
 */
class LostReplyTest {
    private static final Status LOST =
            Status.UNAVAILABLE.withDescription("error reading from server");
    private static final Status FULL =
            Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: mvcc: database space exceeded");
    private static final Status FORBIDDEN =
            Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied");

    /** A guard that held. */
    private static final Status APPLIED = Status.OK.withDescription("applied");

    private static final long LEASE = 7;
    private static final ResponseHeader HEADER =
            ResponseHeader.newBuilder().setRevision(9).setRaftTerm(2).build();

    /** How writes end, one after the other; OK is a guard that did not hold. */
    private final Deque<Status> script = new ArrayDeque<>();

    private Optional<KeyValue> stored = Optional.empty();

    /** What stands from the next write on whose reply is lost. */
    private Optional<KeyValue> storedLater = Optional.empty();

    private Server server;
    private Dcs dcs;

    @BeforeEach
    void start() throws IOException {
        server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .addService(new Entries())
                        .addService(new Leases())
                        .addService(new Watches())
                        .build()
                        .start();
        dcs = Opened.patientMember(Map.of("hosts", "127.0.0.1:" + server.getPort()), "a");
        // The first connection of a process takes seconds on a busy machine; a write that is given
        // up for it would use up the script.
        dcs.read(Opening.SCOPE, Opening.within(60));
    }

    @AfterEach
    void stop() throws InterruptedException {
        dcs.close();
        server.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
    }

    private synchronized void writesEnd(Status... ends) {
        script.addAll(List.of(ends));
    }

    private synchronized void stands(String key, String text, long revision) {
        stored = Optional.of(entry(key, text, revision));
    }

    private static KeyValue entry(String key, String text, long revision) {
        return KeyValue.newBuilder()
                .setKey(bytes("/service/batman/" + key))
                .setValue(bytes(text))
                .setModRevision(revision)
                .setLease(LEASE)
                .build();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFrom(text, StandardCharsets.UTF_8);
    }

    private synchronized Status next() {
        Status next = script.poll();
        if (next == LOST) {
            stored = storedLater.or(() -> stored);
        }
        return next == null ? Status.INTERNAL.withDescription("not in the script") : next;
    }

    private synchronized RangeResponse read() {
        RangeResponse.Builder answer = RangeResponse.newBuilder().setHeader(HEADER);
        stored.ifPresent(answer::addKvs);
        return answer.build();
    }

    private final class Entries extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> reply) {
            reply.onNext(read());
            reply.onCompleted();
        }

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> reply) {
            reply.onError(next().asRuntimeException());
        }

        @Override
        public void txn(TxnRequest request, StreamObserver<TxnResponse> reply) {
            Status end = next();
            if (!end.isOk()) {
                reply.onError(end.asRuntimeException());
                return;
            }
            TxnResponse.Builder answer =
                    TxnResponse.newBuilder().setHeader(HEADER).setSucceeded(end == APPLIED);
            if (end != APPLIED) {
                answer.addResponsesBuilder().setResponseRange(read());
            }
            reply.onNext(answer.build());
            reply.onCompleted();
        }
    }

    private static final class Leases extends LeaseGrpc.LeaseImplBase {
        @Override
        public void leaseGrant(
                LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> reply) {
            reply.onNext(
                    LeaseGrantResponse.newBuilder()
                            .setHeader(HEADER)
                            .setID(LEASE)
                            .setTTL(request.getTTL())
                            .build());
            reply.onCompleted();
        }

        @Override
        public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
                StreamObserver<LeaseKeepAliveResponse> reply) {
            return new Ignoring<>() {
                @Override
                public void onNext(LeaseKeepAliveRequest request) {
                    reply.onNext(
                            LeaseKeepAliveResponse.newBuilder()
                                    .setHeader(HEADER)
                                    .setID(request.getID())
                                    .setTTL(300)
                                    .build());
                }
            };
        }
    }

    /** Never answers, and keeps the connection: one that fails is closed under other requests. */
    private static final class Watches extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> reply) {
            return new Ignoring<>();
        }
    }

    /** Of a stream that the client ends in its own way once it has what it wants. */
    private static class Ignoring<T> implements StreamObserver<T> {
        @Override
        public void onNext(T request) {}

        @Override
        public void onError(Throwable gone) {}

        @Override
        public void onCompleted() {}
    }

    private Outcome<Version> write(String text, Guard guard) {
        return dcs.write(EntryKind.SYNC, Optional.of(Value.of(text)), guard, Opening.within(60));
    }

    private void mustBeUnknown(Runnable call) {
        assertThatThrownBy(call::run).isInstanceOf(DcsException.OutcomeUnknown.class);
        assertThat(script).isEmpty();
    }

    /** Another member wrote the same under the same version, and was told that it won. */
    @Test
    void whatStandsAfterALostReplyMayBeWhatAnotherWrote() {
        stands("sync", "2", 5);
        writesEnd(LOST);
        mustBeUnknown(() -> write("2", Guard.version(new Version("4"))));
    }

    @Test
    void anUnconditionalWriteIsDoneIfItsTextStands() {
        stands("sync", "1", 4);
        dcs.read(Opening.SCOPE, Opening.within(60));
        stands("sync", "2", 5);
        writesEnd(LOST);
        assertThat(write("2", Guard.any()).applied()).contains(new Version("5"));
    }

    @Test
    void aWriteThatIsRejectedAfterALostReplyMayStillArrive() {
        writesEnd(LOST, FULL);
        mustBeUnknown(() -> write("1", Guard.absent()));
        // A right that is missing is asked for twice, with a new token.
        writesEnd(LOST, FORBIDDEN, FORBIDDEN);
        mustBeUnknown(() -> write("1", Guard.absent()));
    }

    @Test
    void aWriteThatIsRejectedAtOnceDidNothing() {
        writesEnd(FULL);
        assertThatThrownBy(() -> write("1", Guard.absent()))
                .isInstanceOf(DcsException.NotApplied.class);
        writesEnd(FORBIDDEN, FORBIDDEN);
        assertThatThrownBy(() -> write("1", Guard.absent()))
                .isInstanceOf(DcsException.Misconfigured.class);
    }

    @Test
    void aLeaseThatIsRejectedAfterALostReplyMayStillBeTaken() {
        writesEnd(LOST, FULL, FULL);
        mustBeUnknown(() -> dcs.acquire(Snapshot.empty(0), Opening.within(60)));
        writesEnd(LOST, FORBIDDEN, FORBIDDEN);
        mustBeUnknown(() -> dcs.renew(Snapshot.empty(0), LeaderUpdate.NONE, Opening.within(60)));
        writesEnd(FORBIDDEN, FORBIDDEN);
        assertThatThrownBy(() -> dcs.acquire(Snapshot.empty(0), Opening.within(60)))
                .isInstanceOf(DcsException.Misconfigured.class);
    }

    /** The late request could undo a record that is only recognised. */
    @Test
    void aRecordIsWrittenOnceMoreBeforeItIsReliedOnAfterALostReply() {
        writesEnd(LOST, FULL, FULL);
        mustBeUnknown(() -> dcs.acquire(Snapshot.empty(0), Opening.within(60)));
        stands("leader", "a", 5);
        writesEnd(APPLIED);
        assertThat(dcs.renew(Snapshot.empty(0), LeaderUpdate.NONE, Opening.within(60)).isApplied())
                .isTrue();
        assertThat(script).isEmpty();
    }

    @Test
    void aReleaseThatIsRejectedAfterALostReplyMayStillArrive() {
        stands("leader", "a", 4);
        Lease lease = new Lease("a", 4, 0, new Version("4"));
        Optional<Value> status = Optional.of(Value.of("{}"));
        writesEnd(LOST, FULL, FORBIDDEN, FORBIDDEN);
        mustBeUnknown(() -> dcs.release(lease, status, Opening.within(60)));
    }

    /** The lost reply may have been that it was released. */
    @Test
    void aReleaseIsUnknownIfAnotherLeadsAfterALostReply() {
        stands("leader", "a", 4);
        storedLater = Optional.of(entry("leader", "b", 6));
        Lease lease = new Lease("a", 4, 0, new Version("4"));
        // The guard of whatever is sent next does not hold.
        writesEnd(LOST, Status.OK);
        assertThatThrownBy(() -> dcs.release(lease, Optional.empty(), Opening.within(60)))
                .isInstanceOf(DcsException.OutcomeUnknown.class);
        assertThat(dcs.release(lease, Optional.empty(), Opening.within(60)).isApplied()).isFalse();
    }

    @Test
    void aMemberRecordThatIsRejectedAfterALostReplyMayStillArrive() {
        writesEnd(LOST, FULL);
        mustBeUnknown(() -> dcs.touch(Opening.replica("a", "{}"), Opening.within(60)));
    }
}
