package io.matriarch.faults;

import io.matriarch.lab.ClusterPicture;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.Ledger;
import io.matriarch.lab.MemberWriter;
import io.matriarch.lab.WriterGroup;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Two writers on each member, one outside and one beside it, until they are stopped. */
final class Writers {

    /** Fine enough to see two members that take writes at one time. */
    private static final Duration PACE = Duration.ofMillis(25);

    private final Ledger ledger = new Ledger();
    private final WriterGroup group = new WriterGroup(ledger, PACE);

    /** Makes their table in the primary, if nobody has, and starts them. */
    static Writers on(Lab lab) throws LabException, SQLException, InterruptedException {
        makeTable(lab);
        Writers writers = new Writers();
        writers.group.startRemoteAndLocal(lab);
        return writers;
    }

    static void makeTable(Lab lab) throws LabException, SQLException, InterruptedException {
        try (Connection primary = primary(lab)) {
            MemberWriter.makeTable(primary);
        }
    }

    /** A connection to who leads. */
    static Connection primary(Lab lab) throws LabException, SQLException, InterruptedException {
        String leader =
                lab.await("a leader", Duration.ofMinutes(1), p -> p.leader().isPresent())
                        .leader()
                        .orElseThrow();
        return MemberWriter.connectPatiently(
                lab.member(leader).publicPostgresPort(), lab.password());
    }

    Ledger ledger() {
        return ledger;
    }

    /** A leader, all others streaming from it, and a client's row taken since the instant. */
    boolean serve(Lab lab, ClusterPicture picture, long since) {
        return lab.isWhole(picture)
                && ledger.movedSince(since)
                && Servers.follow(lab, picture.leader().orElseThrow());
    }

    long acknowledged() {
        return ledger.size(true) + ledger.size(false);
    }

    /** Acknowledged rows that are no longer there. */
    long lost(Lab lab) throws LabException, SQLException, InterruptedException {
        Set<Long> found = found(lab);
        return ledger.lost(true, found) + ledger.lost(false, found);
    }

    /** Of those that clients outside were given since the instant. */
    long lostSince(Lab lab, long instant) throws LabException, SQLException, InterruptedException {
        // What is acknowledged during the search need not be found by it.
        long until = System.nanoTime();
        return ledger.lostBetween(instant, until, found(lab));
    }

    private static Set<Long> found(Lab lab)
            throws LabException, SQLException, InterruptedException {
        try (Connection primary = primary(lab)) {
            return new HashSet<>(found(primary));
        }
    }

    /** The rows that a server has, as often as it has them. */
    static List<Long> found(Connection server) throws SQLException {
        List<Long> found = new ArrayList<>();
        try (Statement statement = server.createStatement();
                ResultSet rows = statement.executeQuery("select id from " + MemberWriter.TABLE)) {
            while (rows.next()) {
                found.add(rows.getLong(1));
            }
        }
        return found;
    }

    void stop() {
        group.stop();
    }
}
