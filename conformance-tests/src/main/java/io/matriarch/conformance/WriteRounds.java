package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Snapshot;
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
            assertThat(writer.release(held.get()))
                    .as("the release by the holder")
                    .isInstanceOf(Outcome.Applied.class);
            held = Optional.empty();
        } else {
            held = Optional.of(writer.take());
        }
        writes.incrementAndGet();
        putRest();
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
