package io.matriarch.engine.simulation;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What members do to the store: I8, I10, I12, I15, I19, P7 and R3. */
final class StoreChecks implements Observer {
    /** A standby may have been taken away by hand since it answered the one that releases. */
    private static final Duration ANSWER = Duration.ofMillis(250);

    private static final Pattern HISTORY_LINE = Pattern.compile("\\[(\\d+),");

    private static final int CALLS_PER_SECOND = 100;

    private final Cluster cluster;
    private final World world;

    private final Map<Node, Integer> calls = new HashMap<>();
    private long callsSince;
    private List<HistoryLine> history = List.of();

    StoreChecks(Cluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
    }

    @Override
    public void atStore(Node node, StoreCall.Operation operation) {
        countCall(node);
        switch (operation.verb()) {
            case ACQUIRE, RENEW -> {
                if (operation.applied()) {
                    granted(node, operation);
                }
            }
            case RELEASE -> released(node, operation);
            case WRITE -> written(node, operation);
            case PURGE -> world.violated("I8", node.name() + " removes the whole cluster");
            default -> {
                // Reading and the own member record harm nobody.
            }
        }
    }

    private void countCall(Node node) {
        if (world.nanos() - callsSince > Duration.ofSeconds(1).toNanos()) {
            callsSince = world.nanos();
            calls.clear();
        }
        if (calls.merge(node, 1, Integer::sum) > CALLS_PER_SECOND) {
            world.violated("P7", node.name() + " calls the DCS in a busy loop");
        }
    }

    private void granted(Node node, StoreCall.Operation operation) {
        boolean wasFree = operation.holderBefore().isEmpty();
        world.trace(node.name(), wasFree ? "takes the lease" : "renews the lease");
        if (!cluster.store().failsafe().isEmpty()) {
            world.trace("##", "the failsafe key names " + cluster.store().failsafe());
        }
        if (cluster.isForeign(node) && !cluster.store().pausedWithin(Checks.PAUSE_GRACE)) {
            world.violated("I12", node.name() + " takes the lease with a foreign system id");
        }
        if (wasFree
                && node.options().tags().nofailover()
                && node.server().phase() == Server.Phase.STANDBY) {
            world.violated("I10", node.name() + " takes the lease though it is nofailover");
        }
    }

    private void released(Node node, StoreCall.Operation operation) {
        boolean foreign = operation.holderBefore().filter(h -> !h.equals(node.name())).isPresent();
        if (foreign && !operation.holderAfter().equals(operation.holderBefore())) {
            world.violated(
                    "I8",
                    node.name()
                            + " deletes the leader record of "
                            + operation.holderBefore().orElseThrow());
        }
        if (!operation.applied()) {
            return;
        }
        world.trace(node.name(), "releases the lease");
        Server server = node.server();
        if (cluster.store().pausedWithin(Checks.PAUSE_GRACE) || Checks.interrupted(node)) {
            return;
        }
        if (server.takesWrites()) {
            world.violated("I15", node.name() + " releases the lease while it takes writes");
        } else if (server.phase() == Server.Phase.CHECKPOINTING
                && !server.control().equals("shut down")) {
            world.violated(
                    "I15", node.name() + " releases the lease before its shutdown checkpoint");
        } else if (isPlannedStop(node) && leavesWalBehind(node)) {
            world.violated(
                    "R3", node.name() + " releases the lease although no standby has all its WAL");
        }
    }

    private boolean isPlannedStop(Node node) {
        return node.server().control().equals("shut down")
                && node.server().phase() != Server.Phase.STARTING
                && !node.server().tempo().failsToStart
                && !node.isPeer()
                && !node.seesPause()
                && !cluster.isForeign(node)
                && !cluster.store().isForced();
    }

    /** The leader knows a candidate, and neither that nor the other cluster has its checkpoint. */
    private boolean leavesWalBehind(Node leader) {
        long checkpoint = leader.server().checkpoint();
        List<Node> candidates =
                cluster.nodes().stream()
                        .filter(node -> node != leader && !node.options().tags().nofailover())
                        .toList();
        Set<String> registered = cluster.store().snapshot().members().keySet();
        Set<String> known =
                leader.control()
                        .flatMap(control -> control.report().lastView())
                        .map(view -> view.members().keySet())
                        .map(Set::copyOf)
                        .orElse(registered);
        return candidates.stream()
                        .map(Node::name)
                        .anyMatch(name -> registered.contains(name) && known.contains(name))
                && candidates.stream()
                        .noneMatch(
                                node ->
                                        node.orderedWithin(ANSWER.toNanos())
                                                || node.server().position() >= checkpoint)
                && cluster.fleet()
                        .elsewhere()
                        .filter(other -> other.position() >= checkpoint)
                        .isEmpty();
    }

    private void written(Node node, StoreCall.Operation operation) {
        boolean unconditional = operation.guard().filter(g -> g instanceof Guard.Any).isPresent();
        boolean shared =
                operation.writes(EntryKind.FAILOVER)
                        || operation.writes(EntryKind.SYNC)
                        || operation.writes(EntryKind.HISTORY) && !node.isPeer();
        if (unconditional && shared) {
            world.violated(
                    "I8",
                    node.name()
                            + " writes "
                            + operation.kind().orElseThrow().key()
                            + " without a condition");
        }
        if (operation.applied()) {
            world.trace(
                    node.name(),
                    "writes "
                            + operation.kind().orElseThrow().key()
                            + " = "
                            + operation.text().orElse("(deleted)"));
            if (operation.writes(EntryKind.HISTORY)) {
                checkHistory(node, operation.text().orElse(""));
                checkOldLines(node);
            }
        }
    }

    private void checkOldLines(Node node) {
        List<HistoryLine> before = history;
        history = ClusterCodec.view(cluster.store().snapshot()).history().orElse(List.of());
        for (HistoryLine old : before) {
            boolean changed =
                    history.stream()
                            .filter(line -> line.timeline() == old.timeline())
                            .anyMatch(
                                    line ->
                                            line.switchedAt().equals(old.switchedAt())
                                                    && !line.equals(old));
            if (!node.isPeer() && changed && old.newLeader().isPresent()) {
                world.violated("I19", node.name() + " forgets the time or the leader of " + old);
            }
        }
    }

    private void checkHistory(Node node, String text) {
        int last = 0;
        Matcher line = HISTORY_LINE.matcher(text);
        while (line.find()) {
            int next = Integer.parseInt(line.group(1));
            if (next <= last) {
                world.violated(
                        "I19", node.name() + " writes a history that does not rise: " + text);
            }
            last = next;
        }
    }
}
