package io.matriarch.engine.simulation;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.Term;
import io.matriarch.spi.Snapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides by {@code docs/election.md} whether a surviving member may lead. It reads the simulated
 * servers, their term files and the DCS, and calls no election code of the product.
 */
final class Survivors implements Observer, World.Watcher {
    /** The maximum_lag_on_failover of {@link Timing}. */
    private static final long MAXIMUM_LAG = 1_048_576;

    private final Cluster cluster;

    /** The timeline of each primary that has held the lease, oldest first. */
    private final List<Timeline> served = new ArrayList<>();

    /** The DCS when the last leader last had a standby, or needed none. */
    private Optional<Snapshot> whenLastWritable = Optional.empty();

    /** The end of the WAL of a last leader that stopped cleanly and released the lease. */
    private Optional<WalEnd> finalPosition = Optional.empty();

    private long rolledBackAt;
    private long renewedByPrimaryAt;

    Survivors(Cluster cluster) {
        this.cluster = cluster;
        this.rolledBackAt = cluster.store().rolledBackAt();
        cluster.observe(this);
        cluster.world().watch(this);
    }

    @Override
    public void atStore(Node node, StoreCall.Operation operation) {
        Server server = node.server();
        if (operation.proves() > 0) {
            if (server.phase() == Server.Phase.PRIMARY) {
                renewedByPrimaryAt = cluster.world().nanos();
            }
            finalPosition = Optional.empty();
        } else if (operation.verb() == StoreCall.Verb.RELEASE
                && operation.applied()
                && node.isLeaving()
                && !node.seesPause()
                && server.control().equals("shut down")) {
            finalPosition = Optional.of(WalEnd.of(server));
        }
    }

    @Override
    public void until(long time) {
        // Only an event changes the leader.
    }

    @Override
    public void after() {
        if (cluster.store().rolledBackAt() != rolledBackAt) {
            rolledBackAt = cluster.store().rolledBackAt();
            whenLastWritable = Optional.empty();
            finalPosition = Optional.empty();
        }
        cluster.servingPrimary().map(Node::server).ifPresent(this::observePrimary);
    }

    private void observePrimary(Server primary) {
        if (served.isEmpty() || served.get(served.size() - 1) != primary.timeline()) {
            served.add(primary.timeline());
        }
        boolean writable = primary.commits().names().count() == 0;
        for (Server other : cluster.fleet().servers()) {
            writable |= other.streamsFrom(primary);
        }
        if (writable) {
            whenLastWritable = Optional.of(cluster.store().snapshot());
        }
    }

    /** The members that run, have usable data, and are allowed to lead. */
    List<Node> candidates() {
        return all().filter(node -> !node.options().tags().nofailover())
                .filter(node -> !node.server().hasFailedRewind())
                .toList();
    }

    private Stream<Node> all() {
        return cluster.nodes().stream()
                .filter(node -> !node.isLost() && node.server().hasData())
                .filter(node -> !cluster.isForeign(node));
    }

    boolean hasEligibleMember() {
        return !mayHaveMissedALeader() && candidates().stream().anyMatch(this::isEligible);
    }

    /** After the DCS was emptied, only the response of the lost member rules out that it led. */
    private boolean mayHaveMissedALeader() {
        return cluster.store().wipedWithin(cluster.world().nanos() - renewedByPrimaryAt)
                && !syncSets().isEmpty()
                && cluster.nodes().stream().anyMatch(Node::isLost);
    }

    private boolean isEligible(Node node) {
        ClusterView view = view();
        boolean synchronous = SynchronousPromise.isSynchronous(view.config().orElse(Map.of()));
        List<SyncState> sets = synchronous ? syncSets() : List.of();
        boolean ledLast = sets.stream().anyMatch(set -> isLeader(set, node));
        Optional<Long> share = share(node);
        if (share.isEmpty() || !ledLast && !isInFailsafeSets(node)) {
            return false;
        }
        if (sets.isEmpty()) {
            return view.status().optime().bytes() - share.get() <= MAXIMUM_LAG;
        }
        return finalPosition.filter(WalEnd.of(node.server())::contains).isPresent()
                || sets.stream().allMatch(this::hasQuorum);
    }

    /** How much of the last primary's WAL it has; empty if it is on an abandoned branch. */
    private Optional<Long> share(Node node) {
        Timeline own = node.server().timeline();
        long share = node.server().received();
        for (Timeline timeline : served) {
            // A promotion that did not know of an earlier one leaves two current branches.
            if (timeline.number() >= served.get(served.size() - 1).number()) {
                if (!timeline.descendsFrom(own)) {
                    return Optional.empty();
                }
                share = Math.min(share, timeline.extentOf(own, Long.MAX_VALUE));
            }
        }
        return Optional.of(share);
    }

    private boolean hasQuorum(SyncState set) {
        List<Node> intact = all().filter(this::hasItsListedData).toList();
        return intact.stream().anyMatch(node -> isLeader(set, node))
                || intact.stream().filter(node -> set.isVoter(node.name())).count() > set.quorum();
    }

    /** Replaced data counts only after it has caught up, and a leader has recorded its ID. */
    private boolean hasItsListedData(Node node) {
        Optional<String> recorded = term().flatMap(term -> term.idOf(node.name()));
        Optional<String> own = node.server().termFile().map(Server.TermFile::memberId);
        return !node.server().isSetBack() && (recorded.isEmpty() || recorded.equals(own));
    }

    private static boolean isLeader(SyncState set, Node node) {
        return set.leader().equals(Optional.of(node.name()));
    }

    private boolean isInFailsafeSets(Node node) {
        return this.<Set<String>>inEffect(cluster.store().failsafe(), Term::failsafe)
                .allMatch(names -> names.isEmpty() || names.contains(node.name()));
    }

    /** The synchronous sets that a winner must satisfy. */
    List<SyncState> syncSets() {
        return inEffect(view().sync(), Term::sync)
                .filter(set -> !set.isEmpty())
                .map(this::withLastStandbys)
                .toList();
    }

    /** In strict mode, a leader without standbys acknowledges nothing. The last set stays true. */
    private SyncState withLastStandbys(SyncState set) {
        return whenLastWritable
                .map(ClusterCodec::view)
                .filter(then -> set.voters().isEmpty() && then.sync().leader().equals(set.leader()))
                .filter(then -> then.config().equals(view().config()) && isStrict(then))
                .map(ClusterView::sync)
                .orElse(set);
    }

    private static boolean isStrict(ClusterView view) {
        return Boolean.TRUE.equals(view.config().orElse(Map.of()).get("synchronous_mode_strict"));
    }

    /** The values of the DCS and of the term. One is left out if the history key is proof. */
    private <T> Stream<T> inEffect(T inDcs, Function<Term, T> inTerm) {
        Optional<Term> term = term();
        int read = term.flatMap(it -> it.timelines().inDcs()).map(Branch::timeline).orElse(0);
        boolean dcsIsOlder = timelineInDcs().filter(timeline -> timeline < read).isPresent();
        return Stream.concat(
                Stream.of(inDcs).filter(any -> !dcsIsOlder), term.map(inTerm).stream());
    }

    /** The newest term on a surviving disk, unless the DCS shows a later promotion. */
    private Optional<Term> term() {
        int inDcs = timelineInDcs().orElse(0);
        return all().flatMap(node -> node.server().termFile().stream())
                .map(Server.TermFile::term)
                .max(
                        Comparator.comparingInt((Term term) -> term.timelines().highest())
                                .thenComparingLong(Term::number)
                                .thenComparingLong(Term::revision))
                .filter(term -> term.timelines().current().timeline() >= inDcs);
    }

    /** The lowest number that the timeline after the last line of the history key can have. */
    private Optional<Integer> timelineInDcs() {
        return view().history()
                .map(lines -> lines.isEmpty() ? 1 : lines.get(lines.size() - 1).timeline() + 1);
    }

    private ClusterView view() {
        return ClusterCodec.view(cluster.store().snapshot());
    }
}
