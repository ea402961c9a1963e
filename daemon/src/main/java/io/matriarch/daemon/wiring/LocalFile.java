package io.matriarch.daemon.wiring;

import io.matriarch.engine.config.BootstrapConfig;
import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.RestApiConfig;
import io.matriarch.engine.config.dynamic.LockTableSize;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.Words;
import io.matriarch.postgres.server.InstalledVersion;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the member's own configuration: its file, the environment, and the defaults for this host.
 * A reload that fails changes nothing. Thread-safe.
 */
public final class LocalFile {
    private static final Logger LOG = LoggerFactory.getLogger(LocalFile.class);

    private final Optional<Path> path;
    private final Map<String, String> environment;
    private final boolean strict;
    private final PlugIns plugIns;
    private final List<String> firstWarnings;
    private volatile LocalConfig config;
    private volatile Optional<String> reloadError = Optional.empty();

    /**
     * @param path a file or a directory; empty for the environment alone
     * @param strict makes an unknown key an error
     * @param plugIns those that a section may name
     * @throws ConfigException if the configuration is invalid
     */
    public LocalFile(
            Optional<Path> path, Map<String, String> environment, boolean strict, PlugIns plugIns) {
        this.path = path;
        this.environment = Map.copyOf(environment);
        this.strict = strict;
        this.plugIns = plugIns;
        ConfigLoader.Loaded loaded = load();
        this.firstWarnings = warningsOf(loaded);
        this.config = withDefaults(loaded.config(), loaded.config());
    }

    private ConfigLoader.Loaded load() {
        return ConfigLoader.load(path, environment, strict, plugIns);
    }

    /** Also corrects the mode of the files. */
    private List<String> warningsOf(ConfigLoader.Loaded loaded) {
        List<String> warnings = new ArrayList<>(loaded.warnings());
        path.map(ConfigFileMode::restrict).ifPresent(warnings::addAll);
        return warnings;
    }

    /** Adds the defaults that depend on this host and on its PostgreSQL version. */
    private static LocalConfig withDefaults(LocalConfig read, LocalConfig first) {
        Optional<BootstrapConfig> bootstrap =
                read.bootstrap()
                        .map(
                                it ->
                                        it.withDcs(
                                                LockTableSize.withDefault(
                                                        it.dcs(),
                                                        InstalledVersion.major(
                                                                read.postgresql().orElseThrow()))));
        return read.inDaemonOf(first, bootstrap, tune(read));
    }

    private static Map<String, Object> tune(LocalConfig config) {
        if (!Words.on(config.postgresqlSection().get("auto_tune"))) {
            return Map.of();
        }
        List<String> options =
                new ArrayList<>(config.postgresql().orElseThrow().basebackupOptions());
        config.bootstrap().ifPresent(bootstrap -> options.addAll(bootstrap.initdb()));
        try {
            return HostSize.measure(Path.of("/"), dataDirectory(config), options).parameters();
        } catch (IOException e) {
            LOG.warn(
                    "could not measure this host, so postgresql.auto_tune has no effect: {}",
                    ErrorText.of(e));
            return Map.of();
        }
    }

    /** The warnings of the first read, when the log was not set up yet. */
    public List<String> warnings() {
        return firstWarnings;
    }

    public LocalConfig config() {
        return config;
    }

    /** A reload cannot change it. */
    public Path dataDirectory() {
        return dataDirectory(config);
    }

    private static Path dataDirectory(LocalConfig config) {
        return Path.of(config.postgresql().orElseThrow().dataDir());
    }

    /** Where the last reload failed, if it did. The rest of the error could quote a password. */
    Optional<String> reloadError() {
        return reloadError;
    }

    RestApiConfig restapi() {
        return config.restapi().orElseThrow();
    }

    /** Reads the configuration again. Logs an error instead of throwing it. */
    void reload() {
        try {
            ConfigLoader.Loaded loaded = load();
            warningsOf(loaded).forEach(LOG::warn);
            checkFixedSettings(loaded.config());
            LocalConfig next = withDefaults(loaded.config(), config);
            if (same(config, next)) {
                LOG.info("No local configuration items changed.");
            }
            List<String> tuning =
                    HostSize.changes(config.tunedParameters(), next.tunedParameters());
            if (!tuning.isEmpty()) {
                LOG.info(
                        "postgresql.auto_tune has new defaults for this host: {}",
                        String.join(", ", tuning));
            }
            config = next;
            reloadError = Optional.empty();
        } catch (ConfigException e) {
            reloadError = Optional.of(e.getMessage().split(": ", 2)[0]);
            LOG.error(
                    "Exception when reloading local configuration from {}: {}",
                    path.map(Path::toString).orElse("the environment"),
                    e.getMessage());
        }
    }

    private void checkFixedSettings(LocalConfig next) {
        if (!next.name().equals(config.name()) || !next.scope().equals(config.scope())) {
            LOG.warn("name, scope and namespace cannot be changed without restarting the daemon");
        }
        if (!next.site().equals(config.site())) {
            LOG.warn("site cannot be changed without restarting the daemon");
        }
        // The daemon would find no server in the new directory, and start a second one.
        if (!dataDirectory(next).equals(dataDirectory())) {
            throw new ConfigException(
                    "postgresql.data_dir cannot change while PostgreSQL runs in "
                            + dataDirectory()
                            + "; stop the daemon, move the data directory, and start the daemon"
                            + " again");
        }
    }

    private static boolean same(LocalConfig before, LocalConfig next) {
        return Objects.equals(before.restapi(), next.restapi())
                && Objects.equals(before.ctl(), next.ctl())
                && Objects.equals(before.dcs(), next.dcs())
                && Objects.equals(before.bootstrap(), next.bootstrap())
                && Objects.equals(before.postgresql(), next.postgresql())
                && Objects.equals(before.tags(), next.tags())
                && Objects.equals(before.watchdog(), next.watchdog())
                && Objects.equals(before.poolers(), next.poolers())
                && Objects.equals(before.restore(), next.restore())
                && Objects.equals(before.log(), next.log());
    }
}
