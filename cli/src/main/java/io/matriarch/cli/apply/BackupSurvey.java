package io.matriarch.cli.apply;

import io.matriarch.cli.client.AtOnce;
import io.matriarch.cli.generate.BackupSection;
import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.Repository;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.engine.host.BackupRequest;
import io.matriarch.engine.host.Fact;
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
                        .filter(host -> !host.has(Fact.UNREACHABLE))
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
        int cpus = Integer.parseInt(values.getOrDefault(Fact.CPUS.key(), "1"));
        boolean ipv6 = !Fact.IPV6.in(values).isEmpty();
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
        Optional<BackupRequest.Wanted> wanted =
                host(address, Map.of()).wanted().map(it -> request(it, address));
        try {
            return host(address, ssh.call(address, new BackupRequest.InspectBackups(wanted)));
        } catch (StepFailure e) {
            return host(address, Map.of(Fact.UNREACHABLE.key(), e.getMessage()));
        }
    }

    private BackupRequest.Wanted request(BackupFiles wanted, String address) {
        Repository repository = wanted.section().repository();
        Optional<Node> member = member(address);
        return new BackupRequest.Wanted(
                repository.host().map(any -> Integer.toString(repository.port())).orElse(""),
                wanted.config(),
                repository.directory().filter(any -> wanted.accessesStorage()).orElse(""),
                member.map(node -> node.wanted().get("postgresql.bin_dir")).orElse(""),
                member.map(node -> node.wanted().get("postgresql.data_dir")).orElse(""),
                member.map(node -> node.wanted().get("postgresql.config_dir")).orElse(""));
    }
}
