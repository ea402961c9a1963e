package io.matriarch.postgres;

import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.Upstream;
import io.matriarch.postgres.archive.ReadyWal;
import io.matriarch.postgres.archive.UnarchivedWal;
import io.matriarch.postgres.bootstrap.Adoption;
import io.matriarch.postgres.bootstrap.Bootstrapper;
import io.matriarch.postgres.bootstrap.OutsideServer;
import io.matriarch.postgres.clone.ReplicaCreator;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.conf.Recovery;
import io.matriarch.postgres.conf.Reloader;
import io.matriarch.postgres.conf.StoppedSettings;
import io.matriarch.postgres.lifecycle.Guardian;
import io.matriarch.postgres.lifecycle.Starter;
import io.matriarch.postgres.lifecycle.Stopper;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.replication.Follower;
import io.matriarch.postgres.replication.Promoter;
import io.matriarch.postgres.replication.SiteCatchUp;
import io.matriarch.postgres.replication.WalFetcher;
import io.matriarch.postgres.replication.WalInstaller;
import io.matriarch.postgres.rewind.CrashRecoverer;
import io.matriarch.postgres.rewind.DiscardedWal;
import io.matriarch.postgres.rewind.DivergedWal;
import io.matriarch.postgres.rewind.Divergence;
import io.matriarch.postgres.rewind.Rewinder;
import io.matriarch.postgres.server.Callbacks;
import io.matriarch.postgres.server.Instance;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out one action, with the callbacks that belong to it. Runs on the action lane. */
final class Actions {
    private static final Logger log = LoggerFactory.getLogger(Actions.class);

    private final Instance instance;
    private final Callbacks callbacks;
    private final Starter starter;
    private final Stopper stopper;
    private final Promoter promoter;
    private final Bootstrapper bootstrapper;
    private final ReplicaCreator creator;
    private final Follower follower;
    private final SiteCatchUp catchUp;
    private final WalFetcher walFetcher;
    private final Rewinder rewinder;
    private final Divergence divergence;
    private final CrashRecoverer recoverer;
    private final Adoption adoption;
    private final OutsideServer outside;
    private final UnarchivedWal unarchived;
    private int warnedOfMajor;

    Actions(
            Instance instance,
            ConfigFiles files,
            Callbacks callbacks,
            Starter starter,
            Stopper stopper,
            Guardian guardian,
            Reloader reloader,
            OutsideServer outside,
            DiscardedWal discarded,
            Supplier<Optional<PostgresStatus>> status,
            Executor threads) {
        this.instance = instance;
        this.callbacks = callbacks;
        this.starter = starter;
        this.stopper = stopper;
        this.promoter = new Promoter(instance, callbacks, stopper, guardian, reloader);
        this.bootstrapper = new Bootstrapper(instance, files, starter, stopper, threads);
        DivergedWal diverged = new DivergedWal(instance, discarded);
        this.creator = new ReplicaCreator(instance, files, diverged, threads);
        this.follower = new Follower(instance, files, callbacks, starter, stopper, reloader);
        this.catchUp = new SiteCatchUp(instance, follower, threads);
        WalInstaller installer = new WalInstaller(instance, follower, starter, stopper, callbacks);
        this.walFetcher = new WalFetcher(instance, files, follower, installer, status);
        this.divergence = new Divergence(instance);
        StoppedSettings settings = new StoppedSettings(instance, files);
        ReadyWal readyWal = new ReadyWal(instance, settings);
        this.rewinder = new Rewinder(instance, files, stopper, readyWal, diverged, settings);
        this.adoption = new Adoption(instance, files, starter, reloader, outside);
        this.outside = outside;
        this.recoverer = new CrashRecoverer(instance, starter, readyWal);
        this.unarchived = new UnarchivedWal(instance, settings, threads);
        unarchived.archiveInBackground();
        warnIfUntested();
    }

    void close() {
        unarchived.close();
    }

    private void warnIfUntested() {
        int major = instance.directory().major();
        if (PostgresFeature.SUPPORTED.isIn(major)
                && !PostgresFeature.TESTED.isIn(major)
                && major != warnedOfMajor) {
            warnedOfMajor = major;
            log.warn(
                    "PostgreSQL {} is untested: this release of Matriarch was tested up to version"
                            + " {}; upgrade Matriarch, or test a failover before you rely on it",
                    major,
                    PostgresFeature.TESTED.last());
        }
    }

    ActionResult run(
            PostgresAction action, Consumer<ActionProgress> progress, Cancellation cancellation) {
        boolean replacesData = replacesData(action);
        if (replacesData
                || action instanceof PostgresAction.Follow
                || action instanceof PostgresAction.StartStandby) {
            instance.walFetch().end();
        }
        if (replacesData) {
            instance.termFile().suspend();
        }
        try {
            ActionResult result =
                    notYetOurs(action, cancellation)
                            .orElseGet(() -> carryOut(action, progress, cancellation));
            // pg_rewind copies the owner files of its source.
            if (action instanceof PostgresAction.Rewind || replacesData && result.succeeded()) {
                instance.unfinished().external().claim();
            }
            return result;
        } finally {
            if (replacesData) {
                instance.termFile().restore();
                warnIfUntested();
            }
        }
    }

    private static boolean replacesData(PostgresAction action) {
        return action instanceof PostgresAction.Bootstrap
                || action.clonesData()
                || action instanceof PostgresAction.Rewind;
    }

    /**
     * A server that was set up without us is taken over by the first action that would start it.
     *
     * @return how the action has ended, if nothing more is to be done for it
     */
    private Optional<ActionResult> notYetOurs(PostgresAction action, Cancellation cancellation) {
        boolean runs = outside.runs();
        boolean starts =
                action instanceof PostgresAction.StartPrimary
                        || action instanceof PostgresAction.StartStandby
                        || action instanceof PostgresAction.CrashRecovery;
        if (!starts) {
            return runs
                    ? Optional.of(new ActionResult.Failed(outside.leftAlone()))
                    : Optional.empty();
        }
        try {
            Optional<String> refusal = adoption.adopt(cancellation);
            if (refusal.isPresent()) {
                return Optional.of(starter.failed(refusal.get()));
            }
            return runs ? Optional.of(new ActionResult.Succeeded()) : Optional.empty();
        } catch (IOException e) {
            return Optional.of(
                    starter.failed(
                            "could not take over the existing PostgreSQL server: "
                                    + ErrorText.of(e)));
        }
    }

    private ActionResult carryOut(
            PostgresAction action, Consumer<ActionProgress> progress, Cancellation cancellation) {
        if (action instanceof PostgresAction.Bootstrap) {
            ActionResult result =
                    adoption.claim()
                            .map(starter::failed)
                            .orElseGet(() -> bootstrapper.bootstrap(cancellation));
            if (result.succeeded()) {
                callbacks.call(Callbacks.Event.ON_START, Role.PRIMARY);
            }
            return result;
        } else if (action instanceof PostgresAction.Clone it) {
            return cloneFrom(it, cancellation);
        } else if (action instanceof PostgresAction.CloneFromBackup) {
            ActionResult created =
                    cloneObstacle().orElseGet(() -> creator.createWithoutLeader(cancellation));
            return created.succeeded() ? startClone(Optional.empty(), cancellation) : created;
        } else if (action instanceof PostgresAction.CloneOtherSite it) {
            ActionResult created =
                    cloneObstacle().orElseGet(() -> creator.create(it.site(), cancellation));
            return created.succeeded() ? startClone(Optional.of(it.site()), cancellation) : created;
        } else if (action instanceof PostgresAction.CatchUp it) {
            return catchUp.run(it.site(), cancellation);
        } else if (action instanceof PostgresAction.FetchWal it) {
            return walFetcher.fetch(it.source(), it.target(), cancellation);
        } else if (action instanceof PostgresAction.Reinitialize it) {
            return reinitialize(it, cancellation);
        } else if (action instanceof PostgresAction.StartPrimary it) {
            Role before = instance.role();
            ActionResult result =
                    starter.start(Role.PRIMARY, Recovery.NONE, it.timeout(), cancellation);
            callbackAfter(result, Callbacks.Event.ON_START);
            if (result instanceof ActionResult.Failed && instance.postmaster().isEmpty()) {
                demoted(before);
            }
            return result;
        } else if (action instanceof PostgresAction.StartStandby it) {
            return startStandby(it, cancellation);
        } else if (action instanceof PostgresAction.Stop it) {
            return stop(it, progress, cancellation);
        } else if (action instanceof PostgresAction.Restart it) {
            return restart(it.timeout(), cancellation);
        } else if (action instanceof PostgresAction.Promote it) {
            instance.walFetch().discardDownload();
            return promoter.promote(it.highestTimeline(), progress, cancellation);
        } else if (action instanceof PostgresAction.Follow it) {
            return follower.follow(it.upstream(), cancellation);
        } else if (action instanceof PostgresAction.CheckDivergence it) {
            return divergence.check(it.leader());
        } else if (action instanceof PostgresAction.Rewind it) {
            return rewinder.rewind(it.leader(), cancellation);
        } else if (action instanceof PostgresAction.CrashRecovery it) {
            return recoverer.recover(it.floor(), cancellation);
        }
        throw new IllegalArgumentException("unknown action " + action);
    }

    private ActionResult startStandby(PostgresAction.StartStandby it, Cancellation cancellation) {
        unarchived.save(cancellation);
        if (cancellation.cancelled()) {
            return new ActionResult.Cancelled();
        }
        ActionResult result = follower.startStandby(it.upstream(), it.timeout(), cancellation);
        unarchived.archiveInBackground();
        return result;
    }

    /** A primary that does not come back after a crash: what led clients to it has to go. */
    private void demoted(Role before) {
        instance.become(Role.DEMOTED);
        if (before == Role.PRIMARY || before == Role.PROMOTED) {
            callbacks.call(Callbacks.Event.ON_ROLE_CHANGE, Role.DEMOTED);
        }
    }

    private ActionResult cloneFrom(PostgresAction.Clone clone, Cancellation cancellation) {
        ActionResult created =
                cloneObstacle()
                        .orElseGet(() -> creator.create(clone.source(), false, cancellation));
        return created.succeeded()
                ? startClone(Optional.of(clone.follow()), cancellation)
                : created;
    }

    /** Only what is empty is filled without an order. */
    private Optional<ActionResult> cloneObstacle() {
        Optional<String> root = Starter.rootRefusal(instance);
        if (root.isPresent()) {
            return Optional.of(new ActionResult.Failed(root.get()));
        }
        if (!instance.vacant() || instance.postmaster().isPresent()) {
            return Optional.of(
                    new ActionResult.Failed(
                            "cannot take a base backup: data directory "
                                    + instance.dataPath()
                                    + " is not empty"));
        }
        return adoption.claim().map(ActionResult.Failed::new);
    }

    private ActionResult reinitialize(PostgresAction.Reinitialize it, Cancellation cancellation) {
        ActionResult stopped =
                stopper.stop(StopMode.IMMEDIATE, false, Optional.empty(), p -> {}, cancellation);
        if (!stopped.succeeded()) {
            return stopped;
        }
        ActionResult created = creator.create(it.source(), it.fromLeader(), cancellation);
        return created.succeeded() ? startClone(Optional.of(it.follow()), cancellation) : created;
    }

    private ActionResult startClone(Optional<Upstream> upstream, Cancellation cancellation) {
        Duration limit = instance.config().pgCtlTimeout();
        return follower.startStandby(upstream, limit, cancellation);
    }

    private ActionResult stop(
            PostgresAction.Stop it, Consumer<ActionProgress> progress, Cancellation cancellation) {
        boolean ran = instance.postmaster().isPresent();
        Role role = instance.role();
        ActionResult result =
                stopper.stop(it.mode(), it.checkpointFirst(), it.budget(), progress, cancellation);
        if (ran && result.succeeded()) {
            callbacks.call(Callbacks.Event.ON_STOP, role);
        }
        return result;
    }

    private ActionResult restart(Duration timeout, Cancellation cancellation) {
        boolean standby = instance.directory().standbyConfigured();
        boolean leads = instance.role() == Role.STANDBY_LEADER;
        Role role = !standby ? Role.PRIMARY : leads ? Role.STANDBY_LEADER : Role.REPLICA;
        Recovery recovery =
                standby ? Recovery.standbyOf(follower.configuredUpstream()) : Recovery.NONE;
        instance.enter(MemberState.RESTARTING);
        ActionResult stopped =
                stopper.stop(StopMode.FAST, true, Optional.empty(), p -> {}, cancellation);
        if (!stopped.succeeded()) {
            return stopped;
        }
        ActionResult result = starter.start(role, recovery, timeout, cancellation);
        callbackAfter(result, Callbacks.Event.ON_RESTART);
        if (result instanceof ActionResult.Failed failed) {
            log.error("restart failed ({})", failed.reason());
            instance.enter(MemberState.RESTART_FAILED);
        }
        return result;
    }

    private void callbackAfter(ActionResult result, Callbacks.Event event) {
        if (result.succeeded()) {
            callbacks.call(event, instance.role());
        }
    }
}
