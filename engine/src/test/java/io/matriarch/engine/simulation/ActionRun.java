package io.matriarch.engine.simulation;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.port.ActionPort.ActionListener;
import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.Upstream;
import io.matriarch.engine.replication.ArchiveWait;
import io.matriarch.engine.replication.BlockedReplay;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** One action under way. Its own steps freeze and die with the daemon; what it began does not. */
final class ActionRun {
    private static final ActionResult SUCCEEDED = new ActionResult.Succeeded();

    private final World world;
    private final Node node;
    private final Server server;
    private final DaemonLane lane;
    private final ModelPostgres port;
    private final PostgresAction action;
    private final ActionListener listener;
    private Optional<MemberState> state = Optional.empty();
    private boolean ended;
    private boolean promoting;
    private boolean filling;

    ActionRun(
            World world,
            Node node,
            DaemonLane lane,
            ModelPostgres port,
            PostgresAction action,
            ActionListener listener) {
        this.world = world;
        this.node = node;
        this.server = node.server();
        this.lane = lane;
        this.port = port;
        this.action = action;
        this.listener = listener;
    }

    /** What to publish while no process runs. */
    Optional<MemberState> state() {
        return state;
    }

    void begin() {
        if (action instanceof PostgresAction.Bootstrap) {
            bootstrap();
        } else if (action instanceof PostgresAction.Clone clone) {
            fillFromBackupOr(clone.source(), clone.follow());
        } else if (action instanceof PostgresAction.CloneFromBackup) {
            node.baseBackup()
                    .ifPresentOrElse(
                            backup -> restore(backup, Optional.empty()),
                            () -> later(1_500, () -> fail("there is no backup")));
        } else if (action instanceof PostgresAction.CloneOtherSite clone) {
            fill(clone.site().asPrimary(), clone.site());
        } else if (action instanceof PostgresAction.CatchUp fetch) {
            later(250, () -> catchUp(fetch.site()));
        } else if (action instanceof PostgresAction.StartPrimary start) {
            startAs(false, Optional.empty(), start.timeout());
        } else if (action instanceof PostgresAction.StartStandby start) {
            startAs(true, start.upstream(), start.timeout());
        } else if (action instanceof PostgresAction.Stop stop) {
            stop(stop);
        } else if (action instanceof PostgresAction.Restart restart) {
            restart(restart.timeout());
        } else if (action instanceof PostgresAction.FetchWal fetch) {
            unblockReplay(Duration.ZERO, () -> fetchWal(fetch));
        } else if (action instanceof PostgresAction.StopAtEndOfWal) {
            node.reaches(HandoverStep.ENDING_RECOVERY);
            later(60, this::stopAtEndOfWal);
        } else if (action instanceof PostgresAction.FetchOfferedWal fetch) {
            node.reaches(HandoverStep.FETCHING_WAL);
            unblockReplay(Duration.ZERO, () -> later(150, () -> fetchOfferedWal(fetch)));
        } else if (action instanceof PostgresAction.Promote promote) {
            long usual = node.noise("slow pre_promote").chance(0.1) ? 3_000 : 250;
            later(
                    server.tempo().slowPrePromote ? 600_000 : usual,
                    () -> promoteAfterArchive(promote));
        } else if (action instanceof PostgresAction.Follow follow) {
            later(150, () -> follow(follow.upstream()));
        } else if (action instanceof PostgresAction.CheckDivergence check) {
            later(250, () -> finish(divergence(check.leader())));
        } else if (action instanceof PostgresAction.Rewind rewind) {
            rewind(rewind.leader());
        } else if (action instanceof PostgresAction.Reinitialize again) {
            reinitialize(again);
        } else if (action instanceof PostgresAction.CrashRecovery recovery) {
            long usual = node.noise("CrashRecovery").millis(300, 3_000);
            lane.timer(
                    server.beginSingleUser(usual),
                    () -> ifRunning(() -> crashRecovery(recovery.floor())));
        }
    }

    /** The polite way: what can be undone is undone. */
    void cancel() {
        if (promoting || action instanceof PostgresAction.Stop) {
            return;
        }
        abort();
    }

    /** The hard way: whatever it is doing, it ends now. */
    void abort() {
        if (!ended) {
            world.trace(node.name(), "action cancelled: " + action.title());
            if (filling) {
                removeHalfFilled();
            }
            finish(new ActionResult.Cancelled());
        }
    }

    private void finish(ActionResult result) {
        if (ended) {
            return;
        }
        ended = true;
        state = Optional.empty();
        port.ended(this);
        world.trace(node.name(), "action ended: " + action.title() + ": " + result);
        lane.execute(() -> listener.finished(result));
    }

    private void fail(String why) {
        finish(new ActionResult.Failed(why));
    }

    /** A step of the daemon that takes up to this many milliseconds. */
    private void later(long mostMillis, Runnable step) {
        lane.timer(
                node.noise(action.getClass().getSimpleName()).millis(mostMillis / 10, mostMillis),
                () -> {
                    if (!ended) {
                        step.run();
                    }
                });
    }

    private void progress(ActionProgress what) {
        lane.execute(
                () -> {
                    if (!ended) {
                        listener.progress(what);
                    }
                });
    }

    // ---- filling a data directory

    private void bootstrap() {
        if (server.hasData()) {
            fail("the data directory is not empty");
            return;
        }
        state = Optional.of(MemberState.INITDB);
        filling = true;
        later(
                4_000,
                () -> {
                    server.initialize(node.fleet().newSystemId());
                    launch(
                            Optional.empty(),
                            () -> {
                                filling = false;
                                later(400, () -> finish(SUCCEEDED));
                            });
                });
    }

    /** As create_replica_methods with a script that restores a backup, and then basebackup. */
    private void fillFromBackupOr(Member source, Upstream follow) {
        node.baseBackup()
                .ifPresentOrElse(
                        backup -> restore(backup, Optional.of(follow)), () -> fill(source, follow));
    }

    private void restore(DataImage backup, Optional<Upstream> follow) {
        if (beginFilling()) {
            later(
                    6_000,
                    () -> {
                        server.restoreBaseBackup(backup);
                        startFilled(follow);
                    });
        }
    }

    private boolean beginFilling() {
        if (server.hasData()) {
            fail("the data directory is not empty");
            return false;
        }
        state = Optional.of(MemberState.CREATING_REPLICA);
        filling = true;
        return true;
    }

    private void startFilled(Optional<Upstream> follow) {
        port.restoreTermFile();
        server.configure(true, follow);
        port.historyRestorer().prepareStandby();
        launch(
                Optional.empty(),
                () -> {
                    filling = false;
                    finish(SUCCEEDED);
                });
    }

    private void fill(Member source, Upstream follow) {
        if (!beginFilling()) {
            return;
        }
        Optional<Server> from = reachable(source);
        if (from.isEmpty()) {
            later(1_500, () -> failFilling("cannot connect to " + source.name()));
            return;
        }
        later(
                6_000,
                () -> {
                    if (reachable(source).isEmpty()
                            || node.noise("base backup failure").chance(0.03)) {
                        failFilling("pg_basebackup from " + source.name() + " failed");
                        return;
                    }
                    server.copyFrom(from.get());
                    startFilled(Optional.of(follow));
                });
    }

    private void failFilling(String why) {
        removeHalfFilled();
        fail(why);
    }

    private void removeHalfFilled() {
        filling = false;
        node.observer().wipes(node, action);
        port.stopping();
        server.stop(StopMode.KILL, () -> {});
        server.whenDown(server::wipe);
    }

    private void reinitialize(PostgresAction.Reinitialize again) {
        port.stopping();
        server.stop(StopMode.IMMEDIATE, () -> {});
        server.whenDown(
                () ->
                        later(
                                300,
                                () -> {
                                    if (server.hasData()) {
                                        wipeFor(again.source());
                                    }
                                    if (again.fromLeader()) {
                                        fill(again.source(), again.follow());
                                    } else {
                                        fillFromBackupOr(again.source(), again.follow());
                                    }
                                }));
    }

    private void wipeFor(Member source) {
        if (!node.isReinitializeOrdered()) {
            node.fleet().find(source.name()).ifPresent(it -> node.observer().discardsWal(node, it));
        }
        node.observer().wipes(node, action);
        server.wipe();
    }

    private Optional<Server> reachable(Member member) {
        String name = member.name();
        return node.fleet()
                .find(name, member.connUrl().orElse(""))
                .filter(source -> source.isUp() && !source.isStalled())
                .filter(source -> node.fleet().network().talks(node.name(), name));
    }

    private Optional<Server> reachablePrimary(Member member) {
        return reachable(member).filter(source -> source.phase() == Server.Phase.PRIMARY);
    }

    // ---- starting and stopping

    private void startAs(boolean standby, Optional<Upstream> upstream, Duration timeout) {
        if (!server.hasData()) {
            fail("the data directory is empty");
            return;
        }
        if (server.isAlive()) {
            fail("PostgreSQL is running already");
            return;
        }
        server.configure(standby, upstream);
        if (standby) {
            port.historyRestorer().prepareStandby();
        }
        launch(Optional.of(timeout), () -> finish(SUCCEEDED));
    }

    private void launch(Optional<Duration> timeout, Runnable ready) {
        port.launching();
        port.release();
        if (!server.standbySignal()) {
            port.engage();
        }
        server.launch(() -> lane.execute(() -> ifRunning(ready)));
        port.changed();
        server.whenDown(() -> lane.execute(() -> ifRunning(() -> startFailed())));
        timeout.ifPresent(
                most ->
                        lane.after(
                                most,
                                () -> ifRunning(() -> finish(new ActionResult.StillStarting()))));
    }

    private void startFailed() {
        if (filling) {
            failFilling("start failed");
        } else {
            fail("start failed");
        }
    }

    private void ifRunning(Runnable step) {
        if (!ended) {
            step.run();
        }
    }

    private void stop(PostgresAction.Stop stop) {
        if (stop.checkpointFirst()) {
            later(
                    1_500,
                    () -> {
                        server.history().flushBuffers();
                        stopNow(stop);
                    });
        } else {
            stopNow(stop);
        }
    }

    private void stopNow(PostgresAction.Stop stop) {
        port.stopping();
        server.stop(
                stop.mode(),
                () -> {
                    lane.execute(port::release);
                    Lsn at = new Lsn(server.checkpoint());
                    progress(new ActionProgress.ShutDownCleanly(at, at));
                });
        port.changed();
        long started = server.startedAt();
        server.whenDown(() -> lane.execute(() -> finish(SUCCEEDED)));
        stop.budget()
                .ifPresent(
                        budget -> {
                            harder(budget, StopMode.IMMEDIATE, started);
                            harder(budget.plusSeconds(5), StopMode.KILL, started);
                        });
    }

    private void harder(Duration after, StopMode mode, long started) {
        lane.after(
                after,
                () -> {
                    if (!ended && server.isAlive() && server.startedAt() == started) {
                        server.stop(mode, () -> {});
                    }
                });
    }

    private void restart(Duration timeout) {
        if (!server.hasData()) {
            fail("the data directory is empty");
            return;
        }
        state = Optional.of(MemberState.RESTARTING);
        port.stopping();
        server.stop(StopMode.FAST, () -> {});
        harder(Duration.ofSeconds(20), StopMode.IMMEDIATE, server.startedAt());
        server.whenDown(
                () -> later(100, () -> launch(Optional.of(timeout), () -> finish(SUCCEEDED))));
    }

    private void crashRecovery(Lsn floor) {
        if (server.isAlive() || !server.hasData()) {
            fail("PostgreSQL is running");
            return;
        }
        if (floor.bytes() > server.position()) {
            fail("the WAL ends before the floor");
            return;
        }
        server.recoverSingleUser();
        finish(SUCCEEDED);
    }

    // ---- the crash handover

    /** The postmaster may have finished its recovery by now, and accept writes again. */
    private void stopAtEndOfWal() {
        port.stopping();
        server.stop(StopMode.KILL, () -> {});
        port.changed();
        server.whenDown(
                () ->
                        server.hang()
                                .afterwards(() -> lane.execute(() -> later(150, this::scanWal))));
    }

    private void scanWal() {
        port.release();
        if (server.tempo().failsWalScan || !server.hasData()) {
            fail("could not read the WAL");
        } else {
            node.reaches(HandoverStep.AT_END_OF_WAL);
            finish(new ActionResult.EndOfWal(server.wal()));
        }
    }

    private void fetchOfferedWal(PostgresAction.FetchOfferedWal fetch) {
        Optional<Node> leader = node.reachableDaemon(fetch.leader());
        if (leader.isEmpty() || server.isStalled() || leader.get().server().isStalled()) {
            later(3_000, () -> fail(fetch.leader().name() + " does not respond"));
        } else if (server.tempo().failsWalTransfer
                || leader.get().server().tempo().failsWalTransfer
                || !server.fetchOffered(leader.get().server(), fetch.end().end().bytes())) {
            fail("could not fetch the WAL");
        } else {
            node.reaches(HandoverStep.HOLDING_WAL);
            finish(SUCCEEDED);
        }
    }

    // ---- changing roles

    /** The members have no archive_stall_timeout. */
    private void promoteAfterArchive(PostgresAction.Promote promotion) {
        if (server.archiveRecovery().filter(it -> it.archive().isHung()).isEmpty()) {
            promote(promotion.highestTimeline());
            return;
        }
        Optional<Duration> timeout =
                new ArchiveWait.OfPromotion(promotion.archive()).timeout(Optional.empty());
        Runnable next =
                timeout.isPresent()
                        ? () -> promote(promotion.highestTimeline())
                        : () -> promoteAfterArchive(promotion);
        lane.after(timeout.orElse(Duration.ofSeconds(1)), () -> ifRunning(next));
    }

    private void promote(int highestTimeline) {
        if (server.phase() != Server.Phase.STANDBY) {
            fail("PostgreSQL is not a running standby");
            return;
        }
        if (server.tempo().prePromoteFails || node.noise("pre_promote failure").chance(0.01)) {
            finish(new ActionResult.PrePromoteFailed("pre_promote exited with 1"));
            return;
        }
        promoting = true;
        port.engage();
        progress(new ActionProgress.Promoting());
        node.observer().promotes(node);
        int skipped = port.historyRestorer().lastSkippedTimeline(highestTimeline);
        server.promote(skipped, () -> lane.execute(() -> finish(SUCCEEDED)));
        port.changed();
        progress(new ActionProgress.Promoted());
        unblockReplay(BlockedReplay.GRACE, () -> {});
        server.whenDown(() -> lane.execute(() -> fail("PostgreSQL ended while it was promoted")));
    }

    private void unblockReplay(Duration grace, Runnable then) {
        pollReaders(new BlockedReplay(), grace, then);
    }

    private void pollReaders(BlockedReplay decisions, Duration delay, Runnable then) {
        if (!server.readers().isBlocking()) {
            then.run();
            return;
        }
        Runnable poll =
                () -> {
                    if (server.readers().isBlocking() && !server.isStalled()) {
                        server.readers().poll(decisions, lane.nanos());
                    }
                    pollReaders(decisions, BlockedReplay.POLL, then);
                };
        lane.after(delay, () -> ifRunning(poll));
    }

    private void follow(Optional<Upstream> upstream) {
        if (server.phase() != Server.Phase.STANDBY) {
            fail("PostgreSQL is not a running standby");
            return;
        }
        if (server.tempo().fixedUpstream) {
            fail("the configuration cannot be written");
            return;
        }
        server.configure(true, upstream);
        if (node.noise("restart to follow").chance(0.05)) {
            restart(Duration.ofSeconds(60));
        } else {
            finish(SUCCEEDED);
        }
    }

    private void fetchWal(PostgresAction.FetchWal fetch) {
        Member source = fetch.source();
        Optional<Upstream> upstream = source.connUrl().map(url -> new Upstream(source.name(), url));
        if (!server.upstream().equals(upstream)) {
            server.configure(true, upstream);
        }
        later(
                2_000,
                () -> {
                    reachable(source)
                            .filter(from -> from.phase() == Server.Phase.STANDBY)
                            .ifPresent(server::fetchFrom);
                    boolean done =
                            fetch.target()
                                    .branch()
                                    .shareOf(server.wal())
                                    .filter(share -> !fetch.target().end().after(share))
                                    .isPresent();
                    finish(done ? SUCCEEDED : new ActionResult.NotYet(source.name() + " has more"));
                });
    }

    private void catchUp(Upstream site) {
        Optional<Server> more =
                reachable(site.asPrimary())
                        .filter(other -> other.phase() == Server.Phase.STANDBY)
                        .filter(
                                other ->
                                        other.timeline().number() > server.timeline().number()
                                                || other.timeline().number()
                                                                == server.timeline().number()
                                                        && other.position() > server.position());
        if (more.isPresent()) {
            server.configure(true, Optional.of(site));
            Timeline theirs = more.get().timeline();
            ActionResult behind =
                    new ActionResult.Behind(
                            site.member() + " has more",
                            theirs.number() > server.timeline().number()
                                    ? theirs.history()
                                    : List.of());
            unblockReplay(Duration.ZERO, () -> finish(behind));
        } else {
            finish(SUCCEEDED);
        }
    }

    /** As PostgreSQL's tools can see it: by timeline numbers and history files. */
    private ActionResult divergence(Member leader) {
        Optional<Server> found = reachablePrimary(leader);
        if (found.isEmpty()) {
            return new ActionResult.NotYet(leader.name() + " is not reachable as a primary");
        }
        Timeline theirs = found.get().timeline();
        Timeline mine = server.timeline();
        if (!theirs.branch().includes(mine.branch())) {
            return new ActionResult.Divergence(true);
        }
        if (mine.number() == theirs.number()) {
            return new ActionResult.Divergence(false);
        }
        Optional<Long> left =
                mine.number() > theirs.number() ? Optional.empty() : theirs.leftAt(mine.number());
        if (left.isEmpty()) {
            return new ActionResult.Divergence(true);
        }
        boolean cleanPrimary = server.control().equals("shut down");
        boolean needed =
                cleanPrimary ? server.checkpoint() != left.get() : server.position() > left.get();
        // Reading the position advances replication, which may have reached the new timeline.
        return new ActionResult.Divergence(needed && server.timeline() == mine);
    }

    private void rewind(Member leader) {
        String leaderName = leader.name();
        Optional<Server> found = reachablePrimary(leader);
        if (server.isAlive()) {
            fail("PostgreSQL is running");
            return;
        }
        if (found.filter(Server::hasCheckpointed).isEmpty()) {
            later(
                    200,
                    () ->
                            finish(
                                    new ActionResult.NotYet(
                                            "Waiting for checkpoint on "
                                                    + leaderName
                                                    + " before rewind")));
            return;
        }
        later(
                5_000,
                () -> {
                    if (reachablePrimary(leader).isEmpty()) {
                        server.rewindFailed();
                        fail("the connection to " + leaderName + " was lost");
                        return;
                    }
                    node.observer().discardsWal(node, found.get());
                    server.copyFrom(found.get());
                    finish(SUCCEEDED);
                });
    }
}
