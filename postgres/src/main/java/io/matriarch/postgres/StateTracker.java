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
import io.matriarch.postgres.server.ServerLifecycle.Sighting;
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
        // A standby needs the file to reconnect, also while the DCS is unreachable.
        parts.lanes.applying().execute(parts.memberFiles.passwords()::restore);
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
        Optional<Sighting> sighting =
                parts.isBusy() ? Optional.empty() : sighting(seen, before.role());
        if (sighting.isPresent()
                && parts.lifecycle.reportSighting(before, sighting.get(), parts.dcs.paused())) {
            followUp(sighting.get(), before.role());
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

    private Optional<Sighting> sighting(Observation seen, Role role) {
        return switch (seen.server()) {
            case STOPPED ->
                    Optional.of(
                            seen.directory().kind() == LocalState.DataDirectory.EMPTY
                                    ? Sighting.NO_DATA
                                    : Sighting.NOT_RUNNING);
            case UNMANAGED -> Optional.empty();
            case CLOSED -> Optional.of(Sighting.NOT_ACCEPTING_CONNECTIONS);
            case OPEN ->
                    seen.status()
                            .map(
                                    status ->
                                            status.inRecovery()
                                                    ? standby(seen, role)
                                                    : Sighting.PRIMARY);
        };
    }

    private Sighting standby(Observation seen, Role role) {
        if (role == Role.PROMOTED && parts.promotion.concernsRunningServer()) {
            return Sighting.PROMOTING;
        }
        return joining && seen.upstream().filter(Upstream::isOtherSite).isPresent()
                ? Sighting.STANDBY_LEADER
                : Sighting.STANDBY;
    }

    private void followUp(Sighting sighting, Role before) {
        if (sighting == Sighting.PRIMARY && before == Role.PROMOTED) {
            parts.promotion.forget();
        }
        switch (sighting) {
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
