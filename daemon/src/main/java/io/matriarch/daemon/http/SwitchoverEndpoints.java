package io.matriarch.daemon.http;

import io.matriarch.engine.codec.ClusterStore;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.MemberReport;
import io.matriarch.engine.rest.ClusterSettings;
import io.matriarch.engine.rest.SwitchoverChecks;
import io.matriarch.engine.rest.SwitchoverRequest;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Ticker;
import java.time.Clock;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Switchover and manual failover: check, write the request into the store, wake the loop, and read
 * the store when it changes until the new leader runs. No thread waits meanwhile.
 */
final class SwitchoverEndpoints {
    private static final Logger LOG = LoggerFactory.getLogger(SwitchoverEndpoints.class);
    private static final Duration PROBE = Duration.ofSeconds(2);

    /** Some stores do not tell of what this member changed itself, and a watch may be broken. */
    private static final Duration SILENCE = Duration.ofSeconds(1);

    /** A promotion can be slow, because of pre_promote or WAL replay, and still succeed. */
    private static final Duration PROMOTION = Duration.ofMinutes(5);

    private final MemberControl control;
    private final ClusterStore store;
    private final PeerQuestion peers;
    private final StoreThreads threads;
    private final StoreChanges changes;
    private final Ticker ticker;
    private final Clock clock;

    SwitchoverEndpoints(RestServer.Parts parts, StoreThreads threads, StoreChanges changes) {
        this.control = parts.control();
        this.store = parts.store();
        this.peers = parts.peers();
        this.threads = threads;
        this.changes = changes;
        this.ticker = parts.ticker();
        this.clock = parts.clock();
    }

    CompletionStage<Response> switchover(Request request) {
        return start(request, false);
    }

    CompletionStage<Response> failover(Request request) {
        return start(request, true);
    }

    private CompletionStage<Response> start(Request request, boolean failover) {
        RequestBody body = RequestBody.required(request);
        if (body.refusal().isPresent()) {
            return CompletableFuture.completedFuture(body.refusal().get());
        }
        SwitchoverRequest order = SwitchoverRequest.of(body.object(), failover);
        LOG.info(
                "received {} request with leader={} candidate={} scheduled_at={} from {}",
                failover ? "failover" : "switchover",
                order.leader().orElse("None"),
                order.toStore(Optional.empty()).target().orElse("None"),
                order.scheduledAt().map(Object::toString).orElse("None"),
                request.peer().getHostAddress());
        return threads.chain(() -> check(order));
    }

    private CompletionStage<Response> check(SwitchoverRequest order) {
        ClusterView view = store.read();
        SwitchoverChecks checks = new SwitchoverChecks(order, view, ClusterSettings.of(view));
        SwitchoverChecks.Verdict verdict = checks.verdict(OffsetDateTime.now(clock));
        if (verdict.refusal().isPresent()) {
            return now(Response.of(verdict.refusal().get()));
        }
        if (verdict.scheduledAt().isPresent()) {
            return now(
                    write(order, view, verdict.scheduledAt())
                            .orElse(Response.of(checks.scheduled())));
        }
        MemberReport me = control.report();
        if (me.health().isHung() && order.leader().equals(Optional.of(me.name()))) {
            return now(
                    Response.of(
                            new MemberControl.Reply(
                                    412, me.health().switchoverRefusal(me.scope()))));
        }
        return ask(verdict.candidates())
                .thenApply(checks::refusal)
                .thenCompose(
                        refusal ->
                                refusal.isEmpty()
                                        ? threads.chain(() -> carryOut(order, view, checks))
                                        : now(Response.of(refusal.get())));
    }

    /** Asks all at once. */
    private CompletableFuture<Map<String, Optional<PeerStatus>>> ask(List<Member> candidates) {
        Map<String, Optional<PeerStatus>> answers = new ConcurrentHashMap<>();
        CompletableFuture<?>[] requests =
                candidates.stream()
                        .map(m -> peers.ask(m, PROBE).thenAccept(it -> answers.put(m.name(), it)))
                        .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(requests).thenApply(done -> answers);
    }

    private CompletionStage<Response> carryOut(
            SwitchoverRequest order, ClusterView view, SwitchoverChecks checks) {
        CompletableFuture<Void> change = changes.next();
        long begunAt = ticker.nanos();
        Optional<Response> failed = write(order, view, Optional.empty());
        Duration patience =
                checks.patience(control.report().health().isHung())
                        .plus(control.poolers().longestDelay());
        return failed.isPresent()
                ? now(failed.get())
                : watch(checks, change, begunAt, patience)
                        .thenApply(response -> withPoolerFailure(response, begunAt));
    }

    /**
     * The DCS shows only that the request was dropped. The leader also knows if a pooler is why.
     */
    private Response withPoolerFailure(Response response, long since) {
        return control.poolers()
                .failureSince(since)
                .filter(reason -> response.status() == 503)
                .map(reason -> Response.text(503, "Switchover failed: " + reason))
                .orElse(response);
    }

    /** The answer, if the request could not be written. */
    private Optional<Response> write(
            SwitchoverRequest order, ClusterView view, Optional<OffsetDateTime> at) {
        try {
            Guard guard = view.failoverVersion().map(Guard::version).orElseGet(Guard::absent);
            if (store.failover(order.toStore(at), guard).isApplied()) {
                control.wake();
                return Optional.empty();
            }
            LOG.warn("could not write the failover key: another request changed it first");
        } catch (DcsException e) {
            LOG.warn("could not write the failover key: {}", e.getMessage());
        }
        return Optional.of(Response.of(SwitchoverChecks.notWritten()));
    }

    private CompletionStage<Response> watch(
            SwitchoverChecks checks,
            CompletableFuture<Void> change,
            long begunAt,
            Duration patience) {
        return threads.after(change, SILENCE, () -> look(checks, begunAt, patience));
    }

    private CompletionStage<Response> look(
            SwitchoverChecks checks, long begunAt, Duration patience) {
        CompletableFuture<Void> change = changes.next();
        Optional<ClusterView> view = read();
        Optional<Response> outcome = view.flatMap(checks::outcome).map(Response::of);
        if (outcome.isPresent()) {
            return now(outcome.get());
        }
        Duration limit =
                view.filter(checks::hasNewLeader).isPresent()
                        ? Collections.max(List.of(patience, PROMOTION))
                        : patience;
        return ticker.nanos() - begunAt >= limit.toNanos()
                ? now(Response.of(checks.unknown(limit)))
                : watch(checks, change, begunAt, limit);
    }

    private Optional<ClusterView> read() {
        try {
            return Optional.of(store.read());
        } catch (DcsException e) {
            LOG.debug("could not read the DCS while waiting for a switchover or failover", e);
            return Optional.empty();
        }
    }

    /** Forgets a scheduled switchover; the key stays and becomes empty. */
    CompletionStage<Response> cancel(Request request) {
        return threads.answer(
                () -> {
                    ClusterView view = store.read();
                    boolean scheduled =
                            view.failover().filter(order -> order.isScheduled()).isPresent();
                    if (!scheduled || view.failoverVersion().isEmpty()) {
                        return Response.text(404, "no switchover is scheduled");
                    }
                    boolean cleared =
                            store.clearFailover(Guard.version(view.failoverVersion().get()))
                                    .isApplied();
                    if (!cleared) {
                        return Response.page(409);
                    }
                    control.wake();
                    return Response.text(200, "scheduled switchover deleted");
                });
    }

    private static CompletionStage<Response> now(Response response) {
        return CompletableFuture.completedFuture(response);
    }
}
