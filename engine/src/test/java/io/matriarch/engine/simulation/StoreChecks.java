package io.matriarch.engine.simulation;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What members do to the store: L1 of its contract, and I8, I10, I12, I15, I18, I19. */
final class StoreChecks implements Observer {
    /** A standby may have been taken away by hand since it answered the one that releases. */
    private static final Duration ANSWER = Duration.ofMillis(250);

    /** An answer counts for a second, and the release that relies on it takes time. */
    private static final Duration UNTIL_RELEASE = Duration.ofSeconds(2);

    private static final Pattern HISTORY_LINE = Pattern.compile("\\[(\\d+),");

    /** How old knowledge must be before a member has to have heard of it. */
    private static final long HEARD = Duration.ofSeconds(15).toNanos();

    private final Cluster cluster;
    private final World world;
    private final Leases leases;

    /** When each member could last have read that it may race. */
    private final Map<String, Long> namedAt = new HashMap<>();

    private List<HistoryLine> history = List.of();
    private long historyWrittenAt;

    StoreChecks(Cluster cluster, Leases leases) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.leases = leases;
    }

    @Override
    public void atStore(Node node, StoreCall.Operation operation) {
        if (cluster.voters().contains(node.name())
                // The history key proves that the DCS is older than the term, whose set applies.
                || cluster.store().lostFailsafe().contains(node.name())
                || cluster.store().isForced(node.name())
                || ledLastInSynchronousMode(node)) {
            namedAt.put(node.name(), world.nanos());
        }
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

    private boolean ledLastInSynchronousMode(Node node) {
        String key = cluster.store().text(EntryKind.SYNC).orElse("");
        return key.contains("\"leader\":\"" + node.name() + "\"");
    }

    private void granted(Node node, StoreCall.Operation operation) {
        world.trace(
                node.name(),
                operation.holderBefore().isEmpty() ? "takes the lease" : "renews the lease");
        if (!cluster.store().failsafe().isEmpty()) {
            world.trace("##", "the failsafe key names " + cluster.store().failsafe());
        }
        for (Node other : cluster.nodes()) {
            if (other != node
                    && leases.promisedUntil(other) > world.nanos()
                    && !cluster.store().wipedWithin(Checks.PAUSE_GRACE)) {
                world.violated(
                        "L1",
                        "the store gives the lease to "
                                + node.name()
                                + " while it is promised to "
                                + other.name());
            }
        }
        if (cluster.isForeign(node) && !cluster.store().pausedWithin(Checks.PAUSE_GRACE)) {
            world.violated("I12", node.name() + " takes the lease with a foreign system id");
        }
        if (operation.holderBefore().isEmpty()) {
            taken(node, operation);
        }
    }

    private void taken(Node node, StoreCall.Operation operation) {
        Server server = node.server();
        if (node.options().tags().nofailover() && server.phase() == Server.Phase.STANDBY) {
            world.violated("I10", node.name() + " takes the lease though it is nofailover");
        }
        if (server.phase() == Server.Phase.STANDBY && racesUnnamed(node, operation)) {
            world.violated(
                    "I10", node.name() + " takes the lease though the failsafe key lacks it");
        }
        // A history that a founder finds is another cluster's; whether it may found one is R4. A
        // renewal is sent without a look, and may put a record back that the store ended early.
        if (server.phase() == Server.Phase.PRIMARY
                && (operation.verb() == StoreCall.Verb.ACQUIRE
                        || leases.deceivedUntil(node) < world.nanos())
                && !server.isBootstrapping()
                && !cluster.store().pausedWithin(Checks.PAUSE_GRACE)) {
            int known = knownTimeline(operation.sentAt());
            if (server.timeline().number() < known) {
                world.violated(
                        "I18",
                        node.name()
                                + " takes the lease as primary on timeline "
                                + server.timeline().number()
                                + " though the history knows "
                                + known);
            }
        }
    }

    private boolean racesUnnamed(Node node, StoreCall.Operation operation) {
        return operation.verb() == StoreCall.Verb.ACQUIRE
                && !node.isPeer()
                && !cluster.voters().contains(node.name())
                && operation.sentAt() - namedAt.getOrDefault(node.name(), 0L) > HEARD
                && !cluster.store().followedWithin(Checks.PAUSE_GRACE);
    }

    /** By the history key, if it has been there long enough; else 0. */
    private int knownTimeline(long at) {
        if (at - Math.max(historyWrittenAt, cluster.store().restoredAt()) < HEARD) {
            return 0;
        }
        int last = 0;
        Matcher line = HISTORY_LINE.matcher(cluster.store().text(EntryKind.HISTORY).orElse(""));
        while (line.find()) {
            last = Integer.parseInt(line.group(1)) + 1;
        }
        return last;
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
        } else if (server.phase() == Server.Phase.CHECKPOINTING) {
            earlyRelease(node);
        }
    }

    private void earlyRelease(Node node) {
        Server server = node.server();
        if (!server.control().equals("shut down")) {
            world.violated(
                    "I15", node.name() + " releases the lease before its shutdown checkpoint");
            return;
        }
        boolean ready =
                cluster.nodes().stream()
                        .filter(other -> other != node)
                        .filter(other -> !other.options().tags().nofailover())
                        .anyMatch(
                                other ->
                                        other.orderedWithin(ANSWER.toNanos())
                                                || isOrWasStandby(other.server())
                                                        && other.server().position()
                                                                >= server.checkpoint());
        if (!ready) {
            world.violated(
                    "I15",
                    node.name()
                            + " releases the lease early though no standby has its shutdown"
                            + " checkpoint");
        }
    }

    /** It may have died, or begun a restart, since it answered. */
    private boolean isOrWasStandby(Server server) {
        return server.phase() == Server.Phase.STANDBY
                || server.changedWithin(UNTIL_RELEASE.toNanos());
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
                checkOldLines(node, operation);
            }
        }
    }

    private void checkOldLines(Node node, StoreCall.Operation operation) {
        List<HistoryLine> before = history;
        history = ClusterCodec.view(cluster.store().snapshot()).history().orElse(List.of());
        boolean seen =
                operation.sentAt() - historyWrittenAt > HEARD
                        && !node.isPeer()
                        && cluster.store().restoredAt() < historyWrittenAt
                        && !cluster.store().wipedWithin(world.nanos() - historyWrittenAt);
        historyWrittenAt = world.nanos();
        for (HistoryLine old : before) {
            boolean changed =
                    history.stream()
                            .filter(line -> line.timeline() == old.timeline())
                            .anyMatch(
                                    line ->
                                            line.switchedAt().equals(old.switchedAt())
                                                    && !line.equals(old));
            if (seen && changed && old.newLeader().isPresent()) {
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
