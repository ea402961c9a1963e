package io.matriarch.postgres.replication;

import io.matriarch.engine.model.Settings;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.os.Sockets;
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.Sql;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A WAL receiver knows no timeout before it streams: one whose connection was accepted and whose
 * login is not answered waits for ever. When it is ended the server starts another one. One that
 * waits for a name or for a host that is off is left alone: that ends by itself, and only then is
 * the next host tried. Used by one lane.
 */
public final class StalledReceiver {
    private static final Logger log = LoggerFactory.getLogger(StalledReceiver.class);

    private final Instance instance;
    private Optional<ServerProcess> watched = Optional.empty();
    private long lookedAt;
    private boolean loggedIn;
    private Set<Path> unanswered = Set.of();

    /** Since one has logged in. Each next one gets more time: logins may only be slow. */
    private int ended;

    public StalledReceiver(Instance instance) {
        this.instance = instance;
    }

    /** Called again and again. */
    public void end(Optional<ServerProcess> receiver, Settings settings) {
        long now = System.nanoTime();
        if (!receiver.equals(watched)) {
            watched = receiver;
            lookedAt = now;
            loggedIn = false;
        }
        Duration patience = settings.retryTimeout().multipliedBy(1L + ended);
        if (receiver.isEmpty()
                || loggedIn
                || instance.paused()
                || now - lookedAt < patience.toNanos()) {
            return;
        }
        lookedAt = now;
        try {
            look(receiver.get(), patience);
        } catch (SQLException | ProcFs.Unreadable e) {
            log.warn("could not check whether the WAL receiver hangs: {}", e.getMessage());
        }
    }

    private void look(ServerProcess receiver, Duration patience) throws SQLException {
        loggedIn = hasLoggedIn();
        if (loggedIn) {
            ended = 0;
            return;
        }
        Set<Path> before = unanswered;
        unanswered = Sockets.established(receiver.pid());
        if (!Collections.disjoint(before, unanswered) && receiver.alive()) {
            log.warn(
                    "the WAL receiver has received no response to its login for {} s; restarting"
                            + " it",
                    patience.toSeconds());
            instance.commands().signal("TERM", receiver.pid());
            ended++;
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
