package io.matriarch.engine.shell;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.config.BootstrapConfig;
import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.RestApiConfig;
import io.matriarch.engine.config.dynamic.ConfigChange;
import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.config.dynamic.NewClusterConfig;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Placement;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.port.MemberOptions;
import io.matriarch.engine.port.StorePort;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the {@link EffectiveConfig}, and merges it once for each change of the member's file or of
 * the dynamic configuration. An invalid dynamic configuration is rejected as a whole, unless there
 * is no last valid one. A missing one changes nothing, so that a wiped DCS does not end maintenance
 * mode.
 *
 * <p>Runs on the loop's thread. Any thread may call {@link #current} and {@link #error}.
 */
final class Configuration {
    private static final Logger LOG = LoggerFactory.getLogger(Configuration.class);

    private final BooleanSupplier forcesPause;
    private final StorePort dcs;
    private final Consumer<Duration> onTtl;
    private final Placement placement;
    private volatile EffectiveConfig current;
    private volatile Optional<String> error = Optional.empty();
    private MemberOptions options;

    /** The newest inputs, which may have been rejected. */
    private LocalConfig local;

    private Optional<Map<String, Object>> dynamic = Optional.empty();
    private Optional<Version> unreadable = Optional.empty();

    /** What the DCS client was opened with, or has been sent since. */
    private DcsSettings sentTiming;

    private boolean timingFailed;

    /**
     * @param onTtl receives a new ttl before the DCS does
     */
    Configuration(
            EffectiveConfig first,
            BooleanSupplier forcesPause,
            StorePort dcs,
            Consumer<Duration> onTtl) {
        this.forcesPause = forcesPause;
        this.dcs = dcs;
        this.onTtl = onTtl;
        local = first.local();
        boolean mayVote = local.site().isPresent() && local.dcs().name().equals("raft");
        placement =
                new Placement(
                        local.site(), mayVote ? local.dcs().text("self_addr") : Optional.empty());
        sentTiming = first.settings().dcsTiming();
        use(first);
    }

    EffectiveConfig current() {
        return forcesPause.getAsBoolean() ? current.paused() : current;
    }

    Settings settings() {
        return current().settings();
    }

    MemberOptions options() {
        return options;
    }

    /** Why the newest inputs are not in effect. */
    Optional<String> error() {
        return error;
    }

    /** The member's file has been read again. */
    void setLocal(LocalConfig next) {
        local = next;
        merge();
    }

    /** Call after each read of the DCS that has found a dynamic configuration. */
    void setDynamic(Map<String, Object> document) {
        if (dynamic.filter(document::equals).isEmpty()) {
            dynamic = Optional.of(document);
            merge();
        } else if (timingFailed) {
            sendTiming();
        }
    }

    /**
     * This member is about to create the cluster. The configuration in effect is saved with the
     * data, and is written to the DCS if the bootstrap's own write fails or its daemon dies.
     */
    void beginNewCluster() {
        if (current.provisional()) {
            options.newCluster().ifPresent(first -> tryToUse(() -> current.assuming(first)));
        }
    }

    /** Logs once for each version of a config key that exists but cannot be read. */
    void reportUnreadable(ClusterView view) {
        if (!view.configVersion().equals(unreadable)) {
            unreadable = view.configVersion();
            ClusterCodec.configProblem(view.snapshot()).ifPresent(LOG::error);
        }
    }

    private void merge() {
        error = Optional.empty();
        if (dynamic.isPresent() && tryToUse(() -> current.next(local, dynamic.get()))) {
            ConfigChange.warnings(dynamic.get()).forEach(LOG::warn);
        } else if (dynamic.isPresent() && current.provisional()) {
            tryToUse(() -> current.next(local, EffectiveConfig.validPart(local, dynamic.get())));
        } else if (local != current.local() || dynamic.isEmpty()) {
            tryToUse(() -> current.next(local));
        }
    }

    private boolean tryToUse(Supplier<EffectiveConfig> next) {
        try {
            use(next.get());
            return true;
        } catch (ConfigException e) {
            error = Optional.of(e.getMessage());
            LOG.error(
                    "Exception when setting dynamic_configuration: {}; {}",
                    e.getMessage(),
                    current.provisional()
                            ? "this member has no last valid configuration"
                            : "the last valid configuration stays in effect");
            return false;
        }
    }

    private void use(EffectiveConfig next) {
        LocalConfig own = next.local();
        PostgresConfig postgres = next.postgresql();
        options =
                new MemberOptions(
                        own.name(),
                        own.scope().name(),
                        postgres.connUrl(),
                        own.restapi().orElseThrow().apiUrl(),
                        postgres.proxyUrl(),
                        own.tags(),
                        own.bootstrap().map(BootstrapConfig::dcs),
                        NewClusterConfig.of(own),
                        postgres.usePgRewind(),
                        postgres.removeOnDivergedTimelines(),
                        postgres.removeOnRewindFailure(),
                        !postgres.methodsWithoutLeader().isEmpty(),
                        own.watchdog().obstacle(next.settings()).stream().toList(),
                        ConfiguredMembers.of(own),
                        placement,
                        walTransferObstacle(own.restapi().orElseThrow(), postgres),
                        own.postgresqlSection().get("virtual_ip") != null);
        current = next;
        if (!next.settings().dcsTiming().equals(sentTiming)) {
            sendTiming();
        }
    }

    /** The REST API enforces these conditions. The core only needs to know of them beforehand. */
    private static Optional<String> walTransferObstacle(
            RestApiConfig api, PostgresConfig postgres) {
        if (api.username().isEmpty() && !api.verifiesClients()) {
            return Optional.of("its REST API has no authentication");
        }
        if (postgres.replication().password().filter(it -> !it.isEmpty()).isEmpty()) {
            return Optional.of("it has no replication password");
        }
        return Optional.of("its REST API has no TLS")
                .filter(any -> api.certFile().isEmpty() && postgres.encryptsReplication());
    }

    private void sendTiming() {
        DcsSettings timing = current.settings().dcsTiming();
        sentTiming = timing;
        timingFailed = false;
        // Also for a retry: the renewals since the last attempt have used the old ttl.
        onTtl.accept(timing.ttl());
        dcs.submit(
                StorePort.Lane.LEASE,
                timing.retryTimeout(),
                (client, deadline) -> {
                    client.reconfigure(timing);
                    return Outcome.Done.DONE;
                },
                answer -> {
                    timingFailed = answer.answer().isEmpty();
                    if (timingFailed) {
                        LOG.warn(
                                "could not apply the new ttl, loop_wait and retry_timeout to"
                                        + " the DCS: {}; retrying",
                                answer.describe());
                    }
                });
    }
}
