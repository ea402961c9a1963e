package io.matriarch.dcs.raft;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/**
 * The requests that a member must answer without a Raft group or a quorum. They share the port and
 * the authentication of the Raft traffic. Older releases answer with the status UNIMPLEMENTED.
 */
final class ControlService {
    private static final String NAME = "matriarch.raft.Control";

    /** The request text of {@link #IDENTIFY} that asks for a report. Older releases ignore it. */
    static final String WITH_REPORT = "report";

    /**
     * Returns the newest group that the member knows of. On request, a second line has its {@link
     * VoterReport}.
     */
    static final MethodDescriptor<String, String> IDENTIFY = method("Identify");

    /** Asks the member to create this group. Returns why it refuses, or an empty text. */
    static final MethodDescriptor<String, String> RECOVER = method("Recover");

    /** Asks whether a request is from a member. See {@link MemberAccess#confirm}. */
    static final MethodDescriptor<String, String> CONFIRM = method("Confirm");

    private ControlService() {}

    /**
     * @param recover returns the reason for a refusal
     */
    static ServerServiceDefinition of(
            NewestGroup newest,
            Supplier<Optional<VoterReport>> report,
            Function<GroupIdentity, Optional<String>> recover,
            UnaryOperator<String> confirm) {
        UnaryOperator<String> identify =
                request -> {
                    Optional<VoterReport> wanted =
                            request.equals(WITH_REPORT) ? report.get() : Optional.empty();
                    return newest.get() + wanted.map(own -> "\n" + own.encode()).orElse("");
                };
        return ServerServiceDefinition.builder(NAME)
                .addMethod(IDENTIFY, handler(identify))
                .addMethod(CONFIRM, handler(confirm))
                .addMethod(
                        RECOVER, handler(id -> recover.apply(GroupIdentity.parse(id)).orElse("")))
                .build();
    }

    /** The client's side of one request. */
    static CompletableFuture<String> call(ClientCall<String, String> call, String request) {
        CompletableFuture<String> response = new CompletableFuture<>();
        ClientCalls.asyncUnaryCall(
                call,
                request,
                new StreamObserver<>() {
                    @Override
                    public void onNext(String text) {
                        response.complete(text);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        response.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {
                        response.completeExceptionally(new IOException("empty response"));
                    }
                });
        return response;
    }

    private static ServerCallHandler<String, String> handler(UnaryOperator<String> respond) {
        return ServerCalls.asyncUnaryCall(
                (request, response) -> {
                    response.onNext(respond.apply(request));
                    response.onCompleted();
                });
    }

    private static MethodDescriptor<String, String> method(String name) {
        return MethodDescriptor.newBuilder(new TextMarshaller(), new TextMarshaller())
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(NAME, name))
                .build();
    }

    private static final class TextMarshaller implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String text) {
            return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public String parse(InputStream bytes) {
            try {
                return new String(bytes.readAllBytes(), StandardCharsets.UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
