package io.matriarch.postgres.replication;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.archive.ArchiveBackfill;
import io.matriarch.postgres.archive.BackfillFiles;
import io.matriarch.postgres.conf.Reloader;
import io.matriarch.postgres.lifecycle.Guardian;
import io.matriarch.postgres.lifecycle.Stopper;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.os.ShellWords;
import io.matriarch.postgres.server.Callbacks;
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.server.PromoteRequest;
import io.matriarch.postgres.server.TimelinePlaceholders;
import io.matriarch.postgres.slots.Headway;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends recovery. Not bounded in time: the caller cancels when it has waited enough. The change of
 * role is told to the scripts when the server is open for writes.
 */
public final class Promoter {
    private static final Logger log = LoggerFactory.getLogger(Promoter.class);
    private static final Duration SCRIPT_LIMIT = Duration.ofDays(1);

    /** For the end of a server whose promotion is given up; most of it is for an orderly one. */
    private static final Duration END = Duration.ofSeconds(1);

    private final Instance instance;
    private final Callbacks callbacks;
    private final Stopper stopper;
    private final Guardian guardian;
    private final PromoteRequest request;
    private final Headway headway;
    private final TimelinePlaceholders placeholders;
    private final TimelineSkipper skipper;

    /**
     * Also takes back the request of an earlier daemon. A server that may have heard it counts as
     * promoted.
     */
    public Promoter(
            Instance instance,
            Callbacks callbacks,
            Stopper stopper,
            Guardian guardian,
            Reloader reloader) {
        this.instance = instance;
        this.callbacks = callbacks;
        this.stopper = stopper;
        this.guardian = guardian;
        this.request = new PromoteRequest(instance);
        this.headway = new Headway(instance, reloader);
        this.placeholders = new TimelinePlaceholders(instance);
        this.skipper = new TimelineSkipper(instance, placeholders);
        request.withdraw();
        if (request.concernsRunningServer() && !request.isDone()) {
            instance.become(Role.PROMOTED);
        } else {
            request.forget();
            placeholders.removeUnused();
        }
    }

    public ActionResult promote(
            int highestTimeline, Consumer<ActionProgress> progress, Cancellation cancellation) {
        if (instance.role() == Role.PRIMARY) {
            return new ActionResult.Succeeded();
        }
        // For an earlier daemon's promotion the script has run.
        Optional<String> objection =
                instance.role() == Role.PROMOTED ? Optional.empty() : prePromote(cancellation);
        if (cancellation.cancelled()) {
            return new ActionResult.Cancelled();
        }
        if (objection.isPresent()) {
            log.error("{}", objection.get());
            return new ActionResult.PrePromoteFailed(objection.get());
        }
        progress.accept(new ActionProgress.Promoting());
        Optional<String> refusal = guardian.engage();
        if (refusal.isPresent()) {
            guardian.release();
            return new ActionResult.Failed(refusal.get());
        }
        headway.hold();
        // From here on the server may open at any moment: for every fence it counts as a primary.
        instance.become(Role.PROMOTED);
        ActionResult result = request(highestTimeline, progress, cancellation);
        if (!result.succeeded()) {
            giveUp(result);
        } else if (!cancellation.cancelled()) {
            // Not earlier: a promotion that is fenced meanwhile has changed no role.
            callbacks.call(Callbacks.Event.ON_ROLE_CHANGE, Role.PRIMARY);
        }
        request.forget();
        return result;
    }

    private ActionResult request(
            int highestTimeline, Consumer<ActionProgress> progress, Cancellation cancellation) {
        Optional<ServerProcess> postmaster = instance.postmaster();
        if (postmaster.isEmpty()) {
            return new ActionResult.Failed("cannot promote: PostgreSQL is not running");
        }
        try {
            if (!request.isDone()) {
                new PausedReplay(instance).beforePromotion();
                skipper.skipUsed(highestTimeline, cancellation);
                if (ArchiveBackfill.isConfigured(instance.config())) {
                    new BackfillFiles(instance).linkSegments();
                }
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
        progress.accept(new ActionProgress.Promoted());
        return awaitProduction(postmaster.get(), told, cancellation);
    }

    /**
     * Whether the server has heard the request can not be told, and once it has, nothing but its
     * end keeps it from opening for writes.
     */
    private void giveUp(ActionResult result) {
        request.withdraw();
        instance.holdWrites(false);
        if (instance.postmaster().isPresent()) {
            log.warn(
                    "promotion aborted ({}); stopping PostgreSQL because it may already be"
                            + " promoting",
                    result.describe());
        }
        stopper.fence(StopMode.IMMEDIATE, END, new Cancellation());
        placeholders.removeUnused();
    }

    private Optional<String> prePromote(Cancellation cancellation) {
        if (instance.config().prePromote().isEmpty()) {
            return Optional.empty();
        }
        try {
            Commands.Result result =
                    instance.commands()
                            .run(
                                    ShellWords.split(instance.config().prePromote().get()),
                                    Map.of(),
                                    SCRIPT_LIMIT,
                                    cancellation);
            return result.ok()
                    ? Optional.empty()
                    : Optional.of("pre_promote script failed with exit code " + result.code());
        } catch (IOException | IllegalArgumentException e) {
            return Optional.of("could not run pre_promote script: " + ErrorText.of(e));
        }
    }

    private ActionResult awaitProduction(
            ServerProcess postmaster, boolean alreadyTold, Cancellation cancellation) {
        boolean told = alreadyTold;
        while (true) {
            if (request.isDone()) {
                instance.become(Role.PRIMARY);
                headway.gain(cancellation);
                return new ActionResult.Succeeded();
            }
            if (!postmaster.alive()) {
                return new ActionResult.Failed("PostgreSQL exited during promotion");
            }
            told = told || request.tell(postmaster);
            instance.failoverSlots().stopWorker(postmaster);
            if (!cancellation.tick()) {
                return new ActionResult.Cancelled();
            }
        }
    }
}
