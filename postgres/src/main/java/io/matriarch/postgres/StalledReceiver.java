package io.matriarch.postgres;

import io.matriarch.engine.model.Settings;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A WAL receiver knows no timeout until it has logged in: one whose connection was accepted and is
 * not answered waits for ever. When it is ended the server starts another one. Used by one lane.
 */
final class StalledReceiver {
    private static final Logger log = LoggerFactory.getLogger(StalledReceiver.class);

    private final Instance instance;
    private Optional<ServerProcess> watched = Optional.empty();
    private long since;
    private boolean loggedIn;

    StalledReceiver(Instance instance) {
        this.instance = instance;
    }

    /** Called again and again. */
    void end(Optional<ServerProcess> receiver, Settings settings) {
        long now = System.nanoTime();
        if (!receiver.equals(watched)) {
            watched = receiver;
            since = now;
            loggedIn = false;
        }
        Duration patience = settings.retryTimeout().multipliedBy(2);
        if (receiver.isEmpty()
                || loggedIn
                || instance.paused()
                || now - since < patience.toNanos()) {
            return;
        }
        since = now;
        try {
            loggedIn = hasLoggedIn();
            // The kernel gives up on a host that is off, and only then is the next one tried.
            if (!loggedIn
                    && !Sockets.awaitsAccept(receiver.get().pid())
                    && receiver.get().alive()) {
                log.warn(
                        "The WAL receiver has had no answer to its connection for {} s, and is started again",
                        patience.toSeconds());
                instance.commands().signal("TERM", receiver.get().pid());
            }
        } catch (SQLException | ProcFs.Unreadable e) {
            log.warn("Whether the WAL receiver hangs could not be seen: {}", e.getMessage());
        }
    }

    /** The view has its row from then on. */
    private boolean hasLoggedIn() throws SQLException {
        try (Connection connection =
                        Sql.monitor(
                                Addresses.local(instance.config(), instance.config().superuser()));
                Statement statement = connection.createStatement();
                ResultSet row =
                        statement.executeQuery("SELECT pid FROM pg_catalog.pg_stat_wal_receiver")) {
            return row.next();
        }
    }
}
