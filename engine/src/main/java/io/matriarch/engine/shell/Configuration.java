package io.matriarch.engine.shell;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.config.dynamic.ConfigChange;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.port.MemberOptions;
import io.matriarch.engine.port.StorePort;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The settings in force. A document that cannot be used as a whole is not used at all: the last
 * good one stays. A missing one changes nothing, so that a wiped store does not end maintenance
 * mode.
 */
final class Configuration {
    private static final Logger LOG = LoggerFactory.getLogger(Configuration.class);

    /** Whether the store backend works with the timing in force. */
    private enum Timing {
        TAKEN,
        BEING_TOLD,
        NOT_TAKEN
    }

    private final MemberOptions.Source source;
    private final StorePort store;
    private final Consumer<Duration> ttlChanges;
    private Settings settings;
    private MemberOptions options;
    private Optional<Map<String, Object>> tried = Optional.empty();
    private Optional<Version> unreadable = Optional.empty();
    private Timing timing = Timing.TAKEN;

    /** What the store backend was opened with, or told since. */
    private DcsSettings told;

    /**
     * @param remembered what an earlier process had in force; until the store answers that is more
     *     likely to be true than what the cluster was founded with
     */
    Configuration(
            MemberOptions.Source source,
            StorePort store,
            Consumer<Duration> ttlChanges,
            Map<String, Object> remembered) {
        this.source = source;
        this.store = store;
        this.ttlChanges = ttlChanges;
        this.options = source.options(Map.of());
        this.settings = DynamicConfig.atStartup(options.bootstrap().orElse(Map.of()), remembered);
        this.told = timing(settings);
        if (!remembered.isEmpty()) {
            recall(remembered);
        }
    }

    private void recall(Map<String, Object> remembered) {
        try {
            DynamicConfig.settings(remembered); // Throws if the timing is invalid.
            options = source.options(remembered);
        } catch (ConfigException e) {
            LOG.warn(
                    "ignoring the dynamic configuration saved in the data directory: {}",
                    e.getMessage());
        }
    }

    private static DcsSettings timing(Settings settings) {
        return new DcsSettings(settings.ttl(), settings.loopWait(), settings.retryTimeout());
    }

    Settings settings() {
        return source.forcesPause() ? settings.withPause(true) : settings;
    }

    MemberOptions options() {
        return options;
    }

    void reload() {
        options = source.options(settings.document());
    }

    void see(Map<String, Object> document) {
        if (tried.filter(document::equals).isPresent()) {
            if (timing == Timing.NOT_TAKEN) {
                reconfigureStore();
            }
            return;
        }
        tried = Optional.of(document);
        try {
            DynamicConfig.Adjusted adjusted = DynamicConfig.settings(document);
            MemberOptions next = source.options(document);
            ConfigChange.warnings(document).forEach(LOG::warn);
            apply(adjusted.settings());
            options = next;
        } catch (ConfigException e) {
            LOG.error(
                    "Exception when setting dynamic_configuration: {}; the last valid configuration stays in effect",
                    e.getMessage());
        }
    }

    /** Logs once for each version of a config key that exists but cannot be read. */
    void seeMissing(ClusterView view) {
        if (!view.configVersion().equals(unreadable)) {
            unreadable = view.configVersion();
            ClusterCodec.configProblem(view.snapshot()).ifPresent(LOG::error);
        }
    }

    private void apply(Settings next) {
        settings = next;
        if (!timing(next).equals(told)) {
            reconfigureStore();
        }
    }

    private void reconfigureStore() {
        DcsSettings next = timing(settings);
        told = next;
        // Each time it is told: proofs since the last time are as long as before.
        ttlChanges.accept(next.ttl());
        timing = Timing.BEING_TOLD;
        store.submit(
                StorePort.Lane.LEASE,
                settings.retryTimeout(),
                (dcs, deadline) -> {
                    dcs.reconfigure(next);
                    return Outcome.Done.DONE;
                },
                answer -> {
                    timing = answer.answer().isPresent() ? Timing.TAKEN : Timing.NOT_TAKEN;
                    if (timing == Timing.NOT_TAKEN) {
                        LOG.warn(
                                "could not apply the new ttl, loop_wait and retry_timeout to"
                                        + " the DCS: {}; retrying",
                                answer.describe());
                    }
                });
    }
}
