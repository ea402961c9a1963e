package io.matriarch.daemon.wiring;

import io.matriarch.engine.config.BootstrapConfig;
import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.RestApiConfig;
import io.matriarch.engine.config.WatchdogConfig;
import io.matriarch.engine.config.dynamic.ConfigChange;
import io.matriarch.engine.config.dynamic.PostgresSettings;
import io.matriarch.engine.config.dynamic.SettingsWithoutEffect;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.Words;
import io.matriarch.engine.model.Placement;
import io.matriarch.engine.port.MemberOptions;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The local configuration in force, and what the engine wants to know of it. A reload that fails
 * changes nothing. Safe for use by any thread.
 */
public final class LocalFile implements MemberOptions.Source {
    private static final Logger LOG = LoggerFactory.getLogger(LocalFile.class);

    private final Optional<Path> path;
    private final Map<String, String> environment;
    private final boolean strict;
    private final PlugIns plugIns;
    private final List<String> firstWarnings;
    private final Placement placement;
    private volatile LocalConfig config;
    private volatile Optional<HostSize> hostSize;
    private volatile Optional<String> reloadError = Optional.empty();
    private volatile Map<String, Object> dynamic = Map.of();
    private volatile Supplier<List<TlsFileSet>> tlsFiles = List::of;

    /**
     * Reads the configuration of a member.
     *
     * @param path a file or a directory; empty for the environment alone
     * @param strict makes an unknown key an error
     * @param plugIns those that a section may name
     * @throws ConfigException one sentence, if it cannot be used
     */
    public LocalFile(
            Optional<Path> path, Map<String, String> environment, boolean strict, PlugIns plugIns) {
        this.path = path;
        this.environment = Map.copyOf(environment);
        this.strict = strict;
        this.plugIns = plugIns;
        ConfigLoader.Loaded loaded = load();
        this.firstWarnings = loaded.warnings();
        this.config = complete(loaded.config());
        this.placement = placement(config);
        this.hostSize = hostSize(config);
    }

    private static Optional<HostSize> hostSize(LocalConfig config) {
        if (!Words.on(config.postgresqlSection().get("auto_tune"))) {
            return Optional.empty();
        }
        PostgresConfig postgres = config.postgresql().orElseThrow();
        List<String> options = new ArrayList<>(postgres.basebackupOptions());
        config.bootstrap().ifPresent(bootstrap -> options.addAll(bootstrap.initdb()));
        try {
            return Optional.of(
                    HostSize.measure(Path.of("/"), Path.of(postgres.dataDir()), options));
        } catch (IOException e) {
            LOG.warn(
                    "could not measure this host, so postgresql.auto_tune has no effect: {}",
                    ErrorText.of(e));
            return Optional.empty();
        }
    }

    private static Placement placement(LocalConfig config) {
        boolean mayVote = config.site().isPresent() && config.dcs().name().equals("raft");
        return new Placement(
                config.site(), mayVote ? config.dcs().text("self_addr") : Optional.empty());
    }

    /** What was odd when it was first read; one sentence each. */
    public List<String> warnings() {
        return firstWarnings;
    }

    private ConfigLoader.Loaded load() {
        return ConfigLoader.load(path, environment, strict, plugIns);
    }

    private static LocalConfig complete(LocalConfig config) {
        if (config.restapi().isEmpty()) {
            throw new ConfigException("restapi.listen is not set; a member needs a REST API");
        }
        if (config.postgresql().isEmpty()) {
            throw new ConfigException("the postgresql section is missing; a member needs one");
        }
        return config;
    }

    public LocalConfig config() {
        return config;
    }

    /** Where the last reload failed, if it did. The rest of the error could quote a password. */
    Optional<String> reloadError() {
        return reloadError;
    }

    RestApiConfig restapi() {
        return config.restapi().orElseThrow();
    }

    Optional<BootstrapConfig> bootstrap() {
        return config.bootstrap();
    }

    /** The TLS files of the configuration that the HA loop uses. */
    List<TlsFileSet> tlsFiles() {
        try {
            return tlsFiles.get();
        } catch (InvalidPathException | DcsException.Misconfigured e) {
            // The component that uses the setting reports it. The HA loop must go on.
            LOG.debug("could not list the TLS files", e);
            return List.of();
        }
    }

    WatchdogConfig watchdog() {
        return config.watchdog();
    }

    /** The section postgresql under the latest dynamic configuration. */
    PostgresConfig postgresql() {
        return postgresql(dynamic);
    }

    /** The section postgresql in force under a dynamic document. */
    PostgresConfig postgresql(Map<String, Object> document) {
        return PostgresSettings.effective(
                config, hostSize.map(size -> size.below(document)).orElse(document));
    }

    @Override
    public MemberOptions options(Map<String, Object> document) {
        LocalConfig local = config;
        dynamic = document;
        PostgresConfig postgres = PostgresSettings.effective(local, document);
        tlsFiles = () -> TlsFileSet.of(local, postgres);
        return new MemberOptions(
                local.name(),
                local.scope().name(),
                postgres.connUrl(),
                local.restapi().orElseThrow().apiUrl(),
                postgres.proxyUrl(),
                local.tags(),
                local.bootstrap().map(BootstrapConfig::dcs),
                postgres.usePgRewind(),
                postgres.removeOnDivergedTimelines(),
                postgres.removeOnRewindFailure(),
                !postgres.methodsWithoutLeader().isEmpty(),
                SettingsWithoutEffect.unkept(local, document),
                ConfiguredMembers.of(local),
                placement);
    }

    /** Reads again what may change while the daemon runs; name and cluster may not. */
    void reload() {
        LocalConfig before = config;
        try {
            ConfigLoader.Loaded loaded = load();
            loaded.warnings().forEach(LOG::warn);
            ConfigChange.warnings(dynamic).forEach(LOG::warn);
            LocalConfig next = complete(loaded.config());
            if (!next.name().equals(before.name()) || !next.scope().equals(before.scope())) {
                LOG.warn(
                        "name, scope and namespace cannot be changed without restarting the"
                                + " daemon");
                next = renamed(next, before);
            }
            if (!next.site().equals(placement.site())) {
                LOG.warn("site cannot be changed without restarting the daemon");
            }
            refuseToMove(before, next);
            if (same(before, next)) {
                LOG.info("No local configuration items changed.");
            }
            resize(hostSize(next));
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

    private void resize(Optional<HostSize> next) {
        List<String> changes =
                hostSize.flatMap(before -> next.map(size -> size.changesSince(before)))
                        .orElse(List.of());
        if (!changes.isEmpty()) {
            LOG.info(
                    "postgresql.auto_tune has new defaults for this host: {}",
                    String.join(", ", changes));
        }
        hostSize = next;
    }

    /** A daemon that looked elsewhere for its server would take it for gone. */
    private static void refuseToMove(LocalConfig before, LocalConfig next) {
        String old = before.postgresql().orElseThrow().dataDir();
        if (!next.postgresql().orElseThrow().dataDir().equals(old)) {
            throw new ConfigException(
                    "postgresql.data_dir cannot change while PostgreSQL runs in "
                            + old
                            + "; stop the daemon, move the data directory, and start the daemon"
                            + " again");
        }
    }

    private static LocalConfig renamed(LocalConfig next, LocalConfig before) {
        return new LocalConfig(
                before.name(),
                before.scope(),
                next.restapi(),
                next.ctl(),
                next.dcs(),
                next.bootstrap(),
                next.postgresql(),
                next.tags(),
                next.watchdog(),
                next.log(),
                next.postgresqlSection(),
                next.poolers(),
                next.restore(),
                next.site());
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
