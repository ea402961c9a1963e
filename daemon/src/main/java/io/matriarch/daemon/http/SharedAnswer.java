package io.matriarch.daemon.http;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One answer for all who ask at about the same time. While one is being made, whoever comes waits
 * for the next: it is begun after he asked, so it is as fresh as one of his own. Where the work
 * fails nobody waits on, so that a silent store costs nobody more than one attempt. Safe for use by
 * any thread.
 */
final class SharedAnswer implements Endpoint {
    private static final int OK = 200;

    /** Each waiting request keeps a connection open, and health checks need connections too. */
    private static final int MAX_WAITING = 100;

    private final Endpoint work;
    private Optional<CompletableFuture<Response>> next = Optional.empty();
    private int waitingForNext;
    private boolean busy;

    /**
     * @param work whose answer does not depend on who asks, nor on what else the request says
     */
    SharedAnswer(Endpoint work) {
        this.work = work;
    }

    @Override
    public CompletionStage<Response> answer(Request request) {
        CompletableFuture<Response> answer;
        synchronized (this) {
            if (waitingForNext == MAX_WAITING) {
                return CompletableFuture.completedFuture(
                        Response.text(503, "too many requests are waiting for the DCS"));
            }
            waitingForNext++;
            answer = next.orElseGet(CompletableFuture::new);
            next = Optional.of(answer);
            if (busy) {
                return answer;
            }
            busy = true;
        }
        begin(request);
        return answer;
    }

    private void begin(Request request) {
        Optional<CompletableFuture<Response>> answer = take();
        answer.ifPresent(
                waited ->
                        attempt(request)
                                .whenComplete((response, e) -> end(waited, response, e, request)));
    }

    /** Work that cannot even begin has failed like any other, or all who come later would wait. */
    private CompletionStage<Response> attempt(Request request) {
        return CompletableFuture.completedStage(request).thenCompose(work::answer);
    }

    /** Those who wait now; if there are none the next one begins anew. */
    private synchronized Optional<CompletableFuture<Response>> take() {
        Optional<CompletableFuture<Response>> taken = next;
        next = Optional.empty();
        waitingForNext = 0;
        busy = taken.isPresent();
        return taken;
    }

    private void end(
            CompletableFuture<Response> answer,
            Response response,
            Throwable failure,
            Request request) {
        if (failure == null && response.status() == OK) {
            // Those who came meanwhile need not wait until the others are written to.
            begin(request);
            answer.complete(response);
            return;
        }
        Optional<CompletableFuture<Response>> waiting = take();
        waiting.ifPresent(later -> tell(later, response, failure));
        tell(answer, response, failure);
        if (waiting.isPresent()) {
            begin(request);
        }
    }

    private static void tell(
            CompletableFuture<Response> answer, Response response, Throwable failure) {
        if (failure == null) {
            answer.complete(response);
        } else {
            answer.completeExceptionally(failure);
        }
    }
}
