package io.matriarch.dcs.raft;

import io.matriarch.backend.Daemons;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.ErrorText;
import io.matriarch.spi.Ticker;
import io.matriarch.spi.net.KnownHosts;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The member of the store in this process: keeps the log on disk, votes, and leads when it is
 * elected. If its disk fails it leaves the others alone, and comes back when the disk does.
 */
final class StoreMember implements AutoCloseable, RatisMachine.Events {
    private static final Logger LOG = LoggerFactory.getLogger(StoreMember.class);
    private static final String SHUTTING_DOWN = "it is shutting down";
    private static final Duration COME_BACK = Duration.ofSeconds(5);
    private static final Set<LifeCycle.State> ENDED =
            LifeCycle.States.CLOSING_OR_CLOSED_OR_EXCEPTION;
    private static final Duration LOOK = Duration.ofSeconds(1);
    private static final Duration CLOSE = Duration.ofSeconds(4);

    /** Leaves time for the response to a recovery request to reach the CLI. */
    private static final Duration QUORUM_WAIT = RaftAdmin.REQUEST.dividedBy(2);

    private final RaftSettings settings;
    private final Address self;
    private final Path folder;
    private final Optional<GrpcTlsConfig> security;
    private final Thread thread;
    private final TickProposer ticks;
    private final NewestGroup newest;
    private final Wire wire;
    private final GroupMonitor monitor;
    private final PeerProbes probes;

    /** Empty if clients need credentials. */
    private final Optional<MemberAccess> access;

    /** The group that the running server belongs to, or wants to join. */
    private volatile GroupIdentity group = GroupIdentity.ORIGINAL;

    private Optional<Recovery> recovery = Optional.empty();
    private Optional<RaftServer> running = Optional.empty();
    private boolean broken;
    private boolean closed;

    private StoreMember(
            RaftSettings settings,
            Optional<GrpcTlsConfig> security,
            Wire wire,
            Predicate<InetAddress> isThisHost,
            UpgradePeriod upgrade) {
        this.settings = settings;
        this.self = settings.self().orElseThrow();
        this.folder = settings.dataDir().resolve(Group.id(self).toString());
        this.security = security;
        this.newest = wire.newest();
        this.wire = wire;
        Path hosts = folder.resolveSibling(folder.getFileName() + ".members");
        this.access =
                security.isPresent()
                        ? Optional.empty()
                        : Optional.of(
                                new MemberAccess(
                                        settings,
                                        wire,
                                        new MemberHosts(hosts),
                                        isThisHost,
                                        upgrade));
        this.monitor = new GroupMonitor(settings, wire);
        this.probes = new PeerProbes(wire, settings.electionMin());
        this.ticks = new TickProposer(new LocalProposal(self, this::server, () -> group));
        // The library's threads are daemons if the one that starts them is.
        this.thread = Daemons.thread("raft-member", this::run);
    }

    /**
     * Starts it. Does not wait for the others.
     *
     * @param wire shared with the client in this process, and closed with this member
     * @throws DcsException.Misconfigured if it can neither listen nor write
     */
    static StoreMember open(RaftSettings settings, Optional<GrpcTlsConfig> security, Wire wire) {
        UpgradePeriod upgrade = new UpgradePeriod(UpgradePeriod.LENGTH, Ticker.system());
        return open(settings, security, wire, KnownHosts::isThisHost, upgrade);
    }

    /**
     * @param isThisHost whether a source address belongs to this host
     */
    static StoreMember open(
            RaftSettings settings,
            Optional<GrpcTlsConfig> security,
            Wire wire,
            Predicate<InetAddress> isThisHost,
            UpgradePeriod upgrade) {
        // A library must not end the process because a port is taken.
        ExitUtils.disableSystemExit();
        StoreMember member = new StoreMember(settings, security, wire, isThisHost, upgrade);
        MemberPreflight.check(settings, member.folder);
        if (security.isEmpty()) {
            LOG.warn(
                    "embedded Raft has no authentication: any user on a member's host can connect to"
                            + " {} and change the cluster state; set raft.password or configure"
                            + " certificates",
                    settings.bind());
        } else if (!settings.allowlist().equals(Allowlist.of(List.of()))) {
            LOG.warn("raft.allowlist has no effect with a password or certificates; remove it");
        }
        member.thread.start();
        member.ticks.start();
        return member;
    }

    private void run() {
        try {
            while (true) {
                try {
                    begin();
                    supervise();
                } catch (IOException | RuntimeException | OutOfMemoryError e) {
                    // The library throws the first two for a folder that it cannot use.
                    LOG.error(
                            "could not start Raft member {}: {}; retrying",
                            self,
                            ErrorText.of(unwrapped(e)));
                    LOG.debug("details of the failed start", e);
                    failed();
                }
                if (isClosed()) {
                    return;
                }
                end();
                if (!pause()) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("Raft member {} was interrupted", self, e);
        }
    }

    /** The library starts on threads of its own, and wraps what they threw. */
    private static Throwable unwrapped(Throwable thrown) {
        boolean wraps = thrown instanceof CompletionException && thrown.getCause() != null;
        return wraps ? unwrapped(thrown.getCause()) : thrown;
    }

    private void begin() throws IOException, InterruptedException {
        Optional<Recovery> requested = takeRecovery();
        if (requested.isPresent()) {
            recover(requested.get());
        }
        boolean known = prepareFolder();
        access.ifPresent(it -> it.prepare(known));
        Optional<RaftServer> server = start(folder, known);
        if (server.isPresent() && !known) {
            LOG.info("Raft member {} has no data yet; contacting the other members", self);
            new Joining(settings, folder, group, server.get(), wire, this::mustStopJoining)
                    .run(monitor.contacts());
        }
        if (!isOver()) {
            LOG.info("embedded Raft started on {}", self);
        }
    }

    /** Builds the new group beside the old one, so an interrupted recovery changes nothing. */
    private void recover(Recovery requested) throws IOException {
        group = requested.group();
        Optional<RaftServer> server = start(MemberFolder.emptyStage(folder), false);
        if (server.isPresent()) {
            requested.run(server.get(), settings, security);
            end();
            MemberFolder.adoptStaged(folder, group);
            LOG.warn(
                    "Raft member {} has recovered the Raft group, and is now its only voter", self);
        }
    }

    /**
     * @param known whether the directory has data of the group
     * @return empty if this member has been closed
     */
    private Optional<RaftServer> start(Path storage, boolean known) throws IOException {
        Parameters parameters = new Parameters();
        security.ifPresent(tls -> GrpcConfigKeys.TLS.setConf(parameters, tls));
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters, (services, types) -> withOwnServices(services));
        GrpcResolver.install();
        RaftServer.Builder builder = RaftServer.newBuilder();
        if (known) {
            builder.setGroup(group.with(settings.members()));
        }
        RaftServer server =
                builder.setServerId(Group.id(self))
                        .setStateMachineRegistry(id -> new RatisMachine(this))
                        .setProperties(MemberProperties.of(settings, storage))
                        .setParameters(parameters)
                        .setOption(RaftStorage.StartupOption.RECOVER)
                        .build();
        synchronized (this) {
            running = Optional.of(server);
            broken = false;
        }
        if (isClosed()) {
            // It was closed while it waited for the partners.
            end();
            return Optional.empty();
        }
        server.start();
        return Optional.of(server);
    }

    /** The interceptor that is added last runs first. */
    private NettyServerBuilder withOwnServices(NettyServerBuilder services) {
        UnaryOperator<String> confirm = request -> access.map(it -> it.confirm(request)).orElse("");
        services.addService(ControlService.of(newest, this::report, this::requestRecovery, confirm))
                .intercept(new Forwarding.ServerSide(wire, this::otherLeader))
                .intercept(
                        new FormerLeaderInterceptor(
                                () -> division().map(RaftServer.Division::getInfo),
                                settings.electionMax()))
                .intercept(new AppendReplyInterceptor(this::division))
                .intercept(new VoteInterceptor(this::voter, settings.electionMin()));
        access.ifPresent(services::intercept);
        return services;
    }

    private RaftServer.Division voter() {
        return division().orElseThrow(() -> new IllegalStateException(self + " has stopped"));
    }

    /** Empty unless this member has a Raft log. */
    Optional<Watchers> watchers() {
        return division().map(RatisMachine::of).map(RatisMachine::watchers);
    }

    /** Passes the Raft leadership on, so that the end of this member causes no election. */
    void handOver(Deadline deadline) {
        division()
                .ifPresent(
                        member ->
                                new LeaderHandover(settings, probes).beforeStop(member, deadline));
    }

    private Optional<VoterReport> report() {
        return division()
                .map(RatisMachine::of)
                .map(machine -> VoterReport.of(machine.flushes(), probes.links(), settings));
    }

    private Optional<Address> otherLeader() {
        return division()
                .map(member -> member.getRaftConf().getPeer(member.getInfo().getLeaderId()))
                .map(Group::address)
                .filter(leader -> !leader.equals(self));
    }

    /** Chooses the group, and returns whether this member has data of that group. */
    private boolean prepareFolder() throws IOException {
        group = MemberFolder.group(folder);
        newest.offer(group);
        monitor.leaveIfReplaced(folder);
        group = MemberFolder.group(folder);
        if (MemberFolder.hasData(folder)) {
            new StorageRepair(settings, folder, wire).run(monitor.contacts());
        }
        return MemberFolder.prepare(folder);
    }

    /** Returns when the server must be stopped. */
    private void supervise() throws IOException, InterruptedException {
        LeaderHandover handover = new LeaderHandover(settings, probes);
        while (!isOver()) {
            Optional<RaftServer.Division> member = division();
            Duration pause = LOOK;
            if (member.isPresent()) {
                access.ifPresent(it -> it.update(member.get()));
                probes.run(member.get(), monitor.updateContacts(member.get()));
                pause = handover.check(member.get(), LOOK);
            }
            // Read first: the library also closes a member that was removed.
            boolean ended = member.filter(StoreMember::hasEnded).isPresent();
            // If the group was replaced meanwhile, the response was about the new group.
            if (member.filter(monitor::isRemoved).isPresent() && !isOver()) {
                end();
                monitor.leaveAsRemoved(folder);
                return;
            }
            if (ended) {
                stoppedUnexpectedly();
            }
            awaitEvent(pause);
        }
    }

    private synchronized void awaitEvent(Duration timeout) throws InterruptedException {
        if (!isOver()) {
            TimeUnit.NANOSECONDS.timedWait(this, timeout.toNanos());
        }
    }

    /** Returns why the request is refused. */
    private Optional<String> requestRecovery(GroupIdentity next) {
        if (MemberFolder.hasLeft(folder)) {
            return Optional.of(
                    "it is no longer a voter, and its group may still have a quorum; list the"
                            + " current voters in raft.partner_addrs, or empty \"%s\" if all are lost"
                                    .formatted(folder));
        }
        Optional<RaftServer.Division> member = division();
        try {
            if (Recovery.findsQuorum(member, wire, settings.members(), QUORUM_WAIT)) {
                return Optional.of(
                        "it receives Raft commits or reaches a majority of the voters, so the"
                                + " quorum is not lost; if raft status disagrees, try again");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of(SHUTTING_DOWN);
        }
        return scheduleRecovery(member, next);
    }

    private synchronized Optional<String> scheduleRecovery(
            Optional<RaftServer.Division> member, GroupIdentity next) {
        if (closed) {
            return Optional.of(SHUTTING_DOWN);
        }
        if (!next.isNewerThan(newest.get()) || !next.isNewerThan(group) || recovery.isPresent()) {
            return Optional.of("another recovery is in progress or has just ended");
        }
        if (!member.equals(division())) {
            return Optional.of("its Raft server has just started or stopped; try again");
        }
        try {
            recovery = Optional.of(Recovery.from(member, next));
        } catch (IOException e) {
            return Optional.of("could not read its Raft log: " + ErrorText.of(e) + "; try again");
        }
        notifyAll();
        return Optional.empty();
    }

    private synchronized Optional<Recovery> takeRecovery() {
        Optional<Recovery> requested = recovery;
        recovery = Optional.empty();
        return requested;
    }

    private synchronized boolean isOver() {
        return closed || broken || recovery.isPresent() || newest.get().isNewerThan(group);
    }

    private boolean mustStopJoining() {
        if (division().filter(StoreMember::hasEnded).isPresent()) {
            stoppedUnexpectedly();
        }
        return isOver();
    }

    private synchronized void stoppedUnexpectedly() {
        if (!broken && !closed) {
            LOG.error(
                    "Raft member {} stopped unexpectedly and will be restarted; see the preceding"
                            + " messages for the cause",
                    self);
            broken = true;
        }
    }

    /** The library closes what it cannot go on with, on whatever thread, and tells nobody. */
    private static boolean hasEnded(RaftServer.Division member) {
        return ENDED.contains(member.getInfo().getLifeCycleState());
    }

    private Optional<RaftServer.Division> division() {
        Optional<RaftServer> server = server();
        try {
            return server.isEmpty()
                    ? Optional.empty()
                    : Optional.of(server.get().getDivision(group.id()));
        } catch (IOException e) {
            // It was not let into the store yet.
            return Optional.empty();
        }
    }

    private synchronized void failed() {
        broken = true;
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private synchronized boolean pause() throws InterruptedException {
        if (broken && !closed) {
            wait(COME_BACK.toMillis());
        }
        return !closed;
    }

    private void end() {
        ticks.follows();
        Optional<RaftServer> server;
        synchronized (this) {
            server = running;
            running = Optional.empty();
        }
        try {
            if (server.isPresent()) {
                server.get().close();
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("could not stop Raft member {} cleanly: {}", self, ErrorText.of(e));
        }
    }

    synchronized Optional<RaftServer> server() {
        return running;
    }

    @Override
    public void leads(RatisMachine machine) {
        LOG.info("Raft member {} is now the Raft leader", self);
        ticks.leads(machine);
    }

    @Override
    public void follows() {
        ticks.follows();
    }

    @Override
    public void watchedKeyChanged() {
        ticks.tickNow();
    }

    @Override
    public synchronized void broken(Throwable cause) {
        if (!broken && !closed) {
            LOG.error(
                    "could not write the Raft log in \"{}\": {}; this member does not take part in"
                            + " Raft until the log is writable; free disk space or replace the disk",
                    folder,
                    ErrorText.of(cause));
        }
        broken = true;
        notifyAll();
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        ticks.close();
        wire.close();
        Optional<RatisMachine> machine = division().map(RatisMachine::of);
        CompletableFuture<Void> ended =
                CompletableFuture.runAsync(
                        this::end, task -> Daemons.thread("raft-end", task).start());
        // After the last snapshot, Ratis and Netty only idle for seconds until their threads end.
        CompletableFuture.anyOf(ended, machine.map(RatisMachine::closed).orElse(ended))
                .completeOnTimeout(null, CLOSE.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
