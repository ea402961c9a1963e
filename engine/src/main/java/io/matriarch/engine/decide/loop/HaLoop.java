package io.matriarch.engine.decide.loop;

import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.Maintenance;
import io.matriarch.engine.decide.rules.StandbyCluster;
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
import java.util.Set;

/** The core of the HA loop. It has no clock, thread or I/O, and only it changes the memory. */
public final class HaLoop {

    private HaLoop() {}

    /** The memory and an event go in; the next memory and the effects come out. */
    public static Step step(Memory memory, Event event) {
        if (event instanceof Event.Cycle e) {
            return cycle(e.situation().withMemory(memory), e.restartReasons());
        } else if (event instanceof Event.LeaseDeadline e) {
            return Safety.atDeadline(e.situation().withMemory(memory), e.observed());
        } else if (event instanceof Event.LeaseAcquired e) {
            return Switchover.afterElection(e.situation().withMemory(memory), e.electedIn());
        } else if (event instanceof Event.ActionFinished e) {
            Situation s = e.situation().withMemory(memory);
            Memory next = ActionResults.remember(s, e.action(), e.result());
            return e.action() instanceof PostgresAction.FetchOfferedWal
                    ? WalOffers.fetched(next, e.result())
                    : Requests.finished(next, e.result());
        } else if (event instanceof Event.OrderPlaced e) {
            return Requests.place(memory, e);
        } else if (event instanceof Event.RestartScheduled e) {
            return Requests.schedule(memory, e);
        } else if (event instanceof Event.RestartUnscheduled e) {
            return Requests.unschedule(memory, e);
        } else if (event instanceof Event.ShutdownRequested) {
            return Requests.shutDown(memory);
        } else if (event instanceof Event.FailsafeRequested e) {
            return Requests.acknowledge(memory, e);
        } else if (event instanceof Event.WalOffered e) {
            return WalOffers.receive(memory, e);
        }
        return Step.of(remember(memory, event));
    }

    private static Step cycle(Situation s, Set<String> restartReasons) {
        return Step.of(Requests.admitScheduledRestart(s.withMemory(Requests.recordStartTime(s))))
                .then(memory -> Requests.admitOwnRestart(s.withMemory(memory), restartReasons))
                .then(memory -> PlannedStop.resumePoolers(s.withMemory(memory)))
                .then(memory -> decide(s.withMemory(memory)))
                .then(WalOffers::refuseUnlessStarted);
    }

    private static Step decide(Situation s) {
        Decision decision = Decider.decide(s);
        return decision.has(Effect.Start.class) && !StandbyCluster.keepsOldConfiguration(s)
                ? Step.of(s.memory(), new Effect.Configure()).then(any -> Step.of(decision))
                : Step.of(decision);
    }

    /** The events that have no effects of their own. The next cycle acts on them. */
    private static Memory remember(Memory memory, Event event) {
        if (event instanceof Event.Started e) {
            return started(memory, e);
        } else if (event instanceof Event.LeaseInterrupted) {
            return memory.withoutLeadership();
        } else if (event instanceof Event.DataReplaced e) {
            return memory.withTerms(it -> it.withMemberId(e.memberId()));
        } else if (event instanceof Event.TermAnnounced e) {
            return memory.withTerms(it -> it.withAnnounced(Optional.of(e.term())));
        } else if (event instanceof Event.MembersSurveyed e) {
            return memory.withSynchrony(memory.synchrony().surveyed(e.surveyed()));
        } else if (event instanceof Event.SyncWritten e) {
            return syncWritten(memory, e);
        } else if (event instanceof Event.InitializeClaimed e) {
            return memory.withBootstrap(it -> it.withClaim(e.version()));
        } else if (event instanceof Event.WalOfferAnswered e) {
            return CrashHandover.answered(memory, e);
        } else if (event instanceof Event.PoolersPaused e) {
            return memory.withRequests(
                    it -> it.withPause(it.pause().map(pause -> pause.finished(e.failure()))));
        }
        throw new IllegalArgumentException("unknown event " + event.getClass().getSimpleName());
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
