package io.matriarch.dcs.etcd;

import io.etcd.jetcd.lease.LeaseGrantResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one etcd lease that the leader and the member record of this process are bound to.
 *
 * <p>etcd is known to end leases that it has just prolonged, in two ways. A server may acknowledge
 * a renewal that came as the time ran out, and end the lease all the same. And a leader that was
 * deposed while it stood still ends what it knew, by the time that it counted itself. So a renewal
 * counts only if its reply came while the lease surely had time left, and only of a lease that no
 * earlier leader knew; else there is a new lease, to which the records are moved, if etcd has room
 * for one. Thread-safe.
 */
final class Session {
    private static final Logger LOG = LoggerFactory.getLogger(Session.class);

    /**
     * A lease as it was granted.
     *
     * @param term the oldest term whose leader may know it
     * @param provenAt when the grant or the newest renewal that counts was sent
     */
    private record Granted(long id, long wanted, long seconds, long term, AtomicLong provenAt) {
        long endsAt() {
            return provenAt.get() + TimeUnit.SECONDS.toNanos(seconds);
        }

        /** A proof from before counts on; one that comes late does not take it back. */
        void proven(long sentAt) {
            provenAt.accumulateAndGet(sentAt, (known, now) -> now - known > 0 ? now : known);
        }
    }

    /**
     * A lease that the store prolonged.
     *
     * @param sentAt when the request was sent, on the clock of the configuration
     * @param ttlNanos the time granted from then on
     * @param term the raft term in which the prolongation was acknowledged; empty for a new lease,
     *     which a quorum has agreed on
     */
    record Alive(long id, long sentAt, long ttlNanos, OptionalLong term) {
        long validUntil() {
            return sentAt + ttlNanos;
        }
    }

    private final Calls calls;
    private final Ticker ticker;
    private final ReentrantLock granting = new ReentrantLock();
    private final AtomicReference<Optional<Granted>> granted =
            new AtomicReference<>(Optional.empty());
    private volatile long wanted;

    /**
     * The term of the latest response; 0 before the first. Terms are compared for equality, because
     * a restored etcd counts them from the start. A response that arrives out of order costs at
     * most one more lease.
     */
    private volatile long seenTerm;

    Session(Calls calls, Ticker ticker, Duration ttl) {
        this.calls = calls;
        this.ticker = ticker;
        this.wanted = seconds(ttl);
    }

    /** A lease as etcdctl writes it, so that what a log names can be looked up. */
    static String name(long lease) {
        return String.format(Locale.ROOT, "%016x", lease);
    }

    /** etcd counts whole seconds. */
    private static long seconds(Duration ttl) {
        return ttl.plusNanos(TimeUnit.SECONDS.toNanos(1) - 1).toSeconds();
    }

    /**
     * Asks for another ttl: the next {@link #refresh} grants a new lease. The old one runs out on
     * its own, so that the records bound to it live until they are moved.
     */
    void ttl(Duration ttl) {
        wanted = seconds(ttl);
    }

    /** The time that the store granted, or else the time that will be asked for. */
    Duration effectiveTtl() {
        return Duration.ofSeconds(granted.get().map(Granted::seconds).orElse(wanted));
    }

    Duration wantedTtl() {
        return Duration.ofSeconds(wanted);
    }

    /** Of any answer: no leader of an earlier term can know a lease that is granted from now on. */
    void sawTerm(long term) {
        seenTerm = term;
    }

    boolean has(long id) {
        return granted.get().filter(lease -> lease.id() == id).isPresent();
    }

    /**
     * Only a renewal can show that a lease is lost. The error "lease not found" of a write has no
     * cluster ID, so it may come from another etcd cluster.
     */
    private void forget(long id) {
        granted.updateAndGet(known -> known.filter(lease -> lease.id() != id));
    }

    /**
     * What came of prolonging the lease.
     *
     * @param alive empty if there is no lease that can be relied on
     * @param makeshift it holds only as long as there is no other: another leader of etcd knows it
     */
    private record Prolonged(Optional<Alive> alive, boolean makeshift) {
        static final Prolonged NOT = new Prolonged(Optional.empty(), false);

        Optional<Alive> sound() {
            return makeshift ? Optional.empty() : alive;
        }
    }

    /** The lease, if at most 2% of its time has passed since it was granted or renewed. */
    Optional<Long> justRenewed() {
        return lasting(effectiveTtl().multipliedBy(49).dividedBy(50));
    }

    /** The lease, if it is valid for more than this time without another renewal. */
    Optional<Long> lasting(Duration time) {
        return granted.get()
                .filter(lease -> lease.wanted() == wanted && lease.term() == seenTerm)
                .filter(lease -> lease.endsAt() - ticker.nanos() > time.toNanos())
                .map(Granted::id);
    }

    /** Prolongs the lease, or grants one if there is none or the ttl was changed. */
    Alive refresh(Deadline deadline) {
        return prolonged(deadline).sound().orElseGet(() -> grant(deadline));
    }

    private Prolonged prolonged(Deadline deadline) {
        Optional<Granted> lease = granted.get().filter(known -> known.wanted() == wanted);
        if (lease.isEmpty()) {
            return Prolonged.NOT;
        }
        try {
            // After an outage no answer could count, and writes wait for the new lease.
            Optional<Alive> inTime =
                    lease.filter(this::surelyLasts)
                            .map(known -> prolong(known, deadline))
                            .filter(answer -> surelyLasts(lease.get()));
            if (inTime.isPresent()) {
                Alive alive = inTime.get();
                long term = alive.term().orElseThrow();
                sawTerm(term);
                lease.get().proven(alive.sentAt());
                return new Prolonged(inTime, term != lease.get().term());
            }
            LOG.info("the etcd lease of this member may have expired; requesting a new lease");
        } catch (StoreRejected e) {
            if (e.fault() != Fault.LEASE_GONE) {
                throw e;
            }
            LOG.warn("the etcd lease of this member no longer exists; requesting a new lease");
        }
        forget(lease.get().id());
        return Prolonged.NOT;
    }

    private boolean surelyLasts(Granted lease) {
        return ticker.nanos() - lease.endsAt() < 0;
    }

    private Alive prolong(Granted lease, Deadline deadline) {
        return calls.call(
                "renew the etcd lease",
                Calls.Repeat.READ,
                deadline,
                client -> {
                    // Each attempt counts from its own start, whichever is answered.
                    long sentAt = ticker.nanos();
                    return client.getLeaseClient()
                            .keepAliveOnce(lease.id())
                            .thenApply(answer -> prolonged(lease, sentAt, answer));
                });
    }

    private static Alive prolonged(Granted lease, long sentAt, LeaseKeepAliveResponse answer) {
        return new Alive(
                lease.id(),
                sentAt,
                TimeUnit.SECONDS.toNanos(answer.getTTL()),
                OptionalLong.of(answer.getHeader().getRaftTerm()));
    }

    private Alive grant(Deadline deadline) {
        lockWithin(deadline);
        try {
            // Another call may have got one while this one waited.
            Prolonged known = prolonged(deadline);
            return known.sound().orElseGet(() -> granted(known, deadline));
        } finally {
            granting.unlock();
        }
    }

    private Alive granted(Prolonged known, Deadline deadline) {
        try {
            Alive fresh = granted(wanted, deadline);
            LOG.info(
                    "etcd granted lease {} for {} s",
                    name(fresh.id()),
                    TimeUnit.NANOSECONDS.toSeconds(fresh.ttlNanos()));
            return fresh;
        } catch (StoreRejected e) {
            // A full etcd prolongs leases and grants none. It also lets nobody else write the
            // leader record, so that the old lease still holds what it held.
            if (e.fault() != Fault.NO_SPACE || known.alive().isEmpty()) {
                throw e;
            }
            LOG.warn(
                    "could not get a new lease: etcd has exceeded its space quota; keeping the"
                            + " current lease");
            return known.alive().get();
        }
    }

    /** Of a lease that was granted by several endpoints all but one run out unused. */
    private Alive granted(long ttl, Deadline deadline) {
        long before = seenTerm;
        Alive fresh =
                calls.call(
                        "get an etcd lease",
                        Calls.Repeat.GRANT,
                        deadline,
                        client -> {
                            long sentAt = ticker.nanos();
                            return client.getLeaseClient()
                                    .grant(ttl)
                                    .thenApply(answer -> fresh(sentAt, answer));
                        });
        long seconds = TimeUnit.NANOSECONDS.toSeconds(fresh.ttlNanos());
        long term = before == 0 ? seenTerm : Math.min(before, seenTerm);
        granted.set(
                Optional.of(
                        new Granted(
                                fresh.id(), ttl, seconds, term, new AtomicLong(fresh.sentAt()))));
        return fresh;
    }

    private Alive fresh(long sentAt, LeaseGrantResponse answer) {
        sawTerm(answer.getHeader().getRaftTerm());
        return new Alive(
                answer.getID(),
                sentAt,
                TimeUnit.SECONDS.toNanos(answer.getTTL()),
                OptionalLong.empty());
    }

    private void lockWithin(Deadline deadline) {
        try {
            if (!granting.tryLock(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) {
                throw new DcsException.NotApplied(
                        "timed out while another request was waiting for a new etcd lease");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DcsException.NotApplied("interrupted while waiting for a new lease", e);
        }
    }
}
