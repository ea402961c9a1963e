package io.matriarch.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ClusterFiles;
import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.ConfigFile;
import io.matriarch.cli.generate.DynamicSettings;
import io.matriarch.cli.generate.Renewal;
import io.matriarch.cli.generate.Section;
import io.matriarch.engine.api.SnapshotDocument;
import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.HostProtocol;
import io.matriarch.engine.model.ClusterView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;

/**
 * Hosts and Raft voters in memory, on which the steps of a plan take effect. A node is written as
 * its name and the number of its host, such as {@code a1}, a witness as {@code a1w}, and a site as
 * {@code a1@east}.
 */
final class ModelCluster {
    static final int HOSTS = 6;

    private static final String SYSTEM_ID = "7711187191231420287";

    /** The facts of each reachable host. */
    final Map<String, Map<String, String>> hosts = new TreeMap<>();

    final Set<String> voters = new TreeSet<>();
    final Map<String, Object> dynamic = new HashMap<>();
    Map<String, Object> settings = Map.of();
    List<String> staleRoles = List.of();
    Set<String> skipped = Set.of();
    List<Section> sections = List.of();
    Renewal renewal = Renewal.NONE;
    boolean overwriteDynamic;

    final ClusterDirectory directory;
    private final Map<String, Object> defaults;
    private Optional<String> leader = Optional.empty();

    ModelCluster(Path path, String nodes) {
        IntStream.rangeClosed(1, HOSTS).forEach(host -> hosts.put("h" + host, new HashMap<>()));
        directory = new ClusterDirectory(path, Instant.now(), Duration.ofDays(100));
        ClusterSpec first =
                spec(nodes, Map.of("postgresql", Map.of("data_dir", "/data"))).withDefaults(true);
        defaults = first.settings();
        dynamic.putAll(DynamicSettings.of(first));
        directory.create(first);
        Facts facts = facts(nodes);
        Planner.plan(facts, false).steps.forEach(step -> run(step, facts));
        running().forEach(node -> voters.add(node.raft()));
        leader = Optional.of(running().get(0).name());
    }

    private static ClusterSpec spec(String nodes, Map<String, Object> settings) {
        List<ClusterNode> parsed =
                Stream.of(nodes.split(" "))
                        .map(
                                it ->
                                        ClusterNode.parse(
                                                it.replaceFirst("(.)(.)w?", "$1=h$2"),
                                                it.matches("..w.*"),
                                                ClusterNode.Ports.DEFAULT))
                        .toList();
        return new ClusterSpec(
                "demo", parsed, List.of(), Path.of("/etc/matriarch"), "raft", settings);
    }

    /** The sections as {@code apply} reads them from the directory, with this {@code backup}. */
    List<Section> readBackup(String section) throws IOException {
        Path file = directory.path().resolve("cluster.yml");
        String text = Files.readString(file).replaceFirst("(?m)^backup: .*\n", "");
        Files.writeString(file, text + "backup: " + section + "\n");
        return directory.read(true, Assertions::fail).sections();
    }

    AppliedSource applied(String nodes) {
        return new AppliedSource(facts(nodes), directory, AppliedSource.Source.of(directory));
    }

    Path file(String name) {
        return directory.path().resolve(name);
    }

    private HostFacts host(String address) {
        return new HostFacts(
                address,
                Map.copyOf(
                        hosts.getOrDefault(
                                address, Map.of("unreachable", address + ": timed out"))));
    }

    List<Identity> running() {
        return hosts.keySet().stream()
                .filter(it -> hosts.get(it).containsKey("running"))
                .map(it -> host(it).identity())
                .toList();
    }

    /** Whether the leader and a majority of the voters are running. */
    boolean isAvailable() {
        List<Identity> running = running();
        return running.stream().filter(it -> voters.contains(it.raft())).count() * 2 > voters.size()
                && running.stream()
                        .anyMatch(it -> !it.isWitness() && leader.equals(Optional.of(it.name())));
    }

    Facts facts(String nodes) {
        ClusterFiles files =
                directory.render(
                        spec(nodes, DynamicConfig.patch(defaults, settings)).with(sections),
                        renewal);
        List<Node> wanted =
                files.cluster().nodes().stream()
                        .filter(it -> !skipped.contains(it.name()))
                        .map(
                                it ->
                                        new Node(
                                                it,
                                                files,
                                                ConfigFile.of(files.of(it, "matriarch.yml")),
                                                host(it.host())))
                        .toList();
        ClusterFacts cluster = isAvailable() ? cluster() : ClusterFacts.unavailable("no quorum");
        List<HostFacts> former =
                Survey.formerHosts(wanted, cluster).stream().map(this::host).toList();
        return new Facts(
                files,
                wanted,
                former,
                cluster,
                DynamicHistory.read(directory, files.cluster(), wanted),
                overwriteDynamic,
                Optional.of(staleRoles),
                List.of(),
                List.of());
    }

    private ClusterFacts cluster() {
        List<Identity> running = running();
        Map<String, String> keys =
                new HashMap<>(
                        Map.of(
                                "initialize",
                                SYSTEM_ID,
                                "leader",
                                leader.orElseThrow(),
                                "config",
                                Json.compact(dynamic)));
        running.stream()
                .filter(it -> !it.isWitness())
                .forEach(
                        it ->
                                keys.put(
                                        "members/" + it.name(),
                                        Json.compact(
                                                Map.of(
                                                        "api_url",
                                                        "https://" + it.rest() + "/patroni"))));
        ClusterView view = ClusterCodec.view(SnapshotDocument.snapshot(keys));
        Map<String, Boolean> healthy =
                voters.stream()
                        .collect(
                                Collectors.toMap(
                                        it -> it,
                                        voter ->
                                                running.stream()
                                                        .anyMatch(it -> it.raft().equals(voter))));
        return new ClusterFacts(
                Optional.of(view), view.members().keySet(), healthy, List.of(), Optional.empty());
    }

    /** A whole run of {@code apply}, which must not be refused. */
    ApplyPlan apply(String nodes) {
        Facts facts = facts(nodes);
        ApplyPlan plan = Planner.plan(facts, false);
        assertThat(plan.obstacles).isEmpty();
        plan.steps.forEach(step -> run(step, facts));
        facts.history().write(directory, facts.mergeWith(new DynamicValues(dynamic)));
        return plan;
    }

    void run(Step step, Facts facts) {
        if (step instanceof Step.WriteFiles) {
            directory.update(facts.files());
        } else if (step instanceof Step.Install install) {
            install.nodes().forEach(this::install);
        } else if (step instanceof Step.Start start) {
            start.nodes().forEach(this::start);
        } else if (step instanceof MembershipSteps.AddVoter voter) {
            voters.add(voter.raftAddress());
        } else if (step instanceof MembershipSteps.RemoveVoter voter) {
            voters.remove(voter.raftAddress());
        } else if (step instanceof MembershipSteps.Retire retire) {
            hosts.get(retire.host().address()).keySet().retainAll(Set.of("system_id"));
        } else if (step instanceof MembershipSteps.SwitchOver from) {
            leader =
                    running().stream()
                            .filter(it -> !it.isWitness())
                            .map(Identity::name)
                            .filter(name -> !name.equals(from.leader().name()))
                            .findFirst();
        } else if (step instanceof DynamicSteps.Change change) {
            dynamic.clear();
            dynamic.putAll(change.merge().result().document());
            facts.history().write(directory, change.merge().with(change.merge().result()));
        } else if (step instanceof Step.Wait wait) {
            assertThat(running()).containsAll(wait.nodes().stream().map(Node::identity).toList());
        } else {
            assertThat(step)
                    .isInstanceOfAny(
                            Step.CheckLogins.class,
                            DynamicSteps.CheckLocalRules.class,
                            DynamicSteps.TryRules.class,
                            Step.RestartPostgres.class);
        }
    }

    private void install(Node node) {
        HostFacts host = host(node.spec().host());
        assertThat(!host.has(Fact.CONFIG) || host.identity().equals(node.identity()))
                .as("the host of %s is free", node.name())
                .isTrue();
        hosts.get(host.address())
                .putAll(
                        Map.of(
                                "config",
                                node.wanted().text(),
                                "ca",
                                node.files().of(node.spec(), "ca.crt"),
                                "certificate",
                                node.files().of(node.spec(), "member.pem"),
                                "reloadable",
                                "TimeZone\nwork_mem\n",
                                "enabled",
                                "yes"));
    }

    private void start(Node node) {
        assertThat(running()).extracting(Identity::name).doesNotContain(node.name());
        hosts.get(node.spec().host())
                .putAll(
                        Map.of(
                                "running",
                                "yes",
                                "system_id",
                                node.spec().witness() ? "" : SYSTEM_ID));
    }

    /** What the agent reports after these files were installed. */
    static Map<String, String> installed(Map<String, String> files) {
        String checksums =
                files.entrySet().stream()
                        .map(file -> HostProtocol.checksum(file.getValue()) + "  " + file.getKey())
                        .collect(Collectors.joining("\n"));
        return Map.of("checksums", checksums, "installed_checksums", checksums);
    }
}
