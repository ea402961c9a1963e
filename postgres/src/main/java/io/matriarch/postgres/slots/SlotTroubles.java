package io.matriarch.postgres.slots;

import io.matriarch.postgres.sql.SqlErrors;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What keeps slots from being as they should: told once, until it is over or has another cause. May
 * be used by any thread.
 */
public final class SlotTroubles {
    private static final Logger log = LoggerFactory.getLogger(SlotTroubles.class);

    private final Map<Subject, String> causes = new ConcurrentHashMap<>();
    private final Map<Subject, String> warnings = new ConcurrentHashMap<>();

    /**
     * A kind of problem, and how it is logged.
     *
     * @param failure the start of the warning, which the cause follows
     * @param recovery the whole line that is logged when the problem has ended
     */
    record Subject(String failure, String recovery) {}

    void failed(Subject subject, SQLException e) {
        failed(subject, e, advice(e));
    }

    void failed(Subject subject, SQLException e, String advice) {
        tell(subject, e.getSQLState() + " " + advice, SqlErrors.text(e) + "; " + advice);
    }

    void tell(Subject subject, String why) {
        tell(subject, why, why);
    }

    private void tell(Subject subject, String cause, String why) {
        warnings.put(subject, subject.failure() + ": " + why);
        if (cause.equals(causes.put(subject, cause))) {
            log.debug("{}: {}", subject.failure(), why);
        } else {
            log.warn("{}: {}", subject.failure(), why);
        }
    }

    /** The last warning about a problem that has not ended. */
    Optional<String> warning(Subject subject) {
        return Optional.ofNullable(warnings.get(subject));
    }

    void over(Subject subject) {
        warnings.remove(subject);
        if (causes.remove(subject) != null) {
            log.info("{}", subject.recovery());
        }
    }

    public static String advice(SQLException e) {
        return switch (String.valueOf(e.getSQLState())) {
            case "53400" ->
                    "raise max_replication_slots in the dynamic configuration and restart the"
                            + " members, or drop unused slots";
            case "42501" ->
                    "postgresql.authentication.superuser must be a superuser or a role with"
                            + " REPLICATION, and output_plugin_libraries must list the plugin";
            case "28P01", "28000" ->
                    "check postgresql.authentication.superuser and pg_hba.conf for local"
                            + " connections";
            case "3D000" ->
                    "if the database was renamed, put its new name into the slot's definition; otherwise create the database";
            case "55000" ->
                    "a logical slot needs wal_level: logical in the dynamic configuration, and a"
                            + " restart of the members";
            case "58P01", "42704" ->
                    "install the output plugin on every member, or correct the slot in the dynamic"
                            + " configuration";
            case "53300" -> "raise max_connections or superuser_reserved_connections";
            case "57P01", "57P02", "57P03", "08001", "08003", "08004", "08006" ->
                    "the server is starting or stopping; will retry in the next HA loop cycle";
            default -> "will retry in the next HA loop cycle";
        };
    }
}
