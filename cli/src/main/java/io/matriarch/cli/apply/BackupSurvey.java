package io.matriarch.cli.apply;

import io.matriarch.cli.client.AtOnce;
import io.matriarch.cli.generate.BackupSection;
import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.Repository;
import io.matriarch.cli.maintenance.StepFailure;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Collects the facts for {@link BackupPlanner}, also from the repository. Changes nothing. */
record BackupSurvey(Ssh ssh, Facts facts) {
    static SectionPlanner take(Ssh ssh, Facts facts) {
        BackupSurvey survey = new BackupSurvey(ssh, facts);
        Stream<String> nodes =
                facts.nodes().stream()
                        .map(Node::host)
                        .filter(host -> !host.has(HostFacts.Fact.UNREACHABLE))
                        .map(HostFacts::address);
        List<String> addresses =
                Stream.concat(survey.repositoryHost().stream(), nodes).distinct().toList();
        List<BackupHost> hosts = new ArrayList<>(AtOnce.ask(addresses, survey::inspect));
        List<String> formerRepositories =
                hosts.stream()
                        .map(host -> host.installedOption("repo1-host"))
                        .filter(address -> !address.isEmpty() && !addresses.contains(address))
                        .distinct()
                        .map(ClusterNode::checkedHost)
                        .toList();
        hosts.addAll(AtOnce.ask(formerRepositories, survey::inspect));
        return new BackupPlanner(new BackupSetup(facts, hosts, Instant.now()));
    }

    private Optional<String> repositoryHost() {
        return facts.files()
                .cluster()
                .section(BackupSection.class)
                .flatMap(section -> section.repository().host());
    }

    /** The host with the files that it should have. */
    BackupHost host(String address, Map<String, String> values) {
        Optional<ClusterNode> member = member(address).map(Node::spec);
        int cpus = Integer.parseInt(values.getOrDefault("cpus", "1"));
        boolean ipv6 = !values.getOrDefault("ipv6", "").isEmpty();
        return new BackupHost(
                member.map(ClusterNode::name).orElse(address),
                address,
                facts.files()
                        .cluster()
                        .section(BackupSection.class)
                        .filter(
                                any ->
                                        member.isPresent()
                                                || repositoryHost().equals(Optional.of(address)))
                        .map(
                                section ->
                                        new BackupFiles(
                                                facts.files(), section, member, cpus, ipv6)),
                values);
    }

    private Optional<Node> member(String address) {
        return facts.nodes().stream()
                .filter(node -> !node.spec().witness() && node.spec().host().equals(address))
                .findFirst();
    }

    private BackupHost inspect(String address) {
        ClusterSpec cluster = facts.files().cluster();
        String[] arguments =
                host(address, Map.of())
                        .wanted()
                        .map(it -> arguments(it, address))
                        .orElse(new String[0]);
        try {
            return host(address, BackupHost.call(ssh, cluster, address, "facts", arguments));
        } catch (StepFailure e) {
            return host(address, Map.of("unreachable", e.getMessage()));
        }
    }

    private String[] arguments(BackupFiles wanted, String address) {
        Repository repository = wanted.section().repository();
        Optional<Node> member = member(address);
        return new String[] {
            repository.host().map(any -> Integer.toString(repository.port())).orElse(""),
            wanted.config(),
            repository.directory().filter(any -> wanted.accessesStorage()).orElse(""),
            member.map(node -> node.wanted().get("postgresql.bin_dir")).orElse(""),
            member.map(node -> node.wanted().get("postgresql.data_dir")).orElse(""),
            member.map(node -> node.wanted().get("postgresql.config_dir")).orElse("")
        };
    }
}
