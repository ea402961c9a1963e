package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ClusterFiles;
import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ConfigFile;
import io.matriarch.cli.generate.DynamicSettings;
import io.matriarch.cli.generate.Revision;
import io.matriarch.cli.generate.StrictMode;
import io.matriarch.cli.generate.Takeover;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.rest.ClusterSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All that a plan is made from.
 *
 * @param nodes those of {@code cluster.yml}, without the skipped ones
 * @param formerHosts those that the cluster still knows, and that are not in {@code cluster.yml}
 * @param staleRoles the roles whose password differs from {@code cluster.yml}; empty if unknown
 * @param overwriteDynamic whether {@code cluster.yml} wins over {@code edit-config}
 * @param errors why the new settings or a new host cannot be used
 */
record Facts(
        ClusterFiles files,
        List<Node> nodes,
        List<HostFacts> formerHosts,
        ClusterFacts cluster,
        DynamicHistory history,
        boolean overwriteDynamic,
        Optional<List<String>> staleRoles,
        List<String> errors,
        List<SectionPlanner> sections) {
    Facts with(List<SectionPlanner> planners) {
        return new Facts(
                files,
                nodes,
                formerHosts,
                cluster,
                history,
                overwriteDynamic,
                staleRoles,
                errors,
                planners);
    }

    Facts with(Optional<List<String>> stale, List<String> found) {
        return new Facts(
                files,
                nodes,
                formerHosts,
                cluster,
                history,
                overwriteDynamic,
                stale,
                found,
                sections);
    }

    /** Empty unless the DCS has the cluster and its configuration. */
    Optional<DynamicMerge> merge() {
        return cluster.view().flatMap(this::mergeWith);
    }

    Optional<DynamicMerge> mergeWith(ClusterView view) {
        return view.systemId()
                .flatMap(any -> view.config())
                .map(DynamicValues::new)
                .map(this::mergeWith);
    }

    DynamicMerge mergeWith(DynamicValues live) {
        return new DynamicMerge(
                history.base(),
                new DynamicValues(DynamicSettings.of(files.cluster())),
                live,
                overwriteDynamic);
    }

    /** The dynamic configuration after this run. A new cluster gets that of {@code cluster.yml}. */
    Map<String, Object> dynamic() {
        return merge().map(it -> it.result().document())
                .orElseGet(() -> DynamicSettings.of(files.cluster()));
    }

    /** Whether commits need a standby after the change of the dynamic configuration. */
    boolean isStrict() {
        return StrictMode.isOn(dynamic());
    }

    /** Whether a member's file gets new pg_hba or pg_ident rules. */
    boolean changesLocalAccessRules() {
        return nodes.stream()
                .filter(Node::stays)
                .flatMap(
                        node ->
                                node.changes().stream()
                                        .filter(node.wanted().settings()::containsKey))
                .anyMatch(path -> path.matches("postgresql.pg_(hba|ident).*"));
    }

    boolean changesAccessRules() {
        return changesLocalAccessRules()
                || merge().stream()
                        .flatMap(it -> it.writes().stream())
                        .anyMatch(SettingPath::isAccessRules);
    }

    /** The standby that gets new access rules first. It is the same in a repeated run. */
    Optional<Node> trialStandby() {
        return nodes.stream()
                .filter(node -> node.stays() && node.runs() && node.canLead())
                .filter(node -> cluster.view().filter(view -> view.isLeader(node.name())).isEmpty())
                .findFirst();
    }

    ConfigFile wanted(ClusterNode node) {
        return ConfigFile.of(files.of(node, ClusterDirectory.MEMBER_CONFIG));
    }

    /** The nodes of {@code cluster.yml} that this run leaves as they are. */
    List<ClusterNode> skipped() {
        return files.cluster().nodes().stream()
                .filter(spec -> nodes.stream().noneMatch(node -> node.spec().equals(spec)))
                .toList();
    }

    boolean isStandbyCluster() {
        return cluster.view()
                .filter(view -> view.config().isPresent())
                .map(view -> ClusterSettings.of(view).otherSite().isPresent())
                .orElseGet(
                        () ->
                                nodes.stream()
                                        .flatMap(node -> node.wanted().settings().keySet().stream())
                                        .anyMatch(
                                                path ->
                                                        path.startsWith(
                                                                "bootstrap.dcs.standby_cluster.")));
    }

    /** Of the directories that have last changed the hosts. */
    Stream<Revision> revisions() {
        return hosts().filter(host -> host.belongsTo(files))
                .flatMap(host -> Revision.parse(host.get(Fact.REVISION)).stream());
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

    /** The nodes that stay, join, leave or are skipped. */
    List<Identity> known() {
        return Stream.of(
                        nodes.stream().map(Node::identity),
                        leaving().stream().map(HostFacts::identity),
                        skipped().stream().map(this::wanted).map(Identity::of))
                .flatMap(it -> it)
                .toList();
    }

    /** The node whose existing server this run takes over, or an earlier run has begun to. */
    Optional<Node> takeover() {
        Optional<String> named =
                files.cluster()
                        .section(Takeover.class)
                        .map(Takeover::member)
                        .filter(_ -> ownSystemId().isEmpty());
        return nodes.stream()
                .filter(node -> node.host().has(Fact.SYSTEM_ID))
                .filter(node -> !node.host().has(Fact.CONFIG) || node.host().belongsTo(files))
                .filter(
                        node ->
                                node.host().has(Fact.TAKEOVER)
                                        || named.equals(Optional.of(node.name())))
                .findFirst();
    }

    /** Of the cluster's database, or of the one that it takes over. */
    Optional<String> systemId() {
        return ownSystemId().or(() -> takeover().map(node -> node.host().get(Fact.SYSTEM_ID)));
    }

    private Optional<String> ownSystemId() {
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
