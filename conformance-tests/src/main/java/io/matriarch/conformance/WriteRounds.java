package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Version;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
    private final Map<Integer, Version> leaderVersions = new HashMap<>();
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
            Expect.applied("the release by the holder", writer.release(held.get()));
            held = Optional.empty();
        } else {
            held = Optional.of(writer.take());
        }
        writes.incrementAndGet();
        putRest();
    }

    /**
     * Advances to the next lease, by at least two rounds. A snapshot that is one round behind in
     * some entries may have been taken during a round, but two rounds prove a violation.
     */
    void nextLease() {
        next();
        do {
            next();
        } while (held.isEmpty());
        writer.read(EntryKind.LEADER).ifPresent(key -> leaderVersions.put(round, key.version()));
    }

    /** After {@link #nextLease}, only its version shows which lease a leader key belongs to. */
    void assertLeaderOfSameLease(Snapshot snapshot) {
        int shown = round(snapshot.entry(ORDER.get(0)));
        Version expected = leaderVersions.get(shown);
        Optional<Version> version = snapshot.entry(EntryKind.LEADER).map(Entry::version);
        if (expected != null && version.filter(leaderVersions::containsValue).isPresent()) {
            assertThat(version.get())
                    .as(
                            "the leader key is of another point in time than the entries, which have %d; the leader key had these versions for each number: %s",
                            shown, leaderVersions)
                    .isEqualTo(expected);
        }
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
                .as(
                        "the snapshot mixes points in time: the test writes 1, then 2 and so on to each of %s in this order, and the snapshot has these numbers",
                        ORDER)
                .isSortedAccordingTo(Comparator.reverseOrder())
                .allMatch(shown -> shown >= first - 1, "at most 1 less than the first");
        if (first == rounds.get(1)) {
            assertLeader(snapshot, first);
        }
    }

    /** The member key is written last. If it may be older, it must still not be newer. */
    static void assertMemberKeyOfSameMoment(Snapshot snapshot, boolean mayBeOlder) {
        int first = round(snapshot.entry(ORDER.get(0)));
        int last = round(snapshot.entry(ORDER.get(ORDER.size() - 1)));
        int shown = round(Optional.ofNullable(snapshot.members().get("a")));
        int lowest = mayBeOlder ? 0 : Math.max(0, first - 1);
        int highest = Math.max(last, first - 1);
        if (shown < lowest || shown > highest) {
            fail(
                    "the member key is %s than the rest of the snapshot: the test writes 1, then 2 and so on to each entry and then to the member key; with %d in the first entry and %d in the last, expected %d to %d in the member key, but it %s",
                    shown > highest ? "newer" : "older",
                    first,
                    last,
                    lowest,
                    highest,
                    shown < 0 ? "is missing" : "has " + shown);
        }
    }

    private static void assertLeader(Snapshot snapshot, int round) {
        assertThat(snapshot.leader())
                .as(
                        "the leader key is of another point in time than the entries: the test holds the lease while it writes odd numbers, and the entries have %d",
                        round)
                .isEqualTo(round % 2 == 1 ? Optional.of("a") : Optional.empty());
    }

    private static int round(Optional<Entry> entry) {
        return Integer.parseInt(entry.map(Entry::text).orElse("-1"));
    }
}
