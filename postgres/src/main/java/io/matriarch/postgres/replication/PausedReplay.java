package io.matriarch.postgres.replication;

import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a standby go on whose replay somebody has paused. From version 13 on a request to promote
 * does that itself; an older server would never notice the request.
 */
final class PausedReplay {
    private static final Logger log = LoggerFactory.getLogger(PausedReplay.class);

    private final Supplier<Installation> installation;

    PausedReplay(Supplier<Installation> installation) {
        this.installation = installation;
    }

    void beforePromotion() {
        if (!PostgresFeature.PROMOTION_RESUMES_REPLAY.isIn(
                installation.get().directory().major())) {
            resume();
        }
    }

    void resume() {
        try (Connection connection = Sql.monitor(installation.get().login());
                Statement statement = connection.createStatement()) {
            statement.execute("SELECT pg_catalog.pg_wal_replay_resume()");
        } catch (SQLException e) {
            log.warn(
                    "could not resume WAL replay: {}; if replay is paused, the promotion waits"
                            + " until it is resumed",
                    e.getMessage());
        }
    }
}
