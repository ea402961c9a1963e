package io.matriarch.daemon.http;

import io.matriarch.engine.codec.Json;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * An open route whose whole document only those clients get that may send protected requests. The
 * others get a masked document with the same status.
 */
final class MaskedEndpoint implements Endpoint {
    /** A body and its masked form, which is empty if nothing is hidden. */
    private record Masked(String body, Optional<String> shown) {}

    private final Endpoint endpoint;
    private final UnaryOperator<Map<String, Object>> mask;
    private final Function<Request, CompletableFuture<Boolean>> isTrusted;

    /** Load balancers ask far more often than the document changes. */
    private volatile Masked last = new Masked("", Optional.empty());

    MaskedEndpoint(
            Endpoint endpoint,
            UnaryOperator<Map<String, Object>> mask,
            Function<Request, CompletableFuture<Boolean>> isTrusted) {
        this.endpoint = endpoint;
        this.mask = mask;
        this.isTrusted = isTrusted;
    }

    @Override
    public CompletionStage<Response> answer(Request request) {
        return endpoint.answer(request).thenCompose(response -> shownTo(request, response));
    }

    private CompletionStage<Response> shownTo(Request request, Response response) {
        Optional<String> masked = response.isJson() ? masked(response.body()) : Optional.empty();
        if (masked.isEmpty()) {
            return CompletableFuture.completedFuture(response);
        }
        return isTrusted
                .apply(request)
                .thenApply(trusted -> trusted ? response : response.withBody(masked.get()));
    }

    private Optional<String> masked(String body) {
        Masked known = last;
        if (!known.body().equals(body)) {
            Map<String, Object> document = Json.object(body);
            Map<String, Object> shown = mask.apply(document);
            known =
                    new Masked(
                            body,
                            Optional.of(shown)
                                    .filter(it -> !it.equals(document))
                                    .map(Json::spaced));
            last = known;
        }
        return known.shown();
    }
}
