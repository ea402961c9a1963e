package io.matriarch.daemon.http;

import io.matriarch.engine.config.RestApiConfig;
import io.matriarch.engine.port.MemberControl;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** {@code POST /upgrade} or {@code POST /restore}. */
final class ProcedureEndpoint implements Endpoint {
    private final String procedure;
    private final Supplier<RestApiConfig> config;
    private volatile Optional<ProcedureRequests> steps = Optional.empty();

    ProcedureEndpoint(String procedure, Supplier<RestApiConfig> config) {
        this.procedure = procedure;
        this.config = config;
    }

    void use(ProcedureRequests member) {
        steps = Optional.of(member);
    }

    @Override
    public CompletionStage<Response> answer(Request request) {
        RequestBody body = RequestBody.required(request);
        // The steps run programs and send the catalogs, so an open API is not enough.
        Optional<Response> refusal =
                AccessControl.unlessAuthenticated(config.get(), request, procedure)
                        .or(body::refusal);
        if (refusal.isPresent()) {
            return CompletableFuture.completedFuture(refusal.get());
        }
        return steps.map(member -> member.run(body.object()).thenApply(ProcedureEndpoint::response))
                .orElseGet(() -> text(503, "the daemon is starting"));
    }

    private static Response response(MemberControl.Reply reply) {
        return reply.status() == 200 ? Response.written(200, reply.body()) : Response.of(reply);
    }

    /** Tells the operator at once what the member would refuse to do anyway. */
    Endpoint unlessHeld(Endpoint endpoint) {
        return request ->
                steps.flatMap(ProcedureRequests::hold)
                        .map(reason -> text(409, reason))
                        .orElseGet(() -> endpoint.answer(request));
    }

    private static CompletionStage<Response> text(int status, String body) {
        return CompletableFuture.completedFuture(Response.text(status, body));
    }
}
