package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.StoreControl.Ability;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** R: what a snapshot shows. */
interface ReadingRules extends Rules {
    /** Writes made while another instance reads. */
    int WRITES = 40;

    /** Time between them, in which a store that answers in microseconds is read as well. */
    Duration BETWEEN = Duration.ofMillis(2);

    @Test
    default void R2_anAppliedWriteIsInTheNextSnapshot() {
        Client client = bench().member("a");
        for (int n = 0; n < WRITES; n++) {
            Version version = client.put(EntryKind.CONFIG, Integer.toString(n));
            Entry entry = client.read(EntryKind.CONFIG).orElseThrow();
            assertThat(entry.text())
                    .as("the text that is read after its own write")
                    .isEqualTo(Integer.toString(n));
            assertThat(entry.version())
                    .as("the version that is read after its own write")
                    .isEqualTo(version);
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
        AtomicInteger changes = new AtomicInteger();
        RealTime.meanwhile(
                () ->
                        reader.tryRead()
                                .map(snapshot -> assertNotBefore(snapshot, seen.get()))
                                .filter(shown -> seen.getAndSet(shown) < shown)
                                .ifPresent(any -> changes.incrementAndGet()),
                () ->
                        bench().evidence()
                                .gather(
                                        "snapshots that showed a newer write",
                                        WRITES / 4,
                                        5 * WRITES,
                                        round -> {
                                            writer.put(
                                                    EntryKind.CONFIG,
                                                    Integer.toString(written.incrementAndGet()));
                                            RealTime.pass(BETWEEN);
                                            return changes.getAndSet(0);
                                        }));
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
        DcsSettings settings = bench().timing().withLongTtl();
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
            assertThat(snapshot.entries().keySet())
                    .as("the entries of scope %s after a purge of scope batman", name)
                    .matches(
                            kinds -> kinds.isEmpty() == name.equals("batman"),
                            name.equals("batman") ? "empty" : "not empty");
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

    /** The engine computes from {@code sentAt} what a snapshot must already show. */
    @Test
    default void R6_aSnapshotIsDatedBeforeItsRequest() {
        Duration delay = bench().timing().timeout().dividedBy(12);
        long opened = System.nanoTime();
        Client reader = bench().distantMember("a", delay);
        long start = System.nanoTime();
        long sentAt = reader.read().sentAt();
        long end = System.nanoTime();
        assertThat(Duration.ofNanos(sentAt - opened))
                .as("time from opening the instance to sentAt, which is a time of its ticker")
                .isBetween(Duration.ZERO, Duration.ofNanos(end - opened));
        bench().require(Ability.LINK);
        // A backend that answers from a cache sends no request.
        if (reader.dcs().traits().linearizableReads() && end - start >= delay.toNanos()) {
            assertThat(Duration.ofNanos(end - sentAt))
                    .as("age of a snapshot whose reply took %d ms", delay.toMillis())
                    .isGreaterThan(delay.dividedBy(2));
        }
    }

    private static int number(Snapshot snapshot, EntryKind kind) {
        return Integer.parseInt(snapshot.entry(kind).map(Entry::text).orElse("-1"));
    }
}
