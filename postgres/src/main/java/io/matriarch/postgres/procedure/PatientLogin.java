package io.matriarch.postgres.procedure;

import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.sql.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects for a step of a procedure. One slow login on a busy host must not end the procedure. */
public final class PatientLogin {
    private static final Logger LOG = LoggerFactory.getLogger(PatientLogin.class);
    private static final int ATTEMPTS = 5;
    private static final Duration PAUSE = Duration.ofMillis(200);

    private PatientLogin() {}

    /**
     * Like {@link Sql#unhurried(Map, List)}, with several attempts if the server does not respond.
     */
    public static Connection connect(Map<String, String> keys, List<String> settings)
            throws SQLException {
        for (int attempt = 1; ; attempt++) {
            try {
                return Sql.unhurried(keys, settings);
            } catch (SQLException e) {
                if (attempt == ATTEMPTS
                        || !Sql.connectionLost(e)
                        || !new Cancellation().pause(PAUSE)) {
                    throw e;
                }
                LOG.info("could not connect to PostgreSQL: {}; retrying", SqlErrors.text(e));
            }
        }
    }
}
