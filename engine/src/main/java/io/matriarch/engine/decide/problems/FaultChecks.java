package io.matriarch.engine.decide.problems;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.GeneratedCluster;
import io.matriarch.engine.model.ProblemCode;
import io.matriarch.engine.port.Fault;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The problem and the remedy for each {@link Fault} of this member. */
final class FaultChecks {
    private final Situation s;
    private final List<Fault> faults;
    private final String name;

    FaultChecks(ProblemFacts facts) {
        this.s = facts.situation();
        this.faults = facts.server().faults();
        this.name = s.me().name();
    }

    List<Finding> check() {
        return faults.stream()
                .map(fault -> describe(fault).about(name).withEvidence(fault.evidence()))
                .toList();
    }

    private Finding describe(Fault fault) {
        return switch (fault.kind()) {
            case READ_ONLY_SERVER -> readOnlyServer(fault);
            case READ_ONLY_DATABASES ->
                    withFix(
                            readOnly(),
                            fault,
                            "unless that is intended, reset the parameter; open sessions must then reconnect");
            case NO_FREE_CONNECTION -> noFreeConnection();
            case BROKEN_LOGIN -> brokenLogin();
            case REJECTED_LOGIN -> rejectedLogin();
            case REWIND_OBSTACLE -> rewindObstacle();
            case LOCK_OF_SESSION ->
                    withFix(
                            blocked("an idle"),
                            fault,
                            "have the blocking session end its transaction, or terminate that session, which rolls its transaction back");
            case LOCK_OF_PREPARED_TRANSACTION -> preparedTransaction(fault);
            case REPLAY_CONFLICT -> replayConflict(fault);
            case STALLED_RESTORE_COMMAND -> ArchiveChecks.stalledStandby(name);
            case PROMOTION_AWAITS_ARCHIVE ->
                    ArchiveChecks.stalledPromotion(name, fault.fix().orElseThrow());
            case OVERRIDDEN_ARCHIVING -> overriddenArchiving(fault);
            case OLD_TRANSACTION_IDS -> wraparound();
            case EXPIRED_PASSWORD -> expiredPassword(fault);
            case EXPIRING_CERTIFICATE -> renewal(ProblemCode.CERTIFICATE_EXPIRING, "expires soon");
            case EXPIRED_CERTIFICATE ->
                    renewal(
                                    ProblemCode.CERTIFICATE_EXPIRED,
                                    "has expired, so new connections that verify it fail")
                            .critical();
            case UNUSABLE_CERTIFICATE -> unusableCertificate();
            case LOST_SLOT -> lostSlot(fault);
            case MISSING_SLOT -> missingSlot();
            case SERVER_FILE -> serverFile();
            case REPLACED_PROGRAMS ->
                    updated("so it needs a restart")
                            .withRemedy(
                                    "install the update on all nodes, and run a rolling restart; until then, a standby may be unable to reconnect, and then restarts by itself",
                                    Commands.ctl(s, "restart", "--rolling"));
            case UNUSABLE_PROGRAMS ->
                    updated("and the installed ones cannot start it")
                            .withRemedy(
                                    "finish the installation on %s, or install the major version of its data again; do not restart PostgreSQL before that"
                                            .formatted(name));
            case MEMBER_FILE -> memberFile();
            case DYNAMIC_CONFIG -> dynamicConfig();
            case DNS_WITH_LAST_ADDRESSES ->
                    dns(
                            "%s cannot resolve host names through DNS, and uses their last addresses",
                            "; until then, do not restart its daemon, which would lose these addresses");
            case DNS_WITHOUT_ADDRESS ->
                    dns("%s cannot resolve a host name through DNS, and has no address for it", "");
            case FAILING_DUTY -> failingDuty();
            case BLOCKED_LOG_WRITE -> DependencyChecks.blockedLogWrite(name).criticalIf(s.named());
            case STALLED_LOG -> DependencyChecks.stalledLog(name);
            case BLOCKED_LOGIN -> DependencyChecks.blockedLogin(name).criticalIf(s.named());
            case HANGING_PRE_PROMOTE -> DependencyChecks.hangingPrePromote(name);
            case HANGING_RECOVERY_END -> DependencyChecks.hangingRecoveryEnd(name);
            case HANGING_COMMAND -> DependencyChecks.hangingCommand(name).criticalIf(s.named());
            case DUPLICATE_DAEMON -> DuplicateChecks.refusedDaemon(name);
            case MISSING_VIRTUAL_IP -> VirtualIpChecks.missing(name);
            case MISPLACED_VIRTUAL_IP -> VirtualIpChecks.misplaced(name);
            case STOPPED_VIRTUAL_IP_SERVICE -> VirtualIpChecks.serviceDown(name);
            case SOME_POOLERS -> poolers();
            case ALL_POOLERS -> poolers().critical();
        };
    }

    private Finding withFix(Finding finding, Fault fault, String remedy) {
        return fault.fix()
                .map(statement -> finding.withRemedy(remedy, Commands.sql(s, statement)))
                .orElseGet(() -> finding.withRemedy(remedy));
    }

    private Finding readOnly() {
        return Finding.of(
                        ProblemCode.PRIMARY_READ_ONLY,
                        "the primary %s is set to read-only, so writes fail".formatted(name))
                .critical();
    }

    private Finding readOnlyServer(Fault fault) {
        String step =
                fault.fix()
                        .map(statement -> "run \"%s\" on %s".formatted(statement, name))
                        .orElse(
                                "remove the parameter where you set it: with \"matriarchctl edit-config\", in that file, or in the member's file"
                                        + GeneratedCluster.USE_APPLY);
        return readOnly()
                .withRemedy(
                        "unless that is intended, %s; then run \"%s\""
                                .formatted(step, Commands.reload(s)));
    }

    private Finding noFreeConnection() {
        return Finding.of(
                        ProblemCode.CONNECTIONS_EXHAUSTED,
                        "%s has no free connection slot, so new clients are refused"
                                .formatted(name))
                .criticalIf(s.primary())
                .withRemedy(
                        "make those clients close connections, or connect as a superuser, who may use the reserved slots, and end their sessions with pg_terminate_backend(); in the long run, use a pooler, or raise max_connections with \"matriarchctl edit-config\" and restart");
    }

    private Finding brokenLogin() {
        return Finding.of(
                        ProblemCode.LOGINS_FAILING,
                        "new connections to %s fail with an internal error".formatted(name))
                .critical()
                .withRemedy(
                        "fix the cause of this error; if a shared memory segment is missing, set RemoveIPC=no in logind.conf, and restart PostgreSQL",
                        Commands.ctl(s, "restart", name));
    }

    private Finding rejectedLogin() {
        return Finding.of(
                        ProblemCode.MEMBER_LOGIN_REJECTED,
                        "%s cannot log in to another member, so it may not replicate after a failover or a restart"
                                .formatted(name))
                .withRemedy(
                        "run the GRANT that the error names, if any; otherwise correct the pg_hba rules of that member%s, or postgresql.authentication in the file of %s%s; open connections keep working, so do not switch over or restart before that"
                                .formatted(Commands.PG_HBA, name, GeneratedCluster.USE_APPLY));
    }

    private Finding rewindObstacle() {
        return Finding.of(
                        ProblemCode.REWIND_WOULD_FAIL,
                        "pg_rewind would fail on or from %s, so a former primary may not rejoin after a failover"
                                .formatted(name))
                .withRemedy(
                        "on %s, take the step in parentheses after each error; the check is repeated every minute"
                                .formatted(name));
    }

    private Finding blocked(String kind) {
        return Finding.of(
                ProblemCode.SESSIONS_BLOCKED,
                "queries on %s hang, because %s transaction holds a lock".formatted(name, kind));
    }

    private Finding preparedTransaction(Fault fault) {
        return blocked("a prepared")
                .withRemedy(
                        "a restart or a failover does not help; have the application finish the transaction, or find out whether its other participants have committed; then connect to that database, and run COMMIT PREPARED if they have, or else: "
                                + fault.fix().orElseThrow());
    }

    private Finding replayConflict(Fault fault) {
        return withFix(
                Finding.of(
                        ProblemCode.REPLAY_BLOCKED,
                        "a session on %s blocks WAL replay, so that member serves old data"
                                .formatted(name)),
                fault,
                "wait for that transaction, or terminate its session; to make PostgreSQL cancel such queries by itself, set max_standby_streaming_delay to a short time such as 30s (-1 means no limit)");
    }

    /** ALTER SYSTEM cannot share a query with another statement. */
    private Finding overriddenArchiving(Fault fault) {
        String resets =
                Stream.of(fault.fix().orElseThrow().split("; "))
                        .map(statement -> Commands.sql(s, statement))
                        .collect(Collectors.joining(" && "));
        return Finding.of(
                        ProblemCode.ARCHIVING_OVERRIDDEN,
                        "ALTER SYSTEM overrides the WAL archiving of %s, so %s"
                                .formatted(
                                        name,
                                        s.primary()
                                                ? "its WAL may not reach the archive"
                                                : "WAL may not reach the archive after its promotion"))
                .withRemedy(
                        "reset the parameter on %s, and reload; archive_mode also needs a restart. To keep the new value, set it with \"matriarchctl edit-config\" or in the member's file%s"
                                .formatted(name, GeneratedCluster.USE_APPLY),
                        resets + " && " + Commands.reload(s));
    }

    private Finding wraparound() {
        return Finding.of(
                        ProblemCode.WRAPAROUND_NEAR,
                        "transaction ID wraparound is near on %s, and will stop all writes"
                                .formatted(name))
                .critical()
                .withRemedy(
                        "on %s, look for an old xmin in pg_stat_activity, pg_prepared_xacts and pg_replication_slots, and end only what has one; then run VACUUM as a superuser in each database; a failover does not help"
                                .formatted(name));
    }

    private Finding expiredPassword(Fault fault) {
        return withFix(
                Finding.of(
                        ProblemCode.PASSWORD_EXPIRED,
                        "a password that the members use has expired, so each new connection with it fails"),
                fault,
                "extend its validity now, because a replica that reconnects cannot stream; the password itself can stay");
    }

    private Finding renewal(ProblemCode code, String state) {
        return Finding.of(code, "a TLS certificate of %s %s".formatted(name, state))
                .withRemedy(
                        "replace the file, which needs no restart; for a generated cluster, run \"matriarchctl apply DIR\"");
    }

    private Finding unusableCertificate() {
        return Finding.of(
                        ProblemCode.CERTIFICATE_UNUSABLE,
                        "%s could not load its TLS files, so its next start may fail"
                                .formatted(name))
                .withRemedy(
                        "before any restart, install a certificate and its own key, and let the daemon's user read them");
    }

    private Finding lostSlot(Fault fault) {
        return withFix(
                Finding.of(
                        ProblemCode.SLOT_INVALIDATED,
                        "a logical replication slot on %s is invalidated, so its consumer gets no changes"
                                .formatted(name)),
                fault,
                "the changes that the consumer has not read are lost: stop the consumer, drop the slot with this command, create it again, and resynchronize the consumer; to prevent this, raise max_slot_wal_keep_size");
    }

    private Finding missingSlot() {
        return Finding.of(
                        ProblemCode.SLOT_MISSING,
                        "%s cannot create a replication slot as it is configured".formatted(name))
                .withRemedy(
                        "fix the cause, or correct the slot with \"matriarchctl edit-config\"; an existing slot of that name is kept until you drop it");
    }

    private Finding serverFile() {
        return Finding.of(
                        ProblemCode.POSTGRES_CONFIG_INVALID,
                        "a configuration file of PostgreSQL on %s has an error, so its next start would fail"
                                .formatted(name))
                .withRemedy(
                        "the old values are still in effect; if Matriarch writes that file, make the change with \"matriarchctl edit-config\" or in the member's file"
                                + GeneratedCluster.USE_APPLY
                                + "; otherwise "
                                + correctAndReload());
    }

    private Finding updated(String consequence) {
        return Finding.of(
                ProblemCode.POSTGRES_UPDATED,
                "the programs of the running PostgreSQL on %s were replaced, %s"
                        .formatted(name, consequence));
    }

    private Finding memberFile() {
        return Finding.of(
                        ProblemCode.MEMBER_CONFIG_INVALID,
                        "the daemon of %s could not reload its configuration, and keeps the old one"
                                .formatted(name))
                .withRemedy(
                        "the daemon's log has the whole error; "
                                + correctAndReload()
                                + "; in a generated cluster, only undo an edit of that file, and make changes with cluster.yml and \"matriarchctl apply DIR\"");
    }

    private Finding dynamicConfig() {
        return Finding.of(
                        ProblemCode.MEMBER_CONFIG_INVALID,
                        "the daemon of %s has rejected the dynamic configuration".formatted(name))
                .withRemedy(
                        "correct the value with \"matriarchctl edit-config\"; until then, no other change of the dynamic configuration takes effect");
    }

    private Finding dns(String summary, String caution) {
        return Finding.of(ProblemCode.DNS_FAILING, summary.formatted(name))
                .withRemedy(
                        "repair the DNS server or its records, or add the names to /etc/hosts on %s, which takes effect without a restart%s"
                                .formatted(name, caution));
    }

    private Finding failingDuty() {
        return Finding.of(
                        ProblemCode.DUTY_FAILING,
                        "a routine task of the daemon on %s keeps failing".formatted(name))
                .withRemedy(
                        "fix the cause on %s; the daemon tries again in each HA loop cycle, so a reload is needed only after a change of the member's file%s"
                                .formatted(name, GeneratedCluster.USE_APPLY));
    }

    private String correctAndReload() {
        return "correct the file on %s before any restart, and then run \"%s\""
                .formatted(name, Commands.reload(s));
    }

    private Finding poolers() {
        return Finding.of(
                        ProblemCode.POOLER_FAILING,
                        "a pooler fails its check, although the primary %s is running"
                                .formatted(name))
                .withRemedy(
                        "check that PgBouncer is running and is not paused, and that [databases] in pgbouncer.ini leads to the primary; if it names a load balancer, check that too");
    }
}
