package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.conformance.StoreControl.Ability;
import io.matriarch.conformance.report.NotKept;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Ticker;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** R: what a snapshot shows. */
interface ReadingRules extends Rules {
    /** Writes made while another instance reads. */
    int WRITES = 40;

    /** Time between them, in which a store that answers in microseconds is read as well. */
    Duration BETWEEN = Duration.ofMillis(2);

    /**
     * Entries that a store may keep apart from each other, in the order in which they are written.
     */
    List<EntryKind> IN_TURN =
            List.of(EntryKind.CONFIG, EntryKind.SYNC, EntryKind.FAILOVER, EntryKind.HISTORY);

    /**
     * Entries of all kinds are written in turn, each with the number of the round, and after the
     * first the lease is taken in odd rounds and released in even ones. A snapshot of one moment
     * shows none of them more than one round behind another, and none ahead of one before it.
     */
    @Test
    @SlowRule
    default void R1_aSnapshotShowsOneMoment() {
        Client writer = bench().member("a");
        Client reader = bench().reader();
        IN_TURN.forEach(kind -> writer.put(kind, "0"));
        Term term = new Term(writer);
        readWhileWriting(
                reader,
                ReadingRules::assertOneMoment,
                n -> {
                    String round = Integer.toString(n);
                    writer.put(IN_TURN.get(0), round);
                    term.next();
                    IN_TURN.stream().skip(1).forEach(kind -> writer.put(kind, round));
                });
    }

    /** Checks each snapshot that the reader gets while rounds of writes go on, numbered from 1. */
    private void readWhileWriting(Client reader, Consumer<Snapshot> check, IntConsumer round) {
        AtomicInteger snapshots = new AtomicInteger();
        AtomicBoolean violated = new AtomicBoolean();
        RealTime.meanwhile(
                () -> {
                    try {
                        check.accept(reader.read());
                        snapshots.incrementAndGet();
                    } catch (DcsException.NotApplied | DcsException.OutcomeUnknown e) {
                        // A reconnect can cost a read. The evidence counts it as unanswered.
                    } catch (AssertionError e) {
                        violated.set(true);
                        throw e;
                    }
                },
                () -> writeRounds(round, snapshots, violated));
    }

    /**
     * A snapshot from two queries is noticed only if two writes fall between them. On the SQL
     * sample, that happens in about one round of 80. Extra rounds therefore follow the required
     * ones, with a time limit for a slow DCS.
     */
    private void writeRounds(IntConsumer round, AtomicInteger snapshots, AtomicBoolean violated) {
        AtomicInteger rounds = new AtomicInteger();
        IntSupplier next =
                () -> {
                    round.accept(rounds.incrementAndGet());
                    RealTime.pass(BETWEEN);
                    return snapshots.getAndSet(0);
                };
        bench().evidence()
                .gather("snapshots during writes", WRITES / 4, WRITES, any -> next.getAsInt());
        Deadline end = Deadline.after(Ticker.system(), Duration.ofSeconds(10));
        while (rounds.get() < 1200 && !end.passed() && !violated.get()) {
            next.getAsInt();
        }
    }

    private static void assertOneMoment(Snapshot snapshot) {
        List<Integer> rounds = IN_TURN.stream().map(kind -> number(snapshot, kind)).toList();
        int first = rounds.get(0);
        int last = rounds.get(rounds.size() - 1);
        assertThat(rounds).as("rounds of %s", IN_TURN).isSortedAccordingTo((a, b) -> b - a);
        assertThat(first - last).as("rounds between %s", rounds).isBetween(0, 1);
        if (first == rounds.get(1)) {
            assertThat(snapshot.leader().isPresent())
                    .as("the lease is held in the rounds %s", rounds)
                    .isEqualTo(Term.isHeldIn(first));
        }
    }

    /**
     * The same with the record of a member, which is written last. Whoever declares that these are
     * of an earlier moment may not show one of a later moment.
     */
    @Test
    @SlowRule
    default void R1_memberRecordsAreOfTheSameMoment() {
        Client writer = bench().member("a");
        Client reader = bench().reader();
        writer.put(EntryKind.CONFIG, "0");
        writer.touch("0");
        Term term = new Term(writer);
        boolean declared = bench().memberRecordsEarlier();
        readWhileWriting(
                reader,
                snapshot -> {
                    int shown = number(snapshot, EntryKind.CONFIG);
                    assertThat(snapshot.members()).containsKey("a");
                    int behind = shown - Integer.parseInt(snapshot.members().get("a").text());
                    assertThat(behind)
                            .as("rounds by which the member key is behind")
                            .isBetween(0, declared ? shown : 1);
                    if (behind == 0 && !declared) {
                        assertThat(snapshot.leader().isPresent())
                                .as("the lease is held in round %d", shown)
                                .isEqualTo(Term.isHeldIn(shown));
                    }
                },
                n -> {
                    writer.put(EntryKind.CONFIG, Integer.toString(n));
                    term.next();
                    writer.touch(Integer.toString(n));
                    term.assumeAlive();
                });
        if (declared) {
            throw new NotKept(
                    "declared: member keys may be older than the rest of a snapshot; they were"
                            + " never newer");
        }
    }

    /** Takes the lease and releases it, in turn. */
    final class Term {
        private final Client member;
        private Optional<Lease> held = Optional.empty();
        private long turned = System.nanoTime();

        private Term(Client member) {
            this.member = member;
        }

        private static boolean isHeldIn(int round) {
            return round % 2 == 1;
        }

        private void next() {
            if (held.isPresent()) {
                boolean released = member.release(held.get()).isApplied();
                assumeAlive();
                assertThat(released).as("released").isTrue();
                held = Optional.empty();
            } else {
                held = Optional.of(member.take());
                assumeAlive();
            }
        }

        /**
         * Skips the test after a stall in which the lease and the member's record may have ended.
         * What the reader missed meanwhile is then no failure: the body's exception comes first.
         */
        private void assumeAlive() {
            Duration round = Duration.ofNanos(System.nanoTime() - turned);
            turned += round.toNanos();
            assumeTrue(
                    round.compareTo(member.dcs().traits().effectiveTtl()) < 0,
                    () -> "not tested: a round took longer than a lease, " + round);
        }
    }

    private static int number(Snapshot snapshot, EntryKind kind) {
        return Integer.parseInt(snapshot.entry(kind).map(Entry::text).orElse("-1"));
    }

    @Test
    default void R2_anAppliedWriteIsInTheNextSnapshot() {
        Client client = bench().member("a");
        for (int n = 0; n < WRITES; n++) {
            Version version = client.put(EntryKind.CONFIG, Integer.toString(n));
            Entry entry = client.read(EntryKind.CONFIG).orElseThrow();
            assertThat(entry.text()).isEqualTo(Integer.toString(n));
            assertThat(entry.version()).isEqualTo(version);
        }
        client.touch("{}");
        assertThat(client.read().members()).containsKey("a");
        client.take();
        assertThat(client.leader()).contains("a");
        client.delete(EntryKind.CONFIG, Guard.any());
        assertThat(client.read(EntryKind.CONFIG)).isEmpty();
    }

    @Test
    default void R3_snapshotsDoNotGoBack() {
        Client writer = bench().reader();
        Client reader = bench().reader();
        countUp(writer, reader, 0);
    }

    @Test
    @SlowRule
    default void R3_snapshotsDoNotGoBackAcrossAReconnect() {
        Link link = bench().link();
        Client writer = bench().reader();
        Client reader = bench().reader(link.section());
        int last = countUp(writer, reader, 0);
        link.cut();
        Optional<Object> during = Call.read(reader).by(bench().shortly()).answer();
        link.heal();
        Optional<Object> after = Call.read(reader).untilAnswered(bench()).answer();
        Stream.concat(during.stream(), after.stream())
                .forEach(
                        snapshot ->
                                assertNotBefore(
                                        (Snapshot) snapshot,
                                        number(reader.seen(), EntryKind.CONFIG)));
        bench().evidence().add("reconnects", after.isPresent() ? 1 : 0, 1);
        if (after.isPresent()) {
            countUp(writer, reader, last);
        }
    }

    /** Writes growing numbers, which the reader must see in order. Returns the last one. */
    private int countUp(Client writer, Client reader, int from) {
        AtomicInteger written = new AtomicInteger(from);
        AtomicInteger seen = new AtomicInteger(number(reader.seen(), EntryKind.CONFIG));
        readWhileWriting(
                reader,
                snapshot -> seen.set(assertNotBefore(snapshot, seen.get())),
                n -> writer.put(EntryKind.CONFIG, Integer.toString(written.incrementAndGet())));
        return written.get();
    }

    private static int assertNotBefore(Snapshot snapshot, int last) {
        int shown = number(snapshot, EntryKind.CONFIG);
        assertThat(shown).as("the number in a later snapshot").isGreaterThanOrEqualTo(last);
        return shown;
    }

    @Test
    default void R4_aMissingScopeIsEmpty() {
        Client client = bench().reader();
        assertThat(client.read().entries()).isEmpty();
        assertThat(client.seen().members()).isEmpty();
        Snapshot other = client.dcs().read(bench().scope("missing"), bench().soon());
        assertThat(other.entries()).isEmpty();
        assertThat(other.members()).isEmpty();
    }

    @Test
    default void R4_scopesWithACommonPrefixAreApart() {
        List<String> names = List.of("bat", "batman", "batman2", "batman-2");
        // Nothing renews these leases, so they must outlast the test on a busy machine.
        DcsSettings settings = bench().timing().settings(bench().timing().ttl().plusSeconds(20));
        Client reader = bench().reader();
        reader.read();
        for (String name : names) {
            Client client = bench().member("of-" + name, bench().scope(name), settings);
            client.put(EntryKind.CONFIG, name);
            client.touch("{}");
            client.take();
        }
        for (String name : names) {
            Snapshot snapshot = reader.dcs().read(bench().scope(name), bench().soon());
            assertThat(snapshot.members()).containsOnlyKeys("of-" + name);
            assertThat(snapshot.leader()).contains("of-" + name);
            assertThat(snapshot.entry(EntryKind.CONFIG).map(Entry::text)).contains(name);
        }
        bench().member("purger", bench().scope("batman")).dcs().purge(bench().soon());
        for (String name : names) {
            Snapshot snapshot = reader.dcs().read(bench().scope(name), bench().soon());
            assertThat(snapshot.entries().isEmpty()).isEqualTo(name.equals("batman"));
        }
    }

    /** The texts belong to the engine; a plug-in parses none of them. */
    @Test
    default void R5_malformedValuesDoNotMakeAReadFail() {
        Client client = bench().member("a");
        client.touch("{not json");
        for (EntryKind kind : EntryKind.values()) {
            if (kind != EntryKind.LEADER && kind != EntryKind.MEMBER) {
                client.put(kind, "{\"half\": ");
            }
        }
        assertThat(client.read().entry(EntryKind.SYNC).map(Entry::text)).contains("{\"half\": ");
        assertThat(client.seen().members().get("a").text()).isEqualTo("{not json");
    }

    @Test
    default void R5_unknownKeysDoNotMakeAReadFail() {
        StoreControl control = bench().require(Ability.PLANT);
        Client client = bench().member("a");
        client.touch("{}");
        control.plant(bench().scope(), "optime/leader", "42");
        control.plant(bench().scope(), "members/a/b", "x");
        control.plant(bench().scope(), "of-a-later-release", "\u0000");
        assertThat(client.read().members()).containsOnlyKeys("a");
        assertThat(client.seen().entries()).isEmpty();
    }
}
