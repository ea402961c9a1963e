package io.matriarch.lab;

import io.matriarch.conformance.proxy.FaultProxy;
import io.matriarch.conformance.server.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Two clusters, each with a store of its own, of which one follows the other. What passes between
 * them goes a long way.
 */
public final class TwoSites implements AutoCloseable {
    /** A copy of the whole cluster over the long way, on a busy machine. */
    static final Duration PATIENCE = Duration.ofMinutes(3);

    private final Lab first;
    private final Lab second;
    private final Duration delay;
    private final List<FaultProxy> toFirst = new ArrayList<>();
    private final List<FaultProxy> toSecond = new ArrayList<>();
    private List<Integer> portsOfFirst = List.of();
    private List<Integer> portsOfSecond = List.of();

    private TwoSites(LabPlan plan, Path home, Duration delay) throws LabException {
        this.delay = delay;
        this.first = Lab.prepare(plan, home);
        try {
            this.second =
                    Lab.prepare(
                            plan.customized(
                                    (name, yaml) -> following(plan.customize().apply(name, yaml))),
                            home);
        } catch (LabException | RuntimeException e) {
            abandon(e);
            throw e;
        }
    }

    private void abandon(Exception why) {
        try {
            first.close();
        } catch (IOException e) {
            why.addSuppressed(e);
        }
    }

    /**
     * Prepares everything and starts nothing yet.
     *
     * @param plan of each site
     * @param home the distribution
     * @param delay from one site to the other, each way
     */
    public static TwoSites prepare(LabPlan plan, Path home, Duration delay) throws LabException {
        return new TwoSites(plan, home, delay);
    }

    /** A physical copy has the accounts of its source. */
    private String following(String yaml) {
        return yaml.replaceAll("password: \\w+", "password: " + first.password())
                .replace(
                        "  dcs:\n",
                        "  dcs:\n    standby_cluster: {host: '%s', port: '%s'}\n"
                                .formatted(hosts(portsOfFirst), text(portsOfFirst)));
    }

    private static String hosts(List<Integer> ports) {
        return ports.stream().map(port -> "127.0.0.1").collect(Collectors.joining(","));
    }

    private static String text(List<Integer> ports) {
        return ports.stream().map(port -> Integer.toString(port)).collect(Collectors.joining(","));
    }

    /** The first site, which takes writes, then the other one as its copy. */
    public void start() throws LabException, InterruptedException {
        first.start();
        first.awaitWhole(PATIENCE);
        portsOfFirst = lay(toFirst, first);
        second.start();
        portsOfSecond = lay(toSecond, second);
        awaitFollowing(second);
    }

    /** Ports at which the other site reaches these members. */
    private List<Integer> lay(List<FaultProxy> ways, Lab to) throws LabException {
        try {
            List<Integer> ports = LoopbackPorts.free(to.members().size());
            for (int i = 0; i < ports.size(); i++) {
                int target = to.members().get(i).publicPostgresPort();
                ways.add(LabMember.proxy(ports.get(i), target, delay.multipliedBy(2)));
            }
            return ports;
        } catch (IOException e) {
            throw new LabException("could not connect the two clusters: " + e.getMessage(), e);
        }
    }

    public Lab first() {
        return first;
    }

    public Lab second() {
        return second;
    }

    /** All members of both sites, each under a name that no other one has. */
    public List<LabMember> members() {
        return Stream.concat(
                        first.members().stream()
                                .map(member -> member.named("first " + member.name())),
                        second.members().stream()
                                .map(member -> member.named("second " + member.name())))
                .toList();
    }

    /** That of all members. */
    public String password() {
        return first.password();
    }

    /**
     * Lets the other site take the writes, as an operator does, and waits until both sites are
     * whole again.
     */
    public void move(Lab from, Lab to) throws LabException, InterruptedException {
        List<Integer> ports = to.equals(first) ? portsOfFirst : portsOfSecond;
        order(
                from,
                "demote",
                MemberFile.SCOPE,
                "--force",
                "--host",
                hosts(ports),
                "--port",
                text(ports));
        order(to, "promote", MemberFile.SCOPE, "--force");
        to.awaitWhole(PATIENCE);
        awaitFollowing(from);
    }

    private void order(Lab site, String verb, String... words)
            throws LabException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(verb + "-cluster"));
        command.addAll(List.of(words));
        ToolRun run = site.tool("", command.toArray(String[]::new));
        if (run.code() != 0 || !run.output().contains("cluster is successfully " + verb + "d")) {
            throw new LabException(
                    "matriarchctl %s exited with code %d:%n%s%s"
                            .formatted(
                                    String.join(" ", command), run.code(), run.output(), logs()));
        }
    }

    private String logs() {
        return "\n=== first\n" + first.logs() + "\n=== second\n" + second.logs();
    }

    /** Waits until the site has a standby leader that streams, and the others stream from it. */
    public void awaitFollowing(Lab site) throws LabException, InterruptedException {
        site.await(
                "waiting for a streaming standby leader and its replicas",
                PATIENCE,
                picture -> picture.followsWhole(site.members().size()));
    }

    @Override
    public void close() throws IOException {
        for (FaultProxy way : Stream.concat(toFirst.stream(), toSecond.stream()).toList()) {
            way.close();
        }
        try {
            second.close();
        } finally {
            first.close();
        }
    }
}
