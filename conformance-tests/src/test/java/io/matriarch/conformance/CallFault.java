package io.matriarch.conformance;

import static io.matriarch.conformance.Fault.breaking;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Outcome.Refusal;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Section;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Ticker;
import io.matriarch.spi.Value;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Faults in when calls end, and in what they do afterwards. */
enum CallFault implements Planted {
    /**
     * Far beyond the limit, because the rule excuses the time in which the machine stalls. {@link
     * HistoryFault#CALLS_END_TOO_LATE} tests the limit itself, in simulated time.
     */
    CALLS_END_TOO_LATE(
            breaking("D1")
                    .touch(
                            (sound, me, deadline) -> {
                                try {
                                    return sound.dcs().touch(me, deadline);
                                } catch (DcsException e) {
                                    RealTime.passUntil(
                                            deadline.at() + Duration.ofSeconds(1).toNanos());
                                    throw e;
                                }
                            })),

    /** Without its guard, when the caller has long gone on. */
    A_WRITE_THAT_WAS_GIVEN_UP_IS_TRIED_ON(breaking("D2").write(retrying(Guard.Unchanged.class))),

    AN_UNCONDITIONAL_WRITE_IS_RETRIED_AFTER_ITS_DEADLINE(
            breaking("W9").write(retrying(Guard.Any.class))),

    A_PASSED_DEADLINE_IS_NOT_LOOKED_AT(
            breaking("D3")
                    .write(
                            (sound, kind, value, guard, deadline) -> {
                                Deadline later =
                                        Deadline.after(deadline.ticker(), Duration.ofSeconds(1));
                                return sound.dcs()
                                        .write(
                                                kind,
                                                value,
                                                guard,
                                                deadline.passed() ? later : deadline);
                            })),

    A_CONNECTION_THAT_FAILED_STAYS_BROKEN(
            breaking("D4")
                    .client(
                            sound ->
                                    new Wrapped(sound) {
                                        private boolean broken;

                                        @Override
                                        public Snapshot read(Scope scope, Deadline deadline) {
                                            if (broken) {
                                                throw new DcsException.NotApplied("disconnected");
                                            }
                                            try {
                                                return super.read(scope, deadline);
                                            } catch (DcsException e) {
                                                broken = true;
                                                throw e;
                                            }
                                        }
                                    })),

    /** A channel of its own, which stays as it was when the store refused connections. */
    WRITES_FAIL_FROM_THE_FIRST_FAILURE_ON(
            breaking("D4")
                    .client(
                            sound ->
                                    new Wrapped(sound) {
                                        private boolean broken;

                                        @Override
                                        public Outcome<Version> write(
                                                EntryKind kind,
                                                Optional<Value> value,
                                                Guard guard,
                                                Deadline deadline) {
                                            if (broken) {
                                                throw new DcsException.NotApplied("disconnected");
                                            }
                                            try {
                                                return super.write(kind, value, guard, deadline);
                                            } catch (DcsException.NotApplied e) {
                                                broken = true;
                                                throw e;
                                            }
                                        }
                                    })),

    /** The client takes its lease for lost when it lost the connection. */
    THE_LEASE_IS_GIVEN_UP_WITH_THE_CONNECTION(
            breaking("D4")
                    .client(
                            sound ->
                                    new Wrapped(sound) {
                                        private boolean lost;

                                        @Override
                                        public Outcome<Lease> acquire(
                                                Snapshot judged, Deadline deadline) {
                                            return lost
                                                    ? refused(deadline)
                                                    : super.acquire(judged, deadline);
                                        }

                                        @Override
                                        public Outcome<Lease> renew(
                                                Snapshot seen,
                                                LeaderUpdate update,
                                                Deadline deadline) {
                                            if (lost) {
                                                return refused(deadline);
                                            }
                                            try {
                                                return super.renew(seen, update, deadline);
                                            } catch (DcsException.NotApplied e) {
                                                lost = true;
                                                throw e;
                                            }
                                        }

                                        /** As an answer of the store, if that gives one. */
                                        private Outcome<Lease> refused(Deadline deadline) {
                                            sound.leader(deadline);
                                            return Outcome.refused(Refusal.NOT_MINE, "lost");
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
                                    }));

    private final Fault fault;

    CallFault(Fault fault) {
        this.fault = fault;
    }

    @Override
    public Fault fault() {
        return fault;
    }

    private static void tryOn(Wrapped.Sound sound, EntryKind kind, Optional<Value> value) {
        Deadline later = Deadline.after(sound.config().ticker(), Duration.ofSeconds(2));
        Thread thread =
                new Thread(() -> giveUpAgain(sound, kind, value, later), "conformance-late-write");
        thread.setDaemon(true);
        thread.start();
    }

    private static Optional<Outcome<Version>> giveUpAgain(
            Wrapped.Sound sound, EntryKind kind, Optional<Value> value, Deadline later) {
        try {
            return Optional.of(sound.dcs().write(kind, value, Guard.any(), later));
        } catch (DcsException | IllegalStateException e) {
            // The link never came back, or the client was closed.
            return Optional.empty();
        }
    }

    /** Repeats a failed write with this kind of guard in the background. */
    private static Fault.Write retrying(Class<? extends Guard> kindOfGuard) {
        return (sound, kind, value, guard, deadline) -> {
            boolean pending = !deadline.passed();
            try {
                return sound.dcs().write(kind, value, guard, deadline);
            } catch (DcsException.NotApplied e) {
                if (pending && kindOfGuard.isInstance(guard)) {
                    tryOn(sound, kind, value);
                }
                throw e;
            }
        };
    }
}
