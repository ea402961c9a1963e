package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ClusterConfigs;
import io.matriarch.cli.generate.ClusterFiles;
import io.matriarch.cli.generate.ConfigFile;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** What {@code host.sh} has found on a host. */
record HostFacts(String address, Map<String, String> values, ConfigFile config) {
    /** The names that {@code host.sh} uses, in upper case. */
    enum Fact {
        /** Why SSH has failed. Nothing else is known then. */
        UNREACHABLE,
        /** What is missing on the host, one line for each. */
        ERROR,
        /** Why PostgreSQL cannot run as configured, one line for each. */
        OBSTACLE,
        /** The other servers that have the port now, or get it at the next boot. */
        PORT_CONFLICT,
        /** What may keep the member from starting at the next boot. */
        WARNING,
        ENABLED,
        RUNNING,
        /**
         * The daemon runs a replaced package, or with old settings that it reads only at its start.
         */
        OUTDATED,
        CONFIG,
        /** {@code install.sh} has not written this configuration file. */
        MODIFIED,
        CA,
        CERTIFICATE,
        RELOAD_DUE,
        /** The installed parameters for which PostgreSQL may still need a restart. */
        PARAMETERS_DUE,
        /** The parameters that {@code ALTER SYSTEM} has set, one on each line. */
        ALTERED,
        /** The parameters that this PostgreSQL changes without a restart, one on each line. */
        RELOADABLE,
        /** An interrupted run has turned maintenance mode on. */
        PAUSED,
        /** Of the directory that has last changed this host. */
        REVISION,
        /** The other run that has this host's lock. */
        HOLDER,
        VERSION,
        DATA_VERSION,
        SYSTEM_ID
    }

    HostFacts(String address, Map<String, String> values) {
        this(address, values, ConfigFile.of(values.getOrDefault("config", "")));
    }

    String get(Fact fact) {
        return values.getOrDefault(fact.name().toLowerCase(Locale.ROOT), "");
    }

    boolean has(Fact fact) {
        return !get(fact).isEmpty();
    }

    /** True for the parameters of extensions, which PostgreSQL does not list. */
    boolean mayNeedRestartFor(String parameter) {
        return get(Fact.RELOADABLE).lines().noneMatch(parameter::equalsIgnoreCase);
    }

    Identity identity() {
        return Identity.of(config);
    }

    /** Whether the host has a node of this cluster. Another cluster can have the same name. */
    boolean belongsTo(ClusterFiles files) {
        String trusted = files.of(files.cluster().nodes().get(0), ClusterConfigs.CA_CERTIFICATE);
        return config.get("scope").equals(files.cluster().name())
                && !Collections.disjoint(certificates(get(Fact.CA)), certificates(trusted));
    }

    static List<String> certificates(String pem) {
        return Pattern.compile("BEGIN CERTIFICATE-----([^-]*)")
                .matcher(pem)
                .results()
                .map(found -> found.group(1).replaceAll("\\s", ""))
                .toList();
    }
}
