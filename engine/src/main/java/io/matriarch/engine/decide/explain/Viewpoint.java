package io.matriarch.engine.decide.explain;

import io.matriarch.engine.decide.lease.LeaseState;
import io.matriarch.engine.decide.lease.LeaseStatus;
import io.matriarch.engine.decide.rules.ElectionReports;
import io.matriarch.engine.decide.state.Arrivals;
import io.matriarch.engine.decide.state.ElectionMemory;
import io.matriarch.engine.decide.state.LeaseWatch;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.PeerAnswer;
import io.matriarch.engine.decide.state.ServerAnswer;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterStatus;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.Health;
import io.matriarch.engine.model.LogicalSlots;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Reason.Kind;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.ServerState;
import io.matriarch.engine.model.SlotStatus;
import io.matriarch.engine.model.Tags;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.MemberOptions;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.SynchronousStandbys;
import io.matriarch.engine.port.Upstream;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Version;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Situations that are not there: of another member, or after the loss of the leader. The rules
 * themselves say what would come then. Of this member everything is known, of another one what it
 * answers and publishes.
 */
final class Viewpoint {
    /** What an operator can take away, to see what else stands in a member's way. */
    static final Set<Kind> LIFTABLE = Set.of(Kind.STORE, Kind.PAUSE, Kind.NOFAILOVER);

    private final Situation here;
    private final ClusterView cluster;
    private final Optional<String> lostSite;

    /**
     * @param here everybody was just asked
     * @param cluster as last seen, perhaps with another request of an operator
     */
    Viewpoint(Situation here, ClusterView cluster) {
        this(here, cluster, Optional.empty());
    }

    /** The members of the given site are lost together with the leader. */
    Viewpoint(Situation here, ClusterView cluster, Optional<String> lostSite) {
        this.lostSite = lostSite;
        this.here = here;
        this.cluster = cluster;
    }

    /**
     * That member's situation when the machine of the leader has gone.
     *
     * @param lifted as if these did not stand in its way
     */
    Situation withoutLeader(String name, Set<Kind> lifted) {
        SortedMap<String, Member> left = new TreeMap<>(cluster.members());
        left.keySet().removeIf(this::isInLostSite);
        ClusterStatus status =
                lifted.contains(Kind.PAUSE) ? cluster.status().fenced() : cluster.status();
        ClusterView free = cluster.with(Optional.empty(), left).withStatus(status);
        boolean answers = here.view().isPresent() || lifted.contains(Kind.STORE);
        Map<String, PeerAnswer> peers = answers();
        Stream.concat(
                        cluster.leader().stream(),
                        cluster.members().keySet().stream().filter(this::isInLostSite))
                .forEach(
                        gone ->
                                peers.put(
                                        gone, new PeerAnswer(here.now(), false, Optional.empty())));
        return situation(
                options(name, lifted.contains(Kind.NOFAILOVER)),
                answers ? Optional.of(free) : Optional.empty(),
                cluster.leader().isPresent() ? Optional.of(cluster) : here.oldView(),
                LeaseStatus.none(here.lease().effectiveTtl()),
                isHere(name) ? here.local() : standby(name),
                peers,
                memory(name, lifted.contains(Kind.PAUSE)),
                lifted);
    }

    /** The leader's situation now. */
    Situation ofLeader() {
        String name = cluster.leader().orElseThrow();
        if (isHere(name)) {
            return situation(
                    here.me(),
                    Optional.of(cluster),
                    here.oldView(),
                    here.lease(),
                    here.local(),
                    here.peers(),
                    here.memory(),
                    Set.of());
        }
        long until = here.now() + here.lease().effectiveTtl().toNanos();
        Lease lease = new Lease(name, 1, until, new Version("supposed"));
        return situation(
                options(name, false),
                Optional.of(cluster),
                Optional.of(cluster),
                new LeaseStatus(
                        LeaseState.HELD, Optional.of(lease), here.lease().effectiveTtl(), false),
                server(
                        false,
                        cluster.status().optime(),
                        cluster.timeline(),
                        Optional.empty(),
                        Optional.empty()),
                answers(),
                memoryOf(name),
                Set.of());
    }

    private Situation situation(
            MemberOptions options,
            Optional<ClusterView> view,
            Optional<ClusterView> oldView,
            LeaseStatus lease,
            LocalState local,
            Map<String, PeerAnswer> peers,
            Memory memory,
            Set<Kind> lifted) {
        boolean self = isHere(options.name());
        return new Situation(
                options,
                lifted.contains(Kind.PAUSE) ? here.settings().resumed() : here.settings(),
                here.now(),
                here.wall(),
                view,
                Optional.of(cluster),
                oldView,
                view.isPresent() ? OptionalLong.empty() : here.silentSince(),
                lease,
                local,
                here.now(),
                self ? here.health() : Health.GOOD,
                self ? here.action() : Optional.empty(),
                self && here.fencing(),
                peers,
                servers(),
                here.formerMembers(),
                false, // A dry run pauses no poolers.
                memory.withRequests(it -> it.withPause(Optional.empty())));
    }

    boolean isInLostSite(String name) {
        return record(name).placement().isIn(lostSite);
    }

    private boolean isHere(String name) {
        return name.equals(here.me().name());
    }

    private Member record(String name) {
        return cluster.members().getOrDefault(name, Member.named(name));
    }

    private Optional<PeerStatus> answer(String name) {
        return Optional.ofNullable(here.peers().get(name)).flatMap(PeerAnswer::status);
    }

    /** As every other member gets them, with that of this one. */
    private Map<String, PeerAnswer> answers() {
        Map<String, PeerAnswer> answers = new HashMap<>(here.peers());
        // Members without a member key were not asked.
        Stream.concat(
                        here.term().stream().flatMap(term -> term.members().keySet().stream()),
                        here.oldView().stream().flatMap(view -> view.members().keySet().stream()))
                .forEach(
                        name ->
                                answers.putIfAbsent(
                                        name, new PeerAnswer(here.now(), false, Optional.empty())));
        PeerStatus own =
                new PeerStatus(
                        here.running(),
                        here.primary(),
                        here.primary() ? Lsn.ZERO : here.myPosition(),
                        here.primary() ? Lsn.ZERO : here.myReplayed(),
                        here.myTimeline(),
                        here.me().tags(),
                        !here.me().unkept().isEmpty(),
                        false,
                        Optional.of(ElectionReports.of(here)),
                        List.of());
        answers.put(here.me().name(), new PeerAnswer(here.now(), false, Optional.of(own)));
        return answers;
    }

    /** The last results, and none from the servers that were not asked. */
    private Map<String, ServerAnswer> servers() {
        Map<String, ServerAnswer> servers = new HashMap<>();
        for (String name : answers().keySet()) {
            ServerState state =
                    Optional.ofNullable(here.servers().get(name))
                            .flatMap(ServerAnswer::state)
                            .filter(any -> cluster.isUnlocked())
                            .orElse(ServerState.UNKNOWN);
            servers.put(name, new ServerAnswer(here.now(), Optional.of(state)));
        }
        return servers;
    }

    private MemberOptions options(String name, boolean mayLead) {
        MemberOptions me = here.me();
        Tags tags =
                isHere(name)
                        ? me.tags()
                        : answer(name).map(PeerStatus::tags).orElse(record(name).tags());
        boolean unkept = answer(name).filter(PeerStatus::watchdogFailed).isPresent();
        return new MemberOptions(
                name,
                me.scope(),
                record(name).connUrl().orElse(""),
                record(name).apiUrl().orElse(""),
                Optional.empty(),
                mayLead ? tags.allowingFailover() : tags,
                Optional.empty(),
                Optional.empty(),
                me.usePgRewind(),
                false,
                false,
                false,
                isHere(name)
                        ? me.unkept()
                        : unkept ? List.of("probably watchdog.mode: required") : List.of(),
                Map.of(),
                record(name).placement(),
                me.walTransferObstacle(),
                me.hasVirtualIp());
    }

    /** The term, and who led in maintenance mode, are known to all. */
    private Memory memory(String name, boolean resumed) {
        ElectionMemory known = here.memory().election();
        // The lease of a lost machine expires normally, and nothing arrives from it any more.
        LeaseWatch watch =
                cluster.isUnlocked()
                        ? known.leaseWatch()
                        : LeaseWatch.freeSince(
                                OptionalLong.of(here.now() - here.leaderLease().toNanos()));
        ElectionMemory election =
                new ElectionMemory(
                        isHere(name) && known.wasPrimary(),
                        cluster.isUnlocked() ? known.primaries() : Map.of(),
                        known.vacancy(),
                        watch,
                        Arrivals.NONE,
                        known.archiveNeed(),
                        Optional.empty());
        Memory memory = isHere(name) ? here.memory() : memoryOf(name);
        return memory.withElection(it -> election)
                .withTerms(
                        it ->
                                resumed
                                        ? it.withNewest(
                                                it.newest()
                                                        .map(term -> term.withUnfenced(Set.of())))
                                        : it);
    }

    private Memory memoryOf(String other) {
        String id =
                answer(other)
                        .flatMap(PeerStatus::election)
                        .map(ElectionReport::id)
                        .or(() -> here.term().flatMap(term -> term.idOf(other)))
                        .orElse("");
        return Memory.START
                .withActions(it -> it.withLedOrFollowed(true))
                .withTerms(
                        it ->
                                it.withMemberId(id)
                                        .withPath(here.memory().terms().path())
                                        .withNewest(here.term()));
    }

    private LocalState standby(String name) {
        PeerStatus status = answer(name).orElseThrow();
        return server(
                !status.runningAsPrimary(),
                status.lsn(),
                status.timeline(),
                status.wal(),
                status.election().flatMap(ElectionReport::logicalSlots));
    }

    private LocalState server(
            boolean recovery,
            Lsn position,
            int timeline,
            Optional<WalPosition> wal,
            Optional<Set<String>> slots) {
        LogicalSlots published = cluster.status().logicalSlots();
        List<Map<String, Object>> senders =
                cluster.members().values().stream()
                        .filter(m -> m.replicationState().filter("streaming"::equals).isPresent())
                        .map(
                                m ->
                                        Map.<String, Object>of(
                                                "application_name", m.name(), "state", "streaming"))
                        .toList();
        PostgresStatus status =
                new PostgresStatus(
                        recovery,
                        timeline,
                        recovery ? Lsn.ZERO : position,
                        false,
                        Optional.empty(),
                        recovery ? position : Lsn.ZERO,
                        recovery ? position : Lsn.ZERO,
                        false,
                        Optional.empty(),
                        false,
                        Lsn.ZERO,
                        false,
                        recovery ? List.of() : senders,
                        SynchronousStandbys.NONE,
                        Map.of(),
                        "",
                        0,
                        wal,
                        new SlotStatus(
                                slots.orElse(published.required()),
                                published.failover(),
                                List.of(),
                                published.consumers(),
                                true));
        return new LocalState(
                LocalState.DataDirectory.PRESENT,
                "",
                cluster.systemId(),
                true,
                MemberState.RUNNING,
                recovery ? Role.REPLICA : Role.PRIMARY,
                Optional.of(status),
                Optional.empty(),
                cluster.leaderMember()
                        .flatMap(m -> m.connUrl().map(url -> new Upstream(m.name(), url))),
                recovery,
                Map.of(),
                here.now(),
                Optional.empty());
    }
}
