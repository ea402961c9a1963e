package io.matriarch.engine.simulation;

import io.matriarch.engine.port.PostgresAction;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Of two sites one takes writes: T1 and T2. */
final class SiteChecks implements Observer, World.Watcher {
    /** How long a change of the configuration may take to be heard by whoever proves a lease. */
    private static final long HEARD = Duration.ofSeconds(45).toNanos();

    /** To hear of it and to stop, on a slow machine too. */
    private static final long DEMOTED = Duration.ofSeconds(75).toNanos();

    private static final long SAMPLE = Duration.ofMillis(500).toNanos();

    /** The connection and the server were there for so long. */
    private static final long STEADY = Duration.ofSeconds(4).toNanos();

    private final Cluster cluster;
    private final World world;

    private final Map<Node, Long> writesSince = new HashMap<>();
    private final Map<Node, Long> askedAt = new HashMap<>();
    private long sampledAt;

    /** For how long the store has served since the cluster was told to follow. */
    private long readable;

    /** Since the cluster followed the other site nobody of it has taken writes. */
    private boolean followed;

    /** The other site has taken writes since then. */
    private boolean written;

    SiteChecks(Cluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
    }

    // ---- T1: a standby cluster takes no writes, whoever dies

    @Override
    public void until(long time) {
        if (time - sampledAt < SAMPLE) {
            return;
        }
        long served = cluster.store().serves() ? time - sampledAt : 0;
        // It may have been told otherwise, and so again, between two samples.
        boolean unbroken = cluster.store().followsFor(Math.max(0, world.nanos() - sampledAt));
        readable = unbroken ? readable + served : 0;
        sampledAt = time;
        boolean writes =
                cluster.nodes().stream()
                        .anyMatch(node -> node.server().phase() == Server.Phase.PRIMARY);
        // What changes while nobody can read the store was never so.
        boolean heard = cluster.store().followsFor(0) && cluster.store().serves();

        followed = heard || followed && !writes;
        written =
                followed
                        && (written
                                || cluster.fleet()
                                        .elsewhere()
                                        .filter(o -> o.phase() == Server.Phase.PRIMARY)
                                        .isPresent());
        for (Node node : cluster.nodes()) {
            boolean excused =
                    !cluster.store().followsFor(0)
                            || node.server().phase() != Server.Phase.PRIMARY
                            || !node.storeLink().isWhole()
                            || !cluster.store().serves()
                            || node.server().tempo().stuck
                            || node.sawPauseWithin(Checks.THAW_GRACE)
                            || cluster.store().pausedWithin(Checks.PAUSE_GRACE)
                            || Checks.helpless(node);
            if (excused) {
                writesSince.remove(node);
            } else if (readable >= HEARD + time - node.server().enteredAt()) {
                world.violated("T1", node.name() + " began to take writes in a standby cluster");
            } else if (time - writesSince.computeIfAbsent(node, n -> time) > DEMOTED) {
                world.violated("T1", node.name() + " goes on taking writes in a standby cluster");
            }
        }
    }

    @Override
    public void after() {
        // Only what lasts is judged.
    }

    @Override
    public void promotes(Node node) {
        boolean knows = node.control().flatMap(c -> c.report().settings().otherSite()).isPresent();
        if (cluster.store().followsFor(HEARD)
                && (knows || readable >= HEARD)
                && !Checks.helpless(node)) {
            world.violated("T1", node.name() + " is promoted in a standby cluster");
        }
        boolean lossAccepted = cluster.store().forcedSince(world.nanos() - Checks.PAUSE_GRACE);
        if (followed && written && !cluster.store().followsFor(0) && !lossAccepted) {
            checkAll(node);
        }
        followed = false;
        written = false;
        askedAt.clear();
    }

    // ---- T2: a planned move gives no acknowledged row away

    @Override
    public void starts(Node node, PostgresAction action, boolean busy) {
        if (action instanceof PostgresAction.CatchUp) {
            askedAt.put(node, world.nanos());
        }
    }

    private void checkAll(Node node) {
        // One that did not answer the last question of this move may be back before the promotion.
        long steady =
                STEADY
                        + Math.min(
                                world.nanos() - askedAt.getOrDefault(node, world.nanos()),
                                node.setting("ttl"));
        Optional<Server> other = cluster.fleet().elsewhere();
        boolean more =
                other.filter(o -> o.phase() == Server.Phase.STANDBY)
                        .filter(o -> world.nanos() - o.enteredAt() > steady)
                        .filter(
                                o ->
                                        cluster.network()
                                                .talksFor(node.name(), SecondSite.NAME, steady))
                        .filter(o -> o.position() > node.server().position())
                        .isPresent();
        if (more) {
            world.violated(
                    "T2",
                    node.server().describe()
                            + " takes writes although the other site has more: "
                            + other.get().describe());
        }
    }
}
