package io.matriarch.engine.decide.problems;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ProblemCode;
import io.matriarch.engine.port.Fault;
import java.util.List;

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
            case LOCK_OF_SESSION ->
                    withFix(
                            blocked("an idle"),
                            fault,
                            "have the blocking session end its transaction, or terminate it, which rolls the transaction back");
            case LOCK_OF_PREPARED_TRANSACTION -> preparedTransaction(fault);
            case REPLAY_CONFLICT -> replayConflict(fault);
            case OLD_TRANSACTION_IDS -> wraparound();
            case EXPIRED_PASSWORD -> expiredPassword(fault);
            case LOST_SLOT -> lostSlot(fault);
            case SERVER_FILE -> serverFile();
            case MEMBER_FILE -> memberFile();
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
                                "remove the parameter where you set it: with \"matriarchctl edit-config\", in the member's file, or in that file");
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
                        "make those clients close connections, or end their sessions with pg_terminate_backend(); in the long run, use a pooler or raise max_connections, which needs a restart");
    }

    private Finding blocked(String kind) {
        return Finding.of(
                ProblemCode.SESSIONS_BLOCKED,
                "queries on %s hang, because %s transaction holds a lock".formatted(name, kind));
    }

    private Finding preparedTransaction(Fault fault) {
        return blocked("a prepared")
                .withRemedy(
                        "have its transaction manager finish the prepared transaction, which survives a restart and a failover; to discard its changes instead, connect to that database and run: "
                                + fault.fix().orElseThrow());
    }

    private Finding replayConflict(Fault fault) {
        return withFix(
                Finding.of(
                        ProblemCode.REPLAY_BLOCKED,
                        "a session on %s blocks WAL replay, so its data is old".formatted(name)),
                fault,
                "wait for that transaction, or terminate its session; a lower max_standby_streaming_delay makes PostgreSQL cancel such queries by itself");
    }

    private Finding wraparound() {
        return Finding.of(
                        ProblemCode.WRAPAROUND_NEAR,
                        "transaction ID wraparound is near on %s, and will stop all writes"
                                .formatted(name))
                .critical()
                .withRemedy(
                        "end old transactions and prepared transactions, drop unused replication slots, and then run VACUUM as a superuser in that database on %s; a failover does not help"
                                .formatted(name));
    }

    private Finding expiredPassword(Fault fault) {
        return withFix(
                Finding.of(
                        ProblemCode.PASSWORD_EXPIRED,
                        "a password that the members use has expired, so their next login with it fails"),
                fault,
                "extend its validity before the next restart or failover; the password itself can stay");
    }

    private Finding lostSlot(Fault fault) {
        return withFix(
                Finding.of(
                        ProblemCode.SLOT_INVALIDATED,
                        "a logical replication slot on %s is invalidated, so its consumer gets no changes"
                                .formatted(name)),
                fault,
                "the slot cannot be repaired: drop it, create it again, and resynchronize its consumer; a higher max_slot_wal_keep_size allows a consumer more lag");
    }

    private Finding serverFile() {
        return Finding.of(
                        ProblemCode.POSTGRES_CONFIG_INVALID,
                        "a configuration file of PostgreSQL on %s has an error, so its next start would fail"
                                .formatted(name))
                .withRemedy(correctAndReload());
    }

    private Finding memberFile() {
        return Finding.of(
                        ProblemCode.MEMBER_CONFIG_INVALID,
                        "the daemon of %s could not reload its configuration, and keeps the old one"
                                .formatted(name))
                .withRemedy("the daemon's log has the whole error; " + correctAndReload());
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
