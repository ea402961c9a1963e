package io.matriarch.conformance;

import static io.matriarch.conformance.Fault.breaking;

import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Outcome.Refusal;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Value;
import java.time.Duration;
import java.util.HashMap;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/** Faults in taking, keeping and giving up the lease. */
enum LeaseFault implements Planted {
    /** The snapshot may be older than the lease of another. */
    ACQUIRE_TRUSTS_THE_SNAPSHOT(
            breaking("L1")
                    .acquire(
                            (sound, judged, deadline) -> {
                                Outcome<Lease> outcome = sound.dcs().acquire(judged, deadline);
                                if (outcome.isApplied() || judged.leader().isPresent()) {
                                    return outcome;
                                }
                                sound.removeLeader();
                                return sound.dcs().acquire(judged, deadline);
                            })),

    RENEW_TAKES_THE_LEASE_FROM_ANOTHER(
            breaking("L5")
                    .renew(
                            (sound, seen, update, deadline) -> {
                                Outcome<Lease> outcome = sound.dcs().renew(seen, update, deadline);
                                if (outcome.isApplied()) {
                                    return outcome;
                                }
                                sound.removeLeader();
                                return sound.dcs().renew(seen, LeaderUpdate.NONE, deadline);
                            })),

    /** Refuses where the holder could go on: its own clock says that the time is over. */
    RENEW_GIVES_UP_AN_EXPIRED_LEASE(
            breaking("L6")
                    .client(
                            sound ->
                                    new Remembering(sound) {
                                        @Override
                                        public Outcome<Lease> renew(
                                                Snapshot seen,
                                                LeaderUpdate update,
                                                Deadline deadline) {
                                            boolean over =
                                                    known.filter(LeaseFault::isOver).isPresent();
                                            return over && sound.leader(deadline).isEmpty()
                                                    ? Outcome.refused(Refusal.MISSING, "expired")
                                                    : super.renew(seen, update, deadline);
                                        }
                                    })),

    A_FAILED_STATUS_SPOILS_THE_RENEWAL(
            breaking("L7")
                    .renew(
                            (sound, seen, update, deadline) -> {
                                Outcome<Lease> outcome = sound.dcs().renew(seen, update, deadline);
                                if (outcome.isApplied() && update.status().isPresent()) {
                                    sound.dcs()
                                            .write(
                                                    EntryKind.STATUS,
                                                    update.status(),
                                                    Guard.any(),
                                                    deadline);
                                }
                                return outcome;
                            })),

    THE_EPOCH_IS_REUSED(
            breaking("L9").client(sound -> reportingEpochs(sound, epoch -> 1, epoch -> 1))),

    THE_STATUS_COMES_AFTER_THE_RELEASE(
            breaking("L10")
                    .release(
                            (sound, lease, lastStatus, deadline) -> {
                                Outcome<Outcome.Done> outcome =
                                        sound.dcs().release(lease, Optional.empty(), deadline);
                                RealTime.pass(Duration.ofMillis(50));
                                if (outcome.isApplied() && lastStatus.isPresent()) {
                                    sound.dcs()
                                            .write(
                                                    EntryKind.STATUS,
                                                    lastStatus,
                                                    Guard.any(),
                                                    deadline);
                                }
                                return outcome;
                            })),

    RELEASE_REMOVES_ANOTHERS_RECORD(
            breaking("L11")
                    .release(
                            (sound, lease, lastStatus, deadline) -> {
                                Outcome<Outcome.Done> outcome =
                                        sound.dcs().release(lease, lastStatus, deadline);
                                sound.removeLeader();
                                return outcome;
                            })),

    /** Whoever has released once takes the record for its own. */
    A_REPEATED_RELEASE_REMOVES_THE_NEXT_HOLDERS_RECORD(
            breaking("L11")
                    .client(
                            sound ->
                                    new Wrapped(sound) {
                                        private Optional<Lease> released = Optional.empty();

                                        @Override
                                        public Outcome<Outcome.Done> release(
                                                Lease lease,
                                                Optional<Value> lastStatus,
                                                Deadline deadline) {
                                            if (released.equals(Optional.of(lease))) {
                                                sound.removeLeader();
                                            }
                                            Outcome<Outcome.Done> outcome =
                                                    super.release(lease, lastStatus, deadline);
                                            if (outcome.isApplied()) {
                                                released = Optional.of(lease);
                                            }
                                            return outcome;
                                        }
                                    })),

    /** As for a store whose keys and values allow no dots. */
    THE_NAME_OF_THE_HOLDER_IS_ESCAPED(
            breaking("L12")
                    .read(
                            (sound, scope, deadline) -> {
                                Snapshot snapshot = sound.dcs().read(scope, deadline);
                                var entries = new HashMap<>(snapshot.entries());
                                entries.computeIfPresent(
                                        EntryKind.LEADER,
                                        (kind, leader) ->
                                                new Entry(
                                                        kind,
                                                        leader.text().replace(".", "%2E"),
                                                        leader.version(),
                                                        leader.session()));
                                return new Snapshot(entries, snapshot.members(), snapshot.sentAt());
                            })),

    ACQUIRE_BY_THE_HOLDER_IS_AN_ERROR(
            breaking("L3")
                    .acquire(
                            (sound, judged, deadline) -> {
                                if (sound.leader(deadline).equals(sound.config().member())) {
                                    throw new IllegalStateException("the lease is mine already");
                                }
                                return sound.dcs().acquire(judged, deadline);
                            })),

    A_SUCCESSOR_OF_THE_SAME_NAME_IS_REFUSED(
            breaking("L8")
                    .client(
                            sound ->
                                    new Remembering(sound) {
                                        @Override
                                        public Outcome<Lease> renew(
                                                Snapshot seen,
                                                LeaderUpdate update,
                                                Deadline deadline) {
                                            boolean mine =
                                                    sound.config()
                                                            .member()
                                                            .filter(
                                                                    me ->
                                                                            seen.leader()
                                                                                    .equals(
                                                                                            Optional
                                                                                                    .of(
                                                                                                            me)))
                                                            .isPresent();
                                            return known.isPresent() || !mine
                                                    ? super.renew(seen, update, deadline)
                                                    : Outcome.refused(
                                                            Refusal.NOT_MINE, "of another session");
                                        }
                                    })),

    A_RENEWAL_DROPS_THE_FAILSAFE_ENTRY(
            breaking("L15")
                    .renew(
                            (sound, seen, update, deadline) ->
                                    sound.dcs()
                                            .renew(
                                                    seen,
                                                    new LeaderUpdate(
                                                            update.status(), Optional.empty()),
                                                    deadline))),

    A_REFUSED_RELEASE_WRITES_THE_STATUS(
            breaking("L18")
                    .release(
                            (sound, lease, lastStatus, deadline) -> {
                                lastStatus.ifPresent(
                                        status -> sound.put(EntryKind.STATUS.key(), status.text()));
                                return sound.dcs().release(lease, lastStatus, deadline);
                            })),

    /** Epochs are multiples of 1000, and a renewal adds one. */
    A_RENEWAL_RAISES_THE_EPOCH(
            breaking("L16")
                    .client(
                            sound ->
                                    reportingEpochs(
                                            sound,
                                            epoch -> epoch * 1000,
                                            epoch -> epoch * 1000 + 1))),

    A_READ_EXTENDS_THE_LEASE(breaking("L17").client(LeaseFault::extendingByReads)),

    /** A flag in the client decides whether it holds the lease, as in ShedLock's issue 74. */
    A_RELEASE_AFTER_THE_EXPIRY_REMOVES_THE_NEXT_HOLDER(
            breaking("L11").client(LeaseFault::releasingByMemory)),

    /** It takes the key of an earlier process for a leftover, as in Patroni's issue 774. */
    A_NEW_PROCESS_DELETES_THE_LEADER_KEY_WHEN_IT_READS(
            breaking("L8").client(LeaseFault::deletingItsPredecessor)),

    /** Its guard is unknown after a lost reply, as in pull request 95939 of Kubernetes. */
    A_RELEASE_AFTER_A_FAILED_RENEWAL_IS_REFUSED(
            breaking("L19").client(LeaseFault::forgettingItsGuard)),

    A_RENEWAL_WAITS_FOR_THE_STATUS_UNTIL_ITS_DEADLINE(
            breaking("L20").renew(LeaseFault::renewAndAwaitStatus));

    private final Fault fault;

    LeaseFault(Fault fault) {
        this.fault = fault;
    }

    @Override
    public Fault fault() {
        return fault;
    }

    private static boolean isOver(Lease lease) {
        return System.nanoTime() - lease.validUntil() > 0;
    }

    /** Reports other epochs for an acquire and a renewal. A release gets the true one. */
    private static Dcs reportingEpochs(
            Wrapped.Sound sound, LongUnaryOperator acquired, LongUnaryOperator renewed) {
        return new Wrapped(sound) {
            private volatile long epoch;

            @Override
            public Outcome<Lease> acquire(Snapshot judged, Deadline deadline) {
                return granted(super.acquire(judged, deadline), lease -> report(lease, acquired));
            }

            @Override
            public Outcome<Lease> renew(Snapshot seen, LeaderUpdate update, Deadline deadline) {
                return granted(
                        super.renew(seen, update, deadline), lease -> report(lease, renewed));
            }

            @Override
            public Outcome<Outcome.Done> release(
                    Lease lease, Optional<Value> lastStatus, Deadline deadline) {
                return super.release(withEpoch(lease, epoch), lastStatus, deadline);
            }

            private Lease report(Lease lease, LongUnaryOperator change) {
                epoch = lease.epoch();
                return withEpoch(lease, change.applyAsLong(epoch));
            }
        };
    }

    private static Dcs releasingByMemory(Wrapped.Sound sound) {
        return new Remembering(sound) {
            @Override
            public Outcome<Outcome.Done> release(
                    Lease lease, Optional<Value> lastStatus, Deadline deadline) {
                boolean held = known.isPresent();
                known = Optional.empty();
                Outcome<Outcome.Done> outcome = super.release(lease, lastStatus, deadline);
                if (held && !outcome.isApplied()) {
                    sound.removeLeader();
                }
                return outcome;
            }
        };
    }

    private static Dcs deletingItsPredecessor(Wrapped.Sound sound) {
        return new Wrapped(sound) {
            private volatile boolean claimed;

            @Override
            public Snapshot read(Scope scope, Deadline deadline) {
                Snapshot snapshot = super.read(scope, deadline);
                if (!claimed
                        && snapshot.leader().isPresent()
                        && snapshot.leader().equals(sound.config().member())) {
                    sound.removeLeader();
                }
                return snapshot;
            }

            @Override
            public Outcome<Lease> acquire(Snapshot judged, Deadline deadline) {
                claimed = true;
                return super.acquire(judged, deadline);
            }

            @Override
            public Outcome<Lease> renew(Snapshot seen, LeaderUpdate update, Deadline deadline) {
                claimed = true;
                return super.renew(seen, update, deadline);
            }
        };
    }

    private static Dcs forgettingItsGuard(Wrapped.Sound sound) {
        return new Wrapped(sound) {
            private volatile boolean unknown;

            @Override
            public Outcome<Lease> renew(Snapshot seen, LeaderUpdate update, Deadline deadline) {
                unknown = false;
                try {
                    return super.renew(seen, update, deadline);
                } catch (DcsException.OutcomeUnknown e) {
                    unknown = true;
                    throw e;
                }
            }

            @Override
            public Outcome<Outcome.Done> release(
                    Lease lease, Optional<Value> lastStatus, Deadline deadline) {
                // No DCS knows this epoch.
                return super.release(unknown ? withEpoch(lease, 0) : lease, lastStatus, deadline);
            }
        };
    }

    private static Outcome<Lease> renewAndAwaitStatus(
            Wrapped.Sound sound, Snapshot seen, LeaderUpdate update, Deadline deadline) {
        Outcome<Lease> outcome = sound.dcs().renew(seen, update, deadline);
        try {
            if (outcome.isApplied() && update.status().isPresent()) {
                sound.dcs().write(EntryKind.STATUS, update.status(), Guard.any(), deadline);
            }
            return outcome;
        } catch (DcsException e) {
            // Rule L7 is kept.
            return outcome;
        }
    }

    private static Dcs extendingByReads(Wrapped.Sound sound) {
        return new Remembering(sound) {
            @Override
            public Snapshot read(Scope scope, Deadline deadline) {
                Snapshot snapshot = super.read(scope, deadline);
                if (known.isPresent() && snapshot.leader().equals(sound.config().member())) {
                    sound.dcs().renew(snapshot, LeaderUpdate.NONE, deadline);
                }
                return snapshot;
            }
        };
    }
}
