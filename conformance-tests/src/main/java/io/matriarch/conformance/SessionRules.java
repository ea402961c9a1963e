package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.conformance.StoreControl.Ability;
import io.matriarch.conformance.report.NotKept;
import io.matriarch.spi.DcsTraits;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** S: sessions, settings, read-only clients, and the end of a client. */
interface SessionRules extends Rules {
    /** How long {@code close} may take: the bound of rule S5. */
    Duration CLOSE = Duration.ofSeconds(5);

    @Test
    default void S1_aLostSessionIsReplacedAndBothRecordsAreBoundToTheNewOne() {
        StoreControl control = bench().require(Ability.END_SESSION);
        Client a = bench().member("a");
        a.take();
        a.touch("{}");
        Optional<String> lost = a.read(EntryKind.LEADER).orElseThrow().session();
        assumeTrue(lost.isPresent(), "not tested: the DCS does not expose sessions");
        control.endSession(lost.get());
        a.prolong();
        Expect.applied("the touch", a.touch("{}"));
        Optional<String> leader = a.read(EntryKind.LEADER).orElseThrow().session();
        Optional<String> member = a.seen().members().get("a").session();
        assertThat(leader)
                .as(
                        "the session of the leader key, which must have a new id and be that of the member key")
                .isPresent()
                .isNotEqualTo(lost)
                .isEqualTo(member);
    }

    @Test
    default void S1_aLostSessionIsReplacedByTouch() {
        StoreControl control = bench().require(Ability.END_SESSION);
        Client a = bench().member("a");
        a.touch("{}");
        Optional<String> lost = a.read().members().get("a").session();
        assumeTrue(lost.isPresent(), "not tested: the DCS does not expose sessions");
        control.endSession(lost.get());
        Expect.applied("the touch", a.touch("{}"));
        assertThat(a.read().members()).containsKey("a");
    }

    @Test
    default void S2_theEffectiveTtlIsAtLeastTheConfiguredOne() {
        Client client = bench().member("a");
        client.take();
        DcsTraits traits = client.dcs().traits();
        assertThat(traits.effectiveTtl())
                .as("the effective ttl, compared with smallestTtl")
                .isGreaterThanOrEqualTo(traits.smallestTtl());
        assertGranted(traits, bench().timing().ttl());
        if (traits.effectiveTtl().compareTo(bench().timing().ttl()) < 0) {
            throw new NotKept(
                    "declared: the DCS grants a ttl of "
                            + traits.effectiveTtl()
                            + " instead of "
                            + bench().timing().ttl());
        }
    }

    /**
     * A limit of the store may forbid what is wanted; an operator has to know it. That there is a
     * note proves no limit, as it may tell of something else.
     */
    private void assertGranted(DcsTraits traits, Duration wanted) {
        if (!bench().ttlMayBeLimited() || traits.note().isBlank()) {
            assertThat(traits.effectiveTtl())
                    .as(
                            "the effective ttl (a smaller one must be declared, with a note in DcsTraits)")
                    .isGreaterThanOrEqualTo(wanted);
        }
    }

    @Test
    @SlowRule
    default void S3_aNewTtlBecomesEffectiveWithoutLosingTheLease() {
        Client holder = bench().member("a");
        Client rival = bench().member("b");
        holder.take();
        holder.touch("{}");
        Duration first = holder.dcs().traits().effectiveTtl();
        int attempts =
                RealTime.meanwhile(
                        () -> {
                            Expect.refused("an acquire by another member", rival.acquire());
                            assertThat(rival.seen().members()).as("members").containsKey("a");
                        },
                        () -> {
                            Duration shorter = first;
                            Duration longer = granted(holder, first.multipliedBy(2));
                            if (longer.compareTo(first.multipliedBy(3).dividedBy(2)) < 0) {
                                // The store is at its limit, so the way up begins below it.
                                Duration limit = longer;
                                Duration half = limit.dividedBy(2);
                                assumeTrue(
                                        half.compareTo(holder.dcs().traits().smallestTtl()) >= 0,
                                        () ->
                                                "not tested: the DCS allows too narrow a range of ttl"
                                                        + " values, up to "
                                                        + limit);
                                shorter = granted(holder, half);
                                longer = granted(holder, limit);
                                assertThat(longer)
                                        .as("the ttl that was raised")
                                        .isGreaterThan(shorter);
                            }
                            long sentAfter = System.nanoTime();
                            Lease lease = holder.prolong();
                            assertThat(Duration.ofNanos(lease.validUntil() - sentAfter))
                                    .as("validity under the longer ttl")
                                    .isGreaterThan(shorter);
                            RealTime.passUntil(lease.validUntil() - shorter.dividedBy(2).toNanos());
                        });
        bench().evidence().add("acquires refused around a change of the ttl", attempts, 10);
    }

    /** Asks for another ttl, and gives the one that becomes effective. */
    private Duration granted(Client holder, Duration wanted) {
        holder.dcs().reconfigure(bench().timing().settings(wanted));
        twoLoops(holder);
        DcsTraits traits = holder.dcs().traits();
        assertGranted(traits, wanted);
        return traits.effectiveTtl();
    }

    private static void twoLoops(Client holder) {
        for (int loop = 0; loop < 2; loop++) {
            holder.prolong();
            holder.touch("{}");
        }
    }

    @Test
    default void S4_aReadOnlyClientHasNoLeaseAndNoRecord() {
        Client reader = bench().reader();
        Lease none = new Lease("reader", 1, System.nanoTime(), new Version("none"));
        for (Call call : Call.all(reader, none)) {
            if (Set.of("acquire", "renew", "touch", "release").contains(call.name())) {
                assertThatThrownBy(() -> call.made().apply(bench().soon()))
                        .as(call.name())
                        .isInstanceOf(IllegalStateException.class);
            }
        }
        assertThat(reader.read().entries()).isEmpty();
        assertThat(reader.seen().members()).isEmpty();
    }

    @Test
    default void S4_aReadOnlyClientMakesGuardedWrites() {
        Client reader = bench().reader();
        Version version = Client.applied(reader.write(EntryKind.FAILOVER, "{}", Guard.absent()));
        assertThat(reader.delete(EntryKind.FAILOVER, Guard.version(version)))
                .isInstanceOf(Outcome.Applied.class);
    }

    @Test
    default void S4_aReadOnlyClientCreatesNoSession() {
        StoreControl control = bench().require(Ability.COUNT_SESSIONS);
        // A session of an earlier test can end meanwhile and hide a new one, but hardly three
        // times.
        for (int round = 0; round < 3; round++) {
            int before = control.countSessions();
            Client reader = bench().reader();
            reader.read();
            reader.put(EntryKind.CONFIG, "{}");
            assertThat(control.countSessions()).as("sessions").isLessThanOrEqualTo(before);
        }
    }

    @Test
    default void S5_closeIsQuickAndLeavesTheLeaderRecord() {
        Set<Thread> before = liveThreads();
        Client holder = bench().member("a");
        Client reader = bench().reader();
        reader.read();
        holder.take();
        assertThat(RealTime.spent(holder::close))
                .as("time that close took")
                .isLessThanOrEqualTo(CLOSE.plus(bench().timing().margin()));
        assertThat(reader.leader()).contains("a");
        reader.close();
        Set<String> left =
                liveThreads().stream()
                        .filter(thread -> !before.contains(thread) && !thread.isDaemon())
                        .map(Thread::getName)
                        .collect(Collectors.toSet());
        assertThat(left).as("threads that keep the process alive").isEmpty();
    }

    @Test
    @SlowRule
    default void S5_closeIsQuickWhileTheStoreIsFrozen() {
        Client holder = bench().member("a");
        holder.take();
        bench().freeze();
        assertThat(RealTime.spent(holder::close))
                .as("time that close took")
                .isLessThanOrEqualTo(CLOSE);
    }

    @Test
    @SlowRule
    default void S5_closeIsQuickInABlackHole() {
        Link link = bench().link();
        Client holder = bench().member("a", link);
        holder.take();
        link.blackHole();
        assertThat(RealTime.spent(holder::close))
                .as("time that close took")
                .isLessThanOrEqualTo(CLOSE);
    }

    private static Set<Thread> liveThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(Thread::isAlive)
                .collect(Collectors.toSet());
    }

    /** Whoever declares that reads may lag is held to R2 and R3 only. */
    @Test
    default void S6_readsSeeWhatOthersWroteIfThatIsDeclared() {
        Client writer = bench().reader();
        Client reader = bench().member("a");
        assumeTrue(
                reader.dcs().traits().linearizableReads(),
                "declared: reads may lag; R2 and R3 test that they include the client's own writes"
                        + " and never go back");
        for (int n = 0; n < ReadingRules.WRITES; n++) {
            Version version = writer.put(EntryKind.CONFIG, Integer.toString(n));
            assertThat(reader.read(EntryKind.CONFIG).orElseThrow().version())
                    .as("the version that is read after the write of another client")
                    .isEqualTo(version);
        }
    }

    /** An operator has to know what the store does not grant. */
    @Test
    default void S6_aDeclaredWeaknessIsToldInItsNote() {
        Client client = bench().member("a");
        client.take();
        DcsTraits traits = client.dcs().traits();
        boolean weak =
                traits.mayEndEarly()
                        || bench().memberRecordsStay()
                        || bench().memberRecordsEarlier()
                        || !traits.linearizableReads()
                        || !traits.effectiveTtl().equals(bench().timing().ttl());
        if (weak && traits.note().isBlank()) {
            fail("expected a note about the declared weakness, but the note is empty: %s", traits);
        }
    }

    @Test
    default void S8_reportReloadAndPrepareToCloseChangeNothing() {
        Client holder = bench().memberWithLongTtl("a");
        holder.take();
        holder.put(EntryKind.CONFIG, "{}");
        Map<EntryKind, Entry> before = holder.read().entries();

        holder.dcs().report(bench().soon());
        assertThat(holder.dcs().reload(bench().section(), bench().section()))
                .as("keys of an unchanged section that need a restart")
                .isEmpty();
        holder.dcs().prepareToClose(bench().soon());

        assertThat(holder.read().entries()).as("the entries after these calls").isEqualTo(before);
        Lease lease = holder.prolong();
        assertThat(holder.release(lease))
                .as("the release after prepareToClose")
                .isInstanceOf(Outcome.Applied.class);
    }
}
