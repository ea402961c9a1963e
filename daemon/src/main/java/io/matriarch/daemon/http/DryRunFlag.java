package io.matriarch.daemon.http;

import io.matriarch.engine.config.value.Words;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The flag {@code dry_run}, in the query string or in the body of a request. */
final class DryRunFlag {
    private static final List<String> SPELLINGS = List.of("dry_run", "dry-run", "dryRun");

    private DryRunFlag() {}

    static boolean isSet(Request request) {
        Map<String, Object> body = RequestBody.optional(request).object();
        return SPELLINGS.stream()
                .anyMatch(
                        name ->
                                request.target().asksFor(name)
                                        || body.get(name) != null
                                                && Words.flag(body.get(name)).orElse(true));
    }

    /** For a route without a dry run, which must not make the change instead. */
    static Endpoint refused(Endpoint endpoint) {
        return request ->
                isSet(request)
                        ? CompletableFuture.completedFuture(
                                Response.text(
                                        400,
                                        "this request does not support dry_run; nothing was changed"))
                        : endpoint.answer(request);
    }
}
