package io.matriarch.postgres.server;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.WatchdogConfig;
import io.matriarch.engine.config.dynamic.PostgresSettings;
import io.matriarch.engine.config.value.Places;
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

    public final CurrentInstallation installation;
    public final PostmasterTracker tracker;
    public final ServerLifecycle lifecycle;
    public final DcsCache dcs = new DcsCache();
    public final ParameterOverrides overrides;
    public final MemberFiles memberFiles;

    public ServerParts(LocalPostgresSetup setup) {
        installation =
                new CurrentInstallation(
                        setup,
                        new Commands(setup.commandPrefix(), Runnable::run),
                        setup.effective().apply(Map.of()));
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
        PostgresConfig config =
                PostgresSettings.merge(section, new Places(Map.of(), "test"), Map.of()).config();
        LocalPostgresSetup setup =
                new LocalPostgresSetup(
                        member,
                        SCOPE,
                        document -> config,
                        Optional::empty,
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        () -> WatchdogConfig.OFF);
        return new ServerParts(setup);
    }
}
