package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Move.say;
import static io.matriarch.engine.decide.rules.Rule.maybe;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Candidates;
import io.matriarch.engine.decide.rules.Check;
import io.matriarch.engine.decide.rules.CrashChoice;
import io.matriarch.engine.decide.rules.CrashChoices;
import io.matriarch.engine.decide.rules.CrashReleases;
import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.FinalPositions;
import io.matriarch.engine.decide.rules.Maintenance;
import io.matriarch.engine.decide.rules.Move;
import io.matriarch.engine.decide.rules.Rule;
import io.matriarch.engine.decide.rules.StandbyCluster;
import io.matriarch.engine.decide.rules.SynchronousRules;
import io.matriarch.engine.decide.state.Answers;
import io.matriarch.engine.decide.state.BootstrapMemory.Initializing;
import io.matriarch.engine.decide.state.CrashMemory;
import io.matriarch.engine.decide.state.CrashMemory.Attempt;
import io.matriarch.engine.decide.state.CrashMemory.Stage;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.RunningAction;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.FinalPosition;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.RecoveryFacts;
import io.matriarch.engine.port.WalOffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * A leader whose crash recovery would be long gives its last WAL to a standby, and then releases
 * the lease. Until the release, any failure makes it recover in place. {@link CrashChoices} decides
 * whether it tries, and {@link WalOffers} is the standby's part.
 */
final class CrashHandover {
    private static final Duration POLL = Duration.ofMillis(50);

    /** Short, so that writes resume soon after the DCS is back. */
    private static final Duration DCS_RETRY = Duration.ofMillis(250);

    /** A recovery that is interrupted starts over, so the choice must be made early. */
    private static final Duration CHOICE_LIMIT = Duration.ofSeconds(2);

    private static final Duration CONFIRMATION_LIMIT = Duration.ofSeconds(2);

    /** If no member has the lease by then, the successor may have failed. */
    private static final Duration SUCCESSOR_WAIT = Duration.ofSeconds(3);

    // spotless:off
    static final List<Rule> RULES = List.of(
        maybe(129, "The last leader was fenced or has crashed, and a handover would be faster than its recovery: renew or acquire the lease for that",
            s -> !s.leading() && isUndecided(s) && mayHandOver(s), CrashHandover::regainLease).unlessInMaintenance(),
        rule(131, "The leader's PostgreSQL has crashed and crash_handover is on: stop its recovery if a standby can accept writes sooner",
            CrashHandover::mustChoose, CrashHandover::choose).unlessInMaintenance(),
        maybe(133, "The crash handover cannot go on: keep the lease, and recover in place",
            CrashHandover::isUnderWay, s -> hindrance(s).map(why -> giveUp(s, why))),
        rule(135, "The successor is fetching the last WAL of the crashed leader: wait as long as it responds",
            s -> s.memory().crash().isAt(Stage.SENDING), CrashHandover::awaitFetch),
        rule(137, "The crashed leader has found the end of its WAL: send what the successor lacks, and release the lease when it has all",
            CrashHandover::isUnderWay, CrashHandover::sendOrRelease));

    static final Rule AWAIT_SUCCESSOR =
        rule(623, "This member has released the lease in a crash handover: wait for the new leader",
            s -> !s.namesOtherLeader() && s.memory().crash().isAt(Stage.RELEASED) && isWithin(s, SUCCESSOR_WAIT),
            s -> say(s, "waiting for the new leader").lookAgainSoon());
    // spotless:on

    private CrashHandover() {}

    /** The memory before the rules of a cycle. */
    static CrashMemory remembered(Situation s) {
        CrashMemory memory = s.memory().crash();
        boolean needsNoLease =
                memory.isAt(Stage.RELEASED) || memory.isAt(Stage.CHOOSING) && s.view().isPresent();
        boolean leaseOver = !s.leading() && (s.namesOtherLeader() || !needsNoLease);
        if (leaseOver || s.running() && s.action().isEmpty()) {
            memory = memory.withAttempt(Optional.empty());
        }
        if (s.namesOtherLeader()) {
            return memory.withLimitedSince(OptionalLong.empty());
        }
        // A leader that gets its lease back may never read its own release.
        return CrashReleases.published(s).isPresent() || s.memory().crash().isAt(Stage.RELEASED)
                ? memory.withLimitedSince(OptionalLong.of(s.now()))
                : memory;
    }

    /** The memory after {@link PostgresAction.StopAtEndOfWal}. */
    static Memory stopped(Situation s, ActionResult result) {
        if (!s.memory().crash().isAt(Stage.STOPPING)) {
            return s.memory();
        }
        Attempt next = attempt(s).at(Stage.STOPPED, s.now());
        return with(
                s.memory(),
                result instanceof ActionResult.EndOfWal wal
                        ? next.withEnd(wal.end())
                        : next.withFailure(Optional.of("the stop " + result.describe())));
    }

    /** The memory after the successor's response. That of an earlier attempt is ignored. */
    static Memory answered(Memory memory, Event.WalOfferAnswered e) {
        return memory.crash()
                .attempt()
                .filter(it -> it.stage() == Stage.SENDING)
                .filter(it -> it.end().equals(Optional.of(e.offer().end())))
                .map(it -> with(memory, it.at(Stage.CONFIRMING, e.at()).withFailure(e.failure())))
                .orElse(memory);
    }

    private static boolean isUndecided(Situation s) {
        return s.memory().crash().attempt().isEmpty() || s.memory().crash().isAt(Stage.CHOOSING);
    }

    private static boolean mustChoose(Situation s) {
        return s.leading()
                && isUndecided(s)
                && s.view().isPresent()
                && s.hasClusterData()
                && mayHandOver(s);
    }

    private static boolean mayHandOver(Situation s) {
        return s.settings().crashHandover()
                && s.local().recovery().filter(RecoveryFacts::crashed).isPresent()
                && !s.running()
                && StandbyCluster.allowsWrites(s)
                && s.term().isPresent()
                && s.recorded().lastLeader().filter(s::isThisMember).isPresent()
                && s.handover().isEmpty()
                && !s.ordered(Order.Shutdown.class)
                && s.memory().bootstrap().initializing() == Initializing.NO
                && s.action().filter(it -> !startsStandby(it)).isEmpty();
    }

    /** A fenced leader starts read-only while the DCS is unreachable. */
    private static boolean startsStandby(RunningAction running) {
        return running.action() instanceof PostgresAction.StartStandby;
    }

    /** No election backs this lease, so it never leads to a promotion by itself. */
    private static Optional<Move> regainLease(Situation s) {
        if (s.view().isEmpty()) {
            return s.action()
                    .filter(any -> s.order().isEmpty())
                    .map(it -> it.action().title() + " in progress; DCS is not accessible")
                    .map(message -> say(s, message).lookAgainAfter(DCS_RETRY));
        }
        if (!CrashReleases.mayRegainLease(s)) {
            return Optional.empty();
        }
        CrashChoice choice = CrashChoices.of(s);
        if (choice instanceof CrashChoice.Ask ask) {
            return asking(s, ask);
        }
        if (choice instanceof CrashChoice.Recover || CrashReleases.mayAnotherMemberWrite(s)) {
            return Optional.empty();
        }
        Memory afresh = s.memory().withCrash(it -> it.withAttempt(Optional.empty()));
        Move move =
                say(s, "requesting the leader lease for a crash handover")
                        .remembering(afresh)
                        .lookAgainSoon();
        Memory unelected = afresh.withTerms(it -> it.withElectedAfter(Optional.empty()));
        return Optional.of(
                s.named() ? move.renew() : move.then(new Effect.Acquire()).remembering(unelected));
    }

    /** Empty once the time for the choice is over. */
    private static Optional<Move> asking(Situation s, CrashChoice.Ask ask) {
        Attempt attempt = s.memory().crash().attempt().orElse(Attempt.begin(s.now()));
        return Optional.of(
                        say(s, "PostgreSQL has crashed; checking whether a standby can take over")
                                .remembering(with(s.memory(), attempt))
                                .probing(ask.check())
                                .lookAgainAfter(POLL))
                .filter(any -> s.now() - attempt.since() < CHOICE_LIMIT.toNanos());
    }

    private static Move choose(Situation s) {
        Attempt attempt = s.memory().crash().attempt().orElse(Attempt.begin(s.now()));
        CrashChoice choice = CrashChoices.of(s);
        if (choice instanceof CrashChoice.HandOver to) {
            return stop(s, attempt, to);
        }
        Optional<Move> waiting =
                choice instanceof CrashChoice.Ask ask ? asking(s, ask) : Optional.empty();
        return waiting.orElseGet(() -> decline(s, attempt, choice));
    }

    private static Move decline(Situation s, Attempt attempt, CrashChoice choice) {
        String why =
                choice instanceof CrashChoice.Recover recover
                        ? recover.reason()
                        : "not all members have responded in time";
        Memory declined = with(s.memory(), attempt.at(Stage.DECLINED, s.now()));
        return say(s, "PostgreSQL has crashed; recovering in place, because " + why)
                .remembering(
                        CrashChoices.isLimited(s)
                                ? declined.withCrash(
                                        it -> it.withLimitedSince(OptionalLong.of(s.now())))
                                : declined)
                .then(new Effect.DecideAgain());
    }

    /** A failover at primary_start_timeout would lose WAL, so that time begins again. */
    private static Move stop(Situation s, Attempt attempt, CrashChoice.HandOver to) {
        Move move =
                say(
                        s,
                        "PostgreSQL has crashed; handing over to %s, because %s"
                                .formatted(to.successor(), to.reason()));
        if (s.action().isEmpty()) {
            Attempt stopping = attempt.at(Stage.STOPPING, s.now()).withSuccessor(to.successor());
            return move.start(new PostgresAction.StopAtEndOfWal())
                    .remembering(with(s.memory(), stopping))
                    .withLeader(it -> it.withUselessSince(OptionalLong.empty()));
        }
        Move waiting = move.remembering(with(s.memory(), attempt)).lookAgainAfter(POLL);
        return s.action().get().cancelled() ? waiting : waiting.then(new Effect.CancelAction());
    }

    private static boolean isUnderWay(Situation s) {
        CrashMemory memory = s.memory().crash();
        return memory.isAt(Stage.STOPPED)
                || memory.isAt(Stage.SENDING)
                || memory.isAt(Stage.CONFIRMING);
    }

    private static Optional<String> hindrance(Situation s) {
        Attempt attempt = attempt(s);
        if (attempt.end().isEmpty()) {
            return attempt.failure();
        }
        if (s.view().isEmpty()) {
            return Optional.of("the DCS is not accessible");
        }
        if (isInterrupted(s)) {
            return Optional.of("the operator has intervened");
        }
        boolean current =
                s.recorded().lastLeader().filter(s::isThisMember).isPresent()
                        && s.recorded()
                                .branch()
                                .filter(it -> !attempt.end().get().branch().includes(it))
                                .isEmpty();
        return current
                ? CrashChoices.clusterObstacle(s)
                : Optional.of("another member has led since");
    }

    private static boolean isInterrupted(Situation s) {
        return s.local().postmasterAlive()
                || s.ordered(Order.Shutdown.class)
                || Maintenance.leavesPostgresToOperator(s);
    }

    /** The transfer has a generous limit, so a successor that is lost must be noticed sooner. */
    private static Move awaitFetch(Situation s) {
        Member successor = s.member(attempt(s).successor());
        Answers answers = new Answers(s, Answers.FRESH);
        if (answers.fresh(successor)
                .filter(it -> !it.pending() && it.status().isEmpty())
                .isPresent()) {
            return giveUp(s, successor.name() + " does not respond");
        }
        return say(s, "waiting until " + successor.name() + " has fetched all WAL")
                .probing(new Check.Ask(answers.missing(Set.of(successor))))
                .lookAgainSoon();
    }

    private static Move sendOrRelease(Situation s) {
        Attempt attempt = attempt(s);
        WalPosition end = attempt.end().orElseThrow();
        Check ready =
                Candidates.forCrashHandover(s).isReady(s.member(attempt.successor()), end.end());
        if (ready instanceof Check.Yes) {
            return SynchronousRules.beforeRelease(s).orElseGet(() -> release(s, attempt));
        }
        if (attempt.stage() == Stage.STOPPED) {
            Duration limit = CrashChoices.transferLimit(s, attempt.successor(), end.end());
            return say(
                            s,
                            "sending the WAL up to %s to %s"
                                    .formatted(end.end(), attempt.successor()))
                    .then(
                            new Effect.OfferWal(
                                    attempt.successor(), new WalOffer(s.me().name(), end), limit))
                    .remembering(with(s.memory(), attempt.at(Stage.SENDING, s.now())))
                    .lookAgainSoon();
        }
        // The WAL may have arrived by streaming although the transfer has failed.
        boolean mayBecomeReady = ready instanceof Check.Ask || attempt.failure().isEmpty();
        if (mayBecomeReady && isWithin(s, CONFIRMATION_LIMIT)) {
            return say(s, "waiting until " + attempt.successor() + " reports all WAL")
                    .probing(ready)
                    .lookAgainAfter(POLL);
        }
        String why =
                ready instanceof Check.No no
                        ? no.words()
                        : attempt.successor() + " does not respond";
        return giveUp(
                s,
                attempt.failure()
                        .map(it -> attempt.successor() + " could not fetch the WAL: " + it)
                        .orElse(why));
    }

    private static Move release(Situation s, Attempt attempt) {
        WalPosition end = attempt.end().orElseThrow();
        FinalPosition release = FinalPositions.afterCrash(s, attempt.successor(), end);
        return say(
                        s,
                        "releasing the leader key, because %s has all WAL up to %s"
                                .formatted(attempt.successor(), end.end()))
                .onSuccess("handed over to " + attempt.successor() + " after a crash")
                .then(new Effect.Release(Optional.of(end.end()), Optional.of(release)))
                .remembering(with(s.memory(), attempt.at(Stage.RELEASED, s.now())));
    }

    /**
     * Undoes the stop, also in maintenance mode. The other rules start a server that may not simply
     * go on as the primary. The time of the handover does not count for primary_start_timeout.
     */
    private static Move giveUp(Situation s, String why) {
        Move move =
                say(s, "cancelled the crash handover, because " + why)
                        .remembering(with(s.memory(), attempt(s).at(Stage.DECLINED, s.now())))
                        .withLeader(it -> it.withUselessSince(OptionalLong.empty()));
        boolean restarts =
                s.leadingStill()
                        && s.view().isPresent()
                        && StandbyCluster.allowsWrites(s)
                        && !s.local().standbyConfigured()
                        && !s.local().postmasterAlive()
                        && !s.ordered(Order.Shutdown.class);
        return restarts
                ? move.start(new PostgresAction.StartPrimary(s.startTimeout()))
                : move.then(new Effect.DecideAgain());
    }

    private static boolean isWithin(Situation s, Duration limit) {
        return s.now() - attempt(s).since() < limit.toNanos();
    }

    private static Attempt attempt(Situation s) {
        return s.memory().crash().attempt().orElseThrow();
    }

    private static Memory with(Memory memory, Attempt attempt) {
        return memory.withCrash(it -> it.withAttempt(Optional.of(attempt)));
    }
}
