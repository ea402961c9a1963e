package io.matriarch.daemon.wiring;

import io.matriarch.engine.api.StepDocuments.Archived;
import io.matriarch.engine.api.StepDocuments.Comparison;
import io.matriarch.engine.client.RestClient;
import io.matriarch.engine.codec.ClusterStore;
import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.config.BootstrapConfig;
import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.restore.RestoredEnd;
import io.matriarch.postgres.restore.RestoreCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** What only a restore needs from the DCS and the other members. */
final class RestoreConnections extends ClusterConnections implements RestoreCluster {
    private static final Duration ARCHIVE_LIMIT = Duration.ofSeconds(90);
    private static final Duration COMPARE_LIMIT = Duration.ofSeconds(25);

    private final Supplier<LocalConfig> config;

    RestoreConnections(
            MemberControl member,
            ClusterStore store,
            Supplier<RestClient> client,
            Supplier<LocalConfig> config) {
        super("/restore", member, store, client);
        this.config = config;
    }

    @Override
    public Optional<String> poolerRole() {
        return config.get().poolers().map(poolers -> poolers.login().get("user"));
    }

    @Override
    public Map<String, Object> bootstrapSettings() {
        return config.get().bootstrap().map(BootstrapConfig::dcs).orElse(Map.of());
    }

    @Override
    public Archived archiveWal(String leader) throws IOException {
        return request(leader, Map.of("step", "archive"), Archived.class, ARCHIVE_LIMIT);
    }

    @Override
    public Optional<String> compare(String member, RestoredEnd restored) throws IOException {
        Map<String, Object> body = Map.of("step", "compare", "restored", restored.toJson());
        return request(member, body, Comparison.class, COMPARE_LIMIT).missing();
    }

    @Override
    public void replaceSettings(Map<String, Object> settings) throws IOException {
        Map<String, Object> wanted = new LinkedHashMap<>(settings);
        wanted.put("pause", true);
        retry(
                () -> {
                    ClusterView view = store.read();
                    return writeConfig(
                                    view,
                                    MaintenanceRunCodec.keepingRun(
                                            view.config().orElse(Map.of()), wanted))
                            ? Optional.empty()
                            : Optional.of("the config key keeps changing");
                });
        retry(
                () -> {
                    member.wake();
                    return MaintenanceRunCodec.without(member.report().settings().document())
                                    .equals(wanted)
                            ? Optional.empty()
                            : Optional.of(
                                    "the HA loop has not accepted the dynamic configuration of the backup");
                });
    }
}
