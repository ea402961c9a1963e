package io.matriarch.cli.apply;

import io.matriarch.cli.client.AtOnce;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.generate.ClusterConfigs;
import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.ConfigFile;
import io.matriarch.cli.maintenance.RollingPatch;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.cli.maintenance.StopCheck;
import io.matriarch.cli.terminal.YamlText;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.MemberRequest;
import io.matriarch.engine.plugin.RaftAdministration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * {@code matriarchctl patch}: runs the operator's command on the hosts of a generated cluster, and
 * restarts them in turn.
 */
public final class Patching implements RollingPatch.Hosts, AutoCloseable {
    private static final Duration COMMAND_TIMEOUT = Duration.ofHours(2);
    private static final Duration SHELL_TIMEOUT = Duration.ofSeconds(30);

    /** ufw blocks a client that connects six times in 30 s. */
    private static final Duration POLL = Duration.ofSeconds(7);

    private static final Pattern BOOT_ID = Pattern.compile("(?m)^boot ([-0-9a-f]{36})$");

    private final Surroundings surroundings;
    private final ClusterSpec cluster;
    private final Options options;
    private final Ssh ssh;
    private final ClusterClient client;

    /**
     * @param ssh each as {@code NAME=VALUE}
     * @param timeout for a host to come back
     */
    public record Options(
            Optional<String> command, boolean reboot, List<String> ssh, Duration timeout) {}

    public Patching(
            Surroundings surroundings,
            ClusterDirectory directory,
            ClusterSpec cluster,
            Options options) {
        this.surroundings = surroundings;
        this.cluster = cluster;
        this.options = options;
        this.ssh =
                new Ssh(
                        SshConnections.of(cluster, options.ssh(), surroundings.nap()),
                        cluster,
                        options.timeout());
        this.client =
                new ClusterClient(
                        directory.ctlConfig(cluster), cluster.usesRaft(), surroundings.console());
    }

    public CtlSession session() {
        return client.session;
    }

    @Override
    public List<String> members() {
        return cluster.members().stream().map(ClusterNode::name).toList();
    }

    @Override
    public Map<String, String> witnesses() {
        return new TreeMap<>(
                cluster.nodes().stream()
                        .filter(ClusterNode::witness)
                        .collect(Collectors.toMap(ClusterNode::name, ClusterNode::host)));
    }

    @Override
    public List<RaftAdministration.Member> voters() {
        return cluster.usesRaft() ? StopCheck.voters(client.raft()) : List.of();
    }

    @Override
    public List<String> obstacles() {
        return AtOnce.ask(cluster.nodes(), this::obstacles).stream().flatMap(List::stream).toList();
    }

    private List<String> obstacles(ClusterNode node) {
        ConfigFile wanted =
                ConfigFile.of(
                        ClusterConfigs.text(
                                new ClusterConfigs(cluster).ofNode(node, cluster.configDir())));
        Optional<MemberRequest.Postgres> postgres =
                Optional.of(Survey.postgres(node, wanted, wanted.get("postgresql.data_dir")))
                        .filter(_ -> !node.witness());
        HostFacts host;
        try {
            host =
                    new HostFacts(
                            node.host(),
                            ssh.call(node.host(), new MemberRequest.Inspect(postgres)));
        } catch (StepFailure e) {
            return List.of("could not inspect %s at %s".formatted(node.name(), e.getMessage()));
        }
        List<String> found = new ArrayList<>();
        if (!host.identity().equals(Identity.of(wanted))
                || !host.config().get("scope").equals(cluster.name())) {
            found.add("its host does not have this node's files; run apply first");
        } else if (options.reboot() && !host.has(Fact.ENABLED)) {
            found.add("the unit matriarch does not start at boot; run apply first");
        }
        if (options.reboot()) {
            host.bootConflicts().lines().forEach(found::add);
            host.get(Fact.PORT_CONFLICT).lines().forEach(found::add);
        }
        return found.stream().map(text -> node.name() + ": " + text).toList();
    }

    @Override
    public String title(String node) {
        String restart = options.reboot() ? "reboot " : "restart the services of ";
        return options.command().isPresent()
                ? "run the command on %1$s, and %2$s%1$s".formatted(node, restart)
                : restart + node;
    }

    private String host(String node) {
        return cluster.nodes().stream()
                .filter(it -> it.name().equals(node))
                .findFirst()
                .orElseThrow()
                .host();
    }

    @Override
    public void runCommand(String node, Consumer<String> report) {
        if (options.command().isEmpty()) {
            return;
        }
        Map<String, String> result =
                ssh.withTimeout(COMMAND_TIMEOUT)
                        .call(host(node), new MemberRequest.RunCommand(options.command().get()));
        Fact.OUTPUT.in(result).lines().forEach(report);
        if (!Fact.ERROR.in(result).isEmpty()) {
            throw new StepFailure(
                    "%s was not restarted, because %s".formatted(node, Fact.ERROR.in(result)));
        }
    }

    /** Not through the agent, because the command may have installed another release. */
    @Override
    public void restart(String node) throws InterruptedException {
        String host = host(node);
        if (!options.reboot()) {
            String output =
                    ssh.connections()
                            .run(
                                    host,
                                    "systemctl restart matriarch && echo restarted",
                                    options.timeout());
            if (output.lines().noneMatch("restarted"::equals)) {
                throw new StepFailure(
                        "could not restart the daemon of %s: %s"
                                .formatted(node, HostConnection.reason(output, host)));
            }
            return;
        }
        String output = askForBoot(host, "systemctl reboot");
        String before =
                bootId(output)
                        .orElseThrow(
                                () ->
                                        new StepFailure(
                                                "could not reboot %s: %s"
                                                        .formatted(
                                                                node,
                                                                HostConnection.reason(
                                                                        output, host))));
        long deadline = System.nanoTime() + options.timeout().toNanos();
        String last;
        do {
            surroundings.nap().take(POLL);
            last = askForBoot(host, "");
            if (bootId(last).filter(id -> !id.equals(before)).isPresent()) {
                return;
            }
        } while (System.nanoTime() - deadline < 0);
        throw new StepFailure(
                "%s has not come back within %d s: %s"
                        .formatted(
                                node,
                                options.timeout().toSeconds(),
                                bootId(last).isPresent()
                                        ? "it has not rebooted; " + YamlText.oneLine(output)
                                        : HostConnection.reason(last, host)));
    }

    private String askForBoot(String host, String command) throws InterruptedException {
        return ssh.connections()
                .run(
                        host,
                        "echo; echo boot $(cat /proc/sys/kernel/random/boot_id)\n" + command,
                        SHELL_TIMEOUT);
    }

    private static Optional<String> bootId(String output) {
        return BOOT_ID.matcher(output).results().map(it -> it.group(1)).findFirst();
    }

    @Override
    public void close() {
        client.close();
        ssh.connections().close();
    }
}
