package io.matriarch.engine.api;

import io.matriarch.engine.codec.Fields;
import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.codec.Product;
import io.matriarch.engine.model.ApplicationName;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.CopyProgress;
import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.HealthProbe;
import io.matriarch.engine.model.HeldWal;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.PendingChange;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.ScheduledRestart;
import io.matriarch.engine.model.Settings.SynchronousMode;
import io.matriarch.engine.model.Tags;
import io.matriarch.engine.port.BackupState;
import io.matriarch.engine.port.FailsafeReport;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.MemberReport;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.VirtualIpState;
import java.time.Instant;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The response of {@code GET /patroni} and of the health checks. The fields from {@code
 * postmasterStartTime} to {@code walHeldBySlots}, except the role, need a response of PostgreSQL.
 *
 * @param wal another name of {@code xlog}, which Patroni's election also accepts; never written
 * @param replication the rows of pg_stat_replication
 * @param dcsLastSeen seconds since the epoch, on the member's clock
 * @param watchdogFailed the member cannot lead; untyped, because Patroni's election takes any value
 *     that is not empty for true
 * @param matriarch empty if the member runs Patroni
 */
public record StatusDocument(
        Optional<String> state,
        Optional<String> postmasterStartTime,
        Optional<String> role,
        Optional<Long> serverVersion,
        Optional<Wal> xlog,
        Optional<Wal> wal,
        @OmitEmpty boolean syncStandby,
        @OmitEmpty boolean quorumStandby,
        @NullWith("xlog") Optional<Long> timeline,
        Optional<String> replicationState,
        @OmitEmpty List<Map<String, Object>> replication,
        @OmitEmpty Map<String, Long> walHeldBySlots,
        @OmitEmpty boolean pause,
        @OmitEmpty boolean clusterUnlocked,
        @OmitEmpty boolean failsafeModeIsActive,
        long dcsLastSeen,
        Optional<String> site,
        @OmitEmpty Map<String, Object> tags,
        Optional<String> databaseSystemIdentifier,
        @OmitEmpty boolean pendingRestart,
        @OmitEmpty Map<String, PendingChange> pendingRestartReason,
        @OmitEmpty List<String> failedProbes,
        @OmitEmpty Optional<Object> watchdogFailed,
        Optional<Identity> patroni,
        Optional<Map<String, Object>> scheduledRestart,
        Optional<CopyProgress> matriarchCopy,
        Optional<Extension> matriarch) {

    private static final Set<MemberState> DOWN =
            EnumSet.of(
                    MemberState.STOPPED,
                    MemberState.CRASHED,
                    MemberState.START_FAILED,
                    MemberState.RESTART_FAILED);

    /**
     * WAL positions in bytes. A primary has only the first field, and a standby only the others.
     *
     * @param location untyped, because in an election any value that is not empty means a primary
     */
    public record Wal(
            Optional<Object> location,
            Optional<Long> receivedLocation,
            Optional<Long> replayedLocation,
            @NullWith("replayed_location") Optional<String> replayedTimestamp,
            Optional<Boolean> paused) {
        static Wal of(PostgresStatus status) {
            Optional<PostgresStatus> standby =
                    Optional.of(status).filter(PostgresStatus::inRecovery);
            return new Wal(
                    status.inRecovery() ? Optional.empty() : Optional.of(status.position().bytes()),
                    standby.map(it -> ReportedState.received(it).bytes()),
                    standby.map(it -> it.replayed().bytes()),
                    standby.flatMap(PostgresStatus::replayedTimestamp),
                    standby.map(PostgresStatus::replayPaused));
        }

        public Optional<Lsn> written() {
            return known(location.flatMap(bytes -> Fields.number(bytes)));
        }

        public Optional<Lsn> received() {
            return known(receivedLocation);
        }

        public Optional<Lsn> replayed() {
            return known(replayedLocation);
        }

        private static Optional<Lsn> known(Optional<Long> bytes) {
            return bytes.filter(it -> it > 0).map(Lsn::new);
        }
    }

    /** The daemon that responds. Old releases of Patroni send no name. */
    public record Identity(
            Optional<String> version, Optional<String> scope, Optional<String> name) {
        /** Whether it names another cluster or another member. */
        public boolean differsFrom(String cluster, String member) {
            return !scope.orElse(cluster).equals(cluster) || !name.orElse(member).equals(member);
        }
    }

    /**
     * What Matriarch adds to Patroni's fields.
     *
     * @param rule of the HA loop's last decision
     * @param action the operation on PostgreSQL that is in progress
     * @param failsafe the state of failsafe mode, as a sentence
     * @param virtualIp the virtual IP address, while the member's host has it
     */
    public record Extension(
            Optional<String> version,
            long rule,
            String message,
            Optional<String> action,
            Optional<String> failsafe,
            Optional<ElectionReport> election,
            Optional<Number> leaseSecondsLeft,
            @OmitEmpty List<Problem> problems,
            Optional<BackupsDocument> backups,
            Optional<String> virtualIp) {}

    /**
     * @param failsafeActive the member leads without the DCS, or has acknowledged a leader that
     *     does
     */
    public static StatusDocument of(
            MemberReport report,
            boolean failsafeActive,
            Optional<Long> leaseSecondsLeft,
            List<Problem> problems,
            Optional<BackupState> backups,
            Optional<VirtualIpState> virtualIp) {
        ReportedState reported = new ReportedState(report);
        Optional<PostgresStatus> status = reported.status();
        Optional<LocalState> local = report.local();
        Map<String, PendingChange> pending = local.map(LocalState::pendingRestart).orElse(Map.of());
        List<HealthProbe> failed = report.health().isHung() ? report.health().failed() : List.of();
        // No other member may be elected beside a server that is about to accept writes.
        Role role = report.opensWithoutLease() ? Role.PRIMARY : reported.role();
        Identity identity =
                new Identity(
                        Optional.of(Product.PEER_VERSION),
                        Optional.of(report.scope()),
                        Optional.of(report.name()));
        Extension extension =
                new Extension(
                        Optional.of(Product.version()),
                        report.rule(),
                        report.message(),
                        report.action(),
                        Optional.of(report.failsafe())
                                .filter(FailsafeReport::isOn)
                                .map(FailsafeReport::sentence),
                        report.currentElection(),
                        leaseSecondsLeft.map(Number.class::cast),
                        problems,
                        backups.map(it -> BackupsDocument.of(it, report.settings())),
                        virtualIp.filter(VirtualIpState::present).map(VirtualIpState::address));
        return new StatusDocument(
                Optional.of(reported.state()),
                status.map(PostgresStatus::postmasterStartTime),
                Optional.of(role.text()),
                status.map(it -> (long) it.serverVersion()),
                status.map(Wal::of),
                Optional.empty(),
                reported.synchronousStandby(SynchronousMode.ON),
                reported.synchronousStandby(SynchronousMode.QUORUM),
                status.map(it -> (long) it.timeline()).filter(it -> it != 0),
                reported.replicationState(),
                status.map(PostgresStatus::senders).orElse(List.of()),
                status.map(
                                it ->
                                        HeldWal.of(it.lastPosition(), it.slots(), report.settings())
                                                .slots())
                        .orElseGet(TreeMap::new),
                report.settings().pause(),
                report.view().map(ClusterView::isUnlocked).orElse(true),
                failsafeActive,
                report.dcsLastSeen().map(Instant::getEpochSecond).orElse(0L),
                report.site(),
                report.tags().values(),
                local.flatMap(LocalState::systemId)
                        .or(() -> report.lastView().flatMap(ClusterView::systemId)),
                !pending.isEmpty(),
                pending,
                failed.stream().map(HealthProbe::key).toList(),
                Optional.of(report.cannotLead()),
                Optional.of(identity),
                report.scheduledRestart().map(StatusDocument::restartRequest),
                local.flatMap(LocalState::copy),
                Optional.of(extension));
    }

    /** The fields of the request, in the order in which they were sent. */
    static Map<String, Object> restartRequest(ScheduledRestart restart) {
        Map<String, Object> fields = new LinkedHashMap<>(restart.filters());
        fields.put("schedule", IsoTime.text(restart.at()));
        return fields;
    }

    public boolean isPatroni() {
        return matriarch.isEmpty();
    }

    public boolean isStreaming() {
        return replicationState.orElse("").equals("streaming");
    }

    public Optional<ElectionReport> election() {
        return matriarch.flatMap(Extension::election);
    }

    public boolean sendsWalTo(String member) {
        String name = ApplicationName.of(member);
        return replication.stream().anyMatch(row -> name.equals(row.get("application_name")));
    }

    /** Such as 15.18. Before version 10 there were three parts: 90624 is 9.6.24. */
    public Optional<String> postgresVersion() {
        return serverVersion.map(
                n -> n / 10000 + "." + (n >= 100000 ? n % 10000 : n / 100 % 100 + "." + n % 100));
    }

    /**
     * The input of a leader election. Without WAL positions, PostgreSQL is down. Empty if the
     * document does not show whether PostgreSQL may accept writes.
     */
    public Optional<PeerStatus> peerStatus() {
        Optional<Wal> positions = xlog.or(this::wal);
        boolean running = positions.isPresent();
        // A server that starts or stops may accept writes, and only an election report says so.
        if (!running
                && election().isEmpty()
                && state.flatMap(MemberState::parse).filter(DOWN::contains).isEmpty()) {
            return Optional.empty();
        }
        boolean primary =
                running
                        && (isSet(positions.get().location())
                                || Set.of("primary", "master").contains(role.orElse("")));
        Optional<Wal> standby = positions.filter(any -> !primary);
        Lsn replayed = standby.flatMap(Wal::replayed).orElse(Lsn.ZERO);
        // A diverged member sets watchdog_failed only so that Patroni does not wait for it.
        boolean diverged = election().filter(ElectionReport::diverged).isPresent();
        return Optional.of(
                new PeerStatus(
                        running,
                        primary,
                        standby.flatMap(Wal::received).orElse(Lsn.ZERO).max(replayed),
                        replayed,
                        timeline.filter(it -> running && it >= 0 && it <= Integer.MAX_VALUE)
                                .orElse(0L)
                                .intValue(),
                        new Tags(tags),
                        running && isSet(watchdogFailed) && !diverged,
                        isPatroni(),
                        election(),
                        matriarch.map(Extension::problems).orElse(List.of()),
                        new PeerStatus.Sender(
                                patroni.flatMap(Identity::name),
                                patroni.flatMap(Identity::scope),
                                databaseSystemIdentifier),
                        matriarch.flatMap(Extension::virtualIp).isPresent()));
    }

    private static boolean isSet(Optional<Object> value) {
        return value.filter(Fields::isTruthy).isPresent();
    }
}
