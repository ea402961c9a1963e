package io.matriarch.engine.decide.loop;

import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.Maintenance;
import io.matriarch.engine.decide.rules.StandbyCluster;
import io.matriarch.engine.decide.rules.VirtualIpSuspension;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.decide.state.Synchrony;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StoreAnswer;
import io.matriarch.engine.port.Upstream;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Version;
import java.util.Optional;

/** The core of the HA loop. It has no clock, thread or I/O, and only it changes the memory. */
public final class HaLoop {

    private HaLoop() {}

    /** The memory and an event go in; the next memory and the effects come out. */
    public static Step step(Memory memory, Event event) {
        return switch (event) {
            case Event.Cycle e -> cycle(e.situation().withMemory(memory), e);
            case Event.LeaseDeadline e ->
                    Safety.atDeadline(e.situation().withMemory(memory), e.observed());
            case Event.LeaseAcquired e ->
                    Switchover.afterElection(e.situation().withMemory(memory), e.electedIn());
            case Event.ActionFinished e -> finished(memory, e);
            case Event.OrderPlaced e -> Requests.place(memory, e);
            case Event.RestartScheduled e -> Requests.schedule(memory, e);
            case Event.RestartUnscheduled e -> Requests.unschedule(memory, e);
            case Event.ShutdownRequested _ -> Requests.shutDown(memory);
            case Event.FailsafeRequested e -> Requests.acknowledge(memory, e);
            case Event.WalOffered e -> WalOffers.receive(memory, e);
            // The remaining events have no effects of their own. The next cycle acts on them.
            case Event.Started e -> Step.of(started(memory, e));
            case Event.LeaseInterrupted _ -> Step.of(memory.withoutLeadership());
            case Event.DataReplaced e ->
                    Step.of(memory.withTerms(it -> it.withMemberId(e.memberId())));
            case Event.TermAnnounced e ->
                    Step.of(memory.withTerms(it -> it.withAnnounced(Optional.of(e.term()))));
            case Event.MembersSurveyed e ->
                    Step.of(memory.withSynchrony(memory.synchrony().surveyed(e.surveyed())));
            case Event.SyncWritten e -> Step.of(syncWritten(memory, e));
            case Event.InitializeClaimed e ->
                    Step.of(memory.withBootstrap(it -> it.withClaim(e.version())));
            case Event.WalOfferAnswered e -> Step.of(CrashHandover.answered(memory, e));
            case Event.PoolersPaused e -> Step.of(poolersPaused(memory, e));
        };
    }

    private static Step finished(Memory memory, Event.ActionFinished e) {
        Situation s = e.situation().withMemory(memory);
        Memory next = ActionResults.remember(s, e.action(), e.result());
        return e.action() instanceof PostgresAction.FetchOfferedWal
                ? WalOffers.fetched(next, e.result())
                : Requests.finished(next, e.result());
    }

    private static Step cycle(Situation s, Event.Cycle e) {
        return Step.of(Requests.admitScheduledRestart(s.withMemory(Requests.recordStartTime(s))))
                .then(
                        memory ->
                                Requests.admitRestartToStream(
                                        s.withMemory(memory), e.needsRestartToStream()))
                .then(memory -> Requests.admitOwnRestart(s.withMemory(memory), e.restartReasons()))
                .then(memory -> PlannedStop.resumePoolers(s.withMemory(memory)))
                .then(memory -> decide(s.withMemory(memory)))
                .then(memory -> askStandbys(s.withMemory(memory)))
                .then(WalOffers::refuseUnlessStarted);
    }

    private static Step decide(Situation s) {
        Decision decision = Decider.decide(s);
        return decision.has(Effect.Start.class) && !StandbyCluster.keepsOldConfiguration(s)
                ? Step.of(s.memory(), new Effect.Configure()).then(any -> Step.of(decision))
                : Step.of(decision);
    }

    /** In any state, because a slow DCS can delay the lease while the reads still succeed. */
    private static Step askStandbys(Situation s) {
        return Step.of(
                s.memory(), VirtualIpSuspension.askStandbys(s).stream().toArray(Effect[]::new));
    }

    private static Memory poolersPaused(Memory memory, Event.PoolersPaused e) {
        return memory.withRequests(
                it -> it.withPause(it.pause().map(pause -> pause.finished(e.failure()))));
    }

    private static Memory started(Memory memory, Event.Started e) {
        Optional<Term> term = e.term().map(it -> Maintenance.inherited(it, e.settings()));
        return memory.withTerms(it -> it.withMemberId(e.memberId()).withNewest(term))
                .withTerms(it -> it.withPath(Optional.of(e.clusterPath())))
                .withAgreement(e.agreement())
                .following(e.settings().flatMap(Upstream::followedBy));
    }

    /** A write with an unknown outcome may still take effect, so it is remembered too. */
    private static Memory syncWritten(Memory memory, Event.SyncWritten e) {
        Synchrony known = memory.synchrony();
        if (e.outcome() instanceof StoreAnswer.Failed<Outcome<Version>> failed) {
            return memory.withSynchrony(
                    known.unanswered(failed.kind() != StoreAnswer.Kind.NOT_APPLIED));
        }
        return e.outcome().answer().filter(Outcome::isApplied).isPresent()
                ? memory.withSynchrony(known.written()).withTerms(it -> it.afterWriting(e.value()))
                : memory.withSynchrony(known.refused());
    }
}
