package io.matriarch.cli.apply;

import io.matriarch.cli.apply.HostFacts.Fact;
import io.matriarch.cli.generate.ClusterFiles;
import io.matriarch.engine.model.ClusterView;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All that a plan is made from.
 *
 * @param formerHosts those that the cluster still knows, and that are not in {@code cluster.yml}
 * @param staleRoles the roles whose password differs from {@code cluster.yml}; empty if unknown
 * @param errors why the new DCS settings cannot be used
 */
record Facts(
        ClusterFiles files,
        List<Node> nodes,
        List<HostFacts> formerHosts,
        ClusterFacts cluster,
        Optional<List<String>> staleRoles,
        List<String> errors,
        List<SectionPlanner> sections) {
    Facts with(List<SectionPlanner> planners) {
        return new Facts(files, nodes, formerHosts, cluster, staleRoles, errors, planners);
    }

    /** Whether installing the files would give a daemon a password that its role may not have. */
    boolean needsNewPasswords() {
        return staleRoles
                .map(roles -> !roles.isEmpty())
                .orElseGet(
                        () ->
                                nodes.stream()
                                        .anyMatch(node -> node.stays() && node.changesPassword()));
    }

    Stream<HostFacts> hosts() {
        return Stream.concat(formerHosts.stream(), nodes.stream().map(Node::host));
    }

    /** The hosts with a node of this cluster that {@code cluster.yml} does not have. */
    List<HostFacts> leaving() {
        Set<Identity> wanted = nodes.stream().map(Node::identity).collect(Collectors.toSet());
        return hosts().filter(host -> host.belongsTo(files) && !wanted.contains(host.identity()))
                .toList();
    }

    /** The Raft voters that are not in {@code cluster.yml}, and that SSH has found on no host. */
    List<String> lostVoters() {
        Set<String> lost = new TreeSet<>(cluster.voters().keySet());
        known().forEach(node -> lost.remove(node.raft()));
        return List.copyOf(lost);
    }

    /** The nodes that stay, join or leave. */
    List<Identity> known() {
        return Stream.concat(
                        nodes.stream().map(Node::identity),
                        leaving().stream().map(HostFacts::identity))
                .toList();
    }

    Optional<String> systemId() {
        return cluster.view()
                .flatMap(ClusterView::systemId)
                .or(
                        () ->
                                hosts().filter(
                                                host ->
                                                        host.belongsTo(files)
                                                                && host.has(Fact.SYSTEM_ID))
                                        .map(host -> host.get(Fact.SYSTEM_ID))
                                        .findFirst());
    }

    /**
     * The leader keeps its lease after its host has got a new address, but no client reaches it.
     */
    boolean leaderHasLostItsAddress() {
        return nodes.stream()
                .filter(node -> !node.stays())
                .map(node -> node.host().identity())
                .filter(old -> cluster.view().filter(old::leads).isPresent() && !cluster.isUp(old))
                .anyMatch(
                        old ->
                                formerHosts.stream()
                                        .anyMatch(
                                                host ->
                                                        host.has(Fact.UNREACHABLE)
                                                                && host.address()
                                                                        .equals(
                                                                                Identity.host(
                                                                                        old
                                                                                                .rest()))));
    }
}
