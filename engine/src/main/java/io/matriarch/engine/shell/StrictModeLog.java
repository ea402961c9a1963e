package io.matriarch.engine.shell;

import io.matriarch.engine.decide.rules.SyncCandidates;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ProblemCode;
import io.matriarch.engine.model.Settings;
import java.time.Duration;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns once each time that strict synchronous mode blocks commits for more than a moment. */
final class StrictModeLog {
    private static final Logger LOG = LoggerFactory.getLogger(HaMember.class);

    /** After a switchover or a restart, the standbys need a moment to connect. */
    private static final Duration GRACE = ProblemCode.COMMITS_WAITING.grace();

    /** A former primary begins its start within this time after a switchover. */
    private static final Duration GRACE_WITHOUT_STANDBY = Duration.ofSeconds(2);

    private OptionalLong blockedSince = OptionalLong.empty();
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
        blockedSince = s.since(blockedSince, blocked);
        boolean lasting = blocked && (warned || !s.isWithin(blockedSince, grace(s)));
        if (lasting && !warned) {
            LOG.warn(
                    "No active replication connections from Patroni members and"
                            + " synchronous_mode_strict is requested. Commits will be delayed.");
        }
        warned = lasting;
    }

    private static Duration grace(Situation s) {
        return new SyncCandidates(s).isAnyExpected() ? GRACE : GRACE_WITHOUT_STANDBY;
    }
}
