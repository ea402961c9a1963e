package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ClusterConfigs;
import io.matriarch.cli.generate.ClusterFiles;
import io.matriarch.cli.generate.ConfigFile;
import io.matriarch.cli.generate.Revision;
import io.matriarch.engine.host.Fact;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What the agent has found on a host. */
record HostFacts(String address, Map<String, String> values, ConfigFile config) {
    HostFacts(String address, Map<String, String> values) {
        this(address, values, ConfigFile.of(Fact.CONFIG.in(values)));
    }

    String get(Fact fact) {
        return fact.in(values);
    }

    boolean has(Fact fact) {
        return !get(fact).isEmpty();
    }

    /** True for the parameters of extensions, which PostgreSQL does not list. */
    boolean mayNeedRestartFor(String parameter) {
        return get(Fact.RELOADABLE).lines().noneMatch(parameter::equalsIgnoreCase);
    }

    /** One line for each unit that would start the member's PostgreSQL in place of the daemon. */
    String bootConflicts() {
        return get(Fact.BOOT_CONFLICT)
                .lines()
                .map(
                        "another unit starts PostgreSQL in the member's data directory at boot; run \"%s\""
                                ::formatted)
                .collect(Collectors.joining("\n"));
    }

    /** Of the run that has last changed this host; 0 if there was none. */
    long revisionNumber() {
        return Revision.parse(get(Fact.REVISION)).map(Revision::number).orElse(0L);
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
