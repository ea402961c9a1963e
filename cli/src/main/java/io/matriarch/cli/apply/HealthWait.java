package io.matriarch.cli.apply;

import io.matriarch.cli.apply.MemberErrors.Exits;
import io.matriarch.cli.apply.MemberErrors.MemberError;
import io.matriarch.cli.client.AtOnce;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.MemberRequest;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Problem;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Waits for healthy members. Shows their errors, and fails early if one keeps coming back. */
final class HealthWait {
    private static final Duration SSH_TIMEOUT = Duration.ofSeconds(10);

    private final StepRunner runner;
    private final List<Node> nodes;
    private final MemberErrors errors = new MemberErrors();
    private final Set<String> shown = new HashSet<>();
    private final Set<String> repaired = new HashSet<>();
    private final long start = System.nanoTime();

    HealthWait(StepRunner runner, List<Node> nodes) {
        this.runner = runner;
        this.nodes = nodes;
    }

    /** Shows the errors that the members have now only if they keep coming back. */
    HealthWait afterRepair() throws InterruptedException {
        runner.client().problems(runner.view()).stream()
                .map(Problem::evidence)
                .filter(it -> !it.isEmpty())
                .forEach(repaired::add);
        return this;
    }

    void run() throws InterruptedException {
        List<Identity> identities = nodes.stream().map(Node::identity).toList();
        boolean allVote = runner.facts().cluster().outage().isEmpty();
        runner.await(
                runner.ssh().timeout(),
                view -> runner.client().problem(view, identities, allVote),
                this::checkErrors);
    }

    /**
     * @param view empty if the DCS could not be read, as while the Raft voters restart
     */
    private void checkErrors(Optional<ClusterView> view) {
        List<Exits> exits =
                AtOnce.ask(nodes, this::exits).stream().flatMap(Optional::stream).toList();
        List<Problem> problems =
                view.map(runner.client()::problems).orElse(List.of()).stream()
                        .filter(it -> nodes.stream().map(Node::name).anyMatch(it::isAbout))
                        .toList();
        Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
        for (MemberError error : errors.update(elapsed, exits, problems, view)) {
            if (error.repeated()) {
                throw new StepFailure("this error keeps coming back: " + error.text());
            }
            if (repaired.stream().noneMatch(error.text()::contains)) {
                show(error.text());
            }
        }
    }

    private Optional<Exits> exits(Node node) {
        try {
            Map<String, String> facts =
                    runner.ssh()
                            .withTimeout(SSH_TIMEOUT)
                            .call(node.spec().host(), new MemberRequest.Exits());
            // An old systemd does not count them.
            return Optional.of(Fact.RESTARTS.in(facts))
                    .filter(count -> count.matches("\\d{1,9}"))
                    .map(
                            count ->
                                    new Exits(
                                            node.name(),
                                            Integer.parseInt(count),
                                            Fact.ERROR.in(facts)));
        } catch (StepFailure e) {
            show("could not check the daemon of %s: %s".formatted(node.name(), e.getMessage()));
            return Optional.empty();
        }
    }

    private synchronized void show(String text) {
        if (shown.add(text)) {
            runner.report(text);
        }
    }
}
