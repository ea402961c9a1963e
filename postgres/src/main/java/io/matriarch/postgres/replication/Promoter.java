package io.matriarch.postgres.replication;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.Fault;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.replication.BlockedReplay;
import io.matriarch.postgres.conf.Reloader;
import io.matriarch.postgres.lifecycle.ArchiveCleanup;
import io.matriarch.postgres.lifecycle.Guardian;
import io.matriarch.postgres.lifecycle.Stopper;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.os.ShellWords;
import io.matriarch.postgres.server.Callbacks;
import io.matriarch.postgres.server.DcsCache;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.ParameterOverrides;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.PromoteRequest;
import io.matriarch.postgres.server.ServerLifecycle;
import io.matriarch.postgres.server.TimelinePlaceholders;
import io.matriarch.postgres.slots.Headway;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends recovery. Not bounded in time: the caller cancels when it has waited enough. The change of
 * role is told to the scripts when the server is open for writes.
 */
public final class Promoter {
    private static final Logger log = LoggerFactory.getLogger(Promoter.class);
    private static final Duration SCRIPT_LIMIT = Duration.ofDays(1);
    private static final Duration SLOW_SCRIPT = Duration.ofSeconds(5);

    /** For the end of a server whose promotion is given up; most of it is for an orderly one. */
    private static final Duration END = Duration.ofSeconds(1);

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final ServerLifecycle lifecycle;
    private final ParameterOverrides overrides;
    private final Callbacks callbacks;
    private final Stopper stopper;
    private final Guardian guardian;
    private final PromoteRequest request;
    private final Headway headway;
    private final TimelinePlaceholders placeholders;
    private final TimelineSkipper skipper;
    private final ReplayBlockers blockers;
    private final RestoreCommandWatch restoreCommand;
    private final UnreachedTimelines unreached;
    private volatile Optional<Long> scriptStartedAt = Optional.empty();

    /**
     * Also takes back the request of an earlier daemon. A server that may have heard it counts as
     * promoted.
     */
    public Promoter(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            ServerLifecycle lifecycle,
            DcsCache dcs,
            ParameterOverrides overrides,
            Callbacks callbacks,
            Stopper stopper,
            Guardian guardian,
            Reloader reloader,
            ReplayBlockers blockers,
            RestoreCommandWatch restoreCommand,
            UnreachedTimelines unreached) {
        this.unreached = unreached;
        this.restoreCommand = restoreCommand;
        this.blockers = blockers;
        this.installation = installation;
        this.tracker = tracker;
        this.lifecycle = lifecycle;
        this.overrides = overrides;
        this.callbacks = callbacks;
        this.stopper = stopper;
        this.guardian = guardian;
        this.request = new PromoteRequest(installation, tracker);
        this.headway = new Headway(installation, tracker, dcs, overrides, reloader);
        this.placeholders = new TimelinePlaceholders(installation);
        this.skipper = new TimelineSkipper(installation, placeholders, reloader);
        request.withdraw();
        blockers.restoreSettings();
        if (request.concernsRunningServer() && !request.isDone()) {
            lifecycle.report(ServerLifecycle.Event.PROMOTION_BEGUN);
        } else {
            request.forget();
            placeholders.removeUnused();
        }
    }

    public ActionResult promote(
            PostgresAction.Promote action,
            Consumer<ActionProgress> progress,
            Cancellation cancellation) {
        if (lifecycle.role() == Role.PRIMARY) {
            return new ActionResult.Succeeded();
        }
        // For an earlier daemon's promotion the script has run.
        Optional<String> objection =
                lifecycle.role() == Role.PROMOTED ? Optional.empty() : prePromote(cancellation);
        if (cancellation.cancelled()) {
            return new ActionResult.Cancelled();
        }
        if (objection.isPresent()) {
            log.error("{}", objection.get());
            return new ActionResult.PrePromoteFailed(objection.get());
        }
        ActionResult prepared = leaveUnreachedTimelines(action, cancellation);
        if (!prepared.succeeded()) {
            return prepared;
        }
        progress.accept(new ActionProgress.Promoting());
        Optional<String> refusal = guardian.engage();
        if (refusal.isPresent()) {
            guardian.release();
            return new ActionResult.Failed(refusal.get());
        }
        headway.hold();
        // From here on the server may open at any moment: for every fence it counts as a primary.
        lifecycle.report(ServerLifecycle.Event.PROMOTION_BEGUN);
        ActionResult result;
        try (RestoreCommandWatch.Promotion archive =
                restoreCommand.beginPromotion(action.archive())) {
            result = request(action.highestTimeline(), archive, progress, cancellation);
        }
        if (!result.succeeded()) {
            giveUp(result);
        } else if (!cancellation.cancelled()) {
            // Not earlier: a promotion that is fenced meanwhile has changed no role.
            callbacks.call(Callbacks.Event.ON_ROLE_CHANGE, Role.PRIMARY);
        }
        request.forget();
        return result;
    }

    private ActionResult leaveUnreachedTimelines(
            PostgresAction.Promote action, Cancellation cancellation) {
        try {
            ActionResult result =
                    lifecycle.role() == Role.PROMOTED
                            ? new ActionResult.Succeeded()
                            : unreached.leave(action.archive(), cancellation);
            if (cancellation.cancelled()) {
                placeholders.removeUnused();
                return new ActionResult.Cancelled();
            }
            return result;
        } catch (IOException | IllegalArgumentException e) {
            return new ActionResult.Failed(
                    "could not check the timeline history before the promotion: "
                            + ErrorText.of(e));
        }
    }

    private ActionResult request(
            int highestTimeline,
            RestoreCommandWatch.Promotion archive,
            Consumer<ActionProgress> progress,
            Cancellation cancellation) {
        Optional<ServerProcess> postmaster = tracker.postmaster();
        if (postmaster.isEmpty()) {
            return new ActionResult.Failed("cannot promote: PostgreSQL is not running");
        }
        try {
            if (!request.isDone()) {
                new PausedReplay(installation).beforePromotion();
                skipper.skipUsed(highestTimeline, archive::givesUp, cancellation);
                if (cancellation.cancelled()) {
                    return new ActionResult.Cancelled();
                }
                request.make(postmaster.get());
            }
        } catch (IOException e) {
            return new ActionResult.Failed("could not request promotion: " + ErrorText.of(e));
        }
        if (cancellation.cancelled()) {
            return new ActionResult.Cancelled();
        }
        boolean told = request.tell(postmaster.get());
        ArchiveCleanup.kill(postmaster.get());
        progress.accept(new ActionProgress.Promoted());
        try (ReplayBlockers.Watch watch = blockers.watch(BlockedReplay.GRACE)) {
            return awaitProduction(postmaster.get(), told, watch, archive, cancellation);
        }
    }

    /**
     * Whether the server has heard the request can not be told, and once it has, nothing but its
     * end keeps it from opening for writes.
     */
    private void giveUp(ActionResult result) {
        request.withdraw();
        overrides.holdWrites(false);
        if (tracker.postmaster().isPresent()) {
            log.warn(
                    "promotion aborted ({}); stopping PostgreSQL because it may already be"
                            + " promoting",
                    result.describe());
        }
        stopper.fence(StopMode.IMMEDIATE, END, new Cancellation());
        placeholders.removeUnused();
    }

    private Optional<String> prePromote(Cancellation cancellation) {
        if (installation.get().config().prePromote().isEmpty()) {
            return Optional.empty();
        }
        scriptStartedAt = Optional.of(System.nanoTime());
        try {
            Commands.Result result =
                    installation
                            .get()
                            .commands()
                            .run(
                                    ShellWords.split(
                                            installation.get().config().prePromote().get()),
                                    Map.of(),
                                    SCRIPT_LIMIT,
                                    cancellation);
            return result.ok()
                    ? Optional.empty()
                    : Optional.of("pre_promote script failed with exit code " + result.code());
        } catch (IOException | IllegalArgumentException e) {
            return Optional.of("could not run pre_promote script: " + ErrorText.of(e));
        } finally {
            scriptStartedAt = Optional.empty();
        }
    }

    /** A pre_promote script that has run for some time. Any thread may call this. */
    public Optional<Fault> slowScript() {
        return scriptStartedAt
                .map(start -> Duration.ofNanos(System.nanoTime() - start).toSeconds())
                .filter(seconds -> seconds >= SLOW_SCRIPT.toSeconds())
                .map(seconds -> "postgresql.pre_promote has run for " + seconds + " s")
                .map(evidence -> Fault.of(Fault.Kind.HANGING_PRE_PROMOTE, evidence));
    }

    private ActionResult awaitProduction(
            ServerProcess postmaster,
            boolean alreadyTold,
            ReplayBlockers.Watch watch,
            RestoreCommandWatch.Promotion archive,
            Cancellation cancellation) {
        boolean told = alreadyTold;
        while (true) {
            if (request.isDone()) {
                headway.gain(cancellation);
                lifecycle.report(ServerLifecycle.Event.PRIMARY_READY);
                return new ActionResult.Succeeded();
            }
            if (!postmaster.alive()) {
                return new ActionResult.Failed("PostgreSQL exited during promotion");
            }
            if (watch.failure().isPresent()) {
                return new ActionResult.Failed(watch.failure().get());
            }
            told = told || request.tell(postmaster);
            archive.poll();
            overrides.failoverSlots().stopWorker(postmaster);
            if (!cancellation.tick()) {
                return new ActionResult.Cancelled();
            }
        }
    }
}
