package io.matriarch.engine.simulation;

import io.matriarch.engine.codec.Json;
import io.matriarch.spi.EntryKind;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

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

    /** The members that have read the configuration since the operator turned the mode on. */
    private final Set<Node> informed = new HashSet<>();

    private Optional<String> staleConfiguration = Optional.empty();
    private Optional<Long> readAt = Optional.empty();
    private Optional<Long> inEffectSince = Optional.empty();

    SynchronousPromise(Cluster cluster) {
        this.cluster = cluster;
    }

    /** When the mode took effect; empty while it is not in effect. */
    Optional<Long> current() {
        return inEffectSince;
    }

    /** A member that never read the mode has filled an emptied DCS with an older configuration. */
    boolean isOverwrittenByStaleMember() {
        return staleConfiguration.isPresent()
                && staleConfiguration.equals(cluster.store().text(EntryKind.CONFIG));
    }

    @Override
    public void atStore(Node node, StoreCall.Operation operation) {
        if (operation.writes(EntryKind.CONFIG) && operation.applied()) {
            boolean stale = !informed.contains(node) || node.lostDiskSince(wantedSince);
            staleConfiguration =
                    operation.text().filter(text -> stale && !isSynchronous(Json.object(text)));
        }
    }

    @Override
    public void answered(Node node, StoreCall.Operation operation) {
        if (operation.verb() == StoreCall.Verb.READ
                && operation.sentAt() > wantedSince
                && cluster.store().rolledBackAt() < wantedSince) {
            informed.add(node);
        }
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

    /** Whether this dynamic configuration makes commits wait for standbys. */
    static boolean isSynchronous(Map<String, Object> document) {
        Object mode = document.get("synchronous_mode");
        return (Boolean.TRUE.equals(mode) || "on".equals(mode) || "quorum".equals(mode))
                && !document.containsKey("standby_cluster");
    }

    private void readConfiguration(long now) {
        Optional<String> text = cluster.store().configuredByOperator();
        if (text.equals(parsed) || cluster.nodes().isEmpty()) {
            return;
        }
        parsed = text;
        Map<String, Object> initial =
                cluster.nodes().iterator().next().options().bootstrap().orElse(Map.of());
        boolean on = isSynchronous(text.map(Json::object).orElse(initial));
        if (on != wanted) {
            wanted = on;
            wantedSince = now;
            informed.clear();
            readAt = Optional.empty();
            inEffectSince = Optional.empty();
        }
    }
}
