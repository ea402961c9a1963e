package io.matriarch.engine.config;

import io.matriarch.engine.model.Tags;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Section;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The local configuration of one member: YAML with the environment merged over it.
 *
 * @param name the member
 * @param scope namespace and cluster name
 * @param restapi the REST server; absent for a file that only the ctl reads, and there where the
 *     section is unusable
 * @param ctl the client side
 * @param dcs the one store section
 * @param bootstrap used once per cluster; absent if the section is missing: then this member never
 *     bootstraps
 * @param postgresql the section of that name, merged with an empty dynamic configuration; absent
 *     for a file that only the ctl reads
 * @param tags as published
 * @param watchdog the device that resets a machine on which nothing runs any more
 * @param log logging
 * @param postgresqlSection the {@code postgresql} section as written, which the dynamic document is
 *     merged under; empty if the configuration was not read from files
 * @param poolers absent if none is listed
 * @param restore absent without that section
 * @param site the availability zone or data center of the member
 * @param tunedParameters the defaults of {@code postgresql.auto_tune} for this host
 */
public record LocalConfig(
        String name,
        Scope scope,
        Optional<RestApiConfig> restapi,
        CtlConfig ctl,
        Section dcs,
        Optional<BootstrapConfig> bootstrap,
        Optional<PostgresConfig> postgresql,
        Tags tags,
        WatchdogConfig watchdog,
        LogConfig log,
        Map<String, Object> postgresqlSection,
        Optional<PoolersConfig> poolers,
        Optional<RestoreConfig> restore,
        Optional<String> site,
        Map<String, Object> tunedParameters) {
    public LocalConfig {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(scope, "scope");
        postgresqlSection = Collections.unmodifiableMap(new LinkedHashMap<>(postgresqlSection));
    }

    /** A configuration that was not read from files. */
    public LocalConfig(
            String name,
            Scope scope,
            Optional<RestApiConfig> restapi,
            CtlConfig ctl,
            Section dcs,
            Optional<BootstrapConfig> bootstrap,
            Optional<PostgresConfig> postgresql,
            Tags tags,
            WatchdogConfig watchdog,
            LogConfig log) {
        this(
                name,
                scope,
                restapi,
                ctl,
                dcs,
                bootstrap,
                postgresql,
                tags,
                watchdog,
                log,
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Map.of());
    }

    /**
     * This configuration as a running daemon uses it.
     *
     * @param first the one that the daemon has started with, whose name, scope and site stay
     * @param completed the section {@code bootstrap} with the defaults for the installed version
     * @param tuned see {@link #tunedParameters}
     */
    public LocalConfig inDaemonOf(
            LocalConfig first, Optional<BootstrapConfig> completed, Map<String, Object> tuned) {
        return new LocalConfig(
                first.name,
                first.scope,
                restapi,
                ctl,
                dcs,
                completed,
                postgresql,
                tags,
                watchdog,
                log,
                postgresqlSection,
                poolers,
                restore,
                first.site,
                tuned);
    }

    /** Names only; sections may hold secrets. */
    @Override
    public String toString() {
        return "LocalConfig[" + name + " of " + scope.path() + "]";
    }
}
