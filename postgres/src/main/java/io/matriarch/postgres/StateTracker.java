package io.matriarch.postgres;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.Upstream;
import io.matriarch.engine.port.WalReceiverTimes;
import io.matriarch.postgres.monitor.CommitWaitMonitor;
import io.matriarch.postgres.monitor.Observation;
import io.matriarch.postgres.server.Callbacks;
import io.matriarch.postgres.server.LifecycleView;
import io.matriarch.postgres.server.ServerLifecycle.ObservedState;
import java.util.Optional;

/**
 * Runs the {@link Observer}, and does what follows from its result. Only the observing thread uses
 * it.
 */
final class StateTracker {
    private final PostgresWiring parts;

    /** The server ran before this daemon, and {@code on_start} has not been called for it. */
    private boolean joining;

    StateTracker(PostgresWiring parts) {
        this.parts = parts;
        this.joining = parts.tracker.postmaster().isPresent();
    }

    LocalState next() {
        LifecycleView.Status before = parts.lifecycle.status();
        Optional<CommitWaitMonitor.Subject> confirmed = parts.commitWaits.confirmed();
        Observation seen = parts.observer.observe(parts::isBusy);
        parts.heartbeat.takeFallbackDatabase().ifPresent(parts.installation::useDatabase);
        Optional<PostgresStatus> status = seen.status().map(it -> confirmStandbys(it, confirmed));
        if (status.filter(PostgresStatus::streaming).isPresent()) {
            parts.tracker.receiverStreams();
        }
        joining &= seen.server() != Observation.Server.STOPPED;

        // A running action reports the state itself.
        Optional<ObservedState> observed =
                parts.isBusy() ? Optional.empty() : observed(seen, before.role());
        if (observed.isPresent()
                && parts.lifecycle.reportObserved(before, observed.get(), parts.dcs.paused())) {
            followUp(observed.get(), before.role());
        }
        parts.formerMembers.refresh(seen.directory().kind());

        LifecycleView.Status now = parts.lifecycle.status();
        return new LocalState(
                seen.directory().kind(),
                seen.directory().problem().isEmpty() ? now.problem() : seen.directory().problem(),
                seen.systemId(),
                seen.server().isAlive(),
                now.state(),
                now.role(),
                status,
                seen.control(),
                seen.upstream(),
                seen.standbyConfigured(),
                parts.installation.pendingRestart(),
                now.since(),
                parts.memberFiles.unfinished().progress(),
                status.filter(PostgresStatus::inRecovery).isPresent()
                        ? new WalReceiverTimes(
                                seen.walWrittenAt(), parts.tracker.receiverExitedAt())
                        : WalReceiverTimes.UNKNOWN);
    }

    /** Starts the checks of whether commits and logical consumers wait for the listed standbys. */
    private PostgresStatus confirmStandbys(
            PostgresStatus status, Optional<CommitWaitMonitor.Subject> confirmed) {
        boolean consumersWait = parts.overrides.failoverSlots().confirm(status);
        return parts.commitWaits.isEnforced(status, confirmed) && consumersWait
                ? status.withEnforcedStandbys()
                : status;
    }

    private Optional<ObservedState> observed(Observation seen, Role role) {
        return switch (seen.server()) {
            case STOPPED ->
                    Optional.of(
                            seen.directory().kind() == LocalState.DataDirectory.EMPTY
                                    ? ObservedState.NO_DATA
                                    : ObservedState.NOT_RUNNING);
            case UNMANAGED -> Optional.empty();
            case CLOSED -> Optional.of(ObservedState.NOT_ACCEPTING_CONNECTIONS);
            case OPEN ->
                    seen.status()
                            .map(
                                    status ->
                                            status.inRecovery()
                                                    ? standby(seen, role)
                                                    : ObservedState.PRIMARY);
        };
    }

    private ObservedState standby(Observation seen, Role role) {
        if (role == Role.PROMOTED && parts.promotion.concernsRunningServer()) {
            return ObservedState.PROMOTING;
        }
        return joining && seen.upstream().filter(Upstream::isOtherSite).isPresent()
                ? ObservedState.STANDBY_LEADER
                : ObservedState.STANDBY;
    }

    private void followUp(ObservedState observed, Role before) {
        if (observed == ObservedState.PRIMARY && before == Role.PROMOTED) {
            parts.promotion.forget();
        }
        switch (observed) {
            case NO_DATA, NOT_RUNNING -> parts.memberFiles.unfinished().tell();
            case NOT_ACCEPTING_CONNECTIONS, PROMOTING -> {}
            case PRIMARY, STANDBY, STANDBY_LEADER -> {
                if (joining) {
                    parts.callbacks.call(Callbacks.Event.ON_START, parts.lifecycle.role());
                    joining = false;
                }
                parts.memberFiles.unfinished().outlived(parts::isBusy);
            }
        }
    }
}
