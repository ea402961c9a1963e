package io.matriarch.engine.decide.state;

import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.port.Agreement;
import io.matriarch.engine.port.Upstream;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;

/**
 * What a member remembers from one decision to the next. Only the term and the failsafe
 * acknowledgement survive a restart of the daemon. All times are monotonic nanoseconds.
 *
 * @param bootstrap the progress of a bootstrap
 * @param actions the results of earlier actions
 * @param rewind the result of the last divergence check
 * @param leader the state of a leader
 * @param terms the newest term
 * @param election the state for the next election
 * @param health the failovers from its own hung PostgreSQL
 * @param synchrony the state of synchronous replication
 * @param agreement the last acknowledgement of a leader in failsafe mode
 * @param followed the primary cluster that this cluster followed, until a member accepts writes
 * @param grace the faults that are tolerated for a short time
 * @param requests the requests to this member that are not complete
 * @param crash the state of a crash handover
 */
public record Memory(
        BootstrapMemory bootstrap,
        ActionMemory actions,
        RewindMemory rewind,
        LeaderMemory leader,
        TermMemory terms,
        ElectionMemory election,
        HealthMemory health,
        Synchrony synchrony,
        Optional<Agreement> agreement,
        Optional<Followed> followed,
        GraceMemory grace,
        RequestMemory requests,
        CrashMemory crash) {

    /** The state of a daemon that has just started. */
    public static final Memory START =
            new Memory(
                    BootstrapMemory.START,
                    ActionMemory.START,
                    RewindMemory.START,
                    LeaderMemory.START,
                    TermMemory.START,
                    ElectionMemory.START,
                    HealthMemory.START,
                    Synchrony.START,
                    Optional.empty(),
                    Optional.empty(),
                    GraceMemory.START,
                    RequestMemory.START,
                    CrashMemory.START);

    /**
     * The primary cluster of a standby cluster.
     *
     * @param leader the last member key of the standby leader
     * @param fetched under the current lease, this member has fetched all WAL from there
     * @param history its timeline history, if it was found on a later timeline
     */
    public record Followed(
            Upstream site, Optional<Member> leader, boolean fetched, List<HistoryLine> history) {
        public Followed(Upstream site, Optional<Member> leader) {
            this(site, leader, false, List.of());
        }

        public Followed withFetched(boolean value) {
            return new Followed(site, leader, value, history);
        }

        public Followed withHistory(List<HistoryLine> lines) {
            return new Followed(site, leader, fetched, lines);
        }
    }

    public Memory withBootstrap(UnaryOperator<BootstrapMemory> change) {
        return new Memory(
                change.apply(bootstrap),
                actions,
                rewind,
                leader,
                terms,
                election,
                health,
                synchrony,
                agreement,
                followed,
                grace,
                requests,
                crash);
    }

    public Memory withActions(UnaryOperator<ActionMemory> change) {
        return new Memory(
                bootstrap,
                change.apply(actions),
                rewind,
                leader,
                terms,
                election,
                health,
                synchrony,
                agreement,
                followed,
                grace,
                requests,
                crash);
    }

    public Memory withRewind(RewindMemory value) {
        return new Memory(
                bootstrap, actions, value, leader, terms, election, health, synchrony, agreement,
                followed, grace, requests, crash);
    }

    public Memory withLeader(UnaryOperator<LeaderMemory> change) {
        return new Memory(
                bootstrap,
                actions,
                rewind,
                change.apply(leader),
                terms,
                election,
                health,
                synchrony,
                agreement,
                followed,
                grace,
                requests,
                crash);
    }

    public Memory withTerms(UnaryOperator<TermMemory> change) {
        return new Memory(
                bootstrap,
                actions,
                rewind,
                leader,
                change.apply(terms),
                election,
                health,
                synchrony,
                agreement,
                followed,
                grace,
                requests,
                crash);
    }

    public Memory withElection(UnaryOperator<ElectionMemory> change) {
        return new Memory(
                bootstrap,
                actions,
                rewind,
                leader,
                terms,
                change.apply(election),
                health,
                synchrony,
                agreement,
                followed,
                grace,
                requests,
                crash);
    }

    public Memory withHealth(HealthMemory value) {
        return new Memory(
                bootstrap, actions, rewind, leader, terms, election, value, synchrony, agreement,
                followed, grace, requests, crash);
    }

    public Memory withSynchrony(Synchrony value) {
        return new Memory(
                bootstrap, actions, rewind, leader, terms, election, health, value, agreement,
                followed, grace, requests, crash);
    }

    public Memory withAgreement(Optional<Agreement> value) {
        return new Memory(
                bootstrap, actions, rewind, leader, terms, election, health, synchrony, value,
                followed, grace, requests, crash);
    }

    public Memory withFollowed(Optional<Followed> value) {
        return new Memory(
                bootstrap, actions, rewind, leader, terms, election, health, synchrony, agreement,
                value, grace, requests, crash);
    }

    public Memory withGrace(GraceMemory value) {
        return new Memory(
                bootstrap, actions, rewind, leader, terms, election, health, synchrony, agreement,
                followed, value, requests, crash);
    }

    public Memory withRequests(UnaryOperator<RequestMemory> change) {
        RequestMemory value = change.apply(requests);
        return new Memory(
                bootstrap, actions, rewind, leader, terms, election, health, synchrony, agreement,
                followed, grace, value, crash);
    }

    public Memory withCrash(UnaryOperator<CrashMemory> change) {
        CrashMemory value = change.apply(crash);
        return new Memory(
                bootstrap, actions, rewind, leader, terms, election, health, synchrony, agreement,
                followed, grace, requests, value);
    }

    /** Forgets the term and the writes of the last lease, because another member may have led. */
    public Memory withoutLeadership() {
        return withTerms(it -> it.withEpoch(OptionalLong.empty()))
                .withLeader(
                        it -> it.withTenure(Optional.empty()).withLedEpoch(OptionalLong.empty()));
    }

    /** Remembers the primary cluster that the cached configuration names. */
    public Memory following(Optional<Upstream> site) {
        return withFollowed(site.map(upstream -> new Followed(upstream, Optional.empty())));
    }
}
