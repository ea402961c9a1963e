package io.matriarch.daemon.http;

import io.matriarch.engine.api.PoolersDocument;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.PoolerControl;
import io.matriarch.engine.port.PoolerStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** {@code POST /poolers}: checks the connection poolers, or pauses them for maintenance. */
final class PoolerEndpoint implements Endpoint {
    private final MemberControl control;

    PoolerEndpoint(MemberControl control) {
        this.control = control;
    }

    @Override
    public CompletionStage<Response> answer(Request request) {
        RequestBody body = RequestBody.required(request);
        if (body.refusal().isPresent()) {
            return CompletableFuture.completedFuture(body.refusal().get());
        }
        PoolerControl poolers = control.poolers();
        return switch (String.valueOf(body.object().get("action"))) {
            case "check" -> poolers.check().thenApply(PoolerEndpoint::response);
            case "pause" ->
                    control.report().settings().pause()
                            ? poolers.hold().thenApply(PoolerEndpoint::response)
                            : refusal(
                                    409,
                                    "cannot pause the poolers outside maintenance mode; run"
                                            + " \"matriarchctl pause --wait\" first");
            case "resume" -> poolers.release().thenApply(PoolerEndpoint::response);
            default -> refusal(400, "action must be one of check, pause and resume");
        };
    }

    private static CompletionStage<Response> refusal(int status, String text) {
        return CompletableFuture.completedFuture(Response.text(status, text));
    }

    private static Response response(List<PoolerStatus> statuses) {
        boolean failed = statuses.stream().anyMatch(status -> status.error().isPresent());
        return Response.json(failed ? 503 : 200, PoolersDocument.of(statuses));
    }
}
