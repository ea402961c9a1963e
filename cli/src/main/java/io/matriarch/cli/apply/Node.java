package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ClusterCheck;
import io.matriarch.cli.generate.ClusterConfigs;
import io.matriarch.cli.generate.ClusterFiles;
import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ConfigFile;
import io.matriarch.cli.generate.DynamicSettings;
import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.value.Words;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.MemberRequest;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A node of {@code cluster.yml}: the files that it should have, and what its host has. */
record Node(ClusterNode spec, ClusterFiles files, ConfigFile wanted, HostFacts host) {
    /** A running daemon does not depend on these settings. */
    static final List<String> ADDRESS_LISTS = List.of("ctl.members", "raft.partner_addrs");

    static final String PARAMETERS = "postgresql.parameters.";

    String name() {
        return spec.name();
    }

    Identity identity() {
        return Identity.of(wanted);
    }

    /** Whether its host has this node already. Otherwise it must join the cluster. */
    boolean stays() {
        return identity().equals(host.identity());
    }

    boolean canLead() {
        return mayLead(wanted);
    }

    static boolean mayLead(ConfigFile config) {
        return !Identity.of(config).isWitness() && !Words.on(config.get("tags.nofailover"));
    }

    boolean runs() {
        return host.has(Fact.RUNNING);
    }

    /** Whether an unfinished takeover has made the daemon responsible for this host's server. */
    boolean hasTakenOver() {
        return host.has(Fact.TAKEOVER) && host.has(Fact.ENABLED);
    }

    /** The parameters that it sets as the first primary, by their names in any case. */
    Map<String, String> firstParameters() {
        return ClusterCheck.firstParameters(
                files.cluster(), wanted, Integer.parseInt(host.get(Fact.DATA_VERSION)));
    }

    /** The paths of the changed settings, without the address lists. */
    List<String> changes() {
        return host.config().changesTo(wanted).stream()
                .filter(path -> !ADDRESS_LISTS.contains(path))
                .toList();
    }

    boolean hasOtherSettings() {
        return !host.config().settings().equals(wanted.settings());
    }

    boolean isEdited() {
        return host.config().isEdited(wanted)
                || host.has(Fact.MODIFIED) && !host.config().hasChecksum();
    }

    List<String> certificates(String file) {
        return HostFacts.certificates(files.of(spec, file));
    }

    /** The names of the TLS files that differ. */
    List<String> tlsChanges() {
        return Stream.of(
                        Map.entry(ClusterConfigs.CA_CERTIFICATE, Fact.CA),
                        Map.entry(ClusterConfigs.MEMBER_PEM, Fact.CERTIFICATE))
                .filter(
                        it ->
                                !certificates(it.getKey())
                                        .equals(HostFacts.certificates(host.get(it.getValue()))))
                .map(Map.Entry::getKey)
                .toList();
    }

    boolean needsInstall() {
        return hasOtherSettings() || needsMoreThanAddressLists();
    }

    boolean needsMoreThanAddressLists() {
        return !changes().isEmpty()
                || !tlsChanges().isEmpty()
                || isEdited()
                || host.has(Fact.RELOAD_DUE)
                || !host.has(Fact.ENABLED);
    }

    MemberRequest.Install installation() {
        return new MemberRequest.Install(
                files.of(spec),
                host.has(Fact.MODIFIED),
                needsMoreThanAddressLists(),
                changesNeedDaemonRestart(),
                restartParameters().toList());
    }

    boolean changesPassword() {
        return changes().stream()
                .anyMatch(
                        path -> path.matches("postgresql.authentication.*\\.(password|username)"));
    }

    boolean changesDcs() {
        return changes().stream().anyMatch(path -> path.startsWith(files.cluster().dcs() + "."));
    }

    /** A witness cannot reload. The DCS section of a plug-in is not among the declarations. */
    boolean changesNeedDaemonRestart() {
        return spec.witness()
                ? !changes().isEmpty()
                : changesDcs() || changes().stream().anyMatch(Declarations::needsDaemonRestart);
    }

    /** The parameters of PostgreSQL that change with the settings, and may need a restart. */
    Stream<String> restartParameters() {
        return changes().stream()
                .filter(path -> !DynamicSettings.isDynamicOnly(path))
                .flatMap(path -> Declarations.parameter(path).stream())
                .filter(host::mayNeedRestartFor);
    }
}
