package io.matriarch.engine.decide.loop;

import io.matriarch.engine.decide.lease.Acknowledgements;
import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.Failsafe;
import io.matriarch.engine.decide.rules.Maintenance;
import io.matriarch.engine.decide.rules.Restarts;
import io.matriarch.engine.decide.rules.Upstreams;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.RequestMemory;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ScheduledRestart;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.Agreement;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.PostgresAction;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Accepts or rejects requests to this member. {@link RequestRules} carries them out. */
final class Requests {

    // The IDs of clients are positive. No client waits for the response to these requests.
    private static final long SCHEDULED_RESTART = 0;
    private static final long OWN_RESTART = -1;
    private static final long RESTART_TO_STREAM = -2;

    private static final String SHUTTING_DOWN = "the daemon is shutting down";

    private Requests() {}

    static Step place(Memory memory, Event.OrderPlaced e) {
        boolean cancelsAction =
                e.running().isPresent()
                        && e.order() instanceof Order.Reinitialize reinit
                        && reinit.force()
                        && e.situation().filter(Requests::canReinitialize).isPresent()
                        && !memory.requests().shutdown();
        boolean blocked = e.running().filter(it -> !canWaitFor(e.order(), it.action())).isPresent();
        if (!cancelsAction && (blocked || !memory.requests().isFree())) {
            String busy = e.running().map(a -> a.action().title()).orElse("restart");
            return Step.of(memory, new Effect.Respond(e.id(), 503, busy + " already in progress"));
        }
        boolean restarts = memory.requests().hasRestart();
        return complete(memory, 503, restarts ? "restart failed" : "replaced by a later request")
                .then(free -> Step.of(accept(free, e.id(), e.order()), new Effect.Poll()));
    }

    /** A standby that cannot stream repeats this short check, which must not block its remedy. */
    private static boolean canWaitFor(Order order, PostgresAction action) {
        return order instanceof Order.Reinitialize
                && action instanceof PostgresAction.CheckDivergence;
    }

    /** A request that the rules would refuse must not cancel the running action first. */
    private static boolean canReinitialize(Situation s) {
        return s.view().isPresent() && !s.named() && Upstreams.cloneableLeader(s).isPresent();
    }

    static Step shutDown(Memory memory) {
        return complete(memory.withRequests(RequestMemory::withShutdown), 503, SHUTTING_DOWN)
                .then(next -> Step.of(next, new Effect.Poll()));
    }

    /** An action has ended. If it was a requested restart, the client gets its result. */
    static Step finished(Memory memory, ActionResult result) {
        if (memory.requests().pending().filter(RequestMemory.Pending::started).isEmpty()) {
            return Step.of(memory);
        }
        if (result.succeeded()) {
            return complete(memory, 200, "restarted successfully");
        }
        boolean starting = result instanceof ActionResult.StillStarting;
        return complete(memory, 503, starting ? "postgres is still starting" : "restart failed");
    }

    private static Memory accept(Memory memory, long id, Order order) {
        return memory.withRequests(it -> it.withPending(id, order, false));
    }

    /** Ends the pending request, if there is one. */
    private static Step complete(Memory memory, int status, String body) {
        Memory next = memory.withRequests(RequestMemory::withoutPending);
        return memory.requests()
                .pending()
                .map(pending -> Step.of(next, new Effect.Respond(pending.id(), status, body)))
                .orElse(Step.of(next));
    }

    static Step schedule(Memory memory, Event.RestartScheduled e) {
        if (memory.requests().scheduled().isPresent()) {
            return Step.of(
                    memory,
                    new Effect.Respond(e.id(), 409, "Another restart is already scheduled"));
        }
        return Step.of(
                memory.withRequests(it -> it.withScheduled(Optional.of(e.restart()))),
                new Effect.Respond(e.id(), 202, "Restart scheduled"),
                new Effect.Poll());
    }

    /**
     * A due restart that has not begun, for example while the poolers pause, is scheduled again.
     */
    private static Memory postponeDueRestart(Memory memory) {
        return memory.requests()
                .pending()
                .filter(it -> it.id() == SCHEDULED_RESTART && !it.started())
                .map(it -> ((Order.Restart) it.order()).planned())
                .map(
                        due ->
                                memory.withRequests(
                                        it ->
                                                it.withoutPending()
                                                        .withScheduled(
                                                                it.scheduled().or(() -> due))))
                .orElse(memory);
    }

    static Step unschedule(Memory before, Event.RestartUnscheduled e) {
        Memory memory = postponeDueRestart(before);
        int status = memory.requests().scheduled().isPresent() ? 200 : 404;
        return Step.of(
                memory.withRequests(it -> it.withScheduled(Optional.empty())),
                new Effect.Respond(e.id(), status, ""),
                new Effect.Poll());
    }

    /** Empty while the restart has to wait for a leader, another request or maintenance mode. */
    static Optional<Duration> untilScheduledRestart(Situation s) {
        RequestMemory requests = s.memory().requests();
        return requests.scheduled()
                .filter(any -> requests.isFree() && !s.unlockedOrUnseen())
                .filter(any -> !Maintenance.isConfigured(s.settings()))
                .map(restart -> Duration.between(s.wall(), restart.at().toInstant()));
    }

    /**
     * At the time of the request, the start time may be unknown, or that of the previous server.
     */
    static Memory recordStartTime(Situation s) {
        Optional<ScheduledRestart> scheduled =
                s.memory()
                        .requests()
                        .scheduled()
                        .map(restart -> Restarts.withStartTime(restart, s.local()));
        return s.memory().withRequests(requests -> requests.withScheduled(scheduled));
    }

    /** Passes the scheduled restart to the rules when it is due, or has become unnecessary. */
    static Memory admitScheduledRestart(Situation s) {
        Optional<Duration> left = untilScheduledRestart(s);
        if (left.isEmpty()) {
            return Maintenance.isConfigured(s.settings())
                    ? postponeDueRestart(s.memory())
                    : s.memory();
        }
        ScheduledRestart restart = s.memory().requests().scheduled().orElseThrow();
        if (left.get().compareTo(Duration.ZERO) > 0 && !Restarts.hasHappened(restart, s.local())) {
            return s.memory();
        }
        return accept(s.memory(), SCHEDULED_RESTART, Restarts.order(restart))
                .withRequests(it -> it.withScheduled(Optional.empty()));
    }

    /** Requests a restart that the standby itself needs, or withdraws it if it is unsafe. */
    static Step admitOwnRestart(Situation situation, Set<String> reasons) {
        Situation s = OwnRestart.observe(situation, !reasons.isEmpty());
        RequestMemory requests = s.memory().requests();
        if (awaitsStart(s, OWN_RESTART) && !OwnRestart.isSafe(s)) {
            return postpone(s);
        }
        if (reasons.isEmpty() || !requests.isFree() || !OwnRestart.isSafe(s)) {
            return Step.of(s.memory());
        }
        return Step.of(
                accept(s.memory(), OWN_RESTART, new Order.Restart(Optional.empty())),
                new Effect.Log("restarting PostgreSQL to " + String.join(", and to ", reasons)));
    }

    /** Like {@link #admitOwnRestart}, for a standby that cannot stream until it has restarted. */
    static Step admitRestartToStream(Situation s, boolean needed) {
        if (!needed || !OwnRestart.mayRestartToStream(s)) {
            return isRestartToStream(s) ? postpone(s) : Step.of(s.memory());
        }
        if (!s.memory().requests().isFree()) {
            return Step.of(s.memory());
        }
        return Step.of(
                accept(s.memory(), RESTART_TO_STREAM, new Order.Restart(Optional.empty())),
                new Effect.Log(
                        "restarting PostgreSQL because this standby does not stream, and its programs were replaced while it was running"));
    }

    static boolean isRestartToStream(Situation s) {
        return awaitsStart(s, RESTART_TO_STREAM);
    }

    private static boolean awaitsStart(Situation s, long id) {
        return s.memory()
                .requests()
                .pending()
                .filter(it -> it.id() == id && !it.started())
                .isPresent();
    }

    private static Step postpone(Situation s) {
        return Step.of(
                s.memory().withRequests(RequestMemory::withoutPending),
                new Effect.Log(
                        "postponing the restart because it is not safe to restart this standby now"));
    }

    /** In failsafe mode, an acknowledgement binds this member before the leader receives it. */
    static Step acknowledge(Memory memory, Event.FailsafeRequested e) {
        if (!e.settings().failsafeMode()) {
            return Step.of(memory, new Effect.Respond(e.id(), 502, "failsafe_mode is off"));
        }
        Optional<String> objection = objection(memory, e);
        if (objection.isPresent()) {
            return Step.of(memory, new Effect.Respond(e.id(), 500, objection.get()));
        }
        long wanted =
                e.situation().orElseThrow().now()
                        + Acknowledgements.binds(e.request().reliance(), e.settings().ttl())
                                .toNanos();
        // The leader may still rely on an earlier, longer acknowledgement.
        long until =
                memory.agreement()
                        .map(Agreement::until)
                        .filter(earlier -> earlier - wanted > 0)
                        .orElse(wanted);
        Agreement agreement = new Agreement(e.request().leader(), until);
        return Step.of(
                memory.withAgreement(Optional.of(agreement)),
                new Effect.Acknowledge(e.id(), agreement, e.request().slots()));
    }

    private static Optional<String> objection(Memory memory, Event.FailsafeRequested e) {
        Optional<String> misdirected = e.situation().flatMap(s -> wrongRecipient(s, e.request()));
        if (misdirected.isPresent()) {
            return misdirected;
        }
        if (e.mayLead()) {
            return Optional.of("Running as a leader");
        }
        return e.situation().isPresent()
                ? Failsafe.objection(e.situation().get().withMemory(memory), e.request().leader())
                : Optional.of("The state of PostgreSQL has not been checked yet");
    }

    /** Addresses get reused. A field that the request lacks is no mismatch. */
    private static Optional<String> wrongRecipient(Situation s, FailsafeQuestion request) {
        Optional<String> path = s.memory().terms().path();
        boolean other =
                request.member().filter(name -> !name.equals(s.me().name())).isPresent()
                        || request.path().isPresent() && !request.path().equals(path);
        return other
                ? Optional.of(
                        "This is member \"%s\" of cluster \"%s\""
                                .formatted(s.me().name(), path.orElse(s.me().scope())))
                : Optional.empty();
    }
}
