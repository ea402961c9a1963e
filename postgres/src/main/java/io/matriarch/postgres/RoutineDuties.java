package io.matriarch.postgres;

import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Settings.SynchronousMode;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.postgres.conf.DebianRegistration;
import io.matriarch.postgres.conf.ReservedSpace;
import io.matriarch.postgres.diagnostics.UpdatedStandbyCheck;
import io.matriarch.postgres.lifecycle.ArchiveCleanup;
import io.matriarch.postgres.monitor.Activity;
import io.matriarch.postgres.monitor.Heartbeat;
import io.matriarch.postgres.monitor.Observations;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.replication.Reconnector;
import io.matriarch.postgres.replication.StandbyRepair;
import io.matriarch.postgres.replication.SynchronousSubscriptions;
import io.matriarch.postgres.server.ExternalDirectories;
import io.matriarch.postgres.server.LifecycleView;
import io.matriarch.postgres.server.OwnDatabase;
import io.matriarch.postgres.server.ParameterOverrides;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.slots.SlotMaintenance;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Lists the work after each cycle of the HA loop. */
record RoutineDuties(
        PostmasterTracker tracker,
        LifecycleView lifecycle,
        Observations observations,
        Heartbeat heartbeat,
        ServerConfiguration configuration,
        OwnDatabase database,
        ReservedSpace reserve,
        ExternalDirectories directories,
        DebianRegistration debian,
        Reconnector reconnector,
        StandbyRepair repair,
        UpdatedStandbyCheck updatedStandby,
        SlotMaintenance slots) {

    /** In the order in which they run. The members get their slots before the archive does. */
    List<Duty> list(Duty archive, Duty subscriptions) {
        return List.of(
                new Duty(
                        "the check of the server's owner",
                        "check whether the server belongs to this cluster",
                        cycle -> true,
                        configuration::checkOwner),
                new Duty(
                        "the lookup of the members' host names",
                        "resolve the members' host names",
                        cycle -> true,
                        cycle -> MemberHosts.resolve(cycle.view(), cycle.settings().otherSite())),
                new Duty(
                        "the update of the configuration files",
                        "write the configuration files",
                        cycle ->
                                configuration.isWritable()
                                        && lifecycle.state() != MemberState.RUNNING,
                        cycle -> configuration.reloadWithoutSql()),
                whileRunning(
                        "the change of the daemon's database",
                        "change the daemon's database",
                        cycle -> database.follow()),
                whileRunning(
                        "the check of WAL and tablespace directories",
                        "check the WAL and tablespace directories",
                        cycle -> directories.claim()),
                whileRunning(
                        "the cache of the dynamic configuration",
                        "cache the dynamic configuration",
                        configuration::cache),
                whileRunning(
                        "the check of the standby's connection",
                        "check whether the standby is streaming",
                        cycle -> cycle.view().ifPresent(reconnector::see)),
                whileRunning(
                        "the update of the configuration files",
                        "write the configuration files",
                        configuration::writeAndReload),
                whileRunning(
                        "the check for pending restarts",
                        "check for parameters that need a restart",
                        cycle -> configuration.readPendingRestart()),
                archiveCleanup(),
                new Duty(
                        "the repair of a stalled standby",
                        "check or repair a stalled standby",
                        cycle -> isRunning() && status().isPresent(),
                        this::repairStandby),
                whileRunning(
                        "the check of an updated standby",
                        "check whether the standby needs a restart",
                        cycle -> observations.last().ifPresent(updatedStandby::run)),
                subscriptions,
                new Duty(
                        "replication slot maintenance",
                        "maintain replication slots",
                        cycle -> isRunning() && cycle.view().isPresent(),
                        this::maintainSlots),
                archive,
                whileRunning(
                        "the check of Debian's clusters",
                        "check Debian's clusters",
                        cycle -> tracker.lastSeen().ifPresent(debian::removeIfUnused)),
                whileRunning(
                        "the reservation of disk space",
                        "reserve disk space for postgresql.conf",
                        cycle -> reserve.fill()));
    }

    /** A restartpoint that outlasts the promotion still starts this command. */
    private Duty archiveCleanup() {
        return new Duty(
                "the check for archive_cleanup_command",
                "check for archive_cleanup_command",
                cycle -> status().filter(it -> !it.inRecovery()).isPresent(),
                cycle -> tracker.lastSeen().ifPresent(ArchiveCleanup::kill));
    }

    Duty archive(ArchiveRetention retention) {
        return whileRunning(
                "the retention of unarchived WAL", "keep the WAL that is not archived", retention);
    }

    /** A major upgrade holds all writes, also this one. */
    Duty subscriptions(ParameterOverrides overrides) {
        return new Duty(
                "the check of subscriptions",
                "make subscriptions wait for the synchronous standbys",
                cycle ->
                        cycle.settings().synchronousMode() != SynchronousMode.OFF
                                && isRunning()
                                && status().filter(it -> !it.inRecovery()).isPresent()
                                && !overrides.writesHeld(),
                cycle -> slots.withConnection(SynchronousSubscriptions::enforce));
    }

    private Duty whileRunning(String name, String task, Duty.Work work) {
        return new Duty(name, task, cycle -> isRunning(), work);
    }

    private boolean isRunning() {
        return configuration.isWritable() && lifecycle.state() == MemberState.RUNNING;
    }

    private Optional<PostgresStatus> status() {
        return observations.last().flatMap(LocalState::status);
    }

    private void repairStandby(Duty.Cycle cycle) throws SQLException {
        Optional<PostgresStatus> status = status();
        if (status.isEmpty()) {
            return;
        }
        Optional<ServerProcess> receiver = reconnector.receiver().filter(ServerProcess::alive);
        Optional<Activity> activity = heartbeat.activity().filter(it -> it.walReceiver() != 0);
        // The observation can be that of an earlier WAL receiver.
        Optional<Activity> ofReceiver =
                receiver.flatMap(now -> activity.filter(it -> it.walReceiver() == now.pid()));
        repair.run(
                cycle.settings(),
                receiver,
                activity.isPresent(),
                ofReceiver.flatMap(Activity::wrongUpstream),
                status.get());
        cycle.view().ifPresent(view -> repair.unblockCommits(cycle.settings(), view, status.get()));
    }

    private void maintainSlots(Duty.Cycle cycle) throws SQLException {
        slots.run(
                cycle.settings(),
                cycle.view().orElseThrow(),
                status().filter(it -> !it.inRecovery()).map(RoutineDuties::branch),
                status().map(it -> branch(it).timeline()).orElse(0));
    }

    private static Branch branch(PostgresStatus status) {
        return status.wal()
                .map(WalPosition::branch)
                .orElseGet(() -> new Branch(status.timeline(), List.of()));
    }
}
