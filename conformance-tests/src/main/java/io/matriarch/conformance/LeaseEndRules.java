package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.report.NotKept;
import io.matriarch.spi.Lease;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** L: when a lease ends. These tests let leases run out, and cost about a ttl each. */
interface LeaseEndRules extends Rules {
    @Test
    @WaitsForExpiry
    default void L2_nobodyElseAcquiresBeforeValidUntil() {
        Client holder = bench().member("a");
        Client rival = connected(bench().member("b"));
        Lease lease = holder.take();
        assertThat(lease.validUntil() - System.nanoTime())
                .as("validity left")
                .isGreaterThan(-bench().timing().margin().toNanos());
        Leases.assertHeldUntil(lease.validUntil(), rival);
    }

    @Test
    @SlowRule
    default void L2_nobodyElseAcquiresBeforeValidUntilOfARenewal() {
        Client holder = bench().member("a");
        Client rival = connected(bench().member("b"));
        holder.take();
        RealTime.pass(ttl(holder).dividedBy(3));
        Lease renewed = holder.prolong();
        Leases.assertHeldUntil(renewed.validUntil(), rival);
    }

    /** Fails for a validity that is counted from the reply. */
    @Test
    @SlowRule
    default void L2_aSlowReplyDoesNotLengthenTheValidity() {
        Link link = bench().link();
        Client holder = bench().member("a", link);
        holder.take();
        Duration delay = ttl(holder).dividedBy(4);
        link.delayReplies(delay);
        Lease renewed = holder.dcsRenew(bench().soon());
        // Whatever was repeated inside: the request that was answered last was sent at least the
        // delay of its reply ago.
        long sentBefore = System.nanoTime() - delay.toNanos();
        assertThat(Duration.ofNanos(renewed.validUntil() - sentBefore))
                .as("validity counted from before the request was sent")
                .isLessThan(ttl(holder).plus(delay.dividedBy(2)));
    }

    @Test
    @SlowRule
    default void L4_aRenewalPostponesTheEndByAFullTtl() {
        Client holder = bench().member("a");
        Client rival = connected(bench().member("b"));
        Lease first = holder.take();
        RealTime.pass(ttl(holder).dividedBy(2));
        long sentAfter = System.nanoTime();
        Lease renewed = holder.prolong();
        assertThat(renewed.validUntil() - first.validUntil())
                .as("expiry postponed by the renewal")
                .isPositive();
        Leases.assertHeldUntil(sentAfter + ttl(holder).toNanos(), rival);
    }

    @Test
    @SlowRule
    default void L4_aRenewalAfterAnOutageStillPostponesTheEnd() {
        Link link = bench().link();
        Client holder = bench().member("a", link);
        Client rival = connected(bench().member("b"));
        holder.take();
        link.cut();
        Call.renew(holder).by(bench().shortly());
        link.heal();
        Call.renew(holder).untilAnswered(bench());
        RealTime.pass(ttl(holder).dividedBy(3));
        long sentAfter = System.nanoTime();
        // That it is applied again is rule D4.
        boolean renewed = Call.renew(holder).by(bench().soon()).applied();
        bench().evidence().add("renewals after an outage", renewed ? 1 : 0, 1);
        if (renewed) {
            Leases.assertHeldUntil(sentAfter + ttl(holder).toNanos(), rival);
        }
    }

    @Test
    @SlowRule
    default void L4_aRenewedLeaseOutlivesItsTtl() {
        Client holder = bench().member("a");
        Client rival = connected(bench().member("b"));
        Lease lease = holder.take();
        long end = System.nanoTime() + Leases.bound(holder, bench()).toNanos();
        while (System.nanoTime() - end < 0) {
            RealTime.pass(ttl(holder).dividedBy(4));
            // Before the renewal, which would create an expired leader key again.
            Expect.refused("an acquire by another member", rival.acquire());
            Lease renewed = holder.prolong();
            assertThat(renewed.validUntil() - lease.validUntil())
                    .as("expiry postponed by the renewal")
                    .isPositive();
            lease = renewed;
        }
    }

    @Test
    @SlowRule
    default void L6_renewAfterTheEndIsAppliedIfNobodyTookIt() {
        Client holder = bench().member("a");
        holder.take();
        Leases.awaitExpiry(bench().reader(), Leases.bound(holder, bench()));
        holder.prolong();
        assertThat(holder.leader()).contains("a");
    }

    @Test
    @SlowRule
    default void L5_renewAfterAnotherTookItIsRefused() {
        Client holder = bench().member("a");
        Client next = bench().member("b");
        holder.take();
        Leases.takenBy(next, Leases.bound(holder, bench()));
        Expect.refused("a renewal by the former holder", holder.renew());
        assertThat(next.leader()).contains("b");
        next.prolong();
    }

    @Test
    @SlowRule
    default void L11_aReleaseAfterTheExpiryLeavesTheNextHolder() {
        Client former = bench().member("a");
        Client next = connected(bench().memberWithLongTtl("b"));
        Lease expired = former.take();
        // That the lease expires in time is rule L13.
        boolean taken =
                RealTime.await(Leases.bound(former, bench()), () -> next.acquire().isApplied());
        boolean answered = false;
        if (taken) {
            answered = Call.release(former, expired).untilAnswered(bench()).answer().isPresent();
            assertThat(next.leader())
                    .as("the leader after the former holder's release")
                    .contains("b");
        }
        bench().evidence().add("releases of an expired lease", answered ? 1 : 0, 1);
    }

    /** A process restarts under its name while a third member waits for the lease. */
    @Test
    @SlowRule
    default void L8_aNewProcessOfTheSameNameTakesOverWithoutAGap() {
        Client old = bench().member("a");
        Client rival = connected(bench().member("b"));
        Client successor = bench().distantMember("a", Duration.ofMillis(50));
        AtomicLong validUntil = new AtomicLong(old.take().validUntil());
        AtomicInteger refusals = new AtomicInteger();
        RealTime.meanwhile(
                () -> {
                    Expect.refused(
                            "an acquire by another member during the takeover",
                            Leases.acquireNotBefore(validUntil.get(), rival));
                    refusals.incrementAndGet();
                },
                () -> {
                    int before = refusals.get();
                    validUntil.set(successor.prolong().validUntil());
                    bench().evidence()
                            .add("acquires refused during a takeover", refusals.get() - before, 1);
                    old.close();
                    long end = System.nanoTime() + Leases.bound(successor, bench()).toNanos();
                    while (System.nanoTime() - end < 0) {
                        RealTime.pass(ttl(successor).dividedBy(4));
                        validUntil.set(successor.prolong().validUntil());
                    }
                });
        assertThat(successor.leader()).contains("a");
    }

    @Test
    @SlowRule
    default void L9_theEpochGrowsWhenALeaseRanOut() {
        Client holder = bench().member("a");
        Client next = bench().member("b");
        Lease first = holder.take();
        Leases.awaitExpiry(next, Leases.bound(holder, bench()));
        assertThat(next.take().epoch())
                .as("the epoch of the next holder")
                .isGreaterThan(first.epoch());
    }

    @Test
    @WaitsForExpiry
    default void L13_anAbandonedLeaseEndsWithinItsBound() {
        Client holder = bench().member("a");
        Client reader = connected(bench().reader());
        Lease lease = holder.take();
        long sentBefore = System.nanoTime();
        int snapshots = 0;
        while (System.nanoTime() - lease.validUntil() < 0) {
            boolean present = reader.leader().isPresent();
            boolean early = System.nanoTime() - lease.validUntil() < 0;
            if (early && !present) {
                throw new LeaseViolation(
                        "expected that the leader key exists until validUntil, but it was missing %d ms earlier",
                        Duration.ofNanos(lease.validUntil() - System.nanoTime()).toMillis());
            }
            snapshots += early ? 1 : 0;
            RealTime.pass(Duration.ofMillis(10));
        }
        bench().evidence().add("snapshots during a valid lease", snapshots, 3);
        long left = sentBefore + Leases.bound(holder, bench()).toNanos() - System.nanoTime();
        Leases.awaitExpiry(reader, Duration.ofNanos(left));
    }

    /** The daemon of a hung primary stops renewing and touching, but keeps reading. */
    @Test
    @SlowRule
    default void L17_readsDoNotExtendTheLease() {
        Client holder = bench().member("a");
        Client rival = connected(bench().member("b"));
        holder.take();
        boolean expired =
                RealTime.await(
                        Leases.bound(holder, bench()),
                        () -> {
                            holder.read();
                            RealTime.pass(ttl(holder).dividedBy(20));
                            return rival.leader().isEmpty();
                        });
        // Whether it expires without the reads is rule L13.
        if (!expired
                && RealTime.await(Leases.bound(holder, bench()), () -> rival.leader().isEmpty())) {
            throw new NotKept(
                    "the rule is a SHOULD: the lease expired only after its holder had stopped reading");
        }
        bench().evidence().add("leases that expired while their holder read", expired ? 1 : 0, 1);
    }

    /** Connecting can take much of a short lease. */
    private static Client connected(Client client) {
        client.read();
        return client;
    }

    private static Duration ttl(Client client) {
        return client.dcs().traits().effectiveTtl();
    }
}
