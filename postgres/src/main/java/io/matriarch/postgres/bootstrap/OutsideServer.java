package io.matriarch.postgres.bootstrap;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.DcsCache;
import io.matriarch.postgres.server.DynamicCache;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows a primary that runs here and that no member has run before. Until it is taken over it is
 * nobody's: it is neither asked nor changed nor stopped, whatever the store says or does not say.
 * Whoever starts a daemon beside it with a wrong address or scope loses nothing.
 *
 * <p>That ends where another member leads this very cluster: then it is a second primary of it.
 */
public final class OutsideServer {
    private static final Logger log = LoggerFactory.getLogger(OutsideServer.class);

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final DcsCache dcs;
    private final ConfigFiles files;

    /** One that was known as a member's stays one. */
    private volatile Optional<ServerProcess> ours = Optional.empty();

    private volatile boolean adopting;

    public OutsideServer(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            DcsCache dcs,
            ConfigFiles files) {
        this.installation = installation;
        this.tracker = tracker;
        this.dcs = dcs;
        this.files = files;
    }

    public boolean runs() {
        Optional<ServerProcess> server = tracker.postmaster();
        if (server.isEmpty() || server.equals(ours)) {
            return false;
        }
        if (!installation.get().directory().recoveryConfigured()
                && (adopting || !managed())
                && !anotherLeads()) {
            return true;
        }
        ours = server;
        return false;
    }

    /**
     * The server stays outside while its files are written. The member cannot acquire the lease
     * during that action, so the HA loop would stop a slow adoption's server for having none.
     */
    void setAdopting(boolean value) {
        adopting = value;
    }

    private boolean managed() {
        try {
            // The files may have moved with a changed config_dir while the server ran on.
            return files.existing().isManaged()
                    || !DynamicCache.read(installation.get().dataPath()).isEmpty();
        } catch (IOException e) {
            log.warn(
                    "could not check whether this server has been a cluster member, assuming that"
                            + " it has: {}",
                    ErrorText.of(e));
            return true; // then it must not outlive its lease
        }
    }

    private boolean anotherLeads() {
        String me = installation.get().memberName();
        Optional<ClusterView> view = dcs.view();
        return view.flatMap(ClusterView::leader).filter(name -> !name.equals(me)).isPresent()
                && view.flatMap(ClusterView::systemId)
                        .equals(
                                ControlFile.head(installation.get())
                                        .map(ControlFile.Head::systemId));
    }

    /** What is done to it in the meantime, but taking it over. */
    public String leftAlone() {
        return "PostgreSQL in "
                + installation.get().dataPath()
                + " is not managed by Matriarch yet and is left unchanged; see the log for what"
                + " prevents taking it over";
    }
}
