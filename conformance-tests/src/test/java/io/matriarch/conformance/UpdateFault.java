package io.matriarch.conformance;

import static io.matriarch.conformance.Fault.breaking;

import io.matriarch.spi.Dcs;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Section;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Ticker;
import io.matriarch.spi.Value;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;

/** Faults in what a call does besides its main purpose. */
enum UpdateFault implements Planted {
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

    A_RENEWAL_RAISES_THE_EPOCH(breaking("L16").client(UpdateFault::raisingTheEpoch)),

    A_READ_EXTENDS_THE_LEASE(breaking("L17").client(UpdateFault::extendingByReads)),

    A_REFUSED_RELEASE_WRITES_THE_STATUS(
            breaking("L18")
                    .release(
                            (sound, lease, lastStatus, deadline) -> {
                                lastStatus.ifPresent(
                                        status -> sound.put(EntryKind.STATUS.key(), status.text()));
                                return sound.dcs().release(lease, lastStatus, deadline);
                            })),

    A_CREATION_IS_REFUSED_WITH_ANOTHER_REASON(
            breaking("O7")
                    .write(
                            (sound, kind, value, guard, deadline) -> {
                                Outcome<Version> outcome =
                                        sound.dcs().write(kind, value, guard, deadline);
                                return outcome.isApplied()
                                        ? outcome
                                        : Outcome.refused(
                                                Outcome.Refusal.VERSION_CHANGED, kind.key());
                            })),

    A_SNAPSHOT_IS_DATED_AT_ITS_REPLY(
            breaking("R6")
                    .read(
                            (sound, scope, deadline) -> {
                                Snapshot snapshot = sound.dcs().read(scope, deadline);
                                return new Snapshot(
                                        snapshot.entries(), snapshot.members(), System.nanoTime());
                            })),

    THE_FAILSAFE_ENTRY_ENDS_WITH_THE_PROCESS(
            breaking("W7")
                    .client(
                            sound ->
                                    new Wrapped(sound) {
                                        @Override
                                        public void close() {
                                            super.close();
                                            sound.config()
                                                    .member()
                                                    .ifPresent(
                                                            any ->
                                                                    sound.store()
                                                                            .delete(
                                                                                    sound.config()
                                                                                            .scope(),
                                                                                    EntryKind
                                                                                            .FAILSAFE
                                                                                            .key()));
                                        }
                                    })),

    A_PURGE_KEEPS_THE_HISTORY(
            breaking("W8")
                    .client(
                            sound ->
                                    new Wrapped(sound) {
                                        @Override
                                        public Outcome<Outcome.Done> purge(Deadline deadline) {
                                            Optional<Entry> history =
                                                    read(sound.config().scope(), deadline)
                                                            .entry(EntryKind.HISTORY);
                                            Outcome<Outcome.Done> outcome = super.purge(deadline);
                                            history.ifPresent(
                                                    kept ->
                                                            sound.put(
                                                                    EntryKind.HISTORY.key(),
                                                                    kept.text()));
                                            return outcome;
                                        }
                                    })),

    EVERY_HINT_NAMES_THE_MEMBER_KEYS(
            breaking("N7")
                    .listener(
                            (listener, store) ->
                                    hint -> listener.changed(Set.of(EntryKind.MEMBER)))),

    PREPARING_TO_CLOSE_RELEASES_THE_LEASE(
            breaking("S8")
                    .client(
                            sound ->
                                    new Wrapped(sound) {
                                        @Override
                                        public void prepareToClose(Deadline deadline) {
                                            sound.removeLeader();
                                        }
                                    })),

    RELOAD_ASKS_THE_DCS(
            breaking("D5")
                    .client(
                            sound ->
                                    new Wrapped(sound) {
                                        @Override
                                        public Set<String> reload(Section inForce, Section wanted) {
                                            read(
                                                    sound.config().scope(),
                                                    Deadline.after(
                                                            Ticker.system(),
                                                            Duration.ofSeconds(1)));
                                            return Set.of();
                                        }
                                    })),

    CONCURRENT_WRITES_FAIL(
            breaking("S7")
                    .client(
                            sound ->
                                    new Wrapped(sound) {
                                        private final Semaphore free = new Semaphore(1);

                                        @Override
                                        public Outcome<Version> write(
                                                EntryKind kind,
                                                Optional<Value> value,
                                                Guard guard,
                                                Deadline deadline) {
                                            if (!free.tryAcquire()) {
                                                throw new IllegalStateException(
                                                        "the connection is in use");
                                            }
                                            try {
                                                return super.write(kind, value, guard, deadline);
                                            } finally {
                                                free.release();
                                            }
                                        }
                                    }));

    private final Fault fault;

    UpdateFault(Fault fault) {
        this.fault = fault;
    }

    @Override
    public Fault fault() {
        return fault;
    }

    /** Epochs are multiples of 1000, and a renewal adds one. */
    private static Dcs raisingTheEpoch(Wrapped.Sound sound) {
        return new Wrapped(sound) {
            @Override
            public Outcome<Lease> acquire(Snapshot judged, Deadline deadline) {
                return granted(
                        super.acquire(judged, deadline),
                        lease -> withEpoch(lease, lease.epoch() * 1000));
            }

            @Override
            public Outcome<Lease> renew(Snapshot seen, LeaderUpdate update, Deadline deadline) {
                return granted(
                        super.renew(seen, update, deadline),
                        lease -> withEpoch(lease, lease.epoch() * 1000 + 1));
            }

            @Override
            public Outcome<Outcome.Done> release(
                    Lease lease, Optional<Value> lastStatus, Deadline deadline) {
                return super.release(withEpoch(lease, lease.epoch() / 1000), lastStatus, deadline);
            }
        };
    }

    private static Lease withEpoch(Lease lease, long epoch) {
        return new Lease(lease.member(), epoch, lease.validUntil(), lease.version());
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
