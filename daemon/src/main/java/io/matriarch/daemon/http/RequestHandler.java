package io.matriarch.daemon.http;

import java.util.concurrent.CompletionStage;

/** Handles a request whose headers have been read. Called on a thread that must not wait. */
@FunctionalInterface
interface RequestHandler {
    /**
     * @param head the request without its body
     * @param body reads the body; if the handler does not use it, the body is discarded
     */
    CompletionStage<Response> handle(Request head, Body body);

    /** The body of one request, which has not been read yet. */
    @FunctionalInterface
    interface Body {
        /**
         * Reads the body and passes the complete request to the endpoint. If the body cannot be
         * read, the endpoint is not called and the result is an error response.
         */
        CompletionStage<Response> readFor(Endpoint endpoint);
    }
}
