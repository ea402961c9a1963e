package io.matriarch.engine.simulation;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Knows which primaries nothing could have stopped in time, and under which assumption. */
final class UnfencedPrimaries implements Observer {
    private static final long STEADY = Duration.ofSeconds(4).toNanos();

    private final Cluster cluster;
    private final Leases leases;
    private final Elections elections;
    private final SeenRenewals renewals;

    /** An entry lasts until the member renews its lease or stops accepting writes. */
    private final Map<Node, Assumption> reasons = new HashMap<>();

    /** Members that have told the others that they left maintenance mode. */
    private final Set<Node> resumed = new HashSet<>();

    /** Primaries that maintenance mode has kept running beside a later timeline. */
    private final Set<Node> deposed = new HashSet<>();

    UnfencedPrimaries(Cluster cluster, Leases leases, Elections elections) {
        this.leases = leases;
        this.elections = elections;
        this.renewals = new SeenRenewals(cluster);
        cluster.observe(renewals);
        this.cluster = cluster;
    }

    Optional<Assumption> reason(Node node) {
        if (node.isPeer()) {
            return Optional.of(Assumption.PATRONI_MEMBER);
        }
        if (!reasons.containsKey(node)
                && node.server().machine().thawedWithin(Checks.GUARDIAN_REACTION)) {
            return Optional.of(Assumption.FROZEN_MACHINE);
        }
        return Optional.ofNullable(reasons.get(node));
    }

    /**
     * The primary runs beside a later timeline, because its machine has just thawed, or because of
     * maintenance mode. The latter lasts until the server stops, also if it renews a restored
     * leader key before that.
     */
    boolean isDeposed(Node node) {
        return deposed.contains(node)
                || reason(node).equals(Optional.of(Assumption.FROZEN_MACHINE))
                        && isBehindAnotherTimeline(node.server());
    }

    private boolean isBehindAnotherTimeline(Server server) {
        return cluster.nodes().stream()
                .anyMatch(other -> other.server().timeline().number() > server.timeline().number());
    }

    @Override
    public void answered(Node node, StoreCall.Operation operation) {
        if (operation.proves() > 0) {
            reasons.remove(node);
        }
    }

    @Override
    public void atStore(Node winner, StoreCall.Operation operation) {
        // If another member leads or writes, this primary is being stopped and the overlap is
        // older.
        if (operation.verb() == StoreCall.Verb.TOUCH
                && cluster.fleet().writers() < 2
                && cluster.store().holder().filter(name -> !name.equals(winner.name())).isEmpty()
                && winner.isDaemonRunning()
                && winner.announcesFencing()) {
            resumed.add(winner);
            reasons.remove(winner, Assumption.MAINTENANCE_MODE);
        }
        if (operation.proves() == 0 || operation.holderBefore().isPresent()) {
            return;
        }
        for (Node former : cluster.nodes()) {
            long now = cluster.world().nanos();
            if (former == winner || leases.deceivedUntil(former) <= now) {
                continue;
            }
            if (leases.byFormerKey(former) > now
                    && elections.isRollbackUndetectable(winner, former.server().enteredAt())) {
                // It goes on in failsafe mode, with a set of members that the DCS has lost.
                reasons.putIfAbsent(former, Assumption.UNDETECTABLE_DCS_ROLLBACK);
            } else if (!isDetectable(winner, former)) {
                reasons.putIfAbsent(former, Assumption.UNDETECTABLE_LEASE_END);
            }
        }
    }

    private boolean isDetectable(Node winner, Node former) {
        boolean reachable =
                cluster.network().talksFor(winner.name(), former.name(), STEADY)
                        && !former.server().machine().isFrozen()
                        && (former.server().phase() == Server.Phase.PRIMARY
                                || former.isDaemonRunning())
                        && winner.hasMet(former);
        return reachable
                || cluster.store().snapshot().members().containsKey(former.name())
                || renewals.sawRecently(winner, former);
    }

    /** Call after each event. */
    void update() {
        for (Node node : cluster.nodes()) {
            Server server = node.server();
            if (cluster.store().pauseBeganAt() > 0 && node.seesPause()) {
                resumed.remove(node);
            }
            if (!server.isAlive()) {
                deposed.remove(node);
                // A member that assumes that its lease is valid restarts its primary after a crash.
                if (reasons.get(node) != Assumption.UNDETECTABLE_LEASE_END
                        || leases.deceivedUntil(node) <= cluster.world().nanos()) {
                    reasons.remove(node);
                }
            } else if (server.isOrWasPrimary() || server.isBeingPromoted()) {
                if (!node.guardian().isArmed() && wasLastToldToPause(node)) {
                    reasons.put(node, Assumption.MAINTENANCE_MODE);
                    if (server.isOrWasPrimary() && isBehindAnotherTimeline(server)) {
                        deposed.add(node);
                    }
                } else if (!node.guardian().isInstalled() && !node.isDaemonRunning()) {
                    reasons.put(node, Assumption.NO_GUARDIAN);
                }
            }
        }
    }

    private boolean wasLastToldToPause(Node node) {
        return cluster.store().pauseBeganAt() > 0
                && !resumed.contains(node)
                && (node.seesPause()
                        || Boolean.TRUE.equals(node.server().remembered().get("pause")));
    }
}
