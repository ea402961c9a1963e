package io.matriarch.daemon.http;

import io.matriarch.engine.api.ClusterDocument;
import io.matriarch.engine.api.ConfigProblem;
import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.codec.ClusterStore;
import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.config.dynamic.ConfigChange;
import io.matriarch.engine.config.dynamic.ConfigMask;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.MemberReport;
import io.matriarch.engine.rest.ClusterSettings;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Snapshot;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** What concerns the whole cluster and its dynamic configuration. */
final class ClusterEndpoints {
    /**
     * How old a picture of the cluster may be that this member knows no change of. Stores need not
     * tell of each change of a member's record, and a watch may be broken.
     */
    private static final Duration YOUNG = Duration.ofMillis(100);

    private final MemberControl control;
    private final ClusterStore store;
    private final ParameterCheck parameters;
    private final StoreThreads threads;
    private final Endpoint reading = new SharedAnswer(this::read);
    private volatile Optional<Shown> shown = Optional.empty();

    /** An answer and what it was made of: it is good for as long as the store holds the same. */
    private record Shown(Snapshot snapshot, Response response) {
        boolean isOf(Snapshot other) {
            return snapshot == other
                    || snapshot.entries().equals(other.entries())
                            && snapshot.members().equals(other.members());
        }
    }

    ClusterEndpoints(
            MemberControl control,
            ClusterStore store,
            ParameterCheck parameters,
            StoreThreads threads) {
        this.parameters = parameters;
        this.control = control;
        this.store = store;
        this.threads = threads;
    }

    /** What was read a moment ago, unless something has changed since; else a fresh read. */
    CompletionStage<Response> cluster(Request request) {
        Optional<Snapshot> recent = store.recent(YOUNG);
        return recent.isPresent()
                ? CompletableFuture.completedFuture(cluster(recent.get()))
                : reading.answer(request);
    }

    /** Whoever waited for another's reading may find that it will do. */
    private CompletionStage<Response> read(Request request) {
        return threads.answer(() -> cluster(store.recent(YOUNG).orElseGet(store::snapshot)));
    }

    private Response cluster(Snapshot snapshot) {
        Optional<Shown> last = shown.filter(each -> each.isOf(snapshot));
        Response response =
                last.map(Shown::response)
                        .orElseGet(() -> clusterResponse(ClusterCodec.view(snapshot)));
        // Also if it tells the same: the next comparison is one of the same object with itself.
        shown = Optional.of(new Shown(snapshot, response));
        return response;
    }

    private Response clusterResponse(ClusterView view) {
        String scope = control.report().scope();
        return Response.json(200, ClusterDocument.of(view, ClusterSettings.of(view), scope));
    }

    /** As stored, from the latest view if there is one. */
    CompletionStage<Response> config(Request request) {
        if (request.target().parameter("applied").filter("true"::equals).isPresent()) {
            return CompletableFuture.completedFuture(
                    control.appliedConfig()
                            .map(document -> Response.json(200, document))
                            .orElseGet(() -> Response.page(503)));
        }
        Optional<ClusterView> known = control.report().lastView();
        return known.isPresent()
                ? CompletableFuture.completedFuture(config(request, known.get()))
                : threads.answer(() -> config(request, store.read()));
    }

    private Response config(Request request, ClusterView view) {
        boolean orRetained = request.target().asksFor("retained");
        return view.config()
                .or(() -> orRetained ? retained(view) : Optional.empty())
                .map(document -> Response.json(200, document))
                .orElseGet(() -> Response.page(502));
    }

    /**
     * The configuration that this member keeps using after the DCS has lost the config key. A
     * cluster that is not bootstrapped yet has lost nothing, and its first leader writes the key.
     */
    private Optional<Map<String, Object>> retained(ClusterView view) {
        MemberReport me = control.report();
        boolean bootstrapped =
                me.local().flatMap(LocalState::systemId).isPresent()
                        && view.initialize().filter(String::isEmpty).isEmpty();
        boolean lost = view.configVersion().isEmpty() && (bootstrapped || me.settings().pause());
        return Optional.of(me.settings().document()).filter(kept -> lost && !kept.isEmpty());
    }

    /** Merges into what is stored, unless somebody was faster. */
    CompletionStage<Response> patchConfig(Request request) {
        RequestBody body = RequestBody.required(request);
        return body.refusal().isPresent()
                ? CompletableFuture.completedFuture(body.refusal().get())
                : threads.answer(() -> patch(body.object(), forced(request)));
    }

    private Response patch(Map<String, Object> patch, boolean forced) {
        ClusterView view = store.read();
        Optional<Map<String, Object>> current =
                view.config()
                        .or(
                                () ->
                                        retained(view)
                                                .filter(
                                                        kept ->
                                                                view.isUnlocked()
                                                                        || view.isLeader(
                                                                                control.report()
                                                                                        .name())));
        if (current.isEmpty()) {
            return Response.page(503);
        }
        Map<String, Object> before = current.get();
        Map<String, Object> after =
                MaintenanceRunCodec.keepingRun(
                        before, ConfigMask.restored(before, DynamicConfig.patch(before, patch)));
        if (after.equals(before) && view.config().isPresent()) {
            return stored(after);
        }
        Optional<Response> refusal = refusal(view, before, after, forced);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        Guard guard = view.configVersion().map(Guard::version).orElseGet(Guard::absent);
        if (!store.config(after, guard).isApplied()) {
            return Response.page(409);
        }
        control.wake();
        return stored(after);
    }

    /** Replaces what is stored, whatever it is. */
    CompletionStage<Response> putConfig(Request request) {
        RequestBody body = RequestBody.required(request);
        return body.refusal().isPresent()
                ? CompletableFuture.completedFuture(body.refusal().get())
                : threads.answer(() -> put(body.object(), forced(request)));
    }

    private Response put(Map<String, Object> replacement, boolean forced) {
        ClusterView view = store.read();
        Map<String, Object> before = view.config().orElse(Map.of());
        Map<String, Object> document =
                MaintenanceRunCodec.keepingRun(before, ConfigMask.restored(before, replacement));
        if (before.equals(document)) {
            return stored(document);
        }
        Optional<Response> refusal = refusal(view, before, document, forced);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        // An unconditional write could bring back a maintenance run that has just ended.
        // The same holds for a value that was restored in place of its mask.
        boolean keepsValues =
                MaintenanceRunCodec.read(view).isPresent()
                        || view.config().isPresent()
                                && !ConfigMask.hiddenPaths(replacement).isEmpty();
        Guard guard = keepsValues ? Guard.version(view.configVersion().orElseThrow()) : Guard.any();
        if (!store.config(document, guard).isApplied()) {
            return Response.page(keepsValues ? 409 : 502);
        }
        control.wake();
        return stored(document);
    }

    /** The body is the document alone, as clients of the peer expect it. */
    private static Response stored(Map<String, Object> document) {
        return Response.json(200, document).warning(ConfigChange.warnings(document));
    }

    /** Would this document be taken? Nothing is written. */
    CompletionStage<Response> checkConfig(Request request) {
        RequestBody body = RequestBody.required(request);
        return body.refusal().isPresent()
                ? CompletableFuture.completedFuture(body.refusal().get())
                : threads.answer(() -> check(body.object(), forced(request)));
    }

    private Response check(Map<String, Object> document, boolean forced) {
        ClusterView view = store.read();
        Map<String, Object> before = view.config().orElse(Map.of());
        return refusal(view, before, ConfigMask.restored(before, document), forced)
                .orElseGet(() -> Response.json(200, List.of()));
    }

    /**
     * A document that no member could apply is always refused. Without {@code force}, so are a
     * demotion that loses logical slots, and invalid timing settings and parameters. The settings
     * and parameters are not checked while the stored document is unusable, so that the operator
     * can repair it.
     */
    private Optional<Response> refusal(
            ClusterView view,
            Map<String, Object> before,
            Map<String, Object> after,
            boolean forced) {
        Optional<String> refusal = ConfigChange.refusal(before, after);
        if (refusal.isEmpty() && !forced && ConfigChange.demotes(before, after)) {
            refusal = view.status().logicalSlots().demotionRefusal();
        }
        if (refusal.isPresent() || forced || ConfigChange.unusable(before).isPresent()) {
            return refusal.map(text -> problems(List.of(text)));
        }
        List<String> problems =
                ConfigChange.unusable(after)
                        .map(List::of)
                        .orElseGet(() -> parameters.problems(before, after));
        return problems.isEmpty() ? Optional.empty() : Optional.of(problems(problems));
    }

    private static Response problems(List<String> sentences) {
        return Response.json(422, sentences.stream().map(ConfigProblem::new).toList());
    }

    private static boolean forced(Request request) {
        return request.target().parameter("force").filter("true"::equals).isPresent();
    }
}
