package io.matriarch.postgres.replication;

import io.matriarch.engine.model.Settings;
import io.matriarch.postgres.conf.StandbyMinimums;
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A standby that has less of some parameter than its primary by now stops its replay, and could not
 * be promoted either. When the replay is let go the server ends, and its next start takes what it
 * needs from pg_control. A replay that an operator has paused is left alone.
 */
public final class StalledReplay {
    private static final Logger log = LoggerFactory.getLogger(StalledReplay.class);

    /** Who restarts one member after the other comes to it in this time, and is not disturbed. */
    private static final int LOOPS = 6;

    private final Instance instance;
    private OptionalLong since = OptionalLong.empty();

    public StalledReplay(Instance instance) {
        this.instance = instance;
    }

    /** Called again and again. */
    public void letGo(Settings settings) {
        if (!instance.replayPaused() || instance.paused()) {
            since = OptionalLong.empty();
            return;
        }
        long now = System.nanoTime();
        since = OptionalLong.of(since.orElse(now));
        if (now - since.getAsLong() < settings.loopWait().multipliedBy(LOOPS).toNanos()) {
            return;
        }
        try (Connection connection =
                        Sql.monitor(
                                Addresses.local(instance.config(), instance.config().superuser()));
                Statement statement = connection.createStatement()) {
            Map<String, String> needed =
                    StandbyMinimums.larger(settings(statement), instance.control());
            if (!needed.isEmpty()) {
                log.warn(
                        "WAL replay is paused because these parameters are lower than on the"
                                + " primary; restarting with {}",
                        needed.entrySet().stream()
                                .map(each -> each.getKey() + " = " + each.getValue())
                                .collect(Collectors.joining(", ")));
                statement.execute("SELECT pg_catalog.pg_wal_replay_resume()");
            }
        } catch (SQLException e) {
            log.warn("could not check or resume paused WAL replay: {}", e.getMessage());
        }
    }

    private static Map<String, String> settings(Statement statement) throws SQLException {
        Map<String, String> settings = new TreeMap<>();
        try (ResultSet row =
                statement.executeQuery(
                        "SELECT name, setting FROM pg_catalog.pg_settings WHERE name LIKE"
                                + " 'max%'")) {
            while (row.next()) {
                settings.put(row.getString(1), row.getString(2));
            }
        }
        return settings;
    }
}
