package io.matriarch.cli.apply;

import io.matriarch.cli.client.AtOnce;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.generate.ClusterConfigs;
import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ClusterFiles;
import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ConfigFile;
import io.matriarch.cli.generate.DynamicSettings;
import io.matriarch.cli.maintenance.Poller;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.cli.terminal.YamlText;
import io.matriarch.engine.config.dynamic.ConfigText;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.config.value.Words;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.MemberRequest;
import io.matriarch.spi.DcsException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Collects the facts for a plan, from all hosts at the same time. Changes nothing. */
record Survey(
        Surroundings surroundings,
        Ssh ssh,
        ClusterDirectory directory,
        ClusterFiles files,
        Apply.Options options) {
    /** For an election or a bootstrap that is in progress. */
    private static final Duration SETTLING = Duration.ofSeconds(30);

    private static final String DATA_DIR = "postgresql.data_dir";

    /** The survey of each section, in the order of their steps. */
    private static final List<BiFunction<Ssh, Facts, SectionPlanner>> SECTIONS =
            List.of(
                    AllowlistCheck::survey,
                    TakeoverChecks::survey,
                    VirtualIpSurvey::take,
                    DatabasePlanner::survey,
                    BackupSurvey::take);

    Facts take() throws InterruptedException {
        List<Node> nodes =
                AtOnce.ask(
                        files.cluster().nodes().stream()
                                .filter(node -> !options.skipped().contains(node.name()))
                                .toList(),
                        this::inspect);
        ClusterFacts cluster = cluster(nodes);
        List<HostFacts> former =
                AtOnce.ask(formerHosts(nodes, cluster), host -> inspect(host, Optional.empty()));
        DynamicHistory history = DynamicHistory.read(directory, files.cluster(), nodes);
        Facts facts =
                new Facts(
                        files,
                        nodes,
                        former,
                        cluster,
                        history,
                        options.overwriteDynamic(),
                        Optional.empty(),
                        List.of(),
                        List.of());
        List<String> errors = new ArrayList<>();
        Optional<List<String>> stale = Optional.empty();
        try {
            stale =
                    LeaderSql.of(ssh, facts, cluster.view())
                            .filter(_ -> facts.takeover().isEmpty())
                            .map(RolePasswords::new)
                            .map(RolePasswords::stale);
        } catch (StepFailure e) {
            surroundings
                    .console()
                    .errorLine("Warning: could not check the passwords: " + e.getMessage());
        }
        try {
            errors.addAll(new LocaleCheck(ssh, facts).errors());
        } catch (StepFailure e) {
            surroundings
                    .console()
                    .errorLine("Warning: could not check the locales: " + e.getMessage());
        }
        if (facts.systemId().isPresent()
                && !files.cluster().usesRaft()
                && nodes.stream().anyMatch(node -> node.stays() && node.changesDcs())) {
            dcsError(facts.systemId()).ifPresent(errors::add);
        }
        errors.addAll(dynamicErrors(facts));
        Facts ofMembers = facts.with(stale, errors);
        return ofMembers.with(AtOnce.ask(SECTIONS, survey -> survey.apply(ssh, ofMembers)));
    }

    private List<String> dynamicErrors(Facts facts) {
        Optional<DynamicMerge> merge = facts.merge().filter(it -> !it.writes().isEmpty());
        if (merge.isEmpty() || facts.cluster().outage().isPresent()) {
            return List.of();
        }
        // The members still have the credentials of the last run.
        Map<String, Object> login =
                facts.nodes().stream()
                        .filter(node -> node.stays() && !node.spec().witness())
                        .map(
                                node ->
                                        DynamicSettings.section(
                                                node.host().config().document(),
                                                "restapi.authentication"))
                        .findFirst()
                        .orElse(Map.of());
        try (ClusterClient client =
                client(ctlConfig(Map.of("ctl", Map.of("authentication", login))))) {
            return new DynamicPreflight(ssh, facts, merge.get()).errors(client);
        }
    }

    /** The parameters in the format of {@code postgresql.conf}. */
    static String parameterFile(Map<String, Object> parameters) {
        StringBuilder file = new StringBuilder();
        ConfigText.flat(parameters)
                .forEach(
                        (name, value) -> {
                            String text =
                                    Words.guc(value)
                                            .replace("\\", "\\\\")
                                            .replace("'", "''")
                                            .replace("\n", "\\n");
                            file.append("%s = '%s'\n".formatted(name, text));
                        });
        return file.toString();
    }

    private Node inspect(ClusterNode spec) {
        ConfigFile wanted = ConfigFile.of(files.of(spec, ClusterDirectory.MEMBER_CONFIG));
        Function<String, HostFacts> withDataIn =
                directory ->
                        inspect(
                                spec.host(),
                                Optional.of(postgres(spec, wanted, directory))
                                        .filter(_ -> !spec.witness()));
        HostFacts host = withDataIn.apply(wanted.get(DATA_DIR));
        String installed = host.config().get(DATA_DIR);
        // A changed path must not hide the data.
        boolean moved =
                !spec.witness() && !installed.isEmpty() && !installed.equals(wanted.get(DATA_DIR));
        return new Node(spec, files, wanted, moved ? withDataIn.apply(installed) : host);
    }

    static MemberRequest.Postgres postgres(ClusterNode spec, ConfigFile wanted, String dataDir) {
        return new MemberRequest.Postgres(
                wanted.get("postgresql.bin_dir"),
                dataDir,
                spec.ports().postgres(),
                parameterFile(DynamicSettings.section(wanted.document(), "postgresql.parameters")),
                wanted.get("postgresql.pgpass"));
    }

    private HostFacts inspect(String host, Optional<MemberRequest.Postgres> postgres) {
        try {
            return new HostFacts(host, ssh.call(host, new MemberRequest.Inspect(postgres)));
        } catch (StepFailure e) {
            return new HostFacts(host, Map.of(Fact.UNREACHABLE.key(), e.getMessage()));
        }
    }

    private ClusterFacts cluster(List<Node> nodes) throws InterruptedException {
        List<Identity> running =
                nodes.stream()
                        .filter(node -> node.runs() && node.stays())
                        .map(Node::identity)
                        .toList();
        String previous = files.current().getOrDefault(ClusterDirectory.CTL_CONFIG, ctlConfig());
        if (nodes.stream()
                .anyMatch(
                        node -> node.host().has(Fact.UNREACHABLE) || node.host().has(Fact.ERROR))) {
            return ClusterFacts.unavailable("a host is not ready");
        }
        boolean sameHosts =
                Collections.disjoint(
                        ConfigFile.of(previous).changesTo(ConfigFile.of(ctlConfig())),
                        Node.ADDRESS_LISTS);
        if (running.isEmpty() && files.cluster().usesRaft() && sameHosts) {
            return ClusterFacts.unavailable("no daemon is running");
        }
        // If cluster.yml has only new hosts, the cluster can still run on the previous ones.
        try (ClusterClient client = client(running.isEmpty() ? previous : ctlConfig(running))) {
            Poller poller = new Poller(surroundings.nap(), SETTLING);
            ClusterFacts facts = client.facts();
            while (facts.outage().isPresent() && !running.isEmpty() && poller.next()) {
                facts = client.facts();
            }
            return facts;
        }
    }

    private String ctlConfig() {
        return directory.ctlConfig(files.cluster());
    }

    /** With only these addresses, so that no request waits for a node that has yet to join. */
    private String ctlConfig(List<Identity> nodes) {
        Map<String, Object> addresses = new HashMap<>();
        addresses.put(
                "ctl",
                Map.of(
                        "members",
                        nodes.stream()
                                .filter(it -> !it.isWitness())
                                .map(it -> "https://" + it.rest())
                                .toList()));
        if (files.cluster().usesRaft()) {
            addresses.put(
                    "raft", Map.of("partner_addrs", nodes.stream().map(Identity::raft).toList()));
        }
        return ctlConfig(addresses);
    }

    private String ctlConfig(Map<String, Object> changes) {
        return ClusterConfigs.text(
                DynamicConfig.patch(
                        YamlText.parseMapping(ctlConfig(), ClusterDirectory.CTL_CONFIG), changes));
    }

    private ClusterClient client(String config) {
        return new ClusterClient(config, files.cluster().usesRaft(), surroundings.console());
    }

    static List<String> formerHosts(List<Node> nodes, ClusterFacts cluster) {
        List<String> addresses = new ArrayList<>(cluster.voters().keySet());
        cluster.members().forEach(member -> member.apiUrl().ifPresent(addresses::add));
        nodes.stream()
                .filter(node -> node.host().belongsTo(node.files()))
                .map(Node::host)
                .forEach(
                        host ->
                                Node.ADDRESS_LISTS.forEach(
                                        list -> addresses.addAll(host.config().list(list))));
        Set<String> hosts =
                addresses.stream()
                        .map(Identity::host)
                        .collect(Collectors.toCollection(TreeSet::new));
        nodes.get(0).files().cluster().nodes().forEach(node -> hosts.remove(node.host()));
        return hosts.stream().map(ClusterNode::checkedHost).toList();
    }

    private Optional<String> dcsError(Optional<String> systemId) {
        try (ClusterClient client = client(ctlConfig())) {
            return client.session.picture().view().systemId().equals(systemId)
                    ? Optional.empty()
                    : Optional.of("the DCS in cluster.yml does not have this cluster's keys");
        } catch (DcsException e) {
            return Optional.of("could not use the DCS settings in cluster.yml: " + e.getMessage());
        }
    }
}
