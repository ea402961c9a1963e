package io.matriarch.engine.simulation;

import io.matriarch.engine.port.PostgresAction;
import java.time.Duration;
import java.util.Optional;

/**
 * Judges crash handovers by the simulated servers.
 *
 * <ul>
 *   <li>S9: the lease is released only after a standby has all WAL of the crashed leader. {@link
 *       FinalPositionCheck} judges the elections after that.
 *   <li>H1: a handover needs the setting and a long recovery, and no member may run Patroni.
 *   <li>H2: the member that took over does not hand over again soon.
 *   <li>H3: after a completed handover, the former primary needs no rewind or base backup.
 * </ul>
 */
final class CrashHandoverChecks implements Observer, World.Watcher {
    private static final long SHORT_RECOVERY = 100 * WriteHistory.MEGABYTE;
    private static final long SOON = Duration.ofMinutes(4).toNanos();

    private final Cluster cluster;
    private final World world;
    private final FinalPositionCheck finalPosition;

    /** The leader that has stopped its recovery, and has neither released nor started since. */
    private Optional<Attempt> attempt = Optional.empty();

    /** A standby has had all WAL of that leader. */
    private boolean copied;

    /** The release that no promotion has followed yet. */
    private Optional<Release> released = Optional.empty();

    /** The last handover, while the member that took over keeps the lease. */
    private Optional<Takeover> takeover = Optional.empty();

    private record Attempt(Node leader, long at) {}

    private record Release(Node leader, WalEnd end, long at) {}

    private record Takeover(Release release, Node primary, boolean complete) {}

    CrashHandoverChecks(Cluster cluster, FinalPositionCheck finalPosition) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.finalPosition = finalPosition;
    }

    @Override
    public void until(long time) {
        // A handover advances only in events.
    }

    @Override
    public void after() {
        attempt = attempt.filter(it -> it.leader().server().startedAt() <= it.at());
        copied |= attempt.filter(it -> isCopied(it.leader())).isPresent();
        if (released.isPresent()) {
            Release release = released.get();
            cluster.servingPrimary().ifPresent(primary -> tookOver(release, primary));
        }
        takeover =
                takeover.filter(
                        it -> cluster.store().holder().equals(Optional.of(it.primary().name())));
    }

    private boolean isCopied(Node leader) {
        return cluster.nodes().stream()
                .filter(other -> other != leader)
                .anyMatch(other -> WalEnd.of(other.server()).contains(WalEnd.of(leader.server())));
    }

    private void tookOver(Release release, Node primary) {
        boolean complete = WalEnd.of(primary.server()).contains(release.end());
        takeover = Optional.of(new Takeover(release, primary, complete));
        released = Optional.empty();
    }

    @Override
    public void starts(Node node, PostgresAction action, boolean busy) {
        if (action instanceof PostgresAction.StopAtEndOfWal) {
            judgeChoice(node);
            attempt = Optional.of(new Attempt(node, world.nanos()));
            copied = false;
        }
    }

    private void judgeChoice(Node leader) {
        if (!Boolean.TRUE.equals(leader.server().remembered().get("crash_handover"))) {
            world.violated("H1", leader.name() + " hands over although crash_handover is off");
        } else if (leader.server().history().atLastCrash() < SHORT_RECOVERY) {
            world.violated("H1", leader.name() + " hands over although its recovery is short");
        } else if (cluster.nodes().stream().anyMatch(other -> isKnownPatroni(leader, other))) {
            world.violated("H1", leader.name() + " hands over although a member runs Patroni");
        } else if (takeover.filter(it -> isRepeatedBy(leader, it)).isPresent()) {
            world.violated("H2", leader.name() + " hands over soon after it has taken over");
        }
    }

    private boolean isKnownPatroni(Node leader, Node other) {
        return other.isPeer()
                && leader.control()
                        .flatMap(control -> control.report().lastView())
                        .filter(view -> view.members().containsKey(other.name()))
                        .isPresent()
                && cluster.store().snapshot().members().containsKey(other.name());
    }

    private boolean isRepeatedBy(Node leader, Takeover last) {
        long at = last.release().at();
        return last.primary() == leader
                && world.nanos() - at < SOON
                && leader.isOlderThan(at)
                && cluster.store().rolledBackAt() < at;
    }

    @Override
    public void atStore(Node node, StoreCall.Operation operation) {
        if (operation.verb() == StoreCall.Verb.RELEASE && operation.applied()) {
            attempt.filter(it -> it.leader() == node && isUndisturbed(it))
                    .ifPresent(it -> judgeRelease(node));
            attempt = Optional.empty();
        } else if (operation.proves() > 0 && operation.holderBefore().isEmpty()) {
            attempt = attempt.filter(it -> it.leader() == node);
        }
    }

    /** The operator's requests, and a lost or hung disk, end a lease in their own ways. */
    private boolean isUndisturbed(Attempt it) {
        Node leader = it.leader();
        return !leader.isLeaving()
                && !leader.wasReplacedSince(it.at())
                && !leader.server().hang().wasOnWithin(world.nanos() - it.at())
                && !cluster.store().pausedWithin(world.nanos() - it.at())
                && !cluster.store().followedWithin(world.nanos() - it.at())
                && leader.isOlderThan(it.at());
    }

    private void judgeRelease(Node leader) {
        if (leader.server().isAlive() || !copied) {
            world.violated(
                    "S9",
                    leader.name()
                            + " releases the lease although no standby has all its WAL: "
                            + cluster.fleet().describe());
        }
        leader.reaches(HandoverStep.RELEASED);
        released = Optional.of(new Release(leader, WalEnd.of(leader.server()), world.nanos()));
        finalPosition.handedOver(leader, WalEnd.of(leader.server()));
    }

    @Override
    public void discardsWal(Node node, Server source) {
        takeover.filter(it -> it.complete() && it.release().leader() == node)
                .filter(it -> finalPosition.isIntact(node, it.release().at()))
                .ifPresent(
                        it ->
                                world.violated(
                                        "H3",
                                        node.name() + " is rewound after a completed handover"));
    }
}
