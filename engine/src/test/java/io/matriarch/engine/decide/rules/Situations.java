package io.matriarch.engine.decide.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.decide.lease.Acknowledgements;
import io.matriarch.engine.decide.lease.LeaseState;
import io.matriarch.engine.decide.lease.LeaseStatus;
import io.matriarch.engine.decide.loop.Decider;
import io.matriarch.engine.decide.loop.Decision;
import io.matriarch.engine.decide.state.ConfirmedWal;
import io.matriarch.engine.decide.state.GraceMemory;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.PeerAnswer;
import io.matriarch.engine.decide.state.RunningAction;
import io.matriarch.engine.decide.state.ServerAnswer;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.decide.state.TermMemory;
import io.matriarch.engine.model.ClusterStatus;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.Floor;
import io.matriarch.engine.model.Health;
import io.matriarch.engine.model.HealthProbe;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.HostDefect;
import io.matriarch.engine.model.LogicalSlots;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Placement;
import io.matriarch.engine.model.Records;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.ServerState;
import io.matriarch.engine.model.SlotStatus;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.Tags;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.ControlData;
import io.matriarch.engine.port.FormerMembers;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.MemberOptions;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.SynchronousStandbys;
import io.matriarch.engine.port.SynchronousStandbys.Standby;
import io.matriarch.engine.port.Upstream;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Builds situations of member {@code a} in a cluster of a, b and c, in the words of the rules. */
public final class Situations {
    public static final String SYSTEM_ID = "7711187191231420287";
    public static final long NOW = Duration.ofHours(1).toNanos();
    public static final long REQUEST_ID = 1;
    public static final Instant WALL = Instant.parse("2026-11-23T02:00:00Z");
    public static final Version INITIALIZED = new Version("i");

    /** Where the other site is found. */
    public static final String ELSEWHERE = "postgres://elsewhere:5432";

    private final Map<String, Object> dynamic = new HashMap<>();
    private Tags tags = Tags.NONE;
    private final Map<String, Placement> placements = new HashMap<>();
    private boolean storeAnswers = true;
    private boolean virtualIp;
    private OptionalLong silentSince = OptionalLong.empty();
    private Optional<String> initialize = Optional.of(SYSTEM_ID);
    private Version initializeVersion = INITIALIZED;
    private Optional<String> leader = Optional.empty();
    private Optional<String> formerLeader = Optional.empty();
    private Optional<FailoverRequest> failover = Optional.empty();
    private Optional<List<HistoryLine>> history = Optional.empty();
    private Lsn optime = Lsn.ZERO;
    private LeaseStatus lease = LeaseStatus.none(Duration.ofSeconds(30));
    private LocalState local = running(true, 1, 1000);
    private Optional<RunningAction> action = Optional.empty();
    private boolean fencing;
    private Health health = Health.GOOD;
    private final Map<String, PeerAnswer> peers = new HashMap<>();
    private final Map<String, Member> members = new TreeMap<>();
    private boolean poolers;
    private Instant wall = WALL;
    private Optional<Order> order = Optional.empty();
    private Memory memory = Memory.START;
    private long readAt = NOW;
    private boolean rewind = true;
    private boolean wipe;
    private boolean backup;
    private boolean configured = true;
    private List<String> unkept = List.of();
    private SyncState sync = SyncState.NONE;
    private final Map<String, String> failsafe = new TreeMap<>();
    private final Map<String, ServerAnswer> servers = new HashMap<>();
    private FormerMembers formerMembers = FormerMembers.NONE;
    private Optional<Term> term = Optional.empty();
    private String id = "id-a";
    private String self = "a";
    private boolean termBegun = true;
    private long releasedTerm;
    private Optional<Floor> floor = Optional.empty();
    private long leaderKeyVersion;

    private Situations() {
        members.put("a", member("a"));
        members.put("b", member("b"));
        members.put("c", member("c"));
    }

    private Optional<String> walTransferObstacle = Optional.empty();
    private LogicalSlots logicalSlots = LogicalSlots.NONE;

    public static Situations member() {
        return new Situations();
    }

    private static Member member(String name) {
        return publishing(name, "running", Role.REPLICA, 1);
    }

    private static Member publishing(String name, String state, Role role, int timeline) {
        return new Member(
                name,
                Optional.of("postgres://" + name + ":5432/postgres"),
                Optional.of("http://" + name + ":8008/patroni"),
                state,
                Optional.of(role),
                Optional.of("5.0.0"),
                Tags.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                timeline,
                true,
                Map.of(),
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Placement.NONE,
                Optional.empty());
    }

    public static LocalState running(boolean recovery, int timeline, long position) {
        PostgresStatus status =
                new PostgresStatus(
                        recovery,
                        timeline,
                        recovery ? Lsn.ZERO : new Lsn(position),
                        false,
                        recovery ? Optional.empty() : Optional.of(new Lsn(position)),
                        recovery ? new Lsn(position) : Lsn.ZERO,
                        recovery ? new Lsn(position) : Lsn.ZERO,
                        false,
                        Optional.empty(),
                        recovery,
                        Lsn.ZERO,
                        false,
                        recovery
                                ? List.of()
                                : List.of(
                                        Map.of("application_name", "b", "state", "streaming"),
                                        Map.of("application_name", "c", "state", "startup")),
                        SynchronousStandbys.NONE,
                        Map.of(),
                        "2026-11-23 02:24:37+00:00",
                        150018,
                        Optional.of(WalPosition.withoutHistory(timeline, new Lsn(position))),
                        SlotStatus.NONE);
        return new LocalState(
                LocalState.DataDirectory.PRESENT,
                "",
                Optional.of(SYSTEM_ID),
                true,
                MemberState.RUNNING,
                recovery ? Role.REPLICA : Role.PRIMARY,
                Optional.of(status),
                Optional.empty(),
                Optional.of(new Upstream("b", "postgres://b:5432/postgres")),
                recovery,
                Map.of(),
                NOW - Duration.ofMinutes(5).toNanos(),
                Optional.empty());
    }

    public static LocalState stopped(Role role, boolean standbyConfigured, String clusterState) {
        return new LocalState(
                LocalState.DataDirectory.PRESENT,
                "",
                Optional.of(SYSTEM_ID),
                false,
                MemberState.CRASHED,
                role,
                Optional.empty(),
                Optional.of(new ControlData(clusterState, 1, new Lsn(2000), true)),
                Optional.empty(),
                standbyConfigured,
                Map.of(),
                NOW - Duration.ofMinutes(5).toNanos(),
                Optional.empty());
    }

    /** A primary that runs and does not answer its daemon. */
    public static LocalState mute() {
        return mute(MemberState.RUNNING, Role.PRIMARY);
    }

    public static LocalState mute(MemberState state, Role role) {
        LocalState s = running(false, 1, 1000);
        return new LocalState(
                s.dataDirectory(),
                s.problem(),
                s.systemId(),
                true,
                state,
                role,
                Optional.empty(),
                s.control(),
                s.upstream(),
                role == Role.REPLICA,
                s.pendingRestart(),
                s.stateSince(),
                Optional.empty());
    }

    public static LocalState empty() {
        return new LocalState(
                LocalState.DataDirectory.EMPTY,
                "",
                Optional.empty(),
                false,
                MemberState.STOPPED,
                Role.UNINITIALIZED,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                Map.of(),
                NOW,
                Optional.empty());
    }

    public Situations primary() {
        local = running(false, 1, 1000);
        return this;
    }

    public Situations primaryOnTimeline(int timeline) {
        local = running(false, timeline, 1000);
        return this;
    }

    /** A primary from which nobody streams. */
    public Situations alone() {
        primary();
        PostgresStatus s = local.status().orElseThrow();
        return status(
                new PostgresStatus(
                        false,
                        s.timeline(),
                        s.position(),
                        s.flushAwaited(),
                        Optional.empty(),
                        Lsn.ZERO,
                        Lsn.ZERO,
                        false,
                        Optional.empty(),
                        false,
                        Lsn.ZERO,
                        false,
                        List.of(),
                        SynchronousStandbys.NONE,
                        Map.of(),
                        s.postmasterStartTime(),
                        s.serverVersion(),
                        s.wal(),
                        SlotStatus.NONE));
    }

    private Situations status(PostgresStatus status) {
        return changed(Optional.of(status), local.upstream(), local.stateSince());
    }

    /** The server as it is but for these. */
    private Situations changed(
            Optional<PostgresStatus> status, Optional<Upstream> upstream, long stateSince) {
        LocalState s = local;
        local =
                new LocalState(
                        s.dataDirectory(),
                        s.problem(),
                        s.systemId(),
                        s.postmasterAlive(),
                        s.state(),
                        s.role(),
                        status,
                        s.control(),
                        upstream,
                        s.standbyConfigured(),
                        s.pendingRestart(),
                        stateSince,
                        Optional.empty());
        return this;
    }

    /** Streams from the other site. */
    public static LocalState standbyLeader() {
        return standbyAs(Role.STANDBY_LEADER, Upstream.otherSite(ELSEWHERE));
    }

    /** It has heard of its promotion, and is not open yet. */
    public static LocalState promoted() {
        return standbyAs(Role.PROMOTED, new Upstream("b", "postgres://b:5432/postgres"));
    }

    private static LocalState standbyAs(Role role, Upstream upstream) {
        LocalState s = running(true, 1, 1000);
        return new LocalState(
                s.dataDirectory(),
                s.problem(),
                s.systemId(),
                true,
                s.state(),
                role,
                s.status(),
                s.control(),
                Optional.of(upstream),
                true,
                s.pendingRestart(),
                s.stateSince(),
                Optional.empty());
    }

    /** A standby that receives nothing. */
    public Situations disconnected() {
        PostgresStatus s = local.status().orElseThrow();
        return status(
                new PostgresStatus(
                        true,
                        s.timeline(),
                        s.position(),
                        false,
                        Optional.empty(),
                        s.received(),
                        s.replayed(),
                        false,
                        Optional.empty(),
                        false,
                        Lsn.ZERO,
                        false,
                        List.of(),
                        s.synchronous(),
                        Map.of(),
                        s.postmasterStartTime(),
                        s.serverVersion(),
                        s.wal(),
                        SlotStatus.NONE));
    }

    /** A standby that was told of nobody to stream from. */
    public Situations archiving() {
        disconnected();
        return changed(local.status(), Optional.empty(), local.stateSince());
    }

    /** A data directory that says so little. */
    public static LocalState directory(
            LocalState.DataDirectory kind, Optional<String> systemId, boolean alive) {
        return new LocalState(
                kind,
                "permission denied",
                systemId,
                alive,
                alive ? MemberState.RUNNING : MemberState.STOPPED,
                Role.PRIMARY,
                alive ? running(false, 1, 1000).status() : Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                Map.of(),
                NOW,
                Optional.empty());
    }

    /** The cluster follows another one. */
    public Situations following() {
        return configured("standby_cluster", Map.of("host", "elsewhere"));
    }

    /** The server has ended a moment ago. */
    public Situations lately() {
        return changed(local.status(), local.upstream(), NOW);
    }

    public Situations standby(long position) {
        local = running(true, 1, position);
        return this;
    }

    public Situations local(LocalState state) {
        local = state;
        return this;
    }

    public Situations paused() {
        return pausedUnpublished().publishingPause("a");
    }

    /** For this long, {@code /status} has not shown that the leader is unfenced. */
    public Situations unfencedMissingFor(Duration time) {
        return remembering(
                memory.withGrace(
                        new GraceMemory(
                                false,
                                OptionalLong.empty(),
                                OptionalLong.empty(),
                                OptionalLong.of(NOW - time.toNanos()),
                                ConfirmedWal.NONE,
                                Optional.empty())));
    }

    /** It has heard of maintenance mode, and nobody knows that. */
    public Situations pausedUnpublished() {
        dynamic.put("pause", true);
        return this;
    }

    /** Dynamic settings, a name and a value in turn. */
    public Situations configured(Object... settings) {
        for (int i = 0; i < settings.length; i += 2) {
            dynamic.put(settings[i].toString(), settings[i + 1]);
        }
        return this;
    }

    /** What the sync key says. */
    public Situations published(String by, int quorum, String... voters) {
        sync = new SyncState(Optional.of(by), List.of(voters), quorum);
        return this;
    }

    /** What commits wait for, and standbys with their positions, a name and a number in turn. */
    public Situations awaiting(StandbyNames names, Object... streaming) {
        List<Standby> standbys = new ArrayList<>();
        for (int i = 0; i < streaming.length; i += 2) {
            standbys.add(
                    new Standby(
                            streaming[i].toString(), "async", new Lsn((Integer) streaming[i + 1])));
        }
        PostgresStatus s = local.status().orElseThrow();
        return status(
                new PostgresStatus(
                        s.inRecovery(),
                        s.timeline(),
                        s.position(),
                        s.flushAwaited(),
                        s.confirmed(),
                        s.received(),
                        s.replayed(),
                        s.replayPaused(),
                        s.replayedTimestamp(),
                        s.streaming(),
                        s.latestEnd(),
                        s.archiveRecovery(),
                        s.senders(),
                        new SynchronousStandbys(names, false, standbys),
                        s.slots(),
                        s.postmasterStartTime(),
                        s.serverVersion(),
                        s.wal(),
                        SlotStatus.NONE));
    }

    /** Commits are known to wait for the standbys of {@link #awaiting}. */
    public Situations enforced() {
        return status(local.status().orElseThrow().withEnforcedStandbys());
    }

    public Situations startTimeout(Duration timeout) {
        dynamic.put("primary_start_timeout", timeout.toSeconds());
        return this;
    }

    /** The lease was proven this long ago (ttl 30 s). */
    public Situations leaseProvenBefore(Duration age) {
        long until = NOW - age.toNanos() + Duration.ofSeconds(30).toNanos();
        lease =
                new LeaseStatus(
                        LeaseState.HELD,
                        Optional.of(new Lease("a", 7, until, new Version("1"))),
                        Duration.ofSeconds(30),
                        false);
        return this;
    }

    /** The record was found to carry the member's name. */
    public Situations leaseFound() {
        leaseProvenBefore(Duration.ZERO);
        lease = new LeaseStatus(lease.state(), lease.lease(), lease.effectiveTtl(), true);
        return beforeItsTerm();
    }

    /** An earlier process proved the lease this long ago. */
    public Situations leaseInherited(Duration age) {
        leaseProvenBefore(age);
        lease = new LeaseStatus(LeaseState.INHERITED, lease.lease(), Duration.ofSeconds(30), true);
        return this;
    }

    /** It was given up, and the store has not said so. */
    public Situations leaseReleasing() {
        lease =
                new LeaseStatus(
                        LeaseState.RELEASING, Optional.empty(), Duration.ofSeconds(30), false);
        return this;
    }

    public Situations leaseUnconfirmed() {
        lease = new LeaseStatus(LeaseState.UNCONFIRMED, lease.lease(), lease.effectiveTtl(), false);
        return this;
    }

    public Situations leaseRefused() {
        lease =
                new LeaseStatus(
                        LeaseState.REFUSED, Optional.empty(), Duration.ofSeconds(30), false);
        return this;
    }

    /** Failsafe mode is on, and its key names these. */
    public Situations failsafe(String... names) {
        for (String name : names) {
            failsafe.put(name, "http://" + name + ":8008/patroni");
        }
        return configured("failsafe_mode", true);
    }

    /** All members have agreed to a question of that time. */
    public Situations agreedBefore(Duration age) {
        return told(
                new Acknowledgements(
                        OptionalLong.empty(),
                        OptionalLong.of(NOW - age.toNanos()),
                        Duration.ofSeconds(20),
                        "",
                        OptionalLong.empty()));
    }

    /** What the members say to this leader. */
    public Situations told(Acknowledgements word) {
        lease = lease.with(word);
        return this;
    }

    public Situations ledBy(String name) {
        leader = Optional.of(name);
        return this;
    }

    public Situations formerlyLedBy(String name) {
        formerLeader = Optional.of(name);
        return this;
    }

    public Situations publishing(String name, Role role, int timeline) {
        members.put(name, publishing(name, members.get(name).state(), role, timeline));
        return this;
    }

    /** It has a lease, and nothing else in the store. */
    public Situations withoutRecord(String name) {
        members.put(name, Member.named(name));
        return this;
    }

    /** What another member wishes, by its record. */
    public Situations publishing(String name, Map<String, Object> wishes) {
        Member m = members.get(name);
        return publishing(m, new Tags(wishes), m.position(), m.timeline(), m.pause());
    }

    /** The record of a standby that has so much WAL. */
    public Situations publishing(String name, int timeline, long position) {
        Member m = members.get(name);
        return publishing(m, m.tags(), Optional.of(new Lsn(position)), timeline, m.pause());
    }

    /** The member key of a standby that streams and has so much WAL. */
    public Situations streaming(String name, long position) {
        Member m = members.get(name);
        members.put(
                name,
                new Member(
                        name,
                        m.connUrl(),
                        m.apiUrl(),
                        m.state(),
                        m.role(),
                        m.version(),
                        m.tags(),
                        Optional.of(new Lsn(position)),
                        m.received(),
                        m.replayed(),
                        Optional.of("streaming"),
                        m.timeline(),
                        m.checkpointAfterPromote(),
                        m.pendingRestart(),
                        m.scheduledRestart(),
                        m.pause(),
                        m.copy(),
                        m.id(),
                        m.term(),
                        Placement.NONE,
                        Optional.empty()));
        return this;
    }

    /** The member key of a standby in this state. */
    public Situations inState(String name, String state) {
        members.put(name, publishing(name, state, Role.REPLICA, 1));
        return this;
    }

    /** The record of a member that has not heard of the end of maintenance mode. */
    public Situations publishingPause(String name) {
        Member m = members.get(name);
        return publishing(m, m.tags(), m.position(), m.timeline(), true);
    }

    private Situations publishing(
            Member m, Tags wishes, Optional<Lsn> position, int timeline, boolean pause) {
        members.put(
                m.name(),
                new Member(
                        m.name(),
                        m.connUrl(),
                        m.apiUrl(),
                        m.state(),
                        m.role(),
                        m.version(),
                        wishes,
                        position,
                        m.received(),
                        m.replayed(),
                        m.replicationState(),
                        timeline,
                        m.checkpointAfterPromote(),
                        m.pendingRestart(),
                        m.scheduledRestart(),
                        pause,
                        Optional.empty(),
                        m.id(),
                        m.term(),
                        Placement.NONE,
                        Optional.empty()));
        return this;
    }

    public Situations standbyOn(int timeline, long position) {
        local = running(true, timeline, position);
        return this;
    }

    public Situations readBefore(Duration age) {
        readAt = NOW - age.toNanos();
        return this;
    }

    public Situations storeDown() {
        return storeSilentFor(Duration.ofMillis(1));
    }

    /** The last read has succeeded, and another request is under way. */
    public Situations awaitingDcs() {
        silentSince = OptionalLong.of(NOW - 1);
        return this;
    }

    /** Nothing was answered for this long. */
    public Situations storeSilentFor(Duration time) {
        storeAnswers = false;
        silentSince = OptionalLong.of(NOW - time.toNanos());
        return this;
    }

    public Situations initialize(Optional<String> text) {
        initialize = text;
        return this;
    }

    public Situations initialize(Optional<String> text, String version) {
        initializeVersion = new Version(version);
        return initialize(text);
    }

    /** What the other members publish about themselves. */
    public Situations others(String state) {
        for (String name : List.of("b", "c")) {
            Member m = members.get(name);
            members.put(name, publishing(name, state, m.role().orElseThrow(), m.timeline()));
        }
        return this;
    }

    public Situations requested(Optional<String> from, Optional<String> to) {
        failover = Optional.of(FailoverRequest.of(from, to));
        return this;
    }

    /** Puts members into a site, and adds the new ones. Their Raft address is {@code NAME:2222}. */
    public Situations inSite(String site, String... names) {
        for (String name : names) {
            members.putIfAbsent(name, member(name));
            placements.put(name, new Placement(Optional.of(site), Optional.of(name + ":2222")));
        }
        return this;
    }

    public Situations switchoverToSite(Optional<String> from, String site) {
        failover =
                Optional.of(
                        new FailoverRequest(
                                from,
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.of(site)));
        return this;
    }

    public Situations switchoverIn(Duration left, String from, String to) {
        failover =
                Optional.of(
                        new FailoverRequest(
                                Optional.of(from),
                                Optional.of(to),
                                Optional.of(WALL.plus(left).atOffset(ZoneOffset.UTC)),
                                Optional.empty(),
                                Optional.empty()));
        return this;
    }

    public Situations clusterTimeline(int timeline) {
        return clusterLeft(timeline - 1, 1);
    }

    /** The next timeline began there. */
    public Situations clusterLeft(int timeline, long position) {
        history =
                Optional.of(
                        List.of(
                                new HistoryLine(
                                        timeline,
                                        new Lsn(position),
                                        "x",
                                        Optional.empty(),
                                        Optional.empty())));
        return this;
    }

    public Situations history(List<HistoryLine> lines) {
        history = Optional.of(lines);
        return this;
    }

    /** The history knows who began it. */
    public Situations clusterTimeline(int timeline, String leader) {
        HistoryLine line =
                new HistoryLine(
                        timeline - 1, new Lsn(500), "", Optional.empty(), Optional.of(leader));
        history = Optional.of(List.of(line));
        return this;
    }

    public Situations optime(long bytes) {
        optime = new Lsn(bytes);
        return this;
    }

    public Situations peer(
            String name, boolean primary, long position, Map<String, Object> peerTags) {
        peers.put(
                name,
                new PeerAnswer(
                        NOW,
                        false,
                        Optional.of(
                                new PeerStatus(
                                        true,
                                        primary,
                                        new Lsn(position),
                                        1,
                                        new Tags(peerTags),
                                        false))));
        return this;
    }

    /**
     * @param timeline 0 of a standby that cannot tell it
     */
    public Situations peerOn(int timeline, String name, long position) {
        return peerReplaying(timeline, name, position, position);
    }

    /** It has received more than it has replayed. */
    public Situations peerReplaying(int timeline, String name, long position, long replayed) {
        PeerStatus status =
                new PeerStatus(
                        true,
                        false,
                        new Lsn(position),
                        new Lsn(replayed),
                        timeline,
                        Tags.NONE,
                        false,
                        false,
                        Optional.empty(),
                        List.of());
        peers.put(name, new PeerAnswer(NOW, false, Optional.of(status)));
        return this;
    }

    /** Its daemon reports that the data directory is empty. */
    public Situations emptyPeer(String name) {
        ElectionReport report =
                new ElectionReport(
                        "id-" + name,
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        false,
                        false,
                        false,
                        false,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        false);
        PeerStatus status =
                new PeerStatus(
                        false,
                        false,
                        Lsn.ZERO,
                        Lsn.ZERO,
                        0,
                        Tags.NONE,
                        false,
                        false,
                        Optional.of(report),
                        List.of());
        peers.put(name, new PeerAnswer(NOW, false, Optional.of(status)));
        return this;
    }

    /** Its daemon reports a primary with this system identifier. */
    Situations primaryPeer(String name, String systemId) {
        PeerStatus status =
                new PeerStatus(
                        true,
                        true,
                        Lsn.ZERO,
                        Lsn.ZERO,
                        1,
                        Tags.NONE,
                        false,
                        false,
                        Optional.empty(),
                        List.of(),
                        new PeerStatus.Sender(
                                Optional.of(name), Optional.empty(), Optional.of(systemId)),
                        false);
        peers.put(name, new PeerAnswer(NOW, false, Optional.of(status)));
        return this;
    }

    public Situations stoppedPeer(String name) {
        PeerStatus status = new PeerStatus(false, false, Lsn.ZERO, 0, Tags.NONE, false);
        peers.put(name, new PeerAnswer(NOW, false, Optional.of(status)));
        return this;
    }

    /** It was asked, and may answer yet. */
    public Situations slowPeer(String name) {
        peers.put(name, new PeerAnswer(NOW, true, Optional.empty()));
        return this;
    }

    /** The peers so far were asked this long ago. */
    public Situations askedBefore(Duration age) {
        peers.replaceAll(
                (name, answer) ->
                        new PeerAnswer(NOW - age.toNanos(), answer.pending(), answer.status()));
        return this;
    }

    public Situations silentPeer(String name) {
        peers.put(name, new PeerAnswer(NOW, false, Optional.empty()));
        return this;
    }

    public Situations doing(PostgresAction what, Optional<ActionProgress> progress) {
        action = Optional.of(new RunningAction(what, NOW - 1, 7, progress, false));
        return this;
    }

    public Situations hung(HealthProbe... failed) {
        health = new Health(List.of(failed), true, failed.length > 0);
        return this;
    }

    public Situations slowProbes() {
        return hung();
    }

    public Situations fencing() {
        fencing = true;
        return this;
    }

    public Situations ordered(Order what) {
        order = Optional.of(what);
        return this;
    }

    public Situations withPoolers() {
        poolers = true;
        return this;
    }

    public Situations atWallClock(Instant time) {
        wall = time;
        return this;
    }

    public Situations remembering(Memory what) {
        memory = what;
        return this;
    }

    public Situations withoutConfig() {
        configured = false;
        return this;
    }

    /** These settings protect data, are on and do nothing. */
    public Situations unkept(String... settings) {
        unkept = List.of(settings);
        return this;
    }

    public Situations tagged(String tag, Object value) {
        tags = new Tags(Map.of(tag, value));
        return this;
    }

    public Situations withOpenApi() {
        walTransferObstacle = Optional.of("its REST API has no authentication");
        return this;
    }

    public Situations withoutRewind() {
        rewind = false;
        return this;
    }

    public Situations withVirtualIp() {
        virtualIp = true;
        return this;
    }

    /** A method of making replicas needs no leader. */
    public Situations hasBackup() {
        backup = true;
        return this;
    }

    public Situations mayWipe() {
        wipe = true;
        return this;
    }

    /** The newest term that this member knows. */
    public Situations knowing(Term newest) {
        term = Optional.of(newest);
        return beforeItsTerm();
    }

    /** It has not begun a term under its present lease. */
    public Situations beforeItsTerm() {
        termBegun = false;
        return this;
    }

    /** Its data directory is not the one that the sample terms know. */
    public Situations withOtherData() {
        id = "other";
        return this;
    }

    /** The leader of this term has handed over cleanly. */
    public Situations released(long number) {
        releasedTerm = number;
        return this;
    }

    /** The situation is that of this standby instead of a's. */
    Situations as(String name, String memberId, WalPosition wal) {
        self = name;
        id = memberId;
        return status(local.status().orElseThrow().withWal(wal));
    }

    /** The floor in the status key. */
    public Situations logicalSlots(LogicalSlots published) {
        logicalSlots = published;
        return this;
    }

    public Situations floor(Floor published) {
        floor = Optional.of(published);
        return optime(published.position().end().bytes());
    }

    /** A member of this release responds. Its PostgreSQL runs if the report has a position. */
    public Situations reporting(String name, ElectionReport report) {
        Lsn end = report.wal().map(WalPosition::end).orElse(Lsn.ZERO);
        PeerStatus status =
                new PeerStatus(
                        report.wal().isPresent(),
                        false,
                        end,
                        end,
                        1,
                        Tags.NONE,
                        false,
                        false,
                        Optional.of(report),
                        List.of());
        peers.put(name, new PeerAnswer(NOW, false, Optional.of(status)));
        return this;
    }

    /** A standby of this release responds, with the ID that the sample terms know. */
    public Situations reporting(String name, long position) {
        return reporting(name, position, Optional.of("/service/demo"));
    }

    /** The same with this path, which release defdaa03 does not report. */
    public Situations reporting(String name, long position, Optional<String> path) {
        Optional<WalPosition> wal = Optional.of(WalPosition.withoutHistory(1, new Lsn(position)));
        return reporting(
                name,
                new ElectionReport(
                        "id-" + name,
                        Optional.empty(),
                        wal,
                        true,
                        false,
                        false,
                        false,
                        false,
                        path,
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        false));
    }

    /** The leader key has been written this many times. */
    public Situations renewals(long count) {
        leaderKeyVersion = count;
        return this;
    }

    public Situations formerMembers(FormerMembers known) {
        formerMembers = known;
        return this;
    }

    public Situations withoutKey(String name) {
        members.remove(name);
        return this;
    }

    /** The member key of a Matriarch member whose PostgreSQL is on this host. */
    public Situations key(String name, String host, String memberId, Optional<Term> published) {
        return key(name, host, Optional.of(memberId), published);
    }

    /** Without an ID, the key is like Patroni's. */
    public Situations key(
            String name, String host, Optional<String> memberId, Optional<Term> published) {
        Member m = members.get(name);
        members.put(
                name,
                new Member(
                        name,
                        Optional.of("postgres://" + host + ":5432/postgres"),
                        m.apiUrl(),
                        m.state(),
                        m.role(),
                        m.version(),
                        m.tags(),
                        m.position(),
                        m.received(),
                        m.replayed(),
                        m.replicationState(),
                        m.timeline(),
                        m.checkpointAfterPromote(),
                        m.pendingRestart(),
                        m.scheduledRestart(),
                        m.pause(),
                        m.copy(),
                        memberId,
                        published,
                        Placement.NONE,
                        Optional.empty()));
        return this;
    }

    /** The member's key lists these defects. Without this call, it is like Patroni's. */
    public Situations defects(String name, HostDefect... defects) {
        Member m = members.getOrDefault(name, member(name));
        members.put(
                name,
                new Member(
                        name,
                        m.connUrl(),
                        m.apiUrl(),
                        m.state(),
                        m.role(),
                        m.version(),
                        m.tags(),
                        m.position(),
                        m.received(),
                        m.replayed(),
                        m.replicationState(),
                        m.timeline(),
                        m.checkpointAfterPromote(),
                        m.pendingRestart(),
                        m.scheduledRestart(),
                        m.pause(),
                        m.copy(),
                        m.id(),
                        m.term(),
                        m.placement(),
                        Optional.of(List.of(defects))));
        return this;
    }

    /** The result of a direct connection to the member's PostgreSQL. */
    public Situations server(String name, ServerState state) {
        servers.put(name, new ServerAnswer(NOW, Optional.of(state)));
        return this;
    }

    /**
     * A member that holds the lease has begun and announced a term, unless the test says otherwise.
     */
    public Situation now() {
        Situation s = build(storeAnswers);
        if (!termBegun || !s.leading() || local.systemId().isEmpty() || s.term().isPresent()) {
            return s;
        }
        Situation seen = build(true);
        Situation begun = seen.withMemory(Terms.begin(seen));
        TermMemory terms = Terms.update(begun);
        return s.withMemory(s.memory().withTerms(it -> terms.withAnnounced(terms.newest())));
    }

    private Situation build(boolean dcsResponds) {
        ClusterView view = view(leader);
        Optional<ClusterView> seen = dcsResponds ? Optional.of(view) : Optional.empty();
        return new Situation(
                new MemberOptions(
                        self,
                        "demo",
                        "postgres://" + self + ":5432/postgres",
                        "http://" + self + ":8008/patroni",
                        Optional.empty(),
                        tags,
                        Optional.of(Map.of("ttl", 30)),
                        Optional.of(Map.of("ttl", 30, "synchronous_mode", true)),
                        rewind,
                        wipe,
                        wipe,
                        backup,
                        unkept,
                        Map.of(),
                        placements.getOrDefault(self, Placement.NONE),
                        walTransferObstacle,
                        virtualIp),
                DynamicConfig.settings(dynamic).settings(),
                NOW,
                wall,
                seen,
                Optional.of(view),
                formerLeader.map(name -> view(Optional.of(name))),
                silentSince,
                lease,
                local,
                NOW,
                health,
                action,
                fencing,
                peers,
                servers,
                formerMembers,
                poolers,
                term.isEmpty()
                        ? withOrder()
                        : withOrder()
                                .withTerms(
                                        it ->
                                                it.withMemberId(id)
                                                        .withPath(Optional.of("/service/demo"))
                                                        .withNewest(term)));
    }

    private Memory withOrder() {
        if (order.isEmpty()) {
            return memory;
        }
        return memory.withRequests(
                it ->
                        order.get() instanceof Order.Shutdown
                                ? it.withShutdown()
                                : it.withPending(REQUEST_ID, order.get(), false));
    }

    private ClusterView view(Optional<String> leadBy) {
        return new ClusterView(
                initialize,
                Optional.of(Map.of("ttl", 30)),
                Optional.of(new Version("c")).filter(version -> configured),
                leadBy,
                placed(),
                failover,
                Optional.of(new Version("f")),
                sync,
                sync.isEmpty() ? Optional.empty() : Optional.of(new Version("s")),
                history,
                new ClusterStatus(
                        optime,
                        Map.of(),
                        List.of(),
                        Optional.empty(),
                        releasedTerm,
                        floor,
                        leader.or(() -> formerLeader).map(placements::get).flatMap(Placement::site),
                        logicalSlots,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()),
                failsafe,
                snapshot());
    }

    private TreeMap<String, Member> placed() {
        TreeMap<String, Member> all = new TreeMap<>(members);
        all.replaceAll(
                (name, m) ->
                        placements.containsKey(name)
                                ? Records.with(m, "placement", placements.get(name))
                                : m);
        return all;
    }

    private Snapshot snapshot() {
        Map<EntryKind, Entry> entries = new HashMap<>();
        initialize.ifPresent(
                text ->
                        entries.put(
                                EntryKind.INITIALIZE,
                                new Entry(
                                        EntryKind.INITIALIZE,
                                        text,
                                        initializeVersion,
                                        Optional.empty())));
        leader.filter(name -> leaderKeyVersion > 0)
                .ifPresent(
                        name ->
                                entries.put(
                                        EntryKind.LEADER,
                                        new Entry(
                                                EntryKind.LEADER,
                                                name,
                                                new Version("l" + leaderKeyVersion),
                                                Optional.empty())));
        if (releasedTerm > 0) {
            Version version = new Version("s" + releasedTerm);
            entries.put(
                    EntryKind.STATUS, new Entry(EntryKind.STATUS, "{}", version, Optional.empty()));
        }
        return new Snapshot(entries, new TreeMap<>(), readAt);
    }

    public Decision decide() {
        Decision decision = Decider.decide(now());
        // Every test of a rule also checks the wording of its message.
        assertThat(decision.message())
                .doesNotContainPattern(MessagePatterns.JAVA_TO_STRING)
                .doesNotContainPattern(MessagePatterns.RESULT);
        return decision;
    }

    /** The decision after the term, as one cycle has revised it, was saved and published. */
    public Decision decideAfterAnnouncing() {
        Memory announced = decide().memory().withTerms(it -> it.withAnnounced(it.newest()));
        return Decider.decide(now().withMemory(announced));
    }
}
