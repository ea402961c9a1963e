package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Rule.Move;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.port.StopMode;
import java.time.Duration;
import java.util.List;

/**
 * A promotion that has outlived the daemon which began it. The server answers as a standby and may
 * open at any moment; nothing but its end keeps it from that.
 */
final class AbandonedPromotion {
    private AbandonedPromotion() {}

    private static final Duration SOON = Duration.ofSeconds(1);

    // spotless:off
    static final List<Rule> END = List.of(
        rule(110, "A promotion that the previous daemon started is still running: stop PostgreSQL",
            s -> s.hasAbandonedPromotion() && !s.settings().pause(), AbandonedPromotion::end));

    static final List<Rule> AWAIT = List.of(
        rule(660, "In maintenance mode, a promotion that the previous daemon started is still running: wait",
            s -> s.hasAbandonedPromotion() && !isStillWanted(s), AbandonedPromotion::await));
    // spotless:on

    /** The request may have been withdrawn in time, so the operator's candidate asks again. */
    private static boolean isStillWanted(Situation s) {
        return s.paused()
                && LockedRules.namedCandidate(s)
                && (s.leading() || s.unlocked())
                && !s.followsOtherSite();
    }

    private static Move end(Situation s) {
        return Move.say(
                        s,
                        "stopping PostgreSQL because a promotion that the previous"
                                + " daemon started is still running")
                .then(new Effect.Fence(StopMode.IMMEDIATE, SafetyRules.IMMEDIATE_BUDGET));
    }

    private static Move await(Situation s) {
        return Move.say(s, "waiting for the promotion that the previous daemon started")
                .lookAgainAfter(SOON);
    }
}
