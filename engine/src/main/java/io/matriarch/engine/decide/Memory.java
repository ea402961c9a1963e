package io.matriarch.engine.decide;

import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.port.Agreement;
import io.matriarch.engine.port.Upstream;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * What a member remembers from one decision to the next. Small on purpose: everything that can be
 * seen again is looked at again.
 *
 * @param initializing how far an own bootstrap has come
 * @param claim the version of the initialize key that this process wrote to bootstrap the cluster
 * @param standingClaim an initialize key that says that somebody bootstraps, while no member is
 *     seen to do so
 * @param divergence what is known about the local WAL against the leader's timeline
 * @param divergenceFrom the leader and timeline that {@code divergence} was found against
 * @param divergenceAt when it was found, monotonic nanoseconds
 * @param crashRecoveryTried single-user recovery ran since the last good start
 * @param startFailed the last start of PostgreSQL failed
 * @param handover a demotion that an operator asked for, in progress or just done
 * @param failedPromotion the last promotion that came to nothing
 * @param ledEpoch the epoch of the lease under which PostgreSQL was last seen to take writes
 * @param ledOrFollowed this process has seen PostgreSQL run under it
 * @param notBefore a check or a rewind that could not be done yet is tried again after this
 * @param failing the action that did not work last, if none has worked since
 * @param streamAwaitedSince since when a switchover waits for a candidate to stream
 * @param unprovenSince when PostgreSQL was first seen as primary without any lease
 * @param agreement with a leader that lost the store, if there was one
 * @param confirmed the last sign that a standby receives what this primary writes
 * @param flushed the last sign that this primary's WAL reaches its disk
 * @param uselessSince since when this member has held the lease and taken no writes
 * @param wasPrimary the data here are those of whoever led last, as far as is known
 * @param vacancy while nobody leads
 * @param pausedLeaders who led in maintenance mode and has not been seen to hear of its end; an
 *     empty text stands for one whose name is not known
 * @param synchrony of the standbys that commits wait for
 * @param followed the other site that this cluster has followed, until a member takes writes
 * @param streamedFrom the primary on whose timeline this standby was last seen to stream
 * @param arrivals what a standby receives, by which it knows that the last leader still writes
 */
public record Memory(
        Initializing initializing,
        Optional<Version> claim,
        Optional<StandingClaim> standingClaim,
        Divergence divergence,
        String divergenceFrom,
        long divergenceAt,
        boolean crashRecoveryTried,
        boolean startFailed,
        Optional<Handover> handover,
        Optional<FailedPromotion> failedPromotion,
        OptionalLong ledEpoch,
        boolean ledOrFollowed,
        OptionalLong notBefore,
        Optional<Failing> failing,
        OptionalLong streamAwaitedSince,
        OptionalLong unprovenSince,
        Optional<Agreement> agreement,
        Optional<Reached> confirmed,
        Optional<Reached> flushed,
        OptionalLong uselessSince,
        boolean wasPrimary,
        Vacancy vacancy,
        Set<String> pausedLeaders,
        Synchrony synchrony,
        Optional<Followed> followed,
        Optional<String> streamedFrom,
        Arrivals arrivals) {
    /** An own bootstrap. */
    public enum Initializing {
        NO,
        /** The initialize key is ours; initdb has not ended. */
        CLAIMED,
        /** PostgreSQL is up; the keys are not written yet. */
        READY,
        FAILED
    }

    /** Whether the local WAL left the leader's timeline. */
    public enum Divergence {
        UNKNOWN,
        NO,
        YES,
        /** A rewind was tried and failed for good. */
        REWIND_FAILED
    }

    /**
     * The lease is given away early: after a stop that was asked for, or after a crash.
     *
     * @param startedAt monotonic nanoseconds
     * @param crashed the server ended by itself
     * @param position the clean shutdown's position, once known
     * @param released the lease was given up
     */
    public record Handover(
            long startedAt, boolean crashed, Optional<Lsn> position, boolean released) {
        static Handover begun(long now) {
            return new Handover(now, false, Optional.empty(), false);
        }

        static Handover afterCrash(long now) {
            return new Handover(now, true, Optional.empty(), true);
        }

        Handover at(Lsn lsn) {
            return new Handover(startedAt, crashed, Optional.of(lsn), released);
        }

        Handover done() {
            return new Handover(startedAt, crashed, position, true);
        }
    }

    /**
     * The empty initialize key of somebody who is not seen.
     *
     * @param version which one
     * @param since monotonic nanoseconds of the first sight
     */
    public record StandingClaim(Version version, long since) {}

    /**
     * A promotion that came to nothing.
     *
     * @param at monotonic nanoseconds
     * @param refusedByScript pre_promote said no; else the promotion itself failed
     */
    public record FailedPromotion(long at, boolean refusedByScript) {}

    /**
     * An action that keeps failing.
     *
     * @param title of the action
     * @param reason one sentence
     * @param times in a row
     */
    public record Failing(String title, String reason, int times) {}

    /**
     * Another site, until a member of this one takes writes.
     *
     * @param leader the record that the leader of this site had last while it followed
     * @param fetched under the lease that this member holds there is no more to be had from there
     * @param history of the other site, where that was found on a later timeline; else empty
     */
    public record Followed(
            Upstream site, Optional<Member> leader, boolean fetched, List<HistoryLine> history) {
        Followed(Upstream site, Optional<Member> leader) {
            this(site, leader, false, List.of());
        }

        Followed withFetched(boolean value) {
            return new Followed(site, leader, value, history);
        }

        Followed withHistory(List<HistoryLine> lines) {
            return new Followed(site, leader, fetched, lines);
        }
    }

    /**
     * A position that has moved, or need not move.
     *
     * @param at monotonic nanoseconds of the look that showed it
     */
    public record Reached(Lsn position, long at) {}

    public static final Memory START = new Draft().done();

    public Memory {
        pausedLeaders = Set.copyOf(pausedLeaders);
        Objects.requireNonNull(initializing, "initializing");
        Objects.requireNonNull(divergence, "divergence");
    }

    public Memory withInitializing(Initializing value) {
        Draft draft = new Draft(this);
        draft.initializing = value;
        return draft.done();
    }

    public Memory withClaim(Version value) {
        Draft draft = new Draft(this);
        draft.initializing = Initializing.CLAIMED;
        draft.claim = Optional.of(value);
        return draft.done();
    }

    public Memory withStandingClaim(Optional<StandingClaim> value) {
        Draft draft = new Draft(this);
        draft.standingClaim = value;
        return draft.done();
    }

    /** A verdict on the local WAL against that leader and timeline. */
    public Memory withDivergence(Divergence value, String from, long at) {
        Draft draft = new Draft(this);
        draft.divergence = value;
        draft.divergenceFrom = from;
        draft.divergenceAt = at;
        return draft.done();
    }

    /** Whatever was known of other members' timelines is void. */
    Memory withoutDivergence() {
        return withDivergence(Divergence.UNKNOWN, "", 0);
    }

    public Memory withCrashRecoveryTried(boolean value) {
        Draft draft = new Draft(this);
        draft.crashRecoveryTried = value;
        return draft.done();
    }

    public Memory withStartFailed(boolean value) {
        Draft draft = new Draft(this);
        draft.startFailed = value;
        return draft.done();
    }

    public Memory withHandover(Optional<Handover> value) {
        Draft draft = new Draft(this);
        draft.handover = value;
        return draft.done();
    }

    public Memory withFailedPromotion(FailedPromotion value) {
        Draft draft = new Draft(this);
        draft.failedPromotion = Optional.of(value);
        return draft.done();
    }

    public Memory withLedEpoch(long value) {
        Draft draft = new Draft(this);
        draft.ledEpoch = OptionalLong.of(value);
        return draft.done();
    }

    public Memory withLedOrFollowed(boolean value) {
        Draft draft = new Draft(this);
        draft.ledOrFollowed = value;
        return draft.done();
    }

    public Memory withNotBefore(OptionalLong value) {
        Draft draft = new Draft(this);
        draft.notBefore = value;
        return draft.done();
    }

    Memory withFailing(Optional<Failing> value) {
        Draft draft = new Draft(this);
        draft.failing = value;
        return draft.done();
    }

    public Memory withStreamAwaitedSince(OptionalLong value) {
        Draft draft = new Draft(this);
        draft.streamAwaitedSince = value;
        return draft.done();
    }

    public Memory withUnprovenSince(OptionalLong value) {
        Draft draft = new Draft(this);
        draft.unprovenSince = value;
        return draft.done();
    }

    /** A primary has had no lease for longer than that. */
    public boolean unprovenFor(Duration time, long now) {
        return unprovenSince.isPresent() && now - unprovenSince.getAsLong() > time.toNanos();
    }

    public Memory withAgreement(Agreement value) {
        Draft draft = new Draft(this);
        draft.agreement = Optional.of(value);
        return draft.done();
    }

    /** As the last look at a primary showed it. */
    Optional<Lsn> lastWritten() {
        return flushed.map(Reached::position);
    }

    Memory withConfirmed(Optional<Reached> value) {
        Draft draft = new Draft(this);
        draft.confirmed = value;
        return draft.done();
    }

    Memory withFlushed(Optional<Reached> value) {
        Draft draft = new Draft(this);
        draft.flushed = value;
        return draft.done();
    }

    Memory withUselessSince(OptionalLong value) {
        Draft draft = new Draft(this);
        draft.uselessSince = value;
        return draft.done();
    }

    Memory withWasPrimary(boolean value) {
        Draft draft = new Draft(this);
        draft.wasPrimary = value;
        return draft.done();
    }

    Memory withVacancy(Vacancy value) {
        Draft draft = new Draft(this);
        draft.vacancy = value;
        return draft.done();
    }

    public Memory withPausedLeaders(Set<String> value) {
        Draft draft = new Draft(this);
        draft.pausedLeaders = value;
        return draft.done();
    }

    public Memory withSynchrony(Synchrony value) {
        Draft draft = new Draft(this);
        draft.synchrony = value;
        return draft.done();
    }

    /** What the configuration says that was kept with the data; the store was not read yet. */
    public Memory following(Optional<Upstream> site) {
        return withFollowed(site.map(upstream -> new Followed(upstream, Optional.empty())));
    }

    Memory withFollowed(Optional<Followed> value) {
        Draft draft = new Draft(this);
        draft.followed = value;
        return draft.done();
    }

    Memory withStreamedFrom(Optional<String> value) {
        Draft draft = new Draft(this);
        draft.streamedFrom = value;
        return draft.done();
    }

    Memory withArrivals(Arrivals value) {
        Draft draft = new Draft(this);
        draft.arrivals = value;
        return draft.done();
    }

    /** A memory in the making: what is not set stays as it was. */
    private static final class Draft {
        private Initializing initializing = Initializing.NO;
        private Optional<Version> claim = Optional.empty();
        private Optional<StandingClaim> standingClaim = Optional.empty();
        private Divergence divergence = Divergence.UNKNOWN;
        private String divergenceFrom = "";
        private long divergenceAt;
        private boolean crashRecoveryTried;
        private boolean startFailed;
        private Optional<Handover> handover = Optional.empty();
        private Optional<FailedPromotion> failedPromotion = Optional.empty();
        private OptionalLong ledEpoch = OptionalLong.empty();
        private boolean ledOrFollowed;
        private OptionalLong notBefore = OptionalLong.empty();
        private Optional<Failing> failing = Optional.empty();
        private OptionalLong streamAwaitedSince = OptionalLong.empty();
        private OptionalLong unprovenSince = OptionalLong.empty();
        private Optional<Agreement> agreement = Optional.empty();
        private Optional<Reached> confirmed = Optional.empty();
        private Optional<Reached> flushed = Optional.empty();
        private OptionalLong uselessSince = OptionalLong.empty();
        private boolean wasPrimary;
        private Vacancy vacancy = Vacancy.NONE;
        private Set<String> pausedLeaders = Set.of();
        private Synchrony synchrony = Synchrony.START;
        private Optional<Followed> followed = Optional.empty();
        private Optional<String> streamedFrom = Optional.empty();
        private Arrivals arrivals = Arrivals.NONE;

        private Draft() {}

        private Draft(Memory from) {
            initializing = from.initializing;
            claim = from.claim;
            standingClaim = from.standingClaim;
            divergence = from.divergence;
            divergenceFrom = from.divergenceFrom;
            divergenceAt = from.divergenceAt;
            crashRecoveryTried = from.crashRecoveryTried;
            startFailed = from.startFailed;
            handover = from.handover;
            failedPromotion = from.failedPromotion;
            ledEpoch = from.ledEpoch;
            ledOrFollowed = from.ledOrFollowed;
            notBefore = from.notBefore;
            failing = from.failing;
            streamAwaitedSince = from.streamAwaitedSince;
            unprovenSince = from.unprovenSince;
            agreement = from.agreement;
            confirmed = from.confirmed;
            flushed = from.flushed;
            uselessSince = from.uselessSince;
            wasPrimary = from.wasPrimary;
            vacancy = from.vacancy;
            pausedLeaders = from.pausedLeaders;
            synchrony = from.synchrony;
            followed = from.followed;
            streamedFrom = from.streamedFrom;
            arrivals = from.arrivals;
        }

        private Memory done() {
            return new Memory(
                    initializing,
                    claim,
                    standingClaim,
                    divergence,
                    divergenceFrom,
                    divergenceAt,
                    crashRecoveryTried,
                    startFailed,
                    handover,
                    failedPromotion,
                    ledEpoch,
                    ledOrFollowed,
                    notBefore,
                    failing,
                    streamAwaitedSince,
                    unprovenSince,
                    agreement,
                    confirmed,
                    flushed,
                    uselessSince,
                    wasPrimary,
                    vacancy,
                    pausedLeaders,
                    synchrony,
                    followed,
                    streamedFrom,
                    arrivals);
        }
    }
}
