package io.matriarch.daemon.http;

import io.matriarch.engine.api.BackupsDocument;
import io.matriarch.engine.api.DryRunDocument;
import io.matriarch.engine.api.ExplanationDocument;
import io.matriarch.engine.api.JournalDocument;
import io.matriarch.engine.api.ProblemsDocument;
import io.matriarch.engine.codec.ClusterStore;
import io.matriarch.engine.model.AlteredSettings;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Explanation;
import io.matriarch.engine.model.Rehearsal;
import io.matriarch.engine.port.Insight;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.MemberControl.Reply;
import io.matriarch.engine.rest.ClusterSettings;
import io.matriarch.engine.rest.SwitchoverChecks;
import io.matriarch.engine.rest.SwitchoverRequest;
import io.matriarch.spi.Ticker;
import java.time.Clock;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Why things are as they are, and what would come of a request. Nothing is written here. */
final class ExplainEndpoints {
    private static final Logger LOG = LoggerFactory.getLogger(ExplainEndpoints.class);

    /** A member asks the others for half of that time. */
    private static final long PATIENCE_SECONDS = 5;

    private static final Duration YOUNG = Duration.ofSeconds(1);

    private final MemberControl control;
    private final Insight insight;
    private final MemberChecks checks;
    private final ClusterStore store;
    private final StoreThreads threads;
    private final Clock clock;
    private final Ticker ticker;
    private Optional<Shared> shared = Optional.empty();

    private record Shared(
            CompletionStage<Response> explanation, CompletionStage<Response> problems, long at) {
        boolean isValid(long now) {
            return now - at < YOUNG.toNanos() || !explanation.toCompletableFuture().isDone();
        }
    }

    ExplainEndpoints(RestServer.Parts parts, StoreThreads threads) {
        this.control = parts.control();
        this.insight = parts.control().insight();
        this.checks = parts.checks();
        this.store = parts.store();
        this.threads = threads;
        this.clock = parts.clock();
        this.ticker = parts.ticker();
    }

    /** Also while the store is silent; with {@code history} what this member became. */
    CompletionStage<Response> explain(Request request) {
        return request.target().asksFor("history")
                ? CompletableFuture.completedFuture(
                        Response.json(200, new JournalDocument(insight.changes())))
                : checks.refreshBackups().thenCompose(listed -> latest().explanation());
    }

    /** The problems of the cluster, also while the DCS is down. */
    CompletionStage<Response> problems(Request request) {
        return latest().problems();
    }

    /**
     * A request goes to all members and needs no authentication, so concurrent requests and those
     * within the next second share one response.
     */
    private synchronized Shared latest() {
        long now = ticker.nanos();
        if (shared.filter(last -> last.isValid(now)).isEmpty()) {
            CompletionStage<Explanation> explanation = withTimeout(insight.explain());
            shared =
                    Optional.of(
                            new Shared(
                                    answer(explanation, this::withHints),
                                    answer(explanation, ExplainEndpoints::problemsOf),
                                    now));
        }
        return shared.get();
    }

    /**
     * The same request under a path that no other server takes for the real one: {@code POST
     * /explain?failover} or {@code POST /explain}.
     */
    CompletionStage<Response> rehearse(Request request) {
        return rehearse(request, request.target().asksFor("failover"));
    }

    /** Carries out what is asked for, unless {@code dry_run} is. */
    Endpoint unlessDry(boolean failover, Endpoint real) {
        return request ->
                DryRunFlag.isSet(request) ? rehearse(request, failover) : real.answer(request);
    }

    private CompletionStage<Response> rehearse(Request request, boolean failover) {
        RequestBody body = RequestBody.required(request);
        return body.refusal().isPresent()
                ? CompletableFuture.completedFuture(body.refusal().get())
                : threads.chain(() -> check(SwitchoverRequest.of(body.object(), failover)));
    }

    /** First what the real request is held to here, then what the members would decide. */
    private CompletionStage<Response> check(SwitchoverRequest order) {
        ClusterView view = store.read();
        Optional<Reply> refusal =
                new SwitchoverChecks(order, view, ClusterSettings.of(view))
                        .verdict(OffsetDateTime.now(clock))
                        .refusal();
        if (refusal.isPresent()) {
            Rehearsal refused =
                    new Rehearsal(
                            false,
                            refusal.get().body(),
                            OptionalLong.of(0),
                            "nothing, because the request would be refused",
                            List.of());
            return CompletableFuture.completedFuture(
                    Response.json(refusal.get().status(), DryRunDocument.of(refused)));
        }
        return answer(
                withTimeout(insight.rehearse(order.toStore(Optional.empty())))
                        .thenCompose(it -> withMemberChecks(it, view, order.leader().isPresent())),
                rehearsal ->
                        Response.json(
                                rehearsal.possible() ? 200 : 412, DryRunDocument.of(rehearsal)));
    }

    private CompletionStage<Rehearsal> withMemberChecks(
            Rehearsal result, ClusterView view, boolean switchover) {
        if (!result.possible()) {
            return CompletableFuture.completedFuture(result);
        }
        return checks.rejectedLogins(view, result.successors())
                .thenCombine(
                        checks.alteredSettings(view),
                        (rejections, settings) ->
                                result.with(rejections, switchover)
                                        .withWarnings(differences(settings, view, result)));
    }

    private static List<String> differences(
            Map<String, AlteredSettings> settings, ClusterView view, Rehearsal result) {
        return result.successors().stream()
                .map(
                        next ->
                                view.leader()
                                        .flatMap(
                                                leader ->
                                                        AlteredSettings.difference(
                                                                settings, leader, next)))
                .flatMap(Optional::stream)
                .toList();
    }

    private Response withHints(Explanation explanation) {
        Optional<BackupsDocument> backups =
                control.backups().map(it -> BackupsDocument.of(it, control.report().settings()));
        return Response.json(
                200,
                ExplanationDocument.of(explanation, backups, control.virtualIp(), checks.hints()));
    }

    private static Response problemsOf(Explanation all) {
        return Response.json(200, ProblemsDocument.of(all.scope(), all.by(), all.problems()));
    }

    private static <T> CompletionStage<T> withTimeout(CompletionStage<T> result) {
        return result.toCompletableFuture().copy().orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    /** The decision lane has better things to do than to write JSON. */
    private static <T> CompletionStage<Response> answer(
            CompletionStage<T> awaited, Function<T, Response> document) {
        return awaited.thenApplyAsync(document).exceptionally(ExplainEndpoints::failed);
    }

    private static Response failed(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof TimeoutException) {
            return Response.text(
                    503,
                    "the HA loop of this member has not responded for "
                            + PATIENCE_SECONDS
                            + " seconds; see the member's log");
        }
        if (cause instanceof IllegalStateException) {
            return Response.text(503, cause.getMessage());
        }
        LOG.error("unexpected error in an explain or dry-run request", cause);
        return Response.text(500, "internal error; see the member's log");
    }
}
