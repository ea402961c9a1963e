package io.matriarch.dcs.library;

import static io.matriarch.conformance.Opening.SCOPE;
import static io.matriarch.conformance.Opening.within;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.conformance.Opening;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Section;
import io.matriarch.spi.Ticker;
import io.matriarch.spi.Value;
import io.matriarch.spi.Version;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the library promises beyond the contract, and cases that the suite cannot produce. */
class CasDcsTest {
    private final AtomicInteger hints = new AtomicInteger();
    private long now;

    private static DcsConfig config(String member, Ticker ticker) {
        Section section = new Section("cas", Map.of());
        return new DcsConfig(SCOPE, Optional.of(member), section, DcsSettings.defaults(), ticker);
    }

    /** An instance without threads, whose clock is {@link #now}. */
    private Dcs open(CasStore store, String member) {
        return new DocumentDcs(
                store, time -> true, config(member, () -> now), hint -> hints.incrementAndGet());
    }

    private static Outcome<Version> put(Dcs dcs, EntryKind kind, String text) {
        return dcs.write(kind, Optional.of(Value.of(text)), Guard.any(), within(60));
    }

    private static Outcome<Lease> acquire(Dcs dcs) {
        return dcs.acquire(dcs.read(SCOPE, within(60)), within(60));
    }

    @Test
    void aFreshInstanceWaitsAWholeTtlForAnAbandonedLease() {
        MemoryCasStore store = new MemoryCasStore();
        acquire(open(store, "a"));
        now += Duration.ofHours(1).toNanos();
        Dcs fresh = open(store, "b");
        assertThat(acquire(fresh).isApplied()).isFalse();
        now += DcsSettings.defaults().ttl().toNanos() - 1;
        assertThat(acquire(fresh).isApplied()).isFalse();
        now++;
        assertThat(acquire(fresh).isApplied()).isTrue();
    }

    @Test
    void aLowerTtlTakesEffectWhenTheEarlierLeaseHasEnded() {
        MemoryCasStore store = new MemoryCasStore();
        Dcs holder = open(store, "a");
        acquire(holder);
        holder.reconfigure(Opening.settings(Duration.ofSeconds(10)));
        for (int seconds : new int[] {25, 20, 15, 10, 10}) {
            now += Duration.ofSeconds(5).toNanos();
            acquire(holder);
            assertThat(store.document(SCOPE.path()).sessions.values())
                    .map(Document.Session::ttl)
                    .containsExactly(Duration.ofSeconds(seconds));
        }
    }

    @Test
    void aTouchDoesNotDelayTheExpiryOfARecentlyRenewedLease() {
        MemoryCasStore store = new MemoryCasStore();
        Dcs holder = open(store, "a");
        Dcs rival = open(store, "b");
        acquire(holder);
        assertThat(acquire(rival).isApplied()).isFalse();

        now += Duration.ofSeconds(5).toNanos();
        touch(holder, "a");
        assertThat(rival.read(SCOPE, within(60)).members()).containsOnlyKeys("a");

        now = DcsSettings.defaults().ttl().toNanos();
        assertThat(acquire(rival).isApplied()).isTrue();
    }

    /** The lease may end before the next touch, or the member has no lease to renew. */
    @ParameterizedTest
    @CsvSource({"15, false", "5, true"})
    void anyOtherTouchKeepsTheMemberKeyForAWholeTtl(int secondsAfterRenewal, boolean released) {
        MemoryCasStore store = new MemoryCasStore();
        Dcs member = open(store, "a");
        Dcs other = open(store, "b");
        Lease lease = acquire(member).applied().orElseThrow();
        if (released) {
            member.release(lease, Optional.empty(), within(60));
        }
        other.read(SCOPE, within(60));

        now += Duration.ofSeconds(secondsAfterRenewal).toNanos();
        touch(member, "a");
        other.read(SCOPE, within(60));

        now += DcsSettings.defaults().ttl().toNanos() - 1;
        touch(other, "b");
        assertThat(other.read(SCOPE, within(60)).members()).containsOnlyKeys("a", "b");
    }

    private static void touch(Dcs dcs, String member) {
        dcs.touch(Opening.replica(member, "{}"), within(60));
    }

    @Test
    void thePollerReplacesADeadConnectionWithinOneLoopWait() {
        long loopWait = DcsSettings.defaults().loopWait().toNanos();
        AtomicInteger reads = new AtomicInteger();
        CasStore store =
                new MemoryCasStore() {
                    @Override
                    public Optional<Versioned> read(String key, Deadline deadline)
                            throws Exception {
                        if (reads.incrementAndGet() == 1) {
                            now = deadline.at();
                            throw new IOException("timed out");
                        }
                        return super.read(key, deadline);
                    }
                };
        Pause untilNotified =
                time -> {
                    now += hints.get() == 0 ? time.toNanos() : 0;
                    return hints.get() == 0;
                };

        new DocumentDcs(
                        store,
                        untilNotified,
                        config("a", () -> now),
                        hint -> hints.incrementAndGet())
                .watch();

        assertThat(now).isLessThan(loopWait);
    }

    @Test
    void aChangeThatWasUndoneBeforeTheNextPollCausesAHint() {
        MemoryCasStore store = new MemoryCasStore();
        Dcs watcher = open(store, "a");
        watcher.read(SCOPE, within(60));
        Dcs writer = open(store, "b");
        put(writer, EntryKind.FAILOVER, "{}");
        writer.write(EntryKind.FAILOVER, Optional.empty(), Guard.any(), within(60));
        hints.set(0);
        watcher.read(SCOPE, within(60));
        watcher.read(SCOPE, within(60));
        assertThat(hints).hasValue(1);
    }

    @Test
    void aLostReplyIsResolvedWhileTheDocumentListsTheWrite() {
        assertThat(put(losingAReply(Document.WRITES_KEPT - 1), EntryKind.SYNC, "x").isApplied())
                .isTrue();
        assertThatThrownBy(() -> put(losingAReply(Document.WRITES_KEPT), EntryKind.SYNC, "x"))
                .isInstanceOf(DcsException.OutcomeUnknown.class)
                .hasMessageContaining("too many writes followed");
    }

    private Dcs losingAReply(int writesMeanwhile) {
        return open(
                new MemoryCasStore() {
                    private boolean lost;

                    @Override
                    public boolean compareAndSet(
                            String key, Optional<Versioned> expected, String value, Deadline by)
                            throws Exception {
                        boolean applied = super.compareAndSet(key, expected, value, by);
                        if (lost) {
                            return applied;
                        }
                        lost = true;
                        for (int i = 0; i < writesMeanwhile; i++) {
                            put(open(this, "b"), EntryKind.CONFIG, "{}");
                        }
                        throw new IOException("connection reset");
                    }
                },
                "a");
    }

    @Test
    void entriesLeaveRoomForTheLease() {
        Dcs dcs =
                open(
                        new MemoryCasStore() {
                            @Override
                            public int maxValueSize() {
                                return 8000;
                            }
                        },
                        "a");
        put(dcs, EntryKind.HISTORY, "x".repeat(5000));
        assertThatThrownBy(() -> put(dcs, EntryKind.CONFIG, "x".repeat(1000)))
                .isInstanceOf(DcsException.NotApplied.class)
                .hasMessageContainingAll("config", "6000 bytes");
        LeaderUpdate update =
                new LeaderUpdate(
                        Optional.of(Value.of("x".repeat(1000))), Optional.of(Value.of("{}")));
        assertThat(dcs.renew(dcs.read(SCOPE, within(60)), update, within(60)).isApplied()).isTrue();
        assertThat(dcs.read(SCOPE, within(60)).entries())
                .containsOnlyKeys(EntryKind.HISTORY, EntryKind.LEADER, EntryKind.FAILSAFE);
    }

    @Test
    void aForeignValueIsNeverOverwritten() {
        MemoryCasStore store = new MemoryCasStore();
        store.apply(SCOPE.path(), Optional.empty(), "foreign");
        assertThatThrownBy(() -> open(store, "a").purge(within(60)))
                .isInstanceOf(DcsException.Misconfigured.class);
        assertThat(store.values.get(SCOPE.path()).value()).isEqualTo("foreign");
    }

    @Test
    void aClientThatIgnoresDeadlinesBlocksNoCallerAndFewThreads() {
        CompletableFuture<Void> released = new CompletableFuture<>();
        CasStore hanging =
                new MemoryCasStore() {
                    @Override
                    public Optional<Versioned> read(String key, Deadline deadline) {
                        released.join();
                        return Optional.empty();
                    }
                };
        try (Dcs dcs = CasDcs.open(hanging, config("a", Ticker.system()), hint -> {})) {
            String message = "";
            for (int i = 0; i < 1000 && !message.contains("have not ended"); i++) {
                try {
                    dcs.read(SCOPE, within(0.005));
                } catch (DcsException.NotApplied e) {
                    message = e.getMessage();
                }
            }
            assertThat(message).contains(RequestThreads.MAX_THREADS + " earlier requests");
            released.complete(null);
            assertThat(dcs.read(SCOPE, within(60)).entries()).isEmpty();
        }
    }

    @Test
    void closingClosesTheStoreOnceAndEndsLaterCalls() {
        AtomicInteger closes = new AtomicInteger();
        CasStore store =
                new MemoryCasStore() {
                    @Override
                    public void close() {
                        closes.incrementAndGet();
                    }
                };
        Dcs dcs = CasDcs.open(store, config("a", Ticker.system()), hint -> {});
        dcs.close();
        dcs.close();
        assertThat(closes).hasValue(1);
        assertThatThrownBy(() -> dcs.read(SCOPE, within(3600)))
                .isInstanceOf(DcsException.NotApplied.class)
                .hasMessageContaining("closed");
    }
}
