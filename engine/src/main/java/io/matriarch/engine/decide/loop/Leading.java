package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Candidacy.LEADERLESS;
import static io.matriarch.engine.decide.rules.Move.say;
import static io.matriarch.engine.decide.rules.Rule.maybe;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Ballots;
import io.matriarch.engine.decide.rules.Check;
import io.matriarch.engine.decide.rules.CommitHold;
import io.matriarch.engine.decide.rules.CutOff;
import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.Move;
import io.matriarch.engine.decide.rules.Rule;
import io.matriarch.engine.decide.rules.SynchronousRules;
import io.matriarch.engine.decide.rules.Terms;
import io.matriarch.engine.decide.state.Answers;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.PeerAnswer;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.model.WalPosition;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** This member holds the lease, and runs the primary. */
final class Leading {

    // spotless:off
    static final Rule BEGIN_TERM =
        rule(702, "A primary has a new lease, and no other member has led in between: begin a term",
            s -> !s.hasOwnTerm(), Leading::beginTerm);

    static final Rule UPDATE_SYNCHRONOUS_SET =
        maybe(804, "The synchronous standbys or the /sync key need to change: update them one step at a time",
            Leading::seesStandbys, SynchronousRules::manage);

    static final Rule SWITCH_OVER =
        maybe(805, "A switchover or failover was requested: check it and carry it out",
            Switchover::next);

    static final Rule CHECK_ISOLATION =
        rule(817, "The standbys have stopped confirming WAL: renew the lease to check that the DCS is reachable",
            CutOff::isPossible,
            s -> say(s, "no standby is confirming WAL; renewing the leader lease to check that the DCS is reachable").renew()).unlessInMaintenance();

    static final List<Rule> RULES = List.of(
        BEGIN_TERM,
        UPDATE_SYNCHRONOUS_SET,
        SWITCH_OVER,
        CHECK_ISOLATION,
        rule(819, "This member is the leader and runs the primary: no action",
            s -> CommitHold.watchStandbys(s, say(s, "no action. I am (" + s.me().name() + "), the leader with the lock"))));
    // spotless:on

    private Leading() {}

    /**
     * On a primary that stalls, healthy standbys can look unresponsive. Dropping them would let no
     * commit finish, and would leave no member to fail over to.
     */
    private static boolean seesStandbys(Situation s) {
        return !s.health().stalled();
    }

    /**
     * A renewal can re-create the key after another member has led. Only a later read shows that,
     * and after a restore of the DCS only the terms of the other members do.
     */
    private static Move beginTerm(Situation s) {
        Move checking = say(s, "checking that no other member has been the leader");
        if (s.lease().found() && !s.isViewNewerThanLease()) {
            return checking.then(new Effect.ReadDcs());
        }
        Set<Member> others = Ballots.electorate(s);
        long since = s.memory().leader().tenure().orElseThrow().since();
        Set<String> unasked = new TreeSet<>();
        boolean pending = false;
        for (Member other : others) {
            PeerAnswer answer = s.peers().get(other.name());
            if (answer == null || answer.askedAt() - since < 0) {
                unasked.add(other.name());
            } else {
                pending |= answer.pending();
            }
        }
        if (!unasked.isEmpty()) {
            return checking.then(new Effect.Probe(unasked));
        }
        return pending
                ? checking.lookAgainAfter(LEADERLESS)
                : awaitLaterPrimary(s, others).orElseGet(() -> announceTerm(s));
    }

    /** A superseded primary keeps running in maintenance mode. It must not outrank the new one. */
    private static Optional<Move> awaitLaterPrimary(Situation s, Set<Member> others) {
        for (Member other : others) {
            Optional<PeerStatus> status = s.peers().get(other.name()).status();
            if (status.filter(it -> isSuccessor(s, other, it)).isPresent()
                    && RunningServer.isSuperseded(s)) {
                String message =
                        ("not beginning a term, because %s has been the primary on a later timeline;"
                                        + " stop this member, which may lack the commits of that timeline")
                                .formatted(other.name());
                Check again = new Check.Ask(new Answers(s, Answers.FRESH).missing(Set.of(other)));
                return Optional.of(say(s, message).probing(again).lookAgainSoon());
            }
        }
        return Optional.empty();
    }

    /**
     * The successor may have been demoted or stopped since, and still have the only copy of its
     * commits. Without its WAL position, its term tells the timeline.
     */
    private static boolean isSuccessor(Situation s, Member other, PeerStatus status) {
        int timeline = s.myWal().map(wal -> wal.branch().timeline()).orElse(0);
        Optional<Term> term = s.term().filter(it -> it.leader().equals(other.name()));
        return status.runningAsPrimary()
                || term.map(
                                it ->
                                        status.wal()
                                                .map(WalPosition::branch)
                                                .orElse(it.timelines().current()))
                        .filter(branch -> branch.timeline() > timeline)
                        .isPresent();
    }

    /** Begins a term, and lets the next rule run at once. */
    static Move announceTerm(Situation s) {
        Memory memory = Terms.begin(s);
        return say(s, "began term " + memory.terms().newest().orElseThrow().number())
                .remembering(memory)
                .then(new Effect.DecideAgain());
    }
}
