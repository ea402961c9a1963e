package io.matriarch.engine.simulation;

import io.matriarch.engine.codec.Json;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Whether the operator can rely on synchronous mode. This follows the configuration that the
 * operator wrote, not the keys in the DCS.
 *
 * <p>The mode is in effect once a primary has read that configuration and waits for a standby. It
 * is also in effect a minute after that read, so an engine that never waits is not exempt.
 */
final class SynchronousPromise implements Observer {
    private static final long SETUP = Duration.ofSeconds(60).toNanos();

    private final Cluster cluster;
    private Optional<String> parsed;
    private boolean wanted;
    private long wantedSince;
    private Optional<Long> readAt = Optional.empty();
    private Optional<Long> inEffectSince = Optional.empty();

    SynchronousPromise(Cluster cluster) {
        this.cluster = cluster;
    }

    /** When the mode took effect; empty while it is not in effect. */
    Optional<Long> current() {
        return inEffectSince;
    }

    @Override
    public void answered(Node node, StoreCall.Operation operation) {
        if (wanted
                && readAt.isEmpty()
                && operation.verb() == StoreCall.Verb.READ
                && operation.sentAt() > wantedSince
                && cluster.servingPrimary().filter(node::equals).isPresent()) {
            readAt = Optional.of(cluster.world().nanos());
        }
    }

    /** Call after each event. */
    void update() {
        long now = cluster.world().nanos();
        readConfiguration(now);
        if (inEffectSince.isEmpty() && readAt.isPresent()) {
            boolean waits =
                    cluster.servingPrimary()
                            .filter(node -> node.server().commits().enforced())
                            .isPresent();
            if (waits || now - readAt.get() > SETUP) {
                inEffectSince = Optional.of(now);
            }
        }
    }

    private void readConfiguration(long now) {
        Optional<String> text = cluster.store().configuredByOperator();
        if (text.equals(parsed) || cluster.nodes().isEmpty()) {
            return;
        }
        parsed = text;
        Map<String, Object> initial =
                cluster.nodes().iterator().next().options().bootstrap().orElse(Map.of());
        Map<String, Object> document = text.map(Json::object).orElse(initial);
        Object mode = document.get("synchronous_mode");
        boolean on =
                (Boolean.TRUE.equals(mode) || "on".equals(mode) || "quorum".equals(mode))
                        && !document.containsKey("standby_cluster");
        if (on != wanted) {
            wanted = on;
            wantedSince = now;
            readAt = Optional.empty();
            inEffectSince = Optional.empty();
        }
    }
}
