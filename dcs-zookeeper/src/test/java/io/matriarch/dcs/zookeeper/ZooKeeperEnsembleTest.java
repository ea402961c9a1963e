package io.matriarch.dcs.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.matriarch.conformance.Link;
import io.matriarch.conformance.Opening;
import io.matriarch.conformance.Pulse;
import io.matriarch.servers.Ensemble;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Value;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader on three servers of which one is lost, or cut off from the others. */
@Tag("real")
@Tag("long")
class ZooKeeperEnsembleTest {
    private static final Duration SHORT_TTL = Duration.ofSeconds(3);
    private static final Duration LONG_TTL = Duration.ofSeconds(9);

    /** As long as the shortest that is configured in earnest. */
    private static final Duration USUAL_TTL = Duration.ofSeconds(20);

    private static final Duration OUTLIVING_TTL = Duration.ofSeconds(40);

    private static Lease acquired(Dcs dcs) {
        Snapshot seen = dcs.read(Opening.SCOPE, Opening.within(5));
        return dcs.acquire(seen, Opening.within(5)).applied().orElseThrow();
    }

    private static Outcome<Lease> renew(Dcs dcs, Deadline deadline) {
        return dcs.renew(Snapshot.empty(0), LeaderUpdate.NONE, deadline);
    }

    private static void pass(long millis) {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (System.nanoTime() - end < 0) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }

    @Test
    void theLossOfAnyOneServerDemotesNobody() {
        try (Ensemble servers = Ensemble.start(3);
                Dcs leader = member(servers.hosts(), "a", USUAL_TTL)) {
            Lease lease = acquired(leader);
            for (int server = 0; server < servers.size(); server++) {
                lease = loses(servers, leader, lease, server, servers::kill);
                servers.launchAgain(server);
                servers.awaitServing();
                lease = loses(servers, leader, lease, server, servers::freeze);
                servers.thaw(server);
                servers.awaitServing();
            }
        }
    }

    /** Renews as a daemon would, and never lets the lease that it has run out. */
    private static Lease loses(
            Ensemble servers, Dcs leader, Lease held, int server, IntConsumer fault) {
        Lease lease = Opening.renewed(leader, held);
        assertThat(lease.epoch()).as("epoch before the loss of %d", server).isEqualTo(held.epoch());
        fault.accept(server);
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(2);
        while (System.nanoTime() - end < 0) {
            Lease before = lease;
            lease = Opening.renewed(leader, before);
            assertThat(Opening.TICKER.nanos() - before.validUntil()).isNegative();
            assertThat(lease.epoch()).isEqualTo(held.epoch());
            pass(300);
        }
        return lease;
    }

    /** Each server then has the least that there is, which must do to leave a frozen one. */
    @Test
    void alsoAShortCallLeavesAFrozenServer() {
        try (Ensemble servers = Ensemble.start(3);
                Dcs client = member(servers.hosts(), "a", OUTLIVING_TTL);
                Pulse pulse = Pulse.start()) {
            client.read(Opening.SCOPE, Opening.within(5));
            int asked =
                    IntStream.range(0, servers.size())
                            .filter(server -> servers.ask(server, "cons").contains("sid=0x"))
                            .findFirst()
                            .orElseThrow();
            servers.freeze(asked);
            servers.awaitServingWithout(asked);
            long start = System.nanoTime();
            while (catchThrowable(() -> client.read(Opening.SCOPE, Opening.within(0.8))) != null) {
                assertThat(pulse.ranSince(start)).isLessThan(Duration.ofSeconds(5));
            }
        }
    }

    /** What was said to be not applied is not there later either; of the rest nobody can tell. */
    @Test
    void withoutAMajorityNothingIsProvenAppliedOrRefused() {
        try (Ensemble servers = Ensemble.start(3);
                Dcs leader = member(servers.hosts(), "a", OUTLIVING_TTL);
                Dcs other = member(servers.hosts(), "b", OUTLIVING_TTL)) {
            Lease lease = acquired(leader);
            Version known =
                    written(leader, "before", Guard.any(), Opening.within(5))
                            .applied()
                            .orElseThrow();
            Snapshot seen = other.read(Opening.SCOPE, Opening.within(5));
            List<Integer> lost = List.of(0, 1);
            lost.forEach(servers::kill);
            Set<String> notApplied = new HashSet<>();
            for (Dcs each : List.of(leader, other)) {
                unanswered(() -> renew(each, Opening.within(1)));
                for (Guard guard : List.of(Guard.any(), Guard.absent(), Guard.version(known))) {
                    String text = (each == leader ? "a " : "b ") + guard;
                    if (unanswered(() -> written(each, text, guard, Opening.within(1)))
                            instanceof DcsException.NotApplied) {
                        notApplied.add(text);
                    }
                }
            }
            unanswered(() -> other.acquire(seen, Opening.within(1)));
            unanswered(() -> leader.release(lease, Optional.empty(), Opening.within(1)));
            unanswered(() -> leader.touch(Opening.replica("a", "{}"), Opening.within(1)));
            lost.forEach(servers::launchAgain);
            servers.awaitServing();
            Snapshot after = leader.read(Opening.SCOPE, Opening.within(10));
            assertThat(after.entry(EntryKind.CONFIG).orElseThrow().text()).isNotIn(notApplied);
        }
    }

    private static Outcome<Version> written(Dcs dcs, String text, Guard guard, Deadline deadline) {
        return dcs.write(EntryKind.CONFIG, Optional.of(Value.of(text)), guard, deadline);
    }

    private static Throwable unanswered(ThrowingCallable call) {
        Throwable thrown = catchThrowable(call);
        assertThat(thrown)
                .isInstanceOfAny(DcsException.NotApplied.class, DcsException.OutcomeUnknown.class);
        return thrown;
    }

    /** Each attempt of its to connect to the next server would keep the session alive. */
    @Test
    void aLeaderWhomNoReplyReachesDoesNotLeadForEver() {
        ZooKeeperProvider provider = new ZooKeeperProvider();
        try (Ensemble servers = Ensemble.start(3);
                Link link =
                        Link.through(provider, EnsembleControl.section(servers.hosts()))
                                .orElseThrow();
                Dcs leader =
                        Opening.open(
                                provider,
                                link.section(),
                                Optional.of("a"),
                                Opening.settings(SHORT_TTL),
                                hint -> {});
                Dcs rival = member(servers.hosts(), "b", SHORT_TTL)) {
            acquired(leader);
            link.dropReplies();
            long end = System.nanoTime() + SHORT_TTL.multipliedBy(8).toNanos();
            while (rival.read(Opening.SCOPE, Opening.within(5)).leader().isPresent()) {
                assertThat(System.nanoTime() - end).as("past the time").isNegative();
                pass(100);
            }
        }
    }

    /**
     * Each client has an order of its own, so that some of them try the frozen server first. Their
     * sessions outlive the cut: beginning anew costs another round of the servers.
     *
     * @param loopWait with which the clients began; 3 s count in the end
     */
    @ParameterizedTest
    @ValueSource(ints = {3, 12})
    void aWatchThatWasCutTellsAgainWithinANapThoughAServerIsFrozen(int loopWait) {
        ZooKeeperProvider provider = new ZooKeeperProvider();
        Duration retries = Duration.ofSeconds(12);
        DcsSettings settings = new DcsSettings(USUAL_TTL, Duration.ofSeconds(3), retries);
        List<Link> links = new ArrayList<>();
        List<Dcs> clients = new ArrayList<>();
        List<Semaphore> hints = new ArrayList<>();
        try (Ensemble servers = Ensemble.start(3)) {
            try {
                for (int n = 0; n < 9; n++) {
                    Link link =
                            Link.through(provider, EnsembleControl.section(servers.hosts()))
                                    .orElseThrow();
                    Semaphore told = new Semaphore(0);
                    links.add(link);
                    hints.add(told);
                    Dcs client =
                            Opening.open(
                                    provider,
                                    link.section(),
                                    Optional.of("a" + n),
                                    new DcsSettings(
                                            USUAL_TTL, Duration.ofSeconds(loopWait), retries),
                                    kinds -> told.release());
                    clients.add(client);
                    client.read(Opening.SCOPE, Opening.within(5));
                    client.reconfigure(settings);
                    client.read(Opening.SCOPE, Opening.within(5));
                }
                servers.freeze((servers.leader() + 1) % servers.size());
                links.forEach(Link::cut);
                pass(3000);
                hints.forEach(Semaphore::drainPermits);
                try (Pulse pulse = Pulse.start()) {
                    long start = System.nanoTime();
                    links.forEach(Link::heal);
                    for (int n = 0; n < clients.size(); n++) {
                        assertThat(tellsWithin(settings.loopWait(), hints.get(n), pulse, start))
                                .as("client %d", n)
                                .isTrue();
                    }
                }
            } finally {
                clients.forEach(Dcs::close);
                links.forEach(Link::close);
            }
        }
    }

    /** Time in which the machine stood still does not count. */
    private static boolean tellsWithin(
            Duration patience, Semaphore hints, Pulse pulse, long start) {
        try {
            Duration left = patience.minus(pulse.ranSince(start));
            while (!left.isNegative()) {
                if (hints.tryAcquire(left.toNanos(), TimeUnit.NANOSECONDS)) {
                    return true;
                }
                left = patience.minus(pulse.ranSince(start));
            }
            return hints.tryAcquire();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * The session ends on the ensemble's leader, which hears of it through the follower only. A
     * validity that counts from the renewal's sending would be too long.
     */
    @Test
    void aProofHoldsAlthoughItsFollowerIsCutOffRightAfter() {
        // Else a moment in which the machine stands still calls an election.
        try (Ensemble servers = Ensemble.startWithProxies(3, "syncLimit=60")) {
            int first = servers.leader();
            int follower = (first + 1) % servers.size();
            for (int round = 0; round < 3; round++) {
                try (Dcs holder = member(servers.host(follower), "a" + round, SHORT_TTL);
                        Dcs rival = member(servers.host(first), "b" + round, SHORT_TTL)) {
                    cutOffRightAfterARenewal(servers, follower, holder, rival, 1000 + 130 * round);
                }
                assertThat(servers.leader()).isEqualTo(first);
            }
        }
    }

    /**
     * A frozen leader asks no follower whom it hears of. The follower answers clients meanwhile, so
     * that a validity that counts from its answers would be too long, once a renewal that was under
     * way is carried out and the follower is not heard any more.
     */
    @Test
    void aProofDoesNotCountWhatAFollowerHeardWhileItsLeaderWasFrozen() throws Exception {
        try (Ensemble servers = Ensemble.startWithProxies(3, "syncLimit=60")) {
            int first = servers.leader();
            int follower = (first + 1) % servers.size();
            int third = (first + 2) % servers.size();
            try (Dcs holder = member(servers.host(follower), "a", LONG_TTL);
                    Dcs rival = member(servers.host(third), "b", LONG_TTL)) {
                Lease before = acquired(holder);
                pass(3000);
                before = renew(holder, Opening.within(5)).applied().orElse(before);
                Snapshot held = rival.read(Opening.SCOPE, Opening.within(5));
                servers.freeze(first);
                pass(5000);
                CompletableFuture<Optional<Lease>> renewal =
                        CompletableFuture.supplyAsync(
                                () -> proof(holder), task -> new Thread(task).start());
                pass(300);
                servers.dropRequests(follower, first);
                servers.thaw(first);
                long valid = renewal.get().orElse(before).validUntil();
                assertThat(valid - before.validUntil()).isNotNegative();
                assertThat(taken(rival, held, LONG_TTL) - valid)
                        .as("from the end of the proof to the next leader")
                        .isPositive();
                rival.purge(Opening.within(5));
            }
        }
    }

    /** Empty if the lease was not proven in time. */
    private static Optional<Lease> proof(Dcs holder) {
        try {
            return renew(holder, Opening.within(2)).applied();
        } catch (DcsException e) {
            return Optional.empty();
        }
    }

    /** Tries until the lease of another member ends, and tells when that was. */
    private static long taken(Dcs rival, Snapshot held, Duration ttl) {
        long end = Opening.TICKER.nanos() + ttl.plusSeconds(10).toNanos();
        while (!rival.acquire(held, Opening.within(5)).isApplied()) {
            assertThat(Opening.TICKER.nanos() - end).as("the lease ends").isNegative();
            pass(5);
        }
        return Opening.TICKER.nanos();
    }

    private static Dcs member(String host, String name, Duration ttl) {
        return Opened.member(Map.of("hosts", host), name, ttl, hint -> {});
    }

    private static void cutOffRightAfterARenewal(
            Ensemble servers, int follower, Dcs holder, Dcs rival, long pause) {
        Lease first = acquired(holder);
        Snapshot held = rival.read(Opening.SCOPE, Opening.within(5));
        pass(pause);
        Lease proof = renew(holder, Opening.within(5)).applied().orElseThrow();
        servers.cutOff(follower);
        assertThat(proof.validUntil()).isGreaterThan(first.validUntil());
        assertThat(taken(rival, held, SHORT_TTL) - proof.validUntil())
                .as("from the end of the proof to the next leader")
                .isPositive();
        assertThatThrownBy(() -> renew(holder, Opening.within(0.7)))
                .as("a proof from a server without a majority")
                .isInstanceOf(DcsException.class);
        servers.reconnect(follower);
        servers.awaitServing();
        assertThat(renew(holder, Opening.within(15)).isApplied()).isFalse();
        rival.purge(Opening.within(5));
    }
}
