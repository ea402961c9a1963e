package io.matriarch.daemon.wiring;

import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestClient;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.codec.ClusterStore;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.MemberReport;
import io.matriarch.engine.procedure.MemberProgress;
import io.matriarch.postgres.procedure.ProcedureCluster;
import io.matriarch.spi.DcsException;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** The DCS and the other members, as the steps of a procedure use them. */
class ClusterConnections implements ProcedureCluster {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration PROGRESS_LIMIT = Duration.ofSeconds(3);

    private final String route;
    final MemberControl member;
    final ClusterStore store;
    private final Supplier<RestClient> client;

    ClusterConnections(
            String route, MemberControl member, ClusterStore store, Supplier<RestClient> client) {
        this.route = route;
        this.member = member;
        this.store = store;
        this.client = client;
    }

    /** One request that times out must not fail a step. */
    @Override
    public ClusterView read() throws IOException {
        AtomicReference<ClusterView> view = new AtomicReference<>();
        retry(
                () -> {
                    view.set(store.read());
                    return Optional.empty();
                });
        return view.get();
    }

    @Override
    public EffectiveConfig config() throws IOException {
        retry(
                () ->
                        member.report().lastView().isPresent()
                                ? Optional.empty()
                                : Optional.of("the HA loop has not read the DCS"));
        return member.config();
    }

    @Override
    public void register(String systemId) throws IOException {
        String me = member.report().name();
        retry(
                () -> {
                    ClusterView view = store.read();
                    Optional<String> rival = view.otherPrimary(me);
                    if (rival.isPresent()) {
                        return rival;
                    }
                    return store.prepareForPrimary(view, me, systemId)
                            ? Optional.empty()
                            : Optional.of("the cluster's keys keep changing");
                });
    }

    /** Waits long enough for the keys of a dead member to expire. */
    void retry(Supplier<Optional<String>> obstacle) throws IOException {
        Settings settings = member.report().settings();
        long end = System.nanoTime() + settings.ttl().multipliedBy(2).toNanos();
        while (true) {
            Optional<String> reason;
            try {
                reason = obstacle.get();
            } catch (DcsException e) {
                reason = Optional.of("the DCS is not accessible: " + e.getMessage());
            }
            if (reason.isEmpty()) {
                return;
            }
            if (System.nanoTime() - end > 0) {
                throw new IOException("gave up waiting: " + reason.get());
            }
            try {
                Thread.sleep(POLL.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("the daemon is shutting down", e);
            }
        }
    }

    @Override
    public void awaitHaLoop(Optional<String> systemId) throws IOException {
        retry(
                () -> {
                    member.wake();
                    Optional<String> inDcs = store.read().systemId();
                    MemberReport report = member.report();
                    boolean current =
                            report.local().filter(it -> it.systemId().equals(systemId)).isPresent()
                                    && report.view()
                                            .filter(it -> it.systemId().equals(inDcs))
                                            .isPresent();
                    return current
                            ? Optional.empty()
                            : Optional.of("the HA loop has not seen the new system identifier");
                });
    }

    /** Throws {@link DcsException} if the outcome is unknown. */
    boolean writeConfig(ClusterView basis, Map<String, Object> config) {
        return store.replaceConfig(basis, config);
    }

    MemberProgress progress(Member other, boolean wake) throws IOException {
        Map<String, Object> body = Map.of("step", "progress", "wake", wake);
        return request(other, body, MemberProgress.class, PROGRESS_LIMIT);
    }

    <T extends Record> T request(
            String name, Map<String, Object> body, Class<T> type, Duration limit)
            throws IOException {
        return request(
                member.report()
                        .lastView()
                        .map(view -> view.members().get(name))
                        .orElse(Member.named(name)),
                body,
                type,
                limit);
    }

    private <T extends Record> T request(
            Member other, Map<String, Object> body, Class<T> type, Duration limit)
            throws IOException {
        String name = other.name();
        String url =
                other.apiUrl()
                        .orElseThrow(
                                () ->
                                        new IOException(
                                                "member "
                                                        + name
                                                        + " is not registered in the DCS"));
        try {
            RestResponse answer = client.get().post(url, route, Json.compact(body), limit);
            if (answer.status() != 200) {
                throw new IOException(
                        "%s responded with status %d: %s"
                                .formatted(name, answer.status(), answer.body()));
            }
            return answer.require(type);
        } catch (NoResponseException e) {
            throw new IOException(e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            // An unusable TLS file, or a response that is not JSON.
            throw new IOException("the request to " + name + " failed: " + e.getMessage(), e);
        }
    }
}
