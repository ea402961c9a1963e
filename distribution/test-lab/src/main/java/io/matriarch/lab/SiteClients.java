package io.matriarch.lab;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/**
 * A client for each member of two sites, which tries to write there all the time. So the ledger
 * tells for how long nobody took rows, and whether two members did at one time.
 */
public final class SiteClients implements AutoCloseable {

    private final TwoSites sites;
    private final Ledger ledger = new Ledger();
    private final WriterGroup writers;

    private SiteClients(TwoSites sites, Duration pace) {
        this.sites = sites;
        this.writers = new WriterGroup(ledger, pace);
    }

    /**
     * Makes their table at the first site, which takes writes, and starts them.
     *
     * @param pace pause between two rows
     */
    public static SiteClients start(TwoSites sites, Duration pace)
            throws LabException, InterruptedException {
        SiteClients clients = new SiteClients(sites, pace);
        try (Connection primary = clients.primary(sites.first())) {
            MemberWriter.makeTable(primary);
        } catch (SQLException e) {
            throw new LabException("could not create the test table: " + e.getMessage(), e);
        }
        clients.writers.startRemote(sites.members(), sites.password());
        return clients;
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
        writers.stop();
    }
}
