package io.matriarch.postgres.monitor;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ControlData;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.Upstream;
import io.matriarch.engine.port.WalReceiverTimes;
import io.matriarch.postgres.bootstrap.OutsideServer;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.conf.RecoveryParameters;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.Callbacks;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.HalfRewound;
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.server.PostmasterFile;
import io.matriarch.postgres.server.PromoteRequest;
import io.matriarch.postgres.sql.Sql;
import java.nio.file.Files;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes one picture of the instance. Runs on the observing lane only. */
public final class Observer {
    private static final Logger log = LoggerFactory.getLogger(Observer.class);

    private final Instance instance;
    private final Heartbeat heartbeat;
    private final ConfigFiles files;
    private final RecoveryParameters recovery;
    private final Callbacks callbacks;
    private final BooleanSupplier busy;
    private final HalfRewound halfRewound;
    private final OutsideServer outside;
    private final PromoteRequest promotion;
    private final WalTracker wal;
    private boolean joining;

    /**
     * @param busy whether an action runs: then it says what the state is
     */
    public Observer(
            Instance instance,
            Heartbeat heartbeat,
            ConfigFiles files,
            Callbacks callbacks,
            OutsideServer outside,
            WalTracker wal,
            BooleanSupplier busy) {
        this.instance = instance;
        this.heartbeat = heartbeat;
        this.files = files;
        this.recovery = new RecoveryParameters(instance);
        this.callbacks = callbacks;
        this.outside = outside;
        this.wal = wal;
        this.busy = busy;
        this.halfRewound = new HalfRewound(instance);
        this.promotion = new PromoteRequest(instance);
        this.joining = instance.postmaster().isPresent();
    }

    public LocalState observe() {
        DataDirectory.Look look = instance.directory().look();
        Optional<ServerProcess> postmaster = instance.postmaster();
        if (postmaster.isEmpty()) {
            heartbeat.close();
            joining = false;
            return stopped(withoutRests(look));
        }
        if (outside.runs()) {
            return picture(look, false, Optional.empty(), Optional.empty(), Optional.empty());
        }
        Optional<StatusQuery.Answer> answer = ask();
        answer.ifPresent(this::learn);
        if (answer.isPresent()) {
            instance.unfinished().outlived(busy);
        }
        return picture(
                look,
                true,
                answer.map(each -> wal.complete(each.status(), postmaster.get())),
                Optional.empty(),
                answer.map(StatusQuery.Answer::connInfo)
                        .or(files::configuredConnInfo)
                        .flatMap(recovery::upstreamOf));
    }

    /**
     * The rest of an own copy that was never finished is nothing: it is removed by the next one.
     */
    private DataDirectory.Look withoutRests(DataDirectory.Look look) {
        if (busy.getAsBoolean()) {
            return look;
        }
        instance.unfinished().tell();
        return look.kind() == LocalState.DataDirectory.PRESENT && instance.unfinished().leftBehind()
                ? new DataDirectory.Look(LocalState.DataDirectory.EMPTY, "")
                : look;
    }

    private LocalState stopped(DataDirectory.Look look) {
        if (!busy.getAsBoolean()) {
            MemberState state = instance.state();
            if (state == MemberState.RUNNING || state.isStarting()) {
                instance.enter(instance.paused() ? MemberState.STOPPED : MemberState.CRASHED);
            }
            if (look.kind() == LocalState.DataDirectory.EMPTY) {
                instance.become(Role.UNINITIALIZED);
            }
        }
        Optional<ControlData> control =
                look.kind() == LocalState.DataDirectory.PRESENT
                                && instance.state() != MemberState.CREATING_REPLICA
                        ? instance.controlData().data()
                        : Optional.empty();
        return picture(
                look,
                false,
                Optional.empty(),
                control,
                instance.directory().standbyConfigured()
                        ? files.configuredConnInfo().flatMap(recovery::upstreamOf)
                        : Optional.empty());
    }

    private LocalState picture(
            DataDirectory.Look look,
            boolean alive,
            Optional<PostgresStatus> status,
            Optional<ControlData> control,
            Optional<Upstream> upstream) {
        return new LocalState(
                look.kind(),
                look.problem().isEmpty() ? instance.problem() : look.problem(),
                systemId(look, alive),
                alive,
                instance.state(),
                instance.role(),
                status,
                control,
                upstream,
                // Whatever it was, after half a rewind only another one helps, as with a former
                // primary.
                instance.directory().standbyConfigured() && !halfRewound.present(),
                instance.pendingRestart(),
                instance.stateSince(),
                instance.copying(),
                status.filter(PostgresStatus::inRecovery)
                        .map(this::receiverTimes)
                        .orElse(WalReceiverTimes.UNKNOWN));
    }

    /**
     * A pg_control without PG_VERSION is only the rest of a database. A running primary is stopped
     * if this stays empty, so it must not depend on pg_controldata then.
     */
    private Optional<String> systemId(DataDirectory.Look look, boolean alive) {
        if (look.kind() == LocalState.DataDirectory.EMPTY
                || Files.notExists(instance.dataPath().resolve("PG_VERSION"))) {
            return Optional.empty();
        }
        return ControlFile.head(instance)
                .map(ControlFile.Head::systemId)
                .or(() -> alive ? clusterIdInControlFile() : Optional.empty());
    }

    private Optional<String> clusterIdInControlFile() {
        return instance.view()
                .flatMap(ClusterView::systemId)
                .filter(id -> ControlFile.beginsWith(instance.dataPath(), id));
    }

    private WalReceiverTimes receiverTimes(PostgresStatus standby) {
        return new WalReceiverTimes(
                standby.wal().flatMap(wal::writtenAt), instance.receiverExitedAt());
    }

    /** The lock file says whether the server is open: one that starts is not asked. */
    private Optional<StatusQuery.Answer> ask() {
        String status =
                PostmasterFile.read(instance.dataPath()).map(PostmasterFile::status).orElse("");
        boolean restoring = instance.state() == MemberState.STARTING_AFTER_CUSTOM_BOOTSTRAP;
        if (restoring || (!status.equals("ready") && !status.equals("stopping"))) {
            notOpen();
            return Optional.empty();
        }
        if (status.equals("stopping") && hasDismissedClients()) {
            notOpen();
            return Optional.empty();
        }
        try {
            return Optional.of(heartbeat.ask());
        } catch (SQLException e) {
            log.warn("could not query the status of PostgreSQL: {}", e.getMessage());
            if (Sql.notYetOpen(e)) {
                notOpen();
            }
            return Optional.empty();
        }
    }

    /**
     * The last checkpoint of a server begins when its clients are gone. To be refused by it takes a
     * while, in the very moment in which a successor is waited for.
     */
    private boolean hasDismissedClients() {
        return ControlFile.head(instance).filter(head -> head.state().isEnding()).isPresent();
    }

    private void notOpen() {
        MemberState state = instance.state();
        if (!busy.getAsBoolean() && state != MemberState.STOPPING && !state.isStarting()) {
            instance.enter(MemberState.STARTING);
        }
    }

    private void learn(StatusQuery.Answer answer) {

        if (answer.status().streaming()) {
            instance.receiverStreams();
        }
        if (busy.getAsBoolean()) {
            return; // the action knows better what the state is on its way to be
        }
        instance.enter(MemberState.RUNNING);
        if (!answer.status().inRecovery()) {
            if (instance.role() == Role.PROMOTED) {
                promotion.forget();
            }
            instance.become(Role.PRIMARY);
        } else if (instance.role() == Role.PROMOTED && promotion.concernsRunningServer()) {
            return; // scripts hear of it when it has opened
        } else if (instance.role() != Role.STANDBY_LEADER) {
            // What an earlier daemon made of it.
            boolean leads =
                    joining
                            && recovery.upstreamOf(answer.connInfo())
                                    .filter(Upstream::isOtherSite)
                                    .isPresent();
            instance.become(leads ? Role.STANDBY_LEADER : Role.REPLICA);
        }
        if (joining) {
            // A server that ran before the daemon: for the scripts it starts now.
            callbacks.call(Callbacks.Event.ON_START, instance.role());
            joining = false;
        }
    }
}
