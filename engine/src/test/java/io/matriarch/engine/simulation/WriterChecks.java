package io.matriarch.engine.simulation;

import io.matriarch.engine.model.StandbyNames;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Who takes writes, and by what right: I1, I2, I3. */
final class WriterChecks implements Observer, World.Watcher {
    private final Cluster cluster;
    private final World world;
    private final Leases leases;
    private long overlapNanos;
    private String overlapping = "";
    private boolean overlaps;
    private boolean begunAfterPause;
    private long helplessOverlapNanos;

    /** They write on beside somebody who could not know of them, since a maintenance mode. */
    private final Set<Node> leftBehind = new HashSet<>();

    /** They go on without the store, and an operator has named a member that they do not ask. */
    private final Set<Node> overruled = new HashSet<>();

    WriterChecks(Cluster cluster, Leases leases) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.leases = leases;
    }

    @Override
    public void until(long time) {
        long span = time - world.nanos();
        if (span == 0) {
            return;
        }
        if (cluster.fleet().writers() > 1) {
            // Maintenance mode that begins anew leaves alone whatever it finds.
            begunAfterPause =
                    overlaps
                            ? begunAfterPause && !cluster.store().pausedWithin(0)
                            : beginsAfterPause();
            overlaps = true;
            overlap(span);
        } else {
            overlaps = false;
            report();
        }
        for (Node node : cluster.nodes()) {
            if (node.server().takesWrites()) {
                checkRight(node, time);
            } else {
                leftBehind.remove(node);
                overruled.remove(node);
            }
        }
    }

    @Override
    public void atStore(Node node, StoreCall.Operation operation) {
        Set<String> asked = cluster.store().failsafe();
        if (operation.verb() == StoreCall.Verb.ACQUIRE
                && operation.applied()
                && cluster.store().isForced(node.name())
                && !asked.contains(node.name())) {
            writers().stream().filter(n -> asked.contains(n.name())).forEach(overruled::add);
        }
    }

    @Override
    public void after() {
        // Durations are judged before the next event: see until.
    }

    /**
     * Whoever was up in maintenance mode knows that its leader may not have heard of the end, and
     * does not lead beside it; but for an operator who names somebody. Nobody can warn a daemon
     * that slept through it, or that a backup of the store tells otherwise. For writers of which
     * none has heard of the end, it has not ended.
     */
    private boolean beginsAfterPause() {
        StoreService store = cluster.store();
        return store.pauseBeganAt() > 0
                && !store.pausedWithin(Checks.THAW_GRACE)
                && !store.wipedWithin(Checks.PAUSE_GRACE)
                && store.restoredAt() < store.pauseBeganAt()
                && !store.forcedSince(store.pauseBeganAt())
                && !writers().stream().allMatch(Node::seesPause)
                && writers().stream().allMatch(n -> n.sawPauseSince(store.pauseBeganAt()));
    }

    private List<Node> writers() {
        return cluster.nodes().stream().filter(n -> n.server().takesWrites()).toList();
    }

    private void overlap(long span) {
        List<Node> writers = writers();
        boolean paused =
                cluster.store().pausedWithin(Checks.PAUSE_GRACE)
                        || cluster.store().wipedWithin(Checks.PAUSE_GRACE)
                        || writers.stream().anyMatch(n -> n.sawPauseWithin(Checks.RESUME_GRACE));
        if (paused && !begunAfterPause) {
            writers.stream().filter(n -> !holdsLease(n)).forEach(leftBehind::add);
            return;
        }
        if (writers.stream()
                        .filter(
                                n ->
                                        !isLatePeer(n)
                                                && !overruled.contains(n)
                                                && !isBlockedInPause(n))
                        .count()
                < 2) {
            return;
        }
        if (writers.stream().anyMatch(leftBehind::contains)) {
            return; // others lead after whoever led first beside it
        }
        if (writers.stream().filter(n -> leases.deceivedUntil(n) < world.nanos()).count() < 2) {
            return; // nobody can keep a promise that another has broken; I3 and I4 bound the time
        }
        if (writers.stream().anyMatch(WriterChecks::isAbandoned)) {
            helplessOverlapNanos += span;
            return;
        }
        overlapNanos += span;
        overlapping = writers.stream().map(Node::name).collect(Collectors.joining(" and "));
    }

    /** It led in maintenance mode, and its commits wait for a standby that has been promoted. */
    private boolean isBlockedInPause(Node node) {
        StandbyNames names = node.server().commits().names();
        return !holdsLease(node)
                && (node.sawPauseWithin(Checks.RESUME_GRACE)
                        || Boolean.TRUE.equals(node.server().remembered().get("pause")))
                && names.count() > 0
                && names.names().stream()
                                .filter(
                                        name ->
                                                node.server().standbys().stream()
                                                        .anyMatch(s -> s.name().equals(name)))
                                .count()
                        < names.count();
    }

    /** Neither a daemon nor a guardian could end its server. */
    private static boolean isAbandoned(Node node) {
        return Checks.helpless(node) && node.guardian().isOff()
                || node.server().machine().thawedWithin(Checks.GUARDIAN_REACTION);
    }

    /**
     * It opened after its watchdog had its turn. The peer lets a promotion that hangs go on, and
     * finds the primary that comes of it in its next cycle, which takes up to a ttl while the store
     * is silent.
     */
    private boolean isLatePeer(Node node) {
        long opened = node.server().enteredAt();
        return node.isPeer()
                && opened > leases.toldUntil(node) - ModelPatroni.SAFETY_MARGIN.toNanos()
                && world.nanos() - opened < node.setting("ttl");
    }

    private boolean holdsLease(Node node) {
        return cluster.store().holder().filter(node.name()::equals).isPresent();
    }

    private void report() {
        if (overlapNanos > 0) {
            world.violated(
                    "I1",
                    overlapping + " both took writes for " + overlapNanos / 1_000_000.0 + " ms");
            overlapNanos = 0;
        }
    }

    void finish() {
        report();
    }

    long helplessOverlapNanos() {
        return helplessOverlapNanos;
    }

    private void checkRight(Node node, long time) {
        long until = leases.toldUntil(node);
        boolean excused =
                time <= until
                        || time <= leases.backedUntil(node, cluster.voters())
                        || node.server().isBootstrapping()
                        || cluster.store().pausedWithin(Checks.PAUSE_GRACE)
                        || cluster.store().wipedWithin(Checks.PAUSE_GRACE)
                        || node.sawPauseWithin(Checks.RESUME_GRACE)
                        || isLatePeer(node)
                        || overruled.contains(node)
                        || isAbandoned(node);
        if (!excused) {
            world.violated(
                    "I3",
                    node.name()
                            + " takes writes though its lease "
                            + (until < 0
                                    ? "was never proven or is given up"
                                    : "could be relied on only until " + Trace.time(until).trim()));
        }
    }

    @Override
    public void promotes(Node node) {
        long until = Math.max(leases.toldUntil(node), leases.backedUntil(node, cluster.voters()));
        if (world.nanos() > until && !Checks.interrupted(node)) {
            world.violated(
                    "I2",
                    node.name()
                            + " promotes "
                            + (until < 0
                                    ? "without a lease"
                                    : (world.nanos() - until) / 1_000_000
                                            + " ms after its lease could be relied on"));
        }
    }
}
