package io.matriarch.engine.shell;

import io.matriarch.engine.decide.rules.SyncCandidates;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Settings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns once each time that strict synchronous mode starts to block commits. */
final class StrictModeLog {
    private static final Logger LOG = LoggerFactory.getLogger(HaMember.class);

    private boolean warned;

    void update(Situation s) {
        if (s.view().isEmpty() || s.local().postmasterAlive() && s.local().status().isEmpty()) {
            return;
        }
        boolean blocked =
                s.leading()
                        && s.primary()
                        && s.settings().synchronousMode() != Settings.SynchronousMode.OFF
                        && s.settings().synchronous().strict()
                        && new SyncCandidates(s).fit().isEmpty();
        if (blocked && !warned) {
            LOG.warn(
                    "No active replication connections from Patroni members and"
                            + " synchronous_mode_strict is requested. Commits will be delayed.");
        }
        warned = blocked;
    }
}
