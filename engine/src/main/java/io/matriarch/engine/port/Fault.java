package io.matriarch.engine.port;

import java.util.Optional;

/**
 * A fault in the sessions, the configuration or the poolers of a member whose PostgreSQL runs.
 *
 * @param evidence names the session, the file or the object; never the text of a query
 * @param fix the SQL statement that ends the fault, if there is one; for a promotion, the file that
 *     ends its wait
 */
public record Fault(Kind kind, String evidence, Optional<String> fix) {
    /** What is wrong. */
    public enum Kind {
        READ_ONLY_SERVER,
        READ_ONLY_DATABASES,
        NO_FREE_CONNECTION,
        BROKEN_LOGIN,
        REJECTED_LOGIN,
        REWIND_OBSTACLE,
        LOCK_OF_SESSION,
        LOCK_OF_PREPARED_TRANSACTION,
        REPLAY_CONFLICT,
        STALLED_RESTORE_COMMAND,
        PROMOTION_AWAITS_ARCHIVE,
        OVERRIDDEN_ARCHIVING,
        OLD_TRANSACTION_IDS,
        EXPIRED_PASSWORD,
        EXPIRING_CERTIFICATE,
        EXPIRED_CERTIFICATE,
        UNUSABLE_CERTIFICATE,
        LOST_SLOT,
        MISSING_SLOT,
        SERVER_FILE,
        REPLACED_PROGRAMS,
        UNUSABLE_PROGRAMS,
        MEMBER_FILE,
        DYNAMIC_CONFIG,
        FAILING_DUTY,
        BLOCKED_LOG_WRITE,
        STALLED_LOG,
        BLOCKED_LOGIN,
        HANGING_COMMAND,
        HANGING_PRE_PROMOTE,
        HANGING_RECOVERY_END,
        DNS_WITH_LAST_ADDRESSES,
        DNS_WITHOUT_ADDRESS,
        DUPLICATE_DAEMON,
        MISSING_VIRTUAL_IP,
        MISPLACED_VIRTUAL_IP,
        STOPPED_VIRTUAL_IP_SERVICE,
        SOME_POOLERS,
        ALL_POOLERS
    }

    /** A fault that no statement ends. */
    public static Fault of(Kind kind, String evidence) {
        return new Fault(kind, evidence, Optional.empty());
    }
}
