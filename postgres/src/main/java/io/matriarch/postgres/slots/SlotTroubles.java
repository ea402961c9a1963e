package io.matriarch.postgres.slots;

import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What keeps slots from being as they should: told once, until it is over or has another cause. May
 * be used by any thread.
 */
public final class SlotTroubles {
    private static final Logger log = LoggerFactory.getLogger(SlotTroubles.class);

    private final Map<String, String> causes = new ConcurrentHashMap<>();

    /**
     * @param subject begins a sentence
     */
    void failed(String subject, SQLException e) {
        tell(subject, e.getSQLState() + " " + advice(e), e.getMessage() + "; " + advice(e));
    }

    void tell(String subject, String why) {
        tell(subject, why, why);
    }

    private void tell(String subject, String cause, String why) {
        if (cause.equals(causes.put(subject, cause))) {
            log.debug("{}: {}", subject, why);
        } else {
            log.warn("{}: {}", subject, why);
        }
    }

    void over(String subject) {
        if (causes.remove(subject) != null) {
            log.info("{}: that is over", subject);
        }
    }

    public static String advice(SQLException e) {
        return switch (String.valueOf(e.getSQLState())) {
            case "53400" ->
                    "raise max_replication_slots in the dynamic configuration and restart the"
                            + " members, or drop slots that nobody needs";
            case "42501" ->
                    "postgresql.authentication.superuser must name a superuser or a user with"
                            + " REPLICATION";
            case "28P01", "28000" ->
                    "check postgresql.authentication.superuser and pg_hba.conf for local"
                            + " connections";
            case "3D000" -> "create the database, or correct the slot in the dynamic configuration";
            case "55000" ->
                    "a logical slot needs wal_level logical in the dynamic configuration, and a"
                            + " restart of the members";
            case "58P01", "42704" ->
                    "install the plugin on every member, or correct the slot in the dynamic"
                            + " configuration";
            case "53300" -> "raise max_connections or superuser_reserved_connections";
            case "57P01", "57P02", "57P03", "08001", "08003", "08004", "08006" ->
                    "the server is starting or stopping, and it is tried again in the next round";
            default -> "it is tried again in the next round";
        };
    }
}
