package io.matriarch.engine.model;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The kinds of {@link Problem}, with causes before their effects. The keys are part of the REST API
 * and of the metrics, so they never change. Each has a section in docs/troubleshooting.md.
 */
public enum ProblemCode {
    MULTIPLE_PRIMARIES(3),
    CERTIFICATE_EXPIRED(0),
    DNS_FAILING(20),
    DCS_NO_QUORUM(5),
    DCS_UNREACHABLE(5),
    DCS_REFUSING_WRITES(3),
    PRIMARY_SUSPENDED(0),
    PRIMARY_CANNOT_COMMIT(0),
    SHUTDOWN_BLOCKED(2),
    PROCEDURE_BLOCKED(0),
    LOG_BLOCKED(0),
    COMMAND_HANGING(0),
    LOGINS_BLOCKED(0),
    LOGINS_FAILING(5),
    ARCHIVE_NOT_RESPONDING(3),
    NO_PRIMARY(0),
    COMMITS_WAITING(5),
    COMMITS_NOT_WAITING(5),
    PRIMARY_READ_ONLY(3),
    SESSIONS_BLOCKED(0),
    CONNECTIONS_EXHAUSTED(5),
    VIRTUAL_IP_MISPLACED(5),
    VIRTUAL_IP_MISSING(5),
    POOLER_FAILING(10),
    WRAPAROUND_NEAR(0),
    DISK_NEARLY_FULL(0),
    PASSWORD_EXPIRED(0),
    AUTHENTICATION_FAILED(0),
    DIVERGED(3),
    WAL_GONE(0),
    POSTGRES_DOWN(10),
    POSTGRES_NOT_RESPONDING(0),
    MEMBER_DOWN(0),
    MEMBER_UNREACHABLE(3),
    DUPLICATE_STANDBY(5),
    DUPLICATE_MEMBER(20),
    NOT_STREAMING(10),
    REPLAY_PAUSED(0),
    REPLAY_BLOCKED(30),
    REPLICA_LAGGING(30),
    NO_FAILOVER_CANDIDATE(10),
    VIRTUAL_IP_SERVICE_DOWN(5),
    REWIND_WOULD_FAIL(0),
    MEMBER_LOGIN_REJECTED(12),
    LOCALE_MISSING(0),
    FILE_MISSING(0),
    COLLATION_VERSION_DIFFERS(0),
    RAFT_NO_SPARE_VOTER(3),
    RAFT_VOTER_SLOW(15),
    COMMITS_IN_ONE_SITE(30),
    GUARDIAN_NOT_PROTECTING(5),
    ARCHIVING_OVERRIDDEN(3),
    ARCHIVER_FAILING(3),
    ARCHIVE_LAGGING(10),
    ARCHIVE_GAP(10),
    LOGICAL_SLOT_LOST(0),
    CONSUMERS_STALLED(15),
    LOGICAL_SLOT_NOT_READY(30),
    SLOT_RETAINS_WAL(0),
    COMMITS_DISCARDED(0),
    BACKUP_REPOSITORY_UNREADABLE(30),
    BACKUP_REPOSITORY_FULL(0),
    BACKUP_MISSING(30),
    BACKUP_TOO_OLD(0),
    BACKUP_DAMAGED(0),
    RESTORE_TEST_FAILED(0),
    RESTORE_TEST_OVERDUE(0),
    SLOT_INVALIDATED(5),
    SLOT_MISSING(5),
    POSTGRES_CONFIG_INVALID(5),
    MEMBER_CONFIG_INVALID(0),
    DUTY_FAILING(15),
    CERTIFICATE_UNUSABLE(30),
    CERTIFICATE_EXPIRING(0),
    MAINTENANCE_MODE(0),
    POSTGRES_UPDATED(0),
    RESTART_PENDING(0);

    /** A member that has one of these cannot acquire the leader lease. */
    public static final List<ProblemCode> DCS_FAILURES =
            List.of(DCS_NO_QUORUM, DCS_UNREACHABLE, DCS_REFUSING_WRITES);

    private final Duration grace;

    ProblemCode(int graceSeconds) {
        this.grace = Duration.ofSeconds(graceSeconds);
    }

    public String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** How long the condition must last before it is reported. A shorter one is routine. */
    public Duration grace() {
        return grace;
    }

    /** Empty for a code of a later release. */
    public static Optional<ProblemCode> parse(String key) {
        return Arrays.stream(values()).filter(code -> code.key().equals(key)).findFirst();
    }

    static int rank(String key) {
        return parse(key).map(ProblemCode::ordinal).orElse(values().length);
    }
}
