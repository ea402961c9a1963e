package io.matriarch.engine.simulation;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.spi.EntryKind;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What becomes of rows that clients were told of, and of a cluster that nobody looks after: R1 to
 * R4, P3 and P7.
 */
final class LossChecks implements Observer, World.Watcher {
    /** Beyond retry_timeout: until a silence is noticed, and the stop. */
    private static final long NOTICED = Duration.ofSeconds(5).toNanos();

    /** In failsafe mode the members have so long to answer before that stop. */
    private static final long ASKING = Duration.ofSeconds(3).toNanos();

    /** A network or a daemon that changed this recently may have hidden a member from a race. */
    private static final long STEADY = Duration.ofSeconds(4).toNanos();

    /** Rows of this time may have been on their way when positions were compared. */
    private static final double UNDER_WAY_SECONDS = 1.5;

    /** Since it answered the one that releases, a standby may have been taken away by hand. */
    private static final long ANSWER = Duration.ofMillis(250).toNanos();

    private static final long USELESS = Duration.ofSeconds(40).toNanos();

    private static final long SAMPLE = Duration.ofMillis(500).toNanos();

    private static final int CALLS_PER_SECOND = 100;

    private final Cluster cluster;
    private final World world;

    private final Map<String, Long> aloneSince = new HashMap<>();
    private final Map<String, Long> streamedAt = new HashMap<>();
    private final Map<String, Long> streamsSince = new HashMap<>();
    private final Map<String, Long> confirmedLast = new HashMap<>();
    private final Map<String, Integer> calls = new HashMap<>();
    private Optional<Holding> useless = Optional.empty();
    private long sampledAt;
    private long callsSince;

    private record Holding(Node holder, long since) {}

    LossChecks(Cluster cluster) {

        this.cluster = cluster;
        this.world = cluster.world();
    }

    @Override
    public void until(long time) {
        if (time - sampledAt < SAMPLE) {
            return;
        }
        sampledAt = time;
        for (Node node : cluster.nodes()) {
            lookAtAlone(node, time);
        }
        lookAtHolder(time);
    }

    @Override
    public void after() {
        // Only what lasts is judged.
    }

    private boolean inPause(Node node) {
        return cluster.store().pausedWithin(Checks.PAUSE_GRACE)
                || node.sawPauseWithin(Checks.THAW_GRACE);
    }

    private List<Node> others(Node node) {
        return cluster.nodes().stream()
                .filter(n -> n != node && !n.options().tags().nofailover())
                .toList();
    }

    // ---- R1: nobody will ever see what a primary writes that reaches neither store nor standby

    private void lookAtAlone(Node node, long time) {
        boolean streamed =
                cluster.fleet().servers().stream().anyMatch(s -> s.streamsFrom(node.server()));
        // One that takes nothing confirms nothing, so that its end is no news.
        boolean confirmed =
                cluster.fleet().servers().stream()
                                .anyMatch(s -> s.streamsFrom(node.server()) && !s.tempo().mute)
                        && confirmsMoreThanLastTime(node);
        if (confirmed) {
            streamedAt.put(node.name(), time);
            streamsSince.putIfAbsent(node.name(), time);
        }
        boolean heard = streamed || node.storeLink().isWhole() && cluster.store().serves();
        // Only a primary looks at what is confirmed.
        if (heard && !confirmed || node.server().phase() != Server.Phase.PRIMARY) {
            streamsSince.remove(node.name());
        }
        if (heard
                || node.isPeer()
                || node.server().phase() != Server.Phase.PRIMARY
                || node.server().isBootstrapping()
                || others(node).stream().noneMatch(other -> mayFollow(node, other))
                || inPause(node)
                || Checks.helpless(node)) {
            aloneSince.remove(node.name());
            return;
        }
        long since = aloneSince.computeIfAbsent(node.name(), name -> time);
        // The end of a stream that was noticed tells the moment. Else the store is asked in turn.
        long lastStreamed = streamedAt.getOrDefault(node.name(), 0L);
        boolean told =
                since - lastStreamed < NOTICED
                        && lastStreamed - streamsSince.getOrDefault(node.name(), time) > STEADY;
        long turn = told ? 0 : node.setting("loop_wait");
        long asking = cluster.store().failsafe().contains(node.name()) ? ASKING : 0;
        if (time - since > node.setting("retry_timeout") + turn + asking + NOTICED) {
            world.violated(
                    "R1",
                    node.name()
                            + " has taken writes for "
                            + (time - since) / 1_000_000
                            + " ms though it reaches neither the store nor a standby");
        }
    }

    /** A standby that is connected may still stand at the end of the former timeline. */
    private boolean confirmsMoreThanLastTime(Node node) {
        long confirmed = node.server().confirmed().orElse(0L);
        Long before = confirmedLast.put(node.name(), confirmed);
        return before == null || confirmed > before || confirmed >= node.server().position();
    }

    /** While members let it lead nobody else will, and what it writes stays. */
    @Override
    public void agrees(Node node, String leader, long until) {
        aloneSince.remove(leader);
    }

    // ---- P3: a lease that its holder cannot use

    private void lookAtHolder(long time) {
        Optional<Node> holder = cluster.store().holder().flatMap(cluster::find);
        boolean idle =
                !cluster.store().followedWithin(Checks.PAUSE_GRACE)
                        && holder.filter(
                                        h ->
                                                !h.server().takesWrites()
                                                        && !h.isPeer()
                                                        && h.storeLink().isWhole()
                                                        && !inPause(h)
                                                        && !mayHang(h)
                                                        && !Checks.helpless(h)
                                                        && others(h).stream()
                                                                .anyMatch(o -> isReady(o, h)))
                                .isPresent();
        // On a slow store each step of a handover may take as long as is allowed for all.
        boolean slow = cluster.store().state() == StoreService.State.SLOW;
        if (!idle || slow || !cluster.store().serves()) {
            useless = Optional.empty();
            return;
        }
        if (useless.filter(u -> u.holder() == holder.get()).isEmpty()) {
            useless = Optional.of(new Holding(holder.get(), time));
        }
        if (time - useless.get().since() > allowance(holder.get()) + USELESS) {
            world.violated(
                    "P3",
                    holder.get().name() + " keeps a lease that it cannot use, beside a candidate");
        }
    }

    /** A hang is found after one ttl. If SIGKILL does not end it, the lease takes another. */
    private long allowance(Node holder) {
        long configured = holder.setting("primary_start_timeout");
        long start = configured == 0 ? Duration.ofSeconds(300).toNanos() : configured;
        if (!holder.server().hang().isOn()) {
            return start;
        }
        long ttl = holder.setting("ttl");
        return holder.server().phase() == Server.Phase.PRIMARY ? ttl : Math.max(start, ttl) + ttl;
    }

    /** The operator has turned the failover from a hung primary off. */
    private boolean mayHang(Node holder) {
        return holder.server().hang().isOn()
                && holder.control()
                        .filter(c -> !c.report().settings().primaryHealth().failsOver())
                        .isPresent();
    }

    private boolean isReady(Node other, Node holder) {
        return other.server().phase() == Server.Phase.STANDBY
                && !other.server().hang().isOn()
                && other.storeLink().isWhole()
                && !Checks.helpless(other)
                && cluster.network().talks(other.name(), holder.name())
                && holder.server().position() - other.server().position() < 1_000_000
                && commitsWaitedFor(other, holder);
    }

    /** With a synchronous mode on, nobody else may have all that was acknowledged. */
    private boolean commitsWaitedFor(Node node, Node holder) {
        SyncState sync = ClusterCodec.view(cluster.store().snapshot()).sync();
        long confirming =
                cluster.nodes().stream()
                        .filter(n -> n != holder && sync.isVoter(n.name()))
                        .filter(
                                n ->
                                        n.isDaemonRunning()
                                                && n.server().isUp()
                                                && !n.server().isSetBack())
                        .filter(n -> cluster.network().talks(node.name(), n.name()))
                        .count();
        return sync.isEmpty() || sync.isVoter(node.name()) && confirming > sync.quorum();
    }

    // ---- P7: a member that asks the store in a spin

    @Override
    public void atStore(Node node, StoreCall.Operation operation) {
        if (world.nanos() - callsSince > Duration.ofSeconds(1).toNanos()) {
            callsSince = world.nanos();
            calls.clear();
        }
        if (calls.merge(node.name(), 1, Integer::sum) > CALLS_PER_SECOND) {
            world.violated("P7", node.name() + " asks the store without a pause");
        }
        if (node.isPeer()) {
            return;
        }
        boolean free = operation.holderBefore().isEmpty();
        // A request that was long on its way was judged by who could be seen when it was sent.
        boolean prompt = world.nanos() - operation.sentAt() < STEADY;
        if (operation.verb() == StoreCall.Verb.ACQUIRE && operation.applied() && free && prompt) {
            taken(node);
        }
        if (operation.verb() == StoreCall.Verb.RELEASE && operation.applied()) {
            released(node);
        }
    }

    // ---- R2: a free lease goes to nobody who lacks what another one has

    private void taken(Node node) {
        // In synchronous mode it is not the most that counts, but all that was acknowledged: S1.
        if (node.server().phase() != Server.Phase.STANDBY
                || inPause(node)
                || cluster.store().isForced()
                || cluster.store().followedWithin(Checks.PAUSE_GRACE)
                || cluster.store().text(EntryKind.SYNC).orElse("").contains("leader")) {
            return;
        }
        long mine = node.server().position();
        long underWay = (long) (UNDER_WAY_SECONDS * node.fleet().bytesPerSecond()) + 200;
        for (Node other : others(node)) {
            Server server = other.server();
            boolean could =
                    server.phase() == Server.Phase.STANDBY
                            && world.nanos() - server.enteredAt() > STEADY
                            && !server.hang().wasOnWithin(STEADY)
                            // From a former leader that is back and serves reads.
                            && !server.connectedWithin(STEADY)
                            && !other.isHelpless(STEADY, STEADY)
                            && (node.hasMet(other)
                                    || cluster.store().failsafe().contains(other.name()))
                            && !cluster.isForeign(other)
                            && isNamed(other)
                            && other.storeLink().isWhole()
                            && cluster.network().talksFor(node.name(), other.name(), STEADY);
            // What follows the point where this member's timeline left the other's is void.
            Timeline own = node.server().timeline();
            boolean ended =
                    server.timeline() != own && own.descendsFrom(server.timeline())
                            || isLeftFor(server.timeline(), own)
                            || isAbandoned(server.timeline());
            // Patroni cannot report the WAL that it has not replayed since a restart.
            long theirs = other.isPeer() ? server.reportedPosition() : server.position();
            // Positions on two branches do not compare. S4 judges such an election by the commits.
            boolean comparable = server.timeline().descendsFrom(own);
            if (could && !ended && comparable && theirs > mine + underWay) {
                world.violated(
                        "R2",
                        node.name()
                                + " takes the lease at "
                                + mine
                                + " although "
                                + other.name()
                                + " has "
                                + server.position());
            }
        }
    }

    /** The cluster has led on a later one since, and not beyond that of the member that leads. */
    private boolean isLeftFor(Timeline left, Timeline own) {
        int latest = ClusterCodec.view(cluster.store().snapshot()).timeline();
        return left.number() < latest && latest <= own.number();
    }

    /** The history key shows a later timeline, which does not descend from this one. */
    private boolean isAbandoned(Timeline timeline) {
        int latest = ClusterCodec.view(cluster.store().snapshot()).timeline();
        return timeline.number() < latest
                && cluster.nodes().stream()
                        .map(node -> node.server().timeline())
                        .anyMatch(it -> it.number() == latest && !it.descendsFrom(timeline));
    }

    // ---- R3: a planned step gives no acknowledged row away

    private void released(Node node) {
        Server server = node.server();
        boolean planned =
                server.phase() == Server.Phase.DOWN
                        && server.control().equals("shut down")
                        && !server.tempo().failsToStart
                        && !cluster.isForeign(node);
        if (!planned
                || inPause(node)
                || cluster.store().isForced()
                || others(node).stream()
                        .noneMatch(other -> isKnown(other) && !isNewTo(node, other))) {
            return;
        }
        boolean safe =
                others(node).stream()
                                .anyMatch(
                                        o ->
                                                o.orderedWithin(ANSWER)
                                                        || o.server().position()
                                                                >= server.checkpoint())
                        || cluster.fleet()
                                .elsewhere()
                                .filter(o -> o.position() >= server.checkpoint())
                                .isPresent();
        if (!safe) {
            world.violated(
                    "R3",
                    node.name() + " gives the lease away though nobody has all that it wrote");
        }
    }

    /** It has shown itself between the last read of the store and the release. */
    private boolean isNewTo(Node node, Node other) {
        long now = node.lane().map(DaemonLane::nanos).orElse(0L);
        return node.control()
                .flatMap(c -> c.report().lastView())
                .filter(view -> now - view.snapshot().sentAt() < STEADY)
                .filter(view -> !view.members().containsKey(other.name()))
                .isPresent();
    }

    /** The store shows its record, so that whoever releases can know of it. */
    private boolean isKnown(Node node) {
        return cluster.store().snapshot().members().containsKey(node.name());
    }

    /**
     * It may have shown itself only after this one had lost the store. With failsafe mode only whom
     * the key names takes over.
     */
    private boolean mayFollow(Node node, Node other) {
        boolean seen =
                node.control()
                        .flatMap(c -> c.report().lastView())
                        .map(view -> view.members().containsKey(other.name()))
                        .orElse(true);
        return isKnown(other) && seen && isNamed(other);
    }

    private boolean isNamed(Node node) {
        Set<String> named = cluster.store().failsafe();
        return named.isEmpty() || named.contains(node.name());
    }

    // ---- R4: no second cluster beside the data of the first

    @Override
    public void starts(Node node, PostgresAction action, boolean busy) {
        // For a moment after all keys were lost nobody can know of the others.
        if (!(action instanceof PostgresAction.Bootstrap) || cluster.store().wipedWithin(ANSWER)) {
            return;
        }
        for (Node other : cluster.nodes()) {
            // Its record is still on the way, and nothing else tells a new daemon where to ask.
            boolean unheard =
                    !isKnown(other) && !node.hasMet(other) && other.mayNotReachStore(STEADY);
            boolean lives =
                    other != node
                            && other.server().isUp()
                            && !other.server().isBootstrapping()
                            && !Checks.helpless(other)
                            && cluster.network().talksFor(node.name(), other.name(), STEADY);
            if (lives && !unheard) {
                world.violated(
                        "R4", node.name() + " founds a cluster beside the data of " + other.name());
            }
        }
    }
}
