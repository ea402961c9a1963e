package io.matriarch.engine.decide.loop;

import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.RunningAction;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.ScheduledRestart;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.Agreement;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StoreAnswer;
import io.matriarch.engine.port.WalOffer;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Version;
import java.util.Optional;
import java.util.Set;

/** An input of {@link HaLoop#step}. A request has an ID, which its response repeats. */
public sealed interface Event {

    /** An event that comes with the latest observations. */
    sealed interface Observed extends Event {
        Situation situation();
    }

    /** The daemon has started, and has read what its predecessor left on disk. */
    record Started(
            String memberId,
            String clusterPath,
            Optional<Term> term,
            Optional<Agreement> agreement,
            Optional<Settings> settings)
            implements Event {}

    /** An observation has changed, a response has arrived, or the time for a cycle has come. */
    record Cycle(Situation situation, Set<String> restartReasons, boolean needsRestartToStream)
            implements Observed {}

    /**
     * The lease is about to expire, or has been lost.
     *
     * @param observed no action has changed PostgreSQL since its last observation
     */
    record LeaseDeadline(Situation situation, boolean observed) implements Observed {}

    /** The DCS has granted the lease that this member requested on the basis of that view. */
    record LeaseAcquired(Situation situation, ClusterView electedIn) implements Observed {}

    /** The lease does not continue the last one, so another member may have led in between. */
    record LeaseInterrupted() implements Event {}

    /** An action on PostgreSQL has ended. */
    record ActionFinished(Situation situation, PostgresAction action, ActionResult result)
            implements Observed {}

    /** The local data is being replaced, and has a new member ID. */
    record DataReplaced(String memberId) implements Event {}

    /** The term has been saved and published. */
    record TermAnnounced(Term term) implements Event {}

    /** A check for problems has asked all other members. The situation has their responses. */
    record MembersSurveyed(Situation surveyed) implements Event {}

    /** A write of {@code /sync} has ended. */
    record SyncWritten(SyncState value, StoreAnswer<Outcome<Version>> outcome) implements Event {}

    /** This member has created the empty {@code /initialize} key. */
    record InitializeClaimed(Version version) implements Event {}

    /** The poolers have been paused, unless there is a failure. */
    record PoolersPaused(Optional<String> failure) implements Event {}

    /** The operator requests a restart or a reinitialization. */
    record OrderPlaced(long id, Order order, Optional<Situation> situation) implements Event {
        Optional<RunningAction> running() {
            return situation.flatMap(Situation::action);
        }
    }

    /** The operator schedules a restart. */
    record RestartScheduled(long id, ScheduledRestart restart) implements Event {}

    /** The operator cancels the scheduled restart. */
    record RestartUnscheduled(long id) implements Event {}

    /** A crashed leader asks this member to fetch its WAL. */
    record WalOffered(long id, WalOffer offer) implements Event {}

    /**
     * The successor has responded to this member's offer, or the time for that is over.
     *
     * @param failure empty if the successor has the WAL
     * @param at monotonic nanoseconds
     */
    record WalOfferAnswered(WalOffer offer, Optional<String> failure, long at) implements Event {}

    /** The daemon has been told to exit. */
    record ShutdownRequested() implements Event {}

    /**
     * A leader that cannot reach the DCS requests this member's acknowledgement.
     *
     * @param mayLead this member holds the lease, or waits for the response to a request for it
     * @param situation empty before the first observation of PostgreSQL
     */
    record FailsafeRequested(
            long id,
            FailsafeQuestion request,
            Settings settings,
            boolean mayLead,
            Optional<Situation> situation)
            implements Event {}
}
