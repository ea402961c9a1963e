package io.matriarch.engine.decide.rules;

import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** What a decision wants done, carried out in order by the shell. */
public sealed interface Effect {
    /** Starts a long action on PostgreSQL; none is running. */
    record Start(PostgresAction action) implements Effect {}

    /** Asks the running action to end. */
    record CancelAction() implements Effect {}

    /** No process of the server may write after the budget. */
    record Fence(StopMode mode, Duration budget) implements Effect {}

    /** Takes the free lease, judged by the current view. */
    record Acquire() implements Effect {}

    /** Proves the lease now, out of turn. */
    record Renew() implements Effect {}

    /**
     * Asks all members whether this one may lead without the store.
     *
     * @param again its lease has run out, and nobody has led since; else it leads
     */
    record AskMembers(boolean again) implements Effect {}

    /** Lets the lease expire, unless it is released first. */
    record StopRenewing() implements Effect {}

    /** Gives the lease up, publishing the position first. */
    record Release(Optional<Lsn> position) implements Effect {}

    /** Asks these members about themselves, in the order of their names: a run can be repeated. */
    record Probe(Set<String> members) implements Effect {
        public Probe {
            members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
        }
    }

    /** Connects to the PostgreSQL of these members. */
    record ProbeServers(Set<String> members) implements Effect {
        public ProbeServers {
            members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
        }
    }

    /** Reads the DCS again before the next decision. */
    record ReadDcs() implements Effect {}

    /** Makes the next decision at once, because only the memory has changed. */
    record DecideAgain() implements Effect {}

    /** Writes the empty initialize key, if there is none. */
    record ClaimInitialize() implements Effect {}

    /** Writes the system identifier. */
    record WriteInitialize(String systemId, Guard guard) implements Effect {}

    /**
     * Removes the empty initialize key of a bootstrap that failed, if it still has this version.
     */
    record DropInitialize(Version version) implements Effect {}

    /** Writes the dynamic configuration if there is none. */
    record WriteConfig(Map<String, Object> document) implements Effect {}

    /**
     * Writes the history of another site; times and leaders that are known stay with their lines.
     */
    record WriteHistory(List<HistoryLine> lines) implements Effect {}

    /** Clears the failover key if it still has this version. */
    record ClearFailover(Version version) implements Effect {}

    /** Rewrites the failover key if it still has this version. */
    record RewriteFailover(FailoverRequest request, Version version) implements Effect {}

    /** Writes the sync key if it still has this version, or is still absent. */
    record PublishSync(SyncState state, Optional<Version> version) implements Effect {}

    /** Removes the sync key if it still has this version. */
    record DropSync(Optional<Version> version) implements Effect {}

    /** From now on commits wait for these. */
    record AwaitStandbys(StandbyNames names) implements Effect {}

    /** Refuses a pending order with a REST status and text. */
    record RefuseOrder(int status, String body) implements Effect {}

    /** Ends the daemon; PostgreSQL is left as it is. */
    record Exit(int code, String message) implements Effect {}
}
