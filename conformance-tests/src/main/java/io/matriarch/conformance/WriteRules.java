package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Value;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** V and W: versions, and writes that are guarded by them. */
interface WriteRules extends Rules {
    /** Writers of a race. */
    int WRITERS = 4;

    @Test
    default void V1_eachWriteChangesTheVersion() {
        Client client = bench().reader();
        Set<Version> versions = new HashSet<>();
        versions.add(client.put(EntryKind.SYNC, "same"));
        versions.add(client.put(EntryKind.SYNC, "same"));
        versions.add(client.put(EntryKind.SYNC, "other"));
        client.delete(EntryKind.SYNC, Guard.any());
        versions.add(client.put(EntryKind.SYNC, "same"));
        assertThat(versions)
                .as(
                        "versions of four writes: a text, the same again, another, and the first after a deletion")
                .hasSize(4);
    }

    /** What is done to one entry, or to the records of the members, moves no version of another. */
    @Test
    @SlowRule
    default void V1_nothingElseChangesTheVersion() {
        Client client = bench().member("a");
        List<EntryKind> kinds =
                Arrays.stream(EntryKind.values())
                        .filter(kind -> kind != EntryKind.LEADER && kind != EntryKind.MEMBER)
                        .toList();
        kinds.forEach(kind -> client.put(kind, "{}"));
        for (EntryKind changed : kinds) {
            assertNothingElseMoves(client, changed, () -> client.put(changed, "{\"n\":1}"));
            assertNothingElseMoves(client, changed, () -> client.delete(changed, Guard.any()));
            assertNothingElseMoves(client, changed, () -> client.put(changed, "{}"));
        }
        assertNothingElseMoves(client, EntryKind.LEADER, client::take);
        assertNothingElseMoves(client, EntryKind.MEMBER, () -> client.touch("{}"));
        Value status = Value.of("{\"optime\":1}");
        assertNothingElseMoves(
                client,
                EntryKind.STATUS,
                () -> client.renew(new LeaderUpdate(Optional.of(status), Optional.empty())));
        for (EntryKind kind : kinds) {
            assertNothingElseMoves(
                    client, EntryKind.MEMBER, () -> client.write(kind, "refused", Guard.absent()));
        }
    }

    /** The leader's own version moves with a renewal, as it may. */
    private static void assertNothingElseMoves(Client client, EntryKind changed, Runnable change) {
        Map<EntryKind, Entry> before = client.read().entries();
        change.run();
        Map<EntryKind, Entry> after = client.read().entries();
        Set<EntryKind> moving = EnumSet.of(changed, EntryKind.LEADER);
        assertThat(without(moving, after))
                .as("entries other than %s", changed)
                .isEqualTo(without(moving, before));
    }

    private static Map<EntryKind, Entry> without(
            Set<EntryKind> moving, Map<EntryKind, Entry> entries) {
        Map<EntryKind, Entry> others = new HashMap<>(entries);
        others.keySet().removeAll(moving);
        return others;
    }

    @Test
    default void W1_ofConcurrentWritesOfOneVersionExactlyOneIsApplied() {
        List<Client> writers = writers();
        Client reader = writers.get(0);
        reader.put(EntryKind.SYNC, "start");
        Race.repeat(
                bench(),
                () ->
                        race(
                                writers,
                                Guard.version(
                                        reader.read(EntryKind.SYNC).orElseThrow().version())));
    }

    @Test
    default void W1_ofConcurrentCreationsExactlyOneIsApplied() {
        List<Client> writers = writers();
        Race.repeat(
                bench(),
                () -> {
                    Race race = race(writers, Guard.absent());
                    writers.get(0).delete(EntryKind.SYNC, Guard.any());
                    return race;
                });
    }

    private List<Client> writers() {
        return IntStream.range(0, WRITERS)
                .mapToObj(n -> bench().distantMember("w" + n, Race.DELAY))
                .toList();
    }

    /** All write at once under one guard. The entry must then have the winner's text. */
    private Race race(List<Client> writers, Guard guard) {
        Race race =
                Race.of(
                        bench(),
                        writers.stream()
                                .map(
                                        writer ->
                                                Call.write(
                                                        writer,
                                                        EntryKind.SYNC,
                                                        writer.name(),
                                                        guard))
                                .toList());
        assertThat(writers.get(0).read(EntryKind.SYNC).map(Entry::text))
                .contains(writers.get(race.winner()).name());
        return race;
    }

    @Test
    default void W1_aLateWriteDoesNotHitAnEntryThatWasMadeAnew() {
        madeAnewBeforeTheReply(
                (client, guard) -> Call.write(client, EntryKind.FAILOVER, "late", guard));
    }

    @Test
    default void W1_aLateDeletionDoesNotHitAnEntryThatWasMadeAnew() {
        madeAnewBeforeTheReply((client, guard) -> Call.delete(client, EntryKind.FAILOVER, guard));
    }

    /**
     * Fails for a plug-in that reads, compares, and has the store compare less than a version: a
     * count of writes, which is the same for the next entry, or the text.
     */
    private void madeAnewBeforeTheReply(BiFunction<Client, Guard, Call> change) {
        // A client can give up on a slow server, so each further round has a shorter delay.
        bench().evidence()
                .gather(
                        "guarded calls answered on a slow link",
                        1,
                        1,
                        round ->
                                recreatedDuring(
                                                change,
                                                bench().timing()
                                                        .timeout()
                                                        .dividedBy(8L * round * round))
                                        ? 1
                                        : 0);
    }

    /** Returns whether the call was answered. */
    private boolean recreatedDuring(BiFunction<Client, Guard, Call> change, Duration delay) {
        Link link = bench().link();
        Client direct = bench().reader();
        Version before = direct.put(EntryKind.FAILOVER, "same");
        Client client = bench().member("a", link);
        client.read();
        link.delayReplies(delay);
        Ending ending =
                change.apply(client, Guard.version(before))
                        .during(
                                bench().soon(),
                                () -> {
                                    RealTime.pass(delay.dividedBy(2));
                                    direct.delete(EntryKind.FAILOVER, Guard.any());
                                    direct.put(EntryKind.FAILOVER, "same");
                                });
        link.heal();
        assertThat(direct.read(EntryKind.FAILOVER).map(Entry::text)).contains("same");
        return ending.answer().isPresent();
    }

    @Test
    default void W2_anOutdatedWriteIsRefusedAndChangesNothing() {
        Client client = bench().reader();
        Client other = bench().reader();
        Version outdated = client.put(EntryKind.SYNC, "0");
        other.put(EntryKind.SYNC, "1");
        Entry before = client.read(EntryKind.SYNC).orElseThrow();
        assertThat(client.write(EntryKind.SYNC, "2", Guard.version(outdated)))
                .isInstanceOf(Outcome.Refused.class);
        assertThat(client.read(EntryKind.SYNC)).contains(before);
    }

    @Test
    default void W2_aWriteOfAVersionThatWasDeletedIsRefused() {
        Client client = bench().reader();
        Version outdated = client.put(EntryKind.SYNC, "0");
        client.delete(EntryKind.SYNC, Guard.version(outdated));
        assertThat(client.write(EntryKind.SYNC, "1", Guard.version(outdated)))
                .isInstanceOf(Outcome.Refused.class);
        assertThat(client.read(EntryKind.SYNC)).isEmpty();
    }

    @Test
    default void W3_aCreationIsRefusedIfTheEntryExists() {
        Client client = bench().reader();
        for (String text : List.of("x", "")) {
            client.put(EntryKind.INITIALIZE, text);
            Entry before = client.read(EntryKind.INITIALIZE).orElseThrow();
            assertThat(client.write(EntryKind.INITIALIZE, "y", Guard.absent()))
                    .isInstanceOf(Outcome.Refused.class);
            assertThat(client.read(EntryKind.INITIALIZE)).contains(before);
        }
    }

    @Test
    default void W3_aCreationIsAppliedIfTheEntryIsMissing() {
        Client client = bench().reader();
        Client.applied(client.write(EntryKind.INITIALIZE, "", Guard.absent()));
        assertThat(client.read(EntryKind.INITIALIZE).map(Entry::text)).contains("");
    }

    @Test
    default void W4_theReturnedVersionGuardsTheNextWrite() {
        Client client = bench().reader();
        Version version = Client.applied(client.write(EntryKind.CONFIG, "0", Guard.absent()));
        for (int n = 1; n <= LeaseRules.ROUNDS; n++) {
            version =
                    Client.applied(
                            client.write(
                                    EntryKind.CONFIG, Integer.toString(n), Guard.version(version)));
        }
        assertThat(client.delete(EntryKind.CONFIG, Guard.version(version)))
                .isInstanceOf(Outcome.Applied.class);
        assertThat(client.read(EntryKind.CONFIG)).isEmpty();
    }

    @Test
    default void W5_anOutdatedDeletionIsRefusedAndKeepsTheEntry() {
        Client client = bench().reader();
        Version outdated = client.put(EntryKind.FAILOVER, "0");
        client.put(EntryKind.FAILOVER, "1");
        Entry before = client.read(EntryKind.FAILOVER).orElseThrow();
        assertThat(client.delete(EntryKind.FAILOVER, Guard.version(outdated)))
                .isInstanceOf(Outcome.Refused.class);
        assertThat(client.read(EntryKind.FAILOVER)).contains(before);
    }

    @Test
    default void W5_aSecondDeletionUnderOneVersionIsRefused() {
        Client client = bench().reader();
        Version gone = client.put(EntryKind.FAILOVER, "0");
        Expect.applied(
                "the first deletion", client.delete(EntryKind.FAILOVER, Guard.version(gone)));
        assertThat(client.delete(EntryKind.FAILOVER, Guard.version(gone)))
                .isInstanceOf(Outcome.Refused.class);
    }

    @Test
    default void W6_textsSurviveARoundTrip() {
        Client client = bench().reader();
        String mixed = "{\"ä\":\"\\u0000 \t\n\r ß 漢 😀 \u200b\"}";
        String large = "0123456789abcdé".repeat(64 * 1024 / 16);
        for (String text : List.of("", " ", "null", mixed, large)) {
            client.put(EntryKind.HISTORY, text);
            assertThat(client.read(EntryKind.HISTORY).map(Entry::text)).contains(text);
        }
    }
}
