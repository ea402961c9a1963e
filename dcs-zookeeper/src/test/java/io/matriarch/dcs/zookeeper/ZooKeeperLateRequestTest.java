package io.matriarch.dcs.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.conformance.Opening;
import io.matriarch.servers.Ensemble;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsException;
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
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Between a reading and the request that is built on it another one puts a znode of the same
 * version in the place of what was read. For the lease: member a was started anew and finds what
 * its former process left behind, which ends then, and b leads.
 */
@Tag("long")
@Tag("real")
class ZooKeeperLateRequestTest {
    private static final String LEADER = "/service/batman/leader";
    private static final String MEMBER = "/service/batman/members/a";
    private static final String FAILOVER = "/service/batman/failover";

    private static final Duration TTL = Duration.ofSeconds(9);

    private static Ensemble ensemble;

    private final Operator operator = Operator.at(ensemble.hosts());
    private final Turnstile way = Turnstile.before(ensemble.address(0));
    private final Dcs a = Opened.member(Map.of("hosts", way.host()), "a", TTL, hint -> {});

    @BeforeAll
    static void start() {
        ensemble = Ensemble.start(1);
    }

    @AfterAll
    static void stop() {
        if (ensemble != null) {
            ensemble.close();
        }
    }

    @AfterEach
    void clean() {
        way.release();
        a.purge(Opening.within(5));
        a.close();
        way.close();
    }

    private interface Change {
        void make() throws Exception;
    }

    /**
     * Calls, and changes the store when the call has read and not written yet.
     *
     * @param reading what the call reads last
     */
    private <T> Outcome<T> late(Supplier<Outcome<T>> call, String reading, Change change)
            throws Exception {
        CompletableFuture<Outcome<T>> outcome = begun(call, ZooDefs.OpCode.getData, reading);
        change.make();
        way.release();
        return outcome.get();
    }

    /** Calls, until a request of the call was carried out. */
    private <T> CompletableFuture<Outcome<T>> begun(
            Supplier<Outcome<T>> call, int type, String path) throws InterruptedException {
        way.holdReplyTo(type, path);
        CompletableFuture<Outcome<T>> outcome =
                CompletableFuture.supplyAsync(call, task -> new Thread(task).start());
        way.awaitHeld();
        assertThat(outcome).as("the call").isNotDone();
        return outcome;
    }

    private Outcome<Lease> renew() {
        return a.renew(Snapshot.empty(0), LeaderUpdate.NONE, Opening.within(10));
    }

    private Outcome<Outcome.Done> release() {
        Lease lost = new Lease("a", 1, Opening.TICKER.nanos(), new Version("none"));
        return a.release(lost, Optional.empty(), Opening.within(10));
    }

    private void touch() {
        a.touch(Opening.replica("a", "{}"), Opening.within(5));
    }

    private Peer former() throws Exception {
        Peer former = new Peer(ensemble.hosts());
        former.createEphemeral(LEADER, "a");
        former.createEphemeral(MEMBER, "{}");
        return former;
    }

    private void assertLeads(Peer other, Outcome<?> outcome) {
        assertThat(operator.get(LEADER)).contains("b");
        assertThat(operator.stat(LEADER).getEphemeralOwner()).isEqualTo(other.session());
        assertThat(outcome.isApplied()).isFalse();
    }

    @Test
    void aTakeoverLeavesTheRecordOfWhoWasFaster() throws Exception {
        Peer former = former();
        touch();
        try (Peer other = new Peer(ensemble.hosts())) {
            Outcome<Lease> outcome =
                    late(
                            this::renew,
                            MEMBER,
                            () -> {
                                former.close();
                                other.createEphemeral(LEADER, "b");
                            });
            assertLeads(other, outcome);
        }
    }

    /** That member record has the version of the old one too. */
    @Test
    void aMemberRecordThatWasMadeAnewDoesNotPassForTheOldOne() throws Exception {
        Peer former = former();
        try (Peer other = new Peer(ensemble.hosts())) {
            Outcome<Lease> outcome =
                    late(
                            this::renew,
                            MEMBER,
                            () -> {
                                former.close();
                                other.createEphemeral(LEADER, "b");
                                other.createEphemeral(MEMBER, "{}");
                            });
            assertLeads(other, outcome);
        }
    }

    @Test
    void aReleaseLeavesTheRecordOfWhoWasFaster() throws Exception {
        Peer former = former();
        touch();
        try (Peer other = new Peer(ensemble.hosts())) {
            Outcome<Outcome.Done> outcome =
                    late(
                            this::release,
                            LEADER,
                            () -> {
                                former.close();
                                other.createEphemeral(LEADER, "b");
                            });
            assertLeads(other, outcome);
        }
    }

    @Test
    void aReleaseIsAppliedAlsoIfAnotherTookTheLeaseAtOnce() throws Exception {
        try (Peer former = former();
                Peer other = new Peer(ensemble.hosts())) {
            CompletableFuture<Outcome<Outcome.Done>> outcome =
                    begun(this::release, ZooDefs.OpCode.multi, LEADER);
            other.createEphemeral(LEADER, "b");
            way.release();
            assertThat(outcome.get().isApplied()).isTrue();
            assertThat(operator.get(LEADER)).contains("b");
            assertThat(former.session()).isNotEqualTo(other.session());
        }
    }

    /** The lost reply may have been that it was released. */
    @Test
    void aReleaseIsUnknownIfAnotherLeadsAfterALostReply() throws Exception {
        try (Peer former = former();
                Peer other = new Peer(ensemble.hosts())) {
            CompletableFuture<Outcome<Outcome.Done>> outcome =
                    begun(this::release, ZooDefs.OpCode.multi, LEADER);
            other.createEphemeral(LEADER, "b");
            way.lose();
            assertThatThrownBy(outcome::get).hasCauseInstanceOf(DcsException.OutcomeUnknown.class);
            assertThat(former.session()).isNotEqualTo(other.session());
        }
    }

    /** The server had no time to answer, which says nothing of the connection. */
    @Test
    void aCallWithoutTimeLeavesTheConnection() throws Exception {
        a.read(Opening.SCOPE, Opening.within(5));
        way.holdReplyTo(ZooDefs.OpCode.multi, "/");
        Duration little = Duration.ofMillis(150);
        assertThatThrownBy(() -> a.read(Opening.SCOPE, Deadline.after(Opening.TICKER, little)))
                .isInstanceOf(DcsException.NotApplied.class);
        way.awaitHeld();
        assertThat(way.losesWithin(Duration.ofMillis(500))).isFalse();
    }

    @Test
    void aCallThatWaitedInVainLeavesTheConnectionBehind() throws Exception {
        a.read(Opening.SCOPE, Opening.within(5));
        way.holdReplyTo(ZooDefs.OpCode.multi, "/");
        Duration enough = Duration.ofMillis(600);
        assertThatThrownBy(() -> a.read(Opening.SCOPE, Deadline.after(Opening.TICKER, enough)))
                .isInstanceOf(DcsException.NotApplied.class);
        way.awaitHeld();
        assertThat(way.losesWithin(Duration.ofSeconds(5))).isTrue();
    }

    /** A lease that nobody renewed is ended by this process, which is just about to. */
    @Test
    void theEndOfALeaseLeavesTheRecordOfWhoWasFaster() throws Exception {
        boolean sent = false;
        // It is given up instead if all this took longer than an ending may.
        for (int i = 0; i < 5 && !sent; i++) {
            sent = sendsTheEndAfterTheRecordOfAnother();
        }
        assertThat(sent).as("the end of the lease is sent").isTrue();
    }

    private boolean sendsTheEndAfterTheRecordOfAnother() throws Exception {
        Snapshot none = a.read(Opening.SCOPE, Opening.within(5));
        a.acquire(none, Opening.within(5)).applied().orElseThrow();
        way.holdReplyTo(ZooDefs.OpCode.getData, LEADER);
        try (Peer other = new Peer(ensemble.hosts())) {
            way.awaitHeld();
            other.replaceEphemeral(LEADER, "b");
            way.releaseUntil(ZooDefs.OpCode.multi, LEADER);
            boolean sent = way.holdsWithin(Duration.ofSeconds(2));
            assertThat(operator.get(LEADER)).contains("b");
            return sent;
        } finally {
            way.release();
        }
    }

    /** What others create meanwhile costs another attempt, and no more. */
    @Test
    void aTakeoverIsRepeatedIfSomethingElseWasCreated() throws Exception {
        try (Peer former = former()) {
            touch();
            Outcome<Lease> outcome =
                    late(this::renew, MEMBER, () -> operator.put("/service/batman/history", "[]"));
            assertThat(outcome.isApplied()).isTrue();
            assertThat(operator.stat(LEADER).getEphemeralOwner())
                    .isNotEqualTo(former.session())
                    .isEqualTo(operator.stat(MEMBER).getEphemeralOwner());
        }
    }

    private Outcome<Version> failover(Optional<String> text, Guard guard) {
        return a.write(EntryKind.FAILOVER, text.map(Value::of), guard, Opening.within(10));
    }

    /** Somebody takes the request back and leaves another one, both of which were written once. */
    private Outcome<Version> lateFailover(Optional<String> text) throws Exception {
        Version read = failover(Optional.of("{}"), Guard.absent()).applied().orElseThrow();
        return late(
                () -> failover(text, Guard.version(read)),
                FAILOVER,
                () -> {
                    operator.delete(FAILOVER);
                    operator.put(FAILOVER, "{\"member\":\"b\"}");
                });
    }

    private void assertRefused(Outcome<Version> outcome) {
        assertThat(operator.get(FAILOVER)).contains("{\"member\":\"b\"}");
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        Outcome.Refused.class,
                        refused ->
                                assertThat(refused.reason())
                                        .isEqualTo(Outcome.Refusal.VERSION_CHANGED));
    }

    @Test
    void aGuardedWriteDoesNotHitAnEntryThatWasMadeAnew() throws Exception {
        assertRefused(lateFailover(Optional.of("{\"member\":\"a\"}")));
    }

    @Test
    void aGuardedDeletionDoesNotHitAnEntryThatWasMadeAnew() throws Exception {
        assertRefused(lateFailover(Optional.empty()));
    }

    /** The first request may still arrive, whatever is said to the next one. */
    @Test
    void aWriteThatIsRejectedAfterALostReplyIsUnknown() throws Exception {
        failover(Optional.of("1"), Guard.absent()).applied().orElseThrow();
        a.read(Opening.SCOPE, Opening.within(5));
        operator.protect(FAILOVER);
        assertThatThrownBy(() -> failover(Optional.of("2"), Guard.any()))
                .isInstanceOf(DcsException.Misconfigured.class);
        CompletableFuture<Outcome<Version>> outcome =
                begun(
                        () -> failover(Optional.of("2"), Guard.any()),
                        ZooDefs.OpCode.multi,
                        FAILOVER);
        way.lose();
        assertThatThrownBy(outcome::get).hasCauseInstanceOf(DcsException.OutcomeUnknown.class);
    }

    /** Another one wrote the same under the same version, and was told that it won. */
    @Test
    void whatStandsAfterALostReplyMayBeWhatAnotherWrote() throws Exception {
        String text = "{\"member\":\"b\"}";
        Version read = failover(Optional.of("{}"), Guard.absent()).applied().orElseThrow();
        CompletableFuture<Outcome<Version>> outcome =
                begun(
                        () -> failover(Optional.of(text), Guard.version(read)),
                        ZooDefs.OpCode.getData,
                        FAILOVER);
        operator.put(FAILOVER, text);
        way.releaseUntil(ZooDefs.OpCode.multi, FAILOVER);
        way.awaitHeld();
        way.lose();
        assertThatThrownBy(outcome::get).hasCauseInstanceOf(DcsException.OutcomeUnknown.class);
    }
}
