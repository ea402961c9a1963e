package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Snapshot;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Writes a scope in numbered rounds, so that a snapshot shows whether it is of one point in time. A
 * round writes its number to the first entry, acquires the lease if the number is odd or releases
 * it, and then writes the number to the other entries and to the member key.
 */
final class WriteRounds {
    private static final List<EntryKind> ORDER =
            List.of(
                    EntryKind.CONFIG,
                    EntryKind.SYNC,
                    EntryKind.FAILOVER,
                    EntryKind.HISTORY,
                    EntryKind.STATUS,
                    EntryKind.FAILSAFE,
                    EntryKind.INITIALIZE);

    private final Client writer;
    private final boolean touches;
    private final AtomicInteger writes = new AtomicInteger();
    private Optional<Lease> held = Optional.empty();
    private int round;
    private long turned = System.nanoTime();

    /** Writes round 0. */
    WriteRounds(Client writer, boolean touches) {
        this.writer = writer;
        this.touches = touches;
        put(ORDER.get(0));
        putRest();
    }

    void next() {
        round++;
        put(ORDER.get(0));
        if (held.isPresent()) {
            boolean released = writer.release(held.get()).isApplied();
            assumeNothingExpired();
            assertThat(released).as("the holder's release is applied").isTrue();
            held = Optional.empty();
        } else {
            held = Optional.of(writer.take());
        }
        writes.incrementAndGet();
        putRest();
        assumeNothingExpired();
        turned = System.nanoTime();
    }

    private void putRest() {
        ORDER.stream().skip(1).forEach(this::put);
        if (touches) {
            writer.touch(Integer.toString(round));
            writes.incrementAndGet();
        }
    }

    private void put(EntryKind kind) {
        writer.put(kind, Integer.toString(round));
        writes.incrementAndGet();
    }

    /** How many writes have been applied. Thread-safe. */
    int writes() {
        return writes.get();
    }

    /** Skips the test after a stall in which the lease or the member key may have expired. */
    void assumeNothingExpired() {
        Duration took = Duration.ofNanos(System.nanoTime() - turned);
        assumeTrue(
                took.compareTo(writer.dcs().traits().effectiveTtl().dividedBy(2)) < 0,
                () ->
                        "not tested: too little evidence: a round took longer than half a lease, "
                                + took);
    }

    /** No entry is ahead of one that is written before it, or more than one round behind. */
    static void assertEntriesOfOneMoment(Snapshot snapshot) {
        List<Integer> rounds = ORDER.stream().map(kind -> round(snapshot.entry(kind))).toList();
        int first = rounds.get(0);
        assertThat(rounds)
                .as("rounds that a snapshot shows of %s, which are written in this order", ORDER)
                .isSortedAccordingTo(Comparator.reverseOrder())
                .allMatch(shown -> shown >= first - 1, "at most one round behind the first");
        if (first == rounds.get(1)) {
            assertLeader(snapshot, first);
        }
    }

    /** The member key is written last. If it may be older, it must still not be newer. */
    static void assertMemberKeyOfSameMoment(Snapshot snapshot, boolean mayBeOlder) {
        int first = round(snapshot.entry(ORDER.get(0)));
        int last = round(snapshot.entry(ORDER.get(ORDER.size() - 1)));
        assertThat(round(Optional.ofNullable(snapshot.members().get("a"))))
                .as(
                        "round of the member key, in a snapshot whose entries show rounds %d to %d",
                        last, first)
                .isBetween(mayBeOlder ? 0 : Math.max(0, first - 1), Math.max(last, first - 1));
    }

    private static void assertLeader(Snapshot snapshot, int round) {
        assertThat(snapshot.leader().isPresent())
                .as(
                        "a snapshot of round %d has a leader; odd rounds have one, even rounds none",
                        round)
                .isEqualTo(round % 2 == 1);
    }

    private static int round(Optional<Entry> entry) {
        return Integer.parseInt(entry.map(Entry::text).orElse("-1"));
    }
}
