package io.matriarch.daemon.http;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Which endpoint answers which request: the method and the first path segment decide, what follows
 * in the path is ignored. GET, HEAD and OPTIONS of anything else is a health check; any other
 * method is unsupported there.
 */
final class Routes implements RequestHandler {
    private static final Set<String> CHECKS = Set.of("GET", "HEAD", "OPTIONS");

    private final Map<String, RequestHandler> table = new HashMap<>();
    private final Endpoint healthCheck;
    private final Function<Endpoint, RequestHandler> protection;

    /**
     * @param healthCheck what answers checks without a route
     * @param protection wraps endpoints that change something
     */
    Routes(Endpoint healthCheck, Function<Endpoint, RequestHandler> protection) {
        this.healthCheck = healthCheck;
        this.protection = protection;
    }

    /** A route that anybody may use. It never reads a body. */
    Routes open(String method, String segment, Endpoint endpoint) {
        return add(method, segment, (head, body) -> endpoint.answer(head));
    }

    /** A route that changes something, and has no dry run. */
    Routes guarded(String method, String segment, Endpoint endpoint) {
        return withDryRun(method, segment, DryRunFlag.refused(endpoint));
    }

    /** A protected route whose endpoint changes nothing if {@link DryRunFlag} is set. */
    Routes withDryRun(String method, String segment, Endpoint endpoint) {
        return add(method, segment, protection.apply(endpoint));
    }

    /** A route whose handler checks access itself. */
    Routes add(String method, String segment, RequestHandler handler) {
        table.put(method + " " + segment, handler);
        return this;
    }

    /** Method and first path segment of each, with a space between. */
    Set<String> names() {
        return Set.copyOf(table.keySet());
    }

    @Override
    public CompletionStage<Response> handle(Request request, Body body) {
        RequestHandler handler = table.get(request.method() + " " + request.target().segment());
        if (handler != null) {
            return handler.handle(request, body);
        }
        return CHECKS.contains(request.method())
                ? healthCheck.answer(request)
                : CompletableFuture.completedFuture(ErrorPage.unsupported(request.method()));
    }
}
