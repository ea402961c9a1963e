package io.matriarch.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.matriarch.spi.Dcs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * etcd 3.5.28 and 3.6.9 show their members to root only. A server by a script, because those that
 * distributions have show them to everybody.
 */
class DeniedListTest {
    private static final ResponseHeader HEADER =
            ResponseHeader.newBuilder().setRevision(9).setRaftTerm(2).build();

    private final BlockingQueue<String> watches = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> lists = new LinkedBlockingQueue<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(Topology.class);
    private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();
    private final AppenderBase<ILoggingEvent> heard =
            new AppenderBase<>() {
                @Override
                protected void append(ILoggingEvent event) {
                    messages.add(event.getFormattedMessage());
                }
            };
    private Server server;

    @BeforeEach
    void start() throws IOException {
        server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .addService(new Entries())
                        .addService(new Members())
                        .addService(new Watches())
                        .build()
                        .start();
        heard.start();
        logger.addAppender(heard);
    }

    @AfterEach
    void stop() throws InterruptedException {
        logger.detachAppender(heard);
        server.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
    }

    @Test
    void theConfiguredAddressesAreUsedAndThatIsToldOnce() throws InterruptedException {
        try (Dcs dcs =
                Opened.patientMember(Map.of("hosts", "127.0.0.1:" + server.getPort()), "a")) {
            assertThat(dcs.traits().linearizableReads()).isTrue();
            assertThat(watches.poll(60, TimeUnit.SECONDS)).isNotNull();
            assertThat(lists.poll(60, TimeUnit.SECONDS)).isNotNull();
            assertThat(messages.poll(60, TimeUnit.SECONDS))
                    .contains(
                            "only the configured addresses are used",
                            "list all etcd servers in hosts");
            assertThat(watches.poll(1500, TimeUnit.MILLISECONDS)).as("another watch").isNull();
        }
        assertThat(messages).isEmpty();
    }

    private static final class Entries extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> reply) {
            reply.onNext(RangeResponse.newBuilder().setHeader(HEADER).build());
            reply.onCompleted();
        }
    }

    private final class Members extends ClusterGrpc.ClusterImplBase {
        @Override
        public void memberList(
                MemberListRequest request, StreamObserver<MemberListResponse> reply) {
            lists.add("asked");
            reply.onError(
                    Status.PERMISSION_DENIED
                            .withDescription("etcdserver: permission denied")
                            .asRuntimeException());
        }
    }

    private final class Watches extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> reply) {
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {
                    if (request.hasCreateRequest()) {
                        watches.add("begun");
                        reply.onNext(
                                WatchResponse.newBuilder()
                                        .setHeader(HEADER)
                                        .setCreated(true)
                                        .build());
                    }
                }

                @Override
                public void onError(Throwable gone) {}

                @Override
                public void onCompleted() {}
            };
        }
    }
}
