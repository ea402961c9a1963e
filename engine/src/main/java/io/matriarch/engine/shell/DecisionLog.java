package io.matriarch.engine.shell;

import io.matriarch.engine.decide.loop.Decision;
import io.matriarch.engine.decide.state.Situation;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs each decision once, and repeats an unchanged one as a heartbeat. A wait for the operator is
 * a warning, because many installations log nothing below that level.
 */
final class DecisionLog {

    private static final Logger LOG = LoggerFactory.getLogger(HaMember.class);

    /** Enabled only with {@code log.deduplicate_heartbeat_logs: off}. */
    private static final Logger HEARTBEAT = LoggerFactory.getLogger(HaMember.HEARTBEAT);

    private static final String FORMAT = "{} [rule {}]";

    /** The warnings since the cluster last had a leader and this member did not wait. */
    private final Set<String> warned = new HashSet<>();

    private Decision last = Decision.NONE;
    private long loggedAt;

    Decision last() {
        return last;
    }

    void decided(Situation s, Decision decision) {
        // Idle cycles are loop_wait apart, give or take some milliseconds.
        boolean heartbeat = s.now() - loggedAt >= s.settings().loopWait().toNanos() / 10 * 9;
        boolean waits = decision.waitsForOperator(s);
        if (!waits && !s.unlockedOrUnseen()) {
            warned.clear();
        }
        if (waits && warned.add(decision.message())) {
            loggedAt = s.now();
            LOG.warn(FORMAT, decision.message(), decision.rule());
        } else if (decision.rule() != last.rule() || !decision.message().equals(last.message())) {
            loggedAt = s.now();
            LOG.info(FORMAT, decision.message(), decision.rule());
        } else if (heartbeat && HEARTBEAT.isInfoEnabled()) {
            loggedAt = s.now();
            HEARTBEAT.info(FORMAT, decision.message(), decision.rule());
        } else {
            LOG.debug(FORMAT, decision.message(), decision.rule());
        }
        last = decision;
    }

    void succeeded(Decision decision) {
        decision.result().ifPresent(text -> LOG.info(FORMAT, text, decision.rule()));
    }
}
