package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.conformance.StoreControl.Ability;
import io.matriarch.conformance.report.NotKept;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** N: a listener is told that something changed. */
interface WatchRules extends Rules {
    /** How soon a hint comes on a healthy store: the bound of rules N1 and N2. */
    Duration PROMPT = Duration.ofSeconds(1);

    /** Whoever hints for longer without a change does so for ever: no test can tell one by it. */
    Duration RESTLESS = Duration.ofSeconds(10);

    /** The watched entries other than the leader key. */
    List<EntryKind> WATCHED = List.of(EntryKind.CONFIG, EntryKind.FAILOVER, EntryKind.SYNC);

    @Test
    default void N1_aChangeOfAWatchedEntryIsToldAtOnce() {
        Client listener = bench().member("b");
        Client writer = bench().memberWithLongTtl("a");
        listener.read();
        Lease lease = told(listener, "leader taken", writer::take);
        // A poll can miss a write that is undone at once, so the deletions come after all writes.
        WATCHED.forEach(kind -> told(listener, kind + " written", () -> writer.put(kind, "{}")));
        for (EntryKind kind : List.of(EntryKind.SYNC, EntryKind.FAILOVER, EntryKind.CONFIG)) {
            told(listener, kind + " deleted", () -> writer.delete(kind, Guard.any()));
        }
        told(listener, "leader released", () -> writer.release(lease));
    }

    @Test
    default void N1_aChangeOfTheConfigIsToldToEveryInstance() {
        List<Client> listeners =
                Stream.of("a", "b", "c").map(name -> bench().member(name)).toList();
        Client writer = bench().reader();
        listeners.forEach(Client::read);
        allTold(listeners, "config", () -> writer.put(EntryKind.CONFIG, "{}"));
    }

    private static <T> T told(Client listener, String change, Supplier<T> action) {
        return allTold(List.of(listener), change, action);
    }

    private static <T> T allTold(List<Client> listeners, String change, Supplier<T> action) {
        // Late hints of the change before would hide that this one is not told.
        settle(listeners);
        List<Long> before = listeners.stream().map(each -> each.hints().count()).toList();
        T result = action.get();
        for (int i = 0; i < listeners.size(); i++) {
            Expect.notified(
                    listeners.get(i), before.get(i), PROMPT, "of the change \"" + change + "\"");
        }
        return result;
    }

    /** Changes each entry that is watched; whoever mended a watch has mended it for all of them. */
    private static void allToldOfEachKind(List<Client> listeners, Client writer, String when) {
        Lease lease = allTold(listeners, "leader taken " + when, writer::take);
        WATCHED.forEach(
                kind ->
                        allTold(
                                listeners,
                                kind + " written " + when,
                                () -> writer.put(kind, when)));
        allTold(listeners, "leader released " + when, () -> writer.release(lease));
    }

    private static void settle(Client listener) {
        settle(List.of(listener));
    }

    /** Lets hints come until none did for a while. */
    private static void settle(List<Client> listeners) {
        long before = hints(listeners);
        if (!RealTime.settles(RESTLESS, () -> hints(listeners))) {
            fail(
                    "expected that notifications stop after the last change, but %d more came in %d ms",
                    hints(listeners) - before, RESTLESS.toMillis());
        }
    }

    private static long hints(List<Client> listeners) {
        return listeners.stream().mapToLong(each -> each.hints().count()).sum();
    }

    @Test
    @SlowRule
    default void N2_theEndOfALeaseIsTold() {
        Client listener = bench().member("b");
        Client reader = bench().reader();
        Client holder = bench().member("a");
        listener.read();
        told(listener, "leader taken", holder::take);
        settle(listener);
        long before = listener.hints().count();
        Leases.awaitExpiry(reader, Leases.bound(holder, bench()));
        Expect.notified(listener, before, PROMPT, "of the expiry");
    }

    /**
     * The change is made as soon after the first snapshot as can be: the watch may not stand yet.
     */
    @Test
    default void N3_aChangeAfterASnapshotIsNotLost() {
        Client writer = bench().reader();
        for (int round = 0; round < 2 * LeaseRules.ROUNDS; round++) {
            Client listener = bench().member("b" + round);
            listener.read();
            long before = listener.hints().count();
            writer.put(EntryKind.CONFIG, Integer.toString(round));
            Expect.notified(listener, before, PROMPT, "in round " + round);
            listener.close();
        }
    }

    @Test
    default void N4_whatWasMissedWhileCutOffIsMadeGood() {
        assertMissedIsMadeGood(Link::cut, () -> {});
    }

    @Test
    @SlowRule
    default void N4_whatWasMissedInABlackHoleIsMadeGood() {
        // Long enough for a client that gives up connections which keep silent.
        assertMissedIsMadeGood(Link::blackHole, () -> RealTime.pass(bench().timing().ttl()));
    }

    @Test
    default void N4_aWatchWhoseHistoryIsGoneIsMadeGood() {
        StoreControl control = bench().require(Ability.FORGET_HISTORY);
        assertMissedIsMadeGood(Link::cut, control::forgetHistory);
    }

    /** The connection breaks at several instants after a client began, while replies are slow. */
    @Test
    @SlowRule
    default void N4_aWatchThatBreaksAsItBeginsIsMadeGood() {
        List<Client> listeners = new ArrayList<>();
        for (int n = 1; n <= 8; n++) {
            Link link = bench().link();
            link.delayReplies(Duration.ofMillis(100));
            Duration instant = Duration.ofMillis(50L * n);
            listeners.add(bench().member("broken-after-" + instant.toMillis() + "ms", link));
            RealTime.pass(instant);
            link.reset();
            link.heal();
        }
        listeners.forEach(this::awaitAnswer);
        RealTime.pass(bench().timing().loopWait());
        allToldOfEachKind(listeners, bench().memberWithLongTtl("a"), "after its connection broke");
    }

    private void awaitAnswer(Client client) {
        assertThat(Call.read(client).untilAnswered(bench()).answer())
                .as("the DCS responds again")
                .isPresent();
    }

    private void assertMissedIsMadeGood(Consumer<Link> breaks, Runnable meanwhile) {
        Link link = bench().link();
        Client listener = bench().member("b", link);
        Client writer = bench().memberWithLongTtl("a");
        listener.read();
        told(listener, "before", () -> writer.put(EntryKind.CONFIG, "0"));
        breaks.accept(link);
        settle(listener);
        writer.put(EntryKind.CONFIG, "1");
        meanwhile.run();
        assertRecovers(listener, writer, link::heal);
    }

    @Test
    @SlowRule
    default void N4_aRestartOfTheStoreIsMadeGood() {
        Client listener = bench().member("b");
        Client writer = bench().memberWithLongTtl("a");
        listener.read();
        told(listener, "before", () -> writer.put(EntryKind.CONFIG, "0"));
        bench().stop();
        settle(listener);
        assertRecovers(listener, writer, bench()::undo);
    }

    /** One hint for what was missed, and hints for what comes, both within a loopWait. */
    private void assertRecovers(Client listener, Client writer, Runnable recovery) {
        Duration bound = bench().timing().loopWait();
        long before = listener.hints().count();
        recovery.run();
        Expect.notified(listener, before, bound, "after recovery");
        // A fresh connection of the writer is not what this rule is about.
        awaitAnswer(writer);
        allToldOfEachKind(List.of(listener), writer, "after recovery");
    }

    /**
     * A middlebox forgets a connection: neither side is told, and nothing arrives. The member goes
     * on touching its record, as it does at least once in each loop.
     */
    @Test
    @SlowRule
    default void N6_aConnectionThatFellSilentIsNoticed() {
        Link link = bench().link();
        Client listener = bench().member("b", link);
        Client writer = bench().memberWithLongTtl("a");
        listener.read();
        listener.touch("{}");
        told(listener, "before", () -> writer.put(EntryKind.CONFIG, "0"));
        settle(listener);
        link.halfOpen();
        long before = listener.hints().count();
        writer.put(EntryKind.CONFIG, "1");
        Duration bound = listener.dcs().traits().effectiveTtl().plus(bench().timing().loopWait());
        RealTime.meanwhile(
                () -> {
                    Call.touch(listener, "{}").by(bench().shortly());
                    RealTime.pass(bench().timing().loopWait().dividedBy(4));
                },
                () -> {
                    Expect.notified(
                            listener,
                            before,
                            bound.plus(PROMPT),
                            "of a write that its dead connection has missed");
                    allToldOfEachKind(List.of(listener), writer, "after it was noticed");
                });
    }

    @Test
    @SlowRule
    default void S1_theWatchOutlivesALostSession() {
        StoreControl control = bench().require(Ability.END_SESSION);
        Client listener = bench().memberWithLongTtl("b");
        Client writer = bench().reader();
        listener.touch("{}");
        Optional<String> lost = listener.read().members().get("b").session();
        assumeTrue(lost.isPresent(), "not tested: the DCS does not expose sessions");

        control.endSession(lost.get());
        listener.touch("{}");
        // N4 allows this time for a new watch.
        RealTime.pass(bench().timing().loopWait());

        told(
                listener,
                "config written after the session was replaced",
                () -> writer.put(EntryKind.CONFIG, "{}"));
    }

    /** A hint may be a second late (N1), so the first rounds can still have that of the acquire. */
    @Test
    @SlowRule
    default void N5_ownRenewalsAreNotTold() {
        Client holder = bench().member("a");
        holder.take();
        for (int round = 0; round < 3; round++) {
            long before = holder.hints().count();
            Deadline end = Deadline.after(Ticker.system(), PROMPT.multipliedBy(5).dividedBy(4));
            while (!end.passed()) {
                holder.prolong();
                RealTime.pass(Duration.ofMillis(100));
            }
            if (holder.hints().count() == before) {
                return;
            }
        }
        throw new NotKept("the rule is a SHOULD: a member's own renewals notify its listener");
    }

    /** The daemon reads later, or not at all, if a hint names only other kinds. */
    @Test
    @SlowRule
    default void N7_aHintNamesWhatHasChangedOrIsEmpty() {
        Client listener = bench().member("b");
        Client writer = bench().memberWithLongTtl("a");
        listener.read();
        int named = 0;
        for (EntryKind kind :
                List.of(EntryKind.CONFIG, EntryKind.LEADER, EntryKind.FAILOVER, EntryKind.SYNC)) {
            settle(listener);
            long before = listener.hints().count();
            if (kind == EntryKind.LEADER) {
                writer.take();
            } else {
                writer.put(kind, "{}");
            }
            if (RealTime.await(
                    PROMPT.multipliedBy(2), () -> listener.hints().lastCovering(kind) > before)) {
                named++;
            } else if (listener.hints().count() > before) {
                // That there is a hint at all is rule N1.
                throw new NotKept(
                        "the rule is a SHOULD: the hints after a change of "
                                + kind
                                + " named only other kinds");
            }
        }
        bench().evidence().add("hints that covered their change", named, 1);
    }
}
