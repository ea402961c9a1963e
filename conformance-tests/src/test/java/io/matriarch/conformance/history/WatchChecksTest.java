package io.matriarch.conformance.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.spi.DcsTraits;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Which acquisitions a client that reads has to be told of; here it is told of nothing. */
class WatchChecksTest {
    private static final int B = 1;
    private static final int C = 2;
    private static final int READER = 3;
    private static final Duration TTL = Duration.ofSeconds(2);

    private final List<Asked> calls = new ArrayList<>();

    @Test
    void anotherMemberIsAChangeOfTheHolder() {
        acquired("b/1", B, 1);
        reads("b");
        acquired("c/1", C, 2);
        assertThat(untold()).containsExactly("c/1");
    }

    /** The record names whom it named before. */
    @Test
    void theNextProcessOfTheHolderIsNone() {
        acquired("b/1", B, 1);
        reads("b");
        acquired("b/2", B, 2);
        assertThat(untold()).isEmpty();
    }

    @Test
    void theNextProcessAfterAReleaseIsOne() {
        acquired("b/1", B, 1);
        reads("b");
        add("b/1", B, Action.RELEASE, Reply.without(Reply.Result.APPLIED, ""));
        acquired("b/2", B, 2);
        assertThat(untold()).contains("b/2");
    }

    @Test
    void theNextProcessIsOneForWhoSawTheRecordEnded() {
        acquired("b/1", B, 1);
        reads("b");
        reads();
        acquired("b/2", B, 2);
        assertThat(untold()).containsExactly("b/2");
    }

    @Test
    void theHolderOfALongAgoIsOneWhenAnotherHeldItMeanwhile() {
        acquired("b/1", B, 1);
        reads("b");
        acquired("c/1", C, 2);
        acquired("b/2", B, 3);
        assertThat(untold()).containsExactly("c/1", "b/2");
    }

    /** It is busy with something else, whatever the link is like. */
    @Test
    void aStoreThatAnswersAClientNothingHasTimeToTellItToo() {
        acquired("b/1", B, 1);
        reads("b");
        acquired("c/1", C, 2);
        add("reader/1", READER, Action.READ, Reply.without(Reply.Result.NOT_APPLIED, ""));
        assertThat(untoldBy(seconds(5))).isEmpty();
        assertThat(untoldBy(seconds(7))).containsExactly("c/1");
    }

    @Test
    void aSlowResponseToAnotherClientExtendsTheTimeLimit() {
        acquired("b/1", B, 1);
        reads("b");
        acquired("c/1", C, 2);
        assertThat(untoldBy(seconds(5))).containsExactly("c/1");

        Reply applied = Reply.without(Reply.Result.APPLIED, "");
        calls.add(
                new Asked(
                        calls.size(),
                        "b/1",
                        B,
                        Action.TOUCH,
                        Optional.empty(),
                        seconds(3),
                        seconds(4),
                        seconds(5),
                        applied));

        assertThat(untoldBy(seconds(5))).isEmpty();
        assertThat(untoldBy(seconds(7))).containsExactly("c/1");
    }

    private List<String> untold() {
        return untoldBy(seconds(60));
    }

    private List<String> untoldBy(long end) {
        History history =
                new History(
                        calls,
                        List.of(),
                        List.of(),
                        List.of(new Lifetime("reader/1", READER, 0, end)),
                        List.of(),
                        new Timing(TTL, Duration.ofSeconds(1), TTL, TTL),
                        new DcsTraits(TTL, TTL, false, true, ""),
                        false,
                        0,
                        0,
                        end);
        return WatchChecks.noLostWakeUp(history).stream()
                .flatMap(finding -> finding.calls().stream())
                .map(Asked::client)
                .toList();
    }

    private void acquired(String client, int seat, long epoch) {
        Lease lease = new Lease(Step.name(seat), epoch, seconds(60), new Version("" + epoch));
        add(
                client,
                seat,
                Action.ACQUIRE,
                new Reply(
                        Reply.Result.APPLIED,
                        Optional.of(lease),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        ""));
    }

    /** The reader sees whom the record names, if there is one. */
    private void reads(String... leader) {
        Map<EntryKind, Entry> seen = new EnumMap<>(EntryKind.class);
        for (String name : leader) {
            seen.put(
                    EntryKind.LEADER,
                    new Entry(EntryKind.LEADER, name, new Version("1"), Optional.empty()));
        }
        add(
                "reader/1",
                READER,
                Action.READ,
                new Reply(
                        Reply.Result.APPLIED,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(new Snapshot(seen, new TreeMap<>(), 0)),
                        Optional.empty(),
                        ""));
    }

    /** A call each second, which takes a millisecond. */
    private void add(String client, int seat, Action action, Reply reply) {
        long at = seconds(calls.size() + 1);
        calls.add(
                new Asked(
                        calls.size(),
                        client,
                        seat,
                        action,
                        Optional.empty(),
                        at,
                        at + TimeUnit.MILLISECONDS.toNanos(1),
                        at + TTL.toNanos(),
                        reply));
    }

    private static long seconds(long seconds) {
        return TimeUnit.SECONDS.toNanos(seconds);
    }
}
