package io.matriarch.daemon.http;

import io.matriarch.engine.config.RestApiConfig;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.rest.WalTransfer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** {@code POST /handover} and {@code POST /handover-wal}. They run on worker threads. */
final class HandoverEndpoints {
    private final MemberControl control;
    private final WalTransfer transfer;
    private final Supplier<RestApiConfig> config;

    private interface Step {
        CompletionStage<Response> run(Map<String, Object> body) throws WalTransfer.Refusal;
    }

    HandoverEndpoints(MemberControl control, WalTransfer transfer, Supplier<RestApiConfig> config) {
        this.control = control;
        this.transfer = transfer;
        this.config = config;
    }

    CompletionStage<Response> offer(Request request) {
        return checked(
                request, body -> transfer.accept(body, control::fetchWal).thenApply(Response::of));
    }

    CompletionStage<Response> wal(Request request) {
        return checked(
                request,
                body -> CompletableFuture.completedFuture(Response.binary(transfer.read(body))));
    }

    private CompletionStage<Response> checked(Request request, Step step) {
        RequestBody body = RequestBody.required(request);
        Optional<Response> refusal =
                AccessControl.unlessAuthenticated(config.get(), request, "crash handover")
                        .or(body::refusal);
        if (refusal.isPresent()) {
            return CompletableFuture.completedFuture(refusal.get());
        }
        try {
            if (config.get().certFile().isEmpty()) {
                transfer.checkClearText();
            }
            return step.run(body.object());
        } catch (WalTransfer.Refusal e) {
            return CompletableFuture.completedFuture(Response.of(e.reply()));
        }
    }
}
