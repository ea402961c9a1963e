package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.RunningAction;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An operator's request that stops a healthy primary. Such a stop may wait until the connection
 * poolers are paused. Fencing, a manual failover and the stop of a hung server never wait.
 *
 * @param request the version of the failover key, for a switchover
 */
public record PlannedStop(Kind kind, Optional<Version> request) {
    private static final int SHUTDOWN_RULE = 303;
    private static final int SWITCHOVER_RULE = 805;
    private static final Duration RECHECK = Duration.ofSeconds(1);

    /** What the operator has asked for. */
    public enum Kind {
        SWITCHOVER,
        RESTART,
        SHUTDOWN
    }

    /** Empty unless the decision begins a planned stop. */
    public static Optional<PlannedStop> of(Situation s, Decision decision) {
        return decision.effects().stream()
                .filter(Effect.Start.class::isInstance)
                .findFirst()
                .flatMap(start -> kind(s, decision.rule(), ((Effect.Start) start).action()))
                .map(kind -> new PlannedStop(kind, request(s, kind)))
                .filter(stop -> stop.isPending(s));
    }

    private static Optional<Kind> kind(Situation s, int rule, PostgresAction action) {
        if (action instanceof PostgresAction.Restart) {
            return Optional.of(Kind.RESTART);
        }
        if (rule == SWITCHOVER_RULE && !SwitchoverRule.acceptsLoss(s)) {
            return Optional.of(Kind.SWITCHOVER);
        }
        // Without a successor, clients would wait for nothing.
        boolean handsOver = rule == SHUTDOWN_RULE && s.leading() && s.othersMayLead();
        return handsOver ? Optional.of(Kind.SHUTDOWN) : Optional.empty();
    }

    private static Optional<Version> request(Situation s, Kind kind) {
        return kind == Kind.SWITCHOVER
                ? s.view().flatMap(ClusterView::failoverVersion)
                : Optional.empty();
    }

    /** Whether the request still stands, and the primary is still healthy. */
    public boolean isPending(Situation s) {
        boolean requested =
                switch (kind) {
                    case SWITCHOVER -> s.leading() && request(s, kind).equals(request);
                    case RESTART -> s.ordered(Order.Restart.class);
                    case SHUTDOWN -> s.ordered(Order.Shutdown.class);
                };
        return requested && !isHeld(s) && s.primary() && !s.fencing() && !s.health().isHung();
    }

    /** A scheduled switchover does not run in maintenance mode. */
    private boolean isHeld(Situation s) {
        return kind == Kind.SWITCHOVER
                && s.paused()
                && s.view().flatMap(ClusterView::failover).filter(r -> r.isScheduled()).isPresent();
    }

    /** Whether the stop is refused if a pooler cannot be paused. A daemon always shuts down. */
    public boolean requiresPause() {
        return kind != Kind.SHUTDOWN;
    }

    /** Whether the server that was told to stop can no longer be taken for the new primary. */
    public static boolean hasStopped(Situation s) {
        return s.action().isEmpty()
                || s.action()
                        .flatMap(RunningAction::progress)
                        .filter(ActionProgress.ShutDownCleanly.class::isInstance)
                        .isPresent();
    }

    /** The same situation at an earlier wall-clock time, which only schedules depend on. */
    public static Situation backdated(Situation s, Instant wall) {
        return copy(s, wall, s.order());
    }

    /** The same situation as if no restart or shutdown had been requested. */
    public static Situation withoutOrder(Situation s) {
        return copy(s, s.wall(), Optional.empty());
    }

    private static Situation copy(Situation s, Instant wall, Optional<Order> order) {
        return new Situation(
                s.me(),
                s.settings(),
                s.now(),
                wall,
                s.view(),
                s.lastView(),
                s.oldView(),
                s.silentSince(),
                s.lease(),
                s.local(),
                s.localAt(),
                s.health(),
                s.action(),
                s.fencing(),
                s.peers(),
                s.servers(),
                s.formerMembers(),
                order,
                s.memory());
    }

    /** Replaces the decision to stop while the poolers are being paused. */
    public Decision postponed(Situation s, Decision stop) {
        return instead(s, stop, name() + ": pausing the poolers", List.of());
    }

    /** Replaces the decision to stop after the pause has failed. */
    public Decision refused(Situation s, Decision stop, String reason) {
        String message = name() + " is not possible: " + reason;
        Effect refusal =
                kind == Kind.SWITCHOVER
                        ? new Effect.ClearFailover(request.orElseThrow())
                        : new Effect.RefuseOrder(503, message);
        return instead(s, stop, message, List.of(refusal));
    }

    private String name() {
        return switch (kind) {
            case SWITCHOVER -> "switchover";
            case RESTART -> "restart";
            case SHUTDOWN -> "shutdown";
        };
    }

    private static Decision instead(
            Situation s, Decision stop, String message, List<Effect> effects) {
        // The handover begins only when PostgreSQL is stopped.
        Memory memory =
                stop.memory().withLeader(it -> it.withHandover(s.memory().leader().handover()));
        return new Decision(
                stop.rule(), message, Optional.empty(), effects, memory, RECHECK, List.of());
    }
}
