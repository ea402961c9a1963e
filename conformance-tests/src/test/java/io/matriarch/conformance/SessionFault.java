package io.matriarch.conformance;

import static io.matriarch.conformance.Fault.breaking;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.DcsTraits;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Lease;
import io.matriarch.spi.MemberEntry;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Value;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/** Faults in sessions, in what is bound to them, and in what is said of them. */
enum SessionFault implements Planted {
    A_MEMBER_RECORD_IS_WRITTEN_ONCE_ONLY(
            breaking("M1")
                    .client(
                            sound ->
                                    new Wrapped(sound) {
                                        private Optional<MemberEntry> first = Optional.empty();

                                        @Override
                                        public Outcome<Outcome.Done> touch(
                                                MemberEntry me, Deadline deadline) {
                                            first = first.or(() -> Optional.of(me));
                                            return super.touch(first.get(), deadline);
                                        }
                                    })),

    /** As where all records are one object, and each member writes it without the others. */
    A_TOUCH_REMOVES_THE_RECORDS_OF_OTHERS(
            breaking("M1")
                    .touch(
                            (sound, me, deadline) -> {
                                Outcome<Outcome.Done> outcome = sound.dcs().touch(me, deadline);
                                Scope scope = sound.config().scope();
                                sound.dcs().read(scope, deadline).members().keySet().stream()
                                        .filter(name -> !name.equals(me.name()))
                                        .map(name -> EntryKind.MEMBER.key() + name)
                                        .forEach(key -> sound.store().delete(scope, key));
                                return outcome;
                            })),

    /** A last word, which no session ends. */
    CLOSE_WRITES_A_MEMBER_RECORD_THAT_STAYS(
            breaking("M2")
                    .client(
                            sound ->
                                    new Wrapped(sound) {
                                        private boolean touched;

                                        @Override
                                        public Outcome<Outcome.Done> touch(
                                                MemberEntry me, Deadline deadline) {
                                            Outcome<Outcome.Done> outcome =
                                                    super.touch(me, deadline);
                                            touched = true;
                                            return outcome;
                                        }

                                        @Override
                                        public void close() {
                                            super.close();
                                            if (touched) {
                                                String name = sound.config().member().orElseThrow();
                                                sound.put(EntryKind.MEMBER.key() + name, "stopped");
                                            }
                                        }
                                    })),

    /** No session ends it. That shows where the process ends and the store does not hear of it. */
    A_MEMBER_RECORD_IS_REMOVED_BY_CLOSE_ALONE(
            breaking("M2")
                    .client(
                            sound ->
                                    new Wrapped(sound) {
                                        private Optional<MemberEntry> last = Optional.empty();

                                        @Override
                                        public Outcome<Outcome.Done> touch(
                                                MemberEntry me, Deadline deadline) {
                                            last = Optional.of(me);
                                            return super.touch(me, deadline);
                                        }

                                        @Override
                                        public void close() {
                                            last.filter(me -> isCutOff(sound))
                                                    .ifPresent(
                                                            me ->
                                                                    sound.put(
                                                                            EntryKind.MEMBER.key()
                                                                                    + me.name(),
                                                                            me.value().text()));
                                            last = Optional.empty();
                                            super.close();
                                        }
                                    })),

    AN_UNCHANGED_RECORD_IS_WRITTEN_AGAIN(
            breaking("M3")
                    .client(
                            sound ->
                                    new Wrapped(sound) {
                                        private Optional<MemberEntry> last = Optional.empty();

                                        @Override
                                        public Outcome<Outcome.Done> touch(
                                                MemberEntry me, Deadline deadline) {
                                            if (last.filter(me::equals).isPresent()) {
                                                super.touch(other(me), deadline);
                                            }
                                            last = Optional.of(me);
                                            return super.touch(me, deadline);
                                        }
                                    })),

    /** What was written once is taken to be there. */
    A_RECORD_THAT_WENT_WITH_ITS_SESSION_IS_NOT_WRITTEN_AGAIN(
            breaking("S1")
                    .client(
                            sound ->
                                    new Wrapped(sound) {
                                        private boolean written;

                                        @Override
                                        public Outcome<Outcome.Done> touch(
                                                MemberEntry me, Deadline deadline) {
                                            if (written && sound.record(deadline).isEmpty()) {
                                                return Outcome.done();
                                            }
                                            Outcome<Outcome.Done> outcome =
                                                    super.touch(me, deadline);
                                            written = outcome.isApplied();
                                            return outcome;
                                        }
                                    })),

    A_SHORTER_TTL_IS_REPORTED(
            breaking("S2")
                    .traits(
                            (sound, told) ->
                                    told.effectiveTtl().equals(sound.config().settings().ttl())
                                            ? new DcsTraits(
                                                    told.effectiveTtl().minusNanos(1),
                                                    told.smallestTtl(),
                                                    false,
                                                    true,
                                                    "")
                                            : told)),

    A_SMALLEST_TTL_ABOVE_WHAT_IS_GRANTED_IS_REPORTED(
            breaking("S2")
                    .traits(
                            (sound, told) ->
                                    new DcsTraits(
                                            told.effectiveTtl(),
                                            told.effectiveTtl().plusNanos(1),
                                            told.mayEndEarly(),
                                            told.linearizableReads(),
                                            told.note()))),

    A_NEW_TTL_LOSES_THE_LEASE(
            breaking("S3")
                    .client(
                            sound ->
                                    new Wrapped(sound) {
                                        @Override
                                        public void reconfigure(DcsSettings settings) {
                                            super.reconfigure(settings);
                                            sound.removeLeader();
                                            RealTime.pass(Duration.ofMillis(50));
                                        }
                                    })),

    A_NEW_TTL_LOSES_THE_MEMBER_RECORD(
            breaking("S3")
                    .client(
                            sound ->
                                    new Wrapped(sound) {
                                        @Override
                                        public void reconfigure(DcsSettings settings) {
                                            super.reconfigure(settings);
                                            String name = sound.config().member().orElseThrow();
                                            sound.store()
                                                    .delete(
                                                            sound.config().scope(),
                                                            EntryKind.MEMBER.key() + name);
                                            RealTime.pass(Duration.ofMillis(50));
                                        }
                                    })),

    A_READ_ONLY_CLIENT_MAY_TOUCH(
            breaking("S4")
                    .touch(
                            (sound, me, deadline) ->
                                    sound.config().member().isPresent()
                                            ? sound.dcs().touch(me, deadline)
                                            : Outcome.done())),

    CLOSE_RELEASES_THE_LEASE(
            breaking("S5")
                    .client(
                            sound ->
                                    new Remembering(sound) {
                                        @Override
                                        public void close() {
                                            known.ifPresent(this::giveUp);
                                            known = Optional.empty();
                                            super.close();
                                        }

                                        private void giveUp(Lease lease) {
                                            Deadline soon =
                                                    Deadline.after(
                                                            sound.config().ticker(),
                                                            Duration.ofMillis(100));
                                            try {
                                                super.release(lease, Optional.empty(), soon);
                                            } catch (DcsException e) {
                                                // A store that does not answer keeps it.
                                            }
                                        }
                                    })),

    A_WEAKNESS_IS_NOT_TOLD(
            breaking("S6")
                    .traits(
                            (sound, told) ->
                                    new DcsTraits(
                                            told.effectiveTtl(),
                                            told.smallestTtl(),
                                            true,
                                            true,
                                            ""))),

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

    SessionFault(Fault fault) {
        this.fault = fault;
    }

    @Override
    public Fault fault() {
        return fault;
    }

    private static boolean isCutOff(Wrapped.Sound sound) {
        try {
            sound.leader(Deadline.after(sound.config().ticker(), Duration.ofMillis(50)));
            return false;
        } catch (DcsException e) {
            return true;
        }
    }

    private static MemberEntry other(MemberEntry me) {
        return new MemberEntry(
                me.name(),
                io.matriarch.spi.Value.of(me.value().text() + " "),
                me.role(),
                me.state());
    }
}
