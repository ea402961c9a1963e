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

/** Creates the {@link Instance} of a starting daemon, for tests that need no PostgreSQL. */
public final class StoppedInstance {
    /** The name of the cluster in the release samples. */
    private static final String SCOPE = "2024";

    private StoppedInstance() {}

    public static Instance of(String member, Path dataDirectory, Map<String, Object> settings) {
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
        return new Instance(
                setup, new Commands(List.of(), Runnable::run), config, System::nanoTime);
    }
}
