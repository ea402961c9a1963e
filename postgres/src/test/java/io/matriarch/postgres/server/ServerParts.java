package io.matriarch.postgres.server;

import io.matriarch.engine.config.BootstrapConfig;
import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.WatchdogConfig;
import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.config.dynamic.PostgresSettings;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.os.Commands;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The shared state of a starting daemon, for tests of single classes. */
public final class ServerParts {
    /** The name of the cluster in the release samples. */
    private static final String SCOPE = "2024";

    private static final LocalConfig ANY =
            ConfigLoader.loadForCtl(
                            Optional.empty(),
                            ConfigLoader.inline("etcd3: {host: dcs}"),
                            Optional.of(SCOPE))
                    .config();

    public final CurrentInstallation installation;
    public final PostmasterTracker tracker;
    public final ServerLifecycle lifecycle;
    public final DcsCache dcs = new DcsCache();
    public final ParameterOverrides overrides;
    public final MemberFiles memberFiles;

    public ServerParts(Node node) {
        this(node.setup(), node.startupConfig());
    }

    public ServerParts(LocalPostgresSetup setup, EffectiveConfig config) {
        installation =
                new CurrentInstallation(
                        setup, new Commands(setup.commandPrefix(), Runnable::run), config);
        tracker = new PostmasterTracker(installation);
        lifecycle =
                new ServerLifecycle(
                        installation.get().directory(),
                        tracker.postmaster().isPresent(),
                        System::nanoTime);
        overrides = new ParameterOverrides(installation);
        memberFiles = MemberFiles.open(installation, tracker, dcs);
    }

    /** For tests that need no PostgreSQL. */
    public static ServerParts of(String member, Path dataDirectory, Map<String, Object> settings) {
        Map<String, Object> section = new HashMap<>(settings);
        section.put("listen", "127.0.0.1");
        section.put("data_dir", dataDirectory.toString());
        PostgresConfig config = PostgresSettings.effective(section, Map.of());
        return new ServerParts(
                new LocalPostgresSetup(
                        member, SCOPE, List.of(), Optional.empty(), Optional.empty()),
                EffectiveConfig.atStartup(
                        local(config, Map.of(), Optional.empty(), WatchdogConfig.OFF), Map.of()));
    }

    /** The parts of a member's file that this module reads. A section replaces {@code config}. */
    public static LocalConfig local(
            PostgresConfig config,
            Map<String, Object> section,
            Optional<BootstrapConfig> bootstrap,
            WatchdogConfig watchdog) {
        return new LocalConfig(
                ANY.name(),
                ANY.scope(),
                ANY.restapi(),
                ANY.ctl(),
                ANY.dcs(),
                bootstrap,
                Optional.of(config),
                ANY.tags(),
                watchdog,
                ANY.log(),
                section,
                ANY.poolers(),
                ANY.restore(),
                ANY.site(),
                Map.of());
    }
}
