package io.matriarch.postgres;

import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.Upstream;
import io.matriarch.postgres.conf.Recovery;
import io.matriarch.postgres.lifecycle.Starter;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.server.Callbacks;
import io.matriarch.postgres.server.ServerLifecycle;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out one action, with the callbacks that belong to it. Runs on the action thread. */
final class Actions {
    private static final Logger log = LoggerFactory.getLogger(Actions.class);

    private final PostgresWiring parts;
    private int warnedOfMajor;

    Actions(PostgresWiring parts) {
        this.parts = parts;
        warnIfUntested();
    }

    private void warnIfUntested() {
        int major = parts.installation.get().directory().major();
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
            parts.memberFiles.walFetch().end();
        }
        if (replacesData) {
            parts.memberFiles.termFile().suspend();
        }
        try {
            ActionResult result =
                    notYetOurs(action, cancellation)
                            .orElseGet(() -> carryOut(action, progress, cancellation));
            // pg_rewind copies the owner files of its source.
            if (action instanceof PostgresAction.Rewind || replacesData && result.succeeded()) {
                parts.memberFiles.unfinished().external().claim();
            }
            return result;
        } finally {
            if (replacesData) {
                parts.memberFiles.termFile().restore();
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
        boolean runs = parts.outside.runs();
        boolean starts =
                action instanceof PostgresAction.StartPrimary
                        || action instanceof PostgresAction.StartStandby
                        || action instanceof PostgresAction.CrashRecovery;
        if (!starts) {
            return runs
                    ? Optional.of(new ActionResult.Failed(parts.outside.leftAlone()))
                    : Optional.empty();
        }
        try {
            Optional<String> refusal = parts.adoption.adopt(cancellation);
            if (refusal.isPresent()) {
                return Optional.of(parts.starter.failed(refusal.get()));
            }
            return runs ? Optional.of(new ActionResult.Succeeded()) : Optional.empty();
        } catch (IOException e) {
            return Optional.of(
                    parts.starter.failed(
                            "could not take over the existing PostgreSQL server: "
                                    + ErrorText.of(e)));
        }
    }

    private ActionResult carryOut(
            PostgresAction action, Consumer<ActionProgress> progress, Cancellation cancellation) {
        if (action instanceof PostgresAction.Bootstrap) {
            ActionResult result =
                    parts.adoption
                            .claim()
                            .map(parts.starter::failed)
                            .orElseGet(() -> parts.bootstrapper.bootstrap(cancellation));
            if (result.succeeded()) {
                parts.callbacks.call(Callbacks.Event.ON_START, Role.PRIMARY);
            }
            return result;
        } else if (action instanceof PostgresAction.Clone it) {
            return cloneFrom(it, cancellation);
        } else if (action instanceof PostgresAction.CloneFromBackup) {
            ActionResult created =
                    cloneObstacle()
                            .orElseGet(() -> parts.creator.createWithoutLeader(cancellation));
            return created.succeeded() ? startClone(Optional.empty(), cancellation) : created;
        } else if (action instanceof PostgresAction.CloneOtherSite it) {
            ActionResult created =
                    cloneObstacle().orElseGet(() -> parts.creator.create(it.site(), cancellation));
            return created.succeeded() ? startClone(Optional.of(it.site()), cancellation) : created;
        } else if (action instanceof PostgresAction.CatchUp it) {
            return parts.catchUp.run(it.site(), cancellation);
        } else if (action instanceof PostgresAction.FetchWal it) {
            return parts.walFetcher.fetch(it.source(), it.target(), cancellation);
        } else if (action instanceof PostgresAction.Reinitialize it) {
            return reinitialize(it, cancellation);
        } else if (action instanceof PostgresAction.StartPrimary it) {
            Role before = parts.lifecycle.role();
            ActionResult result =
                    parts.starter.start(Role.PRIMARY, Recovery.NONE, it.timeout(), cancellation);
            callbackAfter(result, Callbacks.Event.ON_START);
            if (result instanceof ActionResult.Failed && parts.tracker.postmaster().isEmpty()) {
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
            parts.memberFiles.walFetch().discardDownload();
            return parts.promoter.promote(it.highestTimeline(), progress, cancellation);
        } else if (action instanceof PostgresAction.Follow it) {
            return parts.follower.follow(it.upstream(), cancellation);
        } else if (action instanceof PostgresAction.CheckDivergence it) {
            return parts.divergence.check(it.leader());
        } else if (action instanceof PostgresAction.Rewind it) {
            return parts.rewinder.rewind(it.leader(), cancellation);
        } else if (action instanceof PostgresAction.CrashRecovery it) {
            return parts.recoverer.recover(it.floor(), cancellation);
        }
        throw new IllegalArgumentException("unknown action " + action);
    }

    private ActionResult startStandby(PostgresAction.StartStandby it, Cancellation cancellation) {
        parts.unarchived.save(cancellation);
        if (cancellation.cancelled()) {
            return new ActionResult.Cancelled();
        }
        ActionResult result =
                parts.follower.startStandby(it.upstream(), it.timeout(), cancellation);
        parts.unarchived.archiveInBackground();
        return result;
    }

    /** A primary that does not come back after a crash: what led clients to it has to go. */
    private void demoted(Role before) {
        parts.lifecycle.report(ServerLifecycle.Event.PRIMARY_LOST);
        if (before == Role.PRIMARY || before == Role.PROMOTED) {
            parts.callbacks.call(Callbacks.Event.ON_ROLE_CHANGE, Role.DEMOTED);
        }
    }

    private ActionResult cloneFrom(PostgresAction.Clone clone, Cancellation cancellation) {
        ActionResult created =
                cloneObstacle()
                        .orElseGet(() -> parts.creator.create(clone.source(), false, cancellation));
        return created.succeeded()
                ? startClone(Optional.of(clone.follow()), cancellation)
                : created;
    }

    /** Only what is empty is filled without an order. */
    private Optional<ActionResult> cloneObstacle() {
        Optional<String> root = Starter.rootRefusal(parts.installation.get());
        if (root.isPresent()) {
            return Optional.of(new ActionResult.Failed(root.get()));
        }
        if (!parts.memberFiles.unfinished().vacant() || parts.tracker.postmaster().isPresent()) {
            return Optional.of(
                    new ActionResult.Failed(
                            "cannot take a base backup: data directory "
                                    + parts.installation.get().dataPath()
                                    + " is not empty"));
        }
        return parts.adoption.claim().map(ActionResult.Failed::new);
    }

    private ActionResult reinitialize(PostgresAction.Reinitialize it, Cancellation cancellation) {
        ActionResult stopped =
                parts.stopper.stop(
                        StopMode.IMMEDIATE, false, Optional.empty(), p -> {}, cancellation);
        if (!stopped.succeeded()) {
            return stopped;
        }
        ActionResult created = parts.creator.create(it.source(), it.fromLeader(), cancellation);
        return created.succeeded() ? startClone(Optional.of(it.follow()), cancellation) : created;
    }

    private ActionResult startClone(Optional<Upstream> upstream, Cancellation cancellation) {
        Duration limit = parts.installation.get().config().pgCtlTimeout();
        return parts.follower.startStandby(upstream, limit, cancellation);
    }

    private ActionResult stop(
            PostgresAction.Stop it, Consumer<ActionProgress> progress, Cancellation cancellation) {
        boolean ran = parts.tracker.postmaster().isPresent();
        Role role = parts.lifecycle.role();
        ActionResult result =
                parts.stopper.stop(
                        it.mode(), it.checkpointFirst(), it.budget(), progress, cancellation);
        if (ran && result.succeeded()) {
            parts.callbacks.call(Callbacks.Event.ON_STOP, role);
        }
        return result;
    }

    private ActionResult restart(Duration timeout, Cancellation cancellation) {
        boolean standby = parts.installation.get().directory().standbyConfigured();
        boolean leads = parts.lifecycle.role() == Role.STANDBY_LEADER;
        Role role = !standby ? Role.PRIMARY : leads ? Role.STANDBY_LEADER : Role.REPLICA;
        Recovery recovery =
                standby ? Recovery.standbyOf(parts.follower.configuredUpstream()) : Recovery.NONE;
        parts.lifecycle.report(ServerLifecycle.Event.RESTART_BEGUN);
        ActionResult stopped =
                parts.stopper.stop(StopMode.FAST, true, Optional.empty(), p -> {}, cancellation);
        if (!stopped.succeeded()) {
            return stopped;
        }
        ActionResult result = parts.starter.start(role, recovery, timeout, cancellation);
        callbackAfter(result, Callbacks.Event.ON_RESTART);
        if (result instanceof ActionResult.Failed failed) {
            log.error("restart failed ({})", failed.reason());
            parts.lifecycle.report(ServerLifecycle.Event.RESTART_FAILED);
        }
        return result;
    }

    private void callbackAfter(ActionResult result, Callbacks.Event event) {
        if (result.succeeded()) {
            parts.callbacks.call(event, parts.lifecycle.role());
        }
    }
}
