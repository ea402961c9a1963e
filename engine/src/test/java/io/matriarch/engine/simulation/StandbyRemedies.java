package io.matriarch.engine.simulation;

import io.matriarch.engine.port.DcsDiagnosis;
import io.matriarch.engine.port.DiagnosticsPort;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.ServerDiagnostics;
import io.matriarch.engine.port.ServerDiagnostics.ReplicationFailure;
import io.matriarch.engine.shell.HaMember;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * P13: after the faults, a standby is repaired as far as its settings allow. Otherwise it reports a
 * problem whose command makes it stream again.
 */
record StandbyRemedies(Cluster cluster) {
    private static final Duration DIAGNOSIS = Duration.ofSeconds(60);
    private static final Duration REINITIALIZATION = Duration.ofMinutes(5);

    /** For the leader to record the new standby, before the next check removes that leader. */
    private static final Duration STEADY = Duration.ofSeconds(60);

    void checkRepairs() {
        standbys().stream()
                .filter(node -> node.server().stalls().isRepairable())
                .forEach(node -> violated(node, "has not been repaired"));
    }

    void runRemedies() {
        for (Node node : standbys()) {
            if (!node.server().isStreaming()
                    && cluster.world().violation().isEmpty()
                    && !cluster.world().isSetBack()) {
                runRemedy(node);
            }
        }
    }

    private List<Node> standbys() {
        return cluster.nodes().stream()
                .filter(
                        node ->
                                node.isDaemonRunning()
                                        && !node.isPeer()
                                        && !cluster.isForeign(node)
                                        && !node.isServingPrimary())
                .toList();
    }

    private void runRemedy(Node node) {
        World world = cluster.world();
        HaMember member = (HaMember) node.control().orElseThrow();
        member.monitorProblems(new Diagnostics(cluster, node));
        Supplier<Optional<String>> reinit =
                () ->
                        member.problems().stream()
                                .flatMap(problem -> problem.command().stream())
                                .filter(
                                        command ->
                                                command.startsWith(
                                                        "matriarchctl reinit sim " + node.name()))
                                .findFirst();
        if (!world.runUntil(() -> reinit.get().isPresent(), DIAGNOSIS)
                && !hasIdenticalTimeline(node)) {
            violated(node, "has no remedy in " + member.problems());
            return;
        }
        String command = reinit.get().orElse("matriarchctl reinit --from-leader");
        world.trace("##", "the operator runs: " + command);
        Faults.reinitialize(node, command.endsWith("--from-leader"));
        if (!world.runUntil(node.server()::isStreaming, REINITIALIZATION)) {
            violated(node, "does not stream after its remedy");
        }
        // A member that was restored from an old backup streams long before it can take over.
        world.runUntil(() -> !node.server().isSetBack(), REINITIALIZATION);
        world.runFor(STEADY);
    }

    /** No member can detect this divergence, so the remedy comes from the manual. */
    private boolean hasIdenticalTimeline(Node node) {
        return cluster.servingPrimary()
                .filter(
                        primary ->
                                primary.server().timeline().isMistakenFor(node.server().timeline()))
                .isPresent();
    }

    private void violated(Node node, String what) {
        cluster.world().violated("P13", node.server().describe() + " " + what);
    }

    /** Models only the probe of the upstream. The problems are derived by the real code. */
    record Diagnostics(Cluster cluster, Node node) implements DiagnosticsPort {
        @Override
        public void diagnoseServer(Consumer<ServerDiagnostics> to) {
            to.accept(
                    new ServerDiagnostics(
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            cause().map(cause -> new ReplicationFailure(cause, cause.name())),
                            false,
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            List.of(),
                            List.of(),
                            List.of()));
        }

        private Optional<ReplicationFailure.Cause> cause() {
            Server own = node.server();
            if (own.phase() != Server.Phase.STANDBY || own.isStreaming()) {
                return Optional.empty();
            }
            if (own.stalls().lacksWal()) {
                return Optional.of(ReplicationFailure.Cause.WAL_REMOVED);
            }
            return cluster.servingPrimary()
                    .map(Node::server)
                    .filter(
                            primary ->
                                    !primary.timeline()
                                            .continues(
                                                    own.timeline(),
                                                    own.position(),
                                                    primary.position()))
                    .map(any -> ReplicationFailure.Cause.DIVERGED);
        }

        @Override
        public PeerPort peers() {
            return new ModelPeers(cluster.world(), cluster, node, node.lane().orElseThrow());
        }

        @Override
        public boolean isRaftVoter() {
            return false;
        }

        @Override
        public void diagnoseDcs(Consumer<DcsDiagnosis> to) {
            to.accept(DcsDiagnosis.UNKNOWN);
        }
    }
}
