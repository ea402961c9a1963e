package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.ConfigFile;
import io.matriarch.cli.generate.StrictMode;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.model.ClusterView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Which losses a set of nodes survives with a primary that accepts writes. Pure.
 *
 * @param voters how many embedded Raft has, also lost ones; 0 with another DCS
 * @param strict whether a commit needs a standby
 */
record Resilience(List<ConfigFile> nodes, int voters, boolean strict) {
    /** One warning for each loss that the cluster survives now, and would not after the run. */
    static List<String> warnings(Facts facts) {
        ClusterSpec cluster = facts.files().cluster();
        boolean strict = facts.isStrict();
        List<ConfigFile> wanted = cluster.nodes().stream().map(facts::wanted).toList();
        List<ConfigFile> installed =
                Stream.concat(
                                facts.hosts()
                                        .filter(host -> host.belongsTo(facts.files()))
                                        .map(HostFacts::config),
                                facts.skipped().stream().map(facts::wanted))
                        .distinct()
                        .toList();
        Resilience after = new Resilience(wanted, cluster.usesRaft() ? wanted.size() : 0, strict);
        Resilience before =
                new Resilience(
                        installed,
                        cluster.usesRaft()
                                ? Math.max(installed.size(), facts.cluster().voters().size())
                                : 0,
                        strict);

        List<String> warnings = new ArrayList<>();
        if (cluster.members().size() == 1) {
            warnings.add(
                    "with one member, there is no failover; add a second one"
                            + (after.voters == 1 ? ", and a witness" : ""));
        }
        if (after.voters == 2) {
            warnings.add(
                    "with two Raft voters, there is no failover, and the loss of either one stops all writes; add a witness");
        }
        if (cluster.members().size() > 1 && !lacksStandby(facts)) {
            // A lost host has no file that would tell what the mode has suited so far.
            boolean lost =
                    facts.formerHosts().stream().anyMatch(host -> host.has(Fact.UNREACHABLE));
            StrictMode.advice(lost ? List.of() : installed, wanted, facts.dynamic())
                    .ifPresent(warnings::add);
        }
        if (warnings.isEmpty() && after.toleratedHosts() < before.toleratedHosts()) {
            warnings.add(
                    "the number of hosts that can be lost without stopping all writes falls from %d to %d"
                            .formatted(before.toleratedHosts(), after.toleratedHosts()));
        }
        for (String site : after.sites()) {
            boolean isNew = !before.sites().contains(site);
            if (isNew ? after.sites().size() > 1 : before.outageWithout(site).isEmpty()) {
                after.outageWithout(site)
                        .ifPresent(
                                reason ->
                                        warnings.add(
                                                "after this run, the loss of site %s stops all writes: %s"
                                                        .formatted(site, reason)));
            }
        }
        return warnings;
    }

    /**
     * Whether strict mode would block all commits for good: with the present leader if it stays,
     * and otherwise with any member that can become the leader.
     */
    static boolean lacksStandby(Facts facts) {
        List<ConfigFile> members =
                facts.files().cluster().members().stream().map(facts::wanted).toList();
        Optional<String> leader = facts.cluster().view().flatMap(ClusterView::leader);
        List<ConfigFile> primaries =
                members.stream()
                        .filter(node -> leader.equals(Optional.of(node.get("name"))))
                        .findFirst()
                        .map(List::of)
                        .orElseGet(() -> members.stream().filter(Node::mayLead).toList());
        List<ConfigFile> standbys = members.stream().filter(StrictMode::canConfirmCommits).toList();
        return facts.isStrict()
                && !facts.isStandbyCluster()
                && primaries.stream().anyMatch(node -> standbys.stream().allMatch(node::equals));
    }

    private List<String> sites() {
        return nodes.stream()
                .map(node -> node.get("site"))
                .filter(site -> !site.isEmpty())
                .distinct()
                .sorted()
                .toList();
    }

    /** How many hosts can be lost, whichever they are. */
    private long toleratedHosts() {
        return Math.max(
                0,
                Math.min(
                        nodes.size() - majority(),
                        Math.min(count(Node::mayLead) - 1, members() - (strict ? 2 : 1))));
    }

    private Optional<String> outageWithout(String site) {
        Resilience rest =
                new Resilience(
                        nodes.stream().filter(node -> !node.get("site").equals(site)).toList(),
                        voters,
                        strict);
        if (rest.nodes.size() < majority()) {
            return Optional.of(
                    "only %d of %d Raft voters would remain".formatted(rest.nodes.size(), voters));
        }
        if (rest.count(Node::mayLead) == 0) {
            return Optional.of("no member elsewhere can take over");
        }
        return Optional.of("no standby would remain, and synchronous_mode_strict is on")
                .filter(any -> strict && rest.members() < 2);
    }

    private int majority() {
        return voters / 2 + 1;
    }

    private long members() {
        return count(node -> !Identity.of(node).isWitness());
    }

    private long count(Predicate<ConfigFile> condition) {
        return nodes.stream().filter(condition).count();
    }
}
