package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Move.say;
import static io.matriarch.engine.decide.rules.Rule.maybe;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Check;
import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.Failsafe;
import io.matriarch.engine.decide.rules.Move;
import io.matriarch.engine.decide.rules.Rule;
import io.matriarch.engine.decide.rules.Suspensions;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.port.StopMode;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The primary is suspended, because its lease was not renewed in time. It resumes under a valid
 * lease if no other member can have been promoted. Otherwise it is killed without running again.
 */
final class Suspended {
    /** Short, so that writes resume soon after the DCS is back. */
    private static final Duration POLL = Duration.ofMillis(250);

    // spotless:off
    static final List<Rule> RULES = List.of(
            maybe(91, "Another member has led since, or the suspension has reached its limit: kill the suspended primary",
                    s -> Suspensions.successor(s).or(() -> reasonToGiveUp(s)).map(why -> kill(s, why))),
            rule(92, "The primary is being suspended: wait",
                    s -> !s.local().isSuspended(), s -> waiting(s, "waiting until PostgreSQL is suspended")),
            rule(93, "This member has the lease again: resume the primary once no other member can have been promoted",
                    Suspended::hasLeaseAgain, Suspended::resumeIfSafe),
            rule(94, "The leader key names this member, or has disappeared during its lease: renew the lease",
                    s -> s.view().isPresent() && (!s.unlocked() || s.leading()),
                    s -> waiting(s, "renewing the leader lease for the suspended primary").renew()),
            rule(95, "No member holds the lease: try to acquire it for the suspended primary",
                    s -> s.view().isPresent(),
                    s -> waiting(s, "trying to acquire the leader lease for the suspended primary")
                            .onSuccess("acquired session lock as a leader").then(new Effect.Acquire())),
            rule(96, "In failsafe mode, the DCS is still unreachable and all members respond: request their acknowledgements",
                    s -> Failsafe.mayReturn(s) && Suspensions.doAllRespond(s),
                    s -> waiting(s, "requesting failsafe acknowledgements from all members to resume the suspended primary")
                            .then(new Effect.AskMembers(true))),
            rule(97, "The DCS has not responded: keep the primary suspended",
                    s -> waiting(s, "waiting for the DCS; PostgreSQL stays suspended until the leader lease is renewed")));
    // spotless:on

    private Suspended() {}

    private static Optional<String> reasonToGiveUp(Situation s) {
        if (Suspensions.isBeingStopped(s)) {
            return Optional.of("the daemon was told to stop it");
        }
        if (duration(s).compareTo(Suspensions.limit(s).plus(Suspensions.patience(s))) >= 0) {
            return Optional.of("it could not be resumed in time");
        }
        if (hasLeaseAgain(s)) {
            return Optional.of("it is not certain that no other member was promoted")
                    .filter(any -> isProofOverdue(s));
        }
        if (isAnotherForced(s)) {
            return Optional.of("the operator has requested a failover");
        }
        if (s.now() - Suspensions.current(s).killAt() >= 0) {
            return Optional.of(
                    duration(s).compareTo(Suspensions.limit(s)) >= 0
                            ? "the leader lease could not be renewed in time"
                            : "neither the DCS nor a majority of the members responds");
        }
        return Suspensions.memberThatStoppedWaiting(s)
                .filter(any -> s.view().isEmpty() && !s.leading())
                .map(name -> name + " reaches the DCS, and this member does not");
    }

    private static boolean isAnotherForced(Situation s) {
        return s.view()
                .flatMap(ClusterView::failover)
                .flatMap(request -> request.candidate().filter(request::forces))
                .filter(name -> !name.equals(s.me().name()))
                .isPresent();
    }

    /** An isolated primary is suspended while its lease is still valid, so that is not enough. */
    private static boolean hasLeaseAgain(Situation s) {
        long since = Suspensions.current(s).since();
        boolean renewed = s.lease().renewedAt().filter(at -> at - since >= 0).isPresent();
        return s.leading() && (s.named() && renewed || Failsafe.holds(s));
    }

    private static boolean needsNewerView(Situation s) {
        return !s.hasOwnTerm() && s.view().isPresent() && !s.isViewNewerThanLease();
    }

    /** The lease keeps the other members from taking over, so it is not held for long. */
    private static boolean isProofOverdue(Situation s) {
        long leased = s.memory().leader().tenure().orElseThrow().since();
        return s.now() - leased >= Suspensions.patience(s).toNanos()
                && !needsNewerView(s)
                && !(Suspensions.nobodyWasPromoted(s) instanceof Check.Yes);
    }

    private static Move resumeIfSafe(Situation s) {
        Move checking =
                say(s, "checking that no other member has been promoted").lookAgainAfter(POLL);
        if (needsNewerView(s)) {
            return checking.then(new Effect.ReadDcs());
        }
        Check check = Suspensions.nobodyWasPromoted(s);
        return check instanceof Check.Yes
                ? say(s, "resuming PostgreSQL because this member has the leader lease again")
                        .then(new Effect.Resume())
                        .lookAgainAfter(POLL)
                : checking.probing(check);
    }

    private static Move waiting(Situation s, String message) {
        return Suspensions.extend(s, say(s, message)).lookAgainAfter(POLL);
    }

    private static Move kill(Situation s, String why) {
        return say(
                        s,
                        "killing PostgreSQL, which was suspended for %s, because %s"
                                .formatted(seconds(s), why))
                .onSuccess("demoted self because " + why)
                .then(new Effect.Fence(StopMode.KILL, Duration.ZERO));
    }

    private static Duration duration(Situation s) {
        return Duration.ofNanos(s.now() - Suspensions.current(s).since());
    }

    private static String seconds(Situation s) {
        return String.format(Locale.ROOT, "%.1f s", duration(s).toMillis() / 1000.0);
    }
}
