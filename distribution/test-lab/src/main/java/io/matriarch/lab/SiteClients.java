package io.matriarch.lab;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A client for each member of two sites, which tries to write there all the time. So the ledger
 * tells for how long nobody took rows, and whether two members did at one time.
 */
public final class SiteClients implements AutoCloseable {
    private static final Duration END = Duration.ofSeconds(8);

    private final TwoSites sites;
    private final Ledger ledger = new Ledger();
    private final Ending ending = new Ending();
    private final List<Thread> threads = new ArrayList<>();

    private SiteClients(TwoSites sites) {
        this.sites = sites;
    }

    /**
     * Makes their table at the first site, which takes writes, and starts them.
     *
     * @param pace pause between two rows
     */
    public static SiteClients start(TwoSites sites, Duration pace)
            throws LabException, InterruptedException {
        SiteClients clients = new SiteClients(sites);
        try (Connection primary = clients.primary(sites.first())) {
            MemberWriter.makeTable(primary);
        } catch (SQLException e) {
            throw new LabException("could not create the test table: " + e.getMessage(), e);
        }
        for (LabMember member : sites.members()) {
            clients.start(member, pace);
        }
        return clients;
    }

    private void start(LabMember member, Duration pace) {
        MemberWriter writer =
                new MemberWriter(member, true, sites.password(), ledger, ending, pace);
        Thread thread = new Thread(writer, "client of " + member.name());
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    private Connection primary(Lab site) throws LabException, InterruptedException, SQLException {
        String leader = site.awaitWhole(TwoSites.PATIENCE).leader().orElseThrow();
        return MemberWriter.connectPatiently(
                site.member(leader).publicPostgresPort(), sites.password());
    }

    public Ledger ledger() {
        return ledger;
    }

    /** Ends the clients, and counts their rows that the site lacks which takes writes. */
    public long lost(Lab writing) throws LabException, InterruptedException {
        close();
        try (Connection primary = primary(writing)) {
            return ledger.lost(true, MemberWriter.ids(primary));
        } catch (SQLException e) {
            throw new LabException("could not read the test table: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        ending.tell();
        try {
            for (Thread thread : threads) {
                thread.join(END.toMillis());
            }
        } catch (InterruptedException e) {
            // They were told and are daemons: nobody waits for them.
            Thread.currentThread().interrupt();
        }
    }
}
