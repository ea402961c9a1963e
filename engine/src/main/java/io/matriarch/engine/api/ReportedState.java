package io.matriarch.engine.api;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.Settings.SynchronousMode;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.MemberReport;
import io.matriarch.engine.port.PostgresStatus;
import java.util.Optional;

/** The state and role that the REST API reports, in documents, health checks and metrics alike. */
public record ReportedState(MemberReport report) {
    public Optional<PostgresStatus> status() {
        return report.local().flatMap(LocalState::status);
    }

    /** {@code unknown} when the server should answer queries and did not. */
    public String state() {
        return report.local()
                .map(
                        local ->
                                local.state() == MemberState.RUNNING && local.status().isEmpty()
                                        ? "unknown"
                                        : local.state().text())
                .orElse("unknown");
    }

    public boolean running() {
        return state().equals(MemberState.RUNNING.text());
    }

    /** The server's role; the last known one if it does not respond. */
    public Role role() {
        Role remembered = report.local().map(LocalState::role).orElse(Role.UNINITIALIZED);
        return status().map(
                        s ->
                                !s.inRecovery()
                                        ? Role.PRIMARY
                                        : remembered == Role.STANDBY_LEADER
                                                ? Role.STANDBY_LEADER
                                                : Role.REPLICA)
                .orElse(remembered);
    }

    public Optional<String> replicationState() {
        return status().filter(PostgresStatus::inRecovery)
                .map(
                        s ->
                                s.streaming()
                                        ? "streaming"
                                        : s.archiveRecovery() ? "in archive recovery" : "")
                .filter(text -> !text.isEmpty());
    }

    /** Listed in the sync key while synchronous mode is on. */
    public boolean synchronousStandby(SynchronousMode mode) {
        return synchronousMode(report.settings()) == mode
                && status().isPresent()
                && role() == Role.REPLICA
                && report.view()
                        .map(ClusterView::sync)
                        .filter(sync -> !sync.isEmpty() && sync.isVoter(report.name()))
                        .isPresent();
    }

    /** The farthest position of the upstream that this member knows of; zero when none. */
    public Lsn upstreamPosition() {
        Lsn published = report.view().map(view -> view.status().optime()).orElse(Lsn.ZERO);
        return published.max(status().map(PostgresStatus::latestEnd).orElse(Lsn.ZERO));
    }

    /** A standby that restores from an archive has received what it has replayed. */
    public static Lsn received(PostgresStatus status) {
        return status.received().isZero() ? status.replayed() : status.received();
    }

    /** A standby cluster has no synchronous standbys, whatever is configured. */
    public static SynchronousMode synchronousMode(Settings settings) {
        return settings.otherSite().isPresent() ? SynchronousMode.OFF : settings.synchronousMode();
    }
}
