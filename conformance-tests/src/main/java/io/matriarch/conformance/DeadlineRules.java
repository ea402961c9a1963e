package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.spi.Deadline;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Ticker;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** D: a call ends by its deadline, and what it sent does no harm afterwards. */
interface DeadlineRules extends Rules {
    /** How late a call may end: the bound of rule D1. */
    Duration GRACE = Duration.ofMillis(250);

    @Test
    @SlowRule
    default void D1_callsEndByTheirDeadlineWhileTheStoreIsStopped() {
        Client client = bench().member("a");
        Lease lease = client.take();
        bench().stop();
        allEndInTime(client, lease);
        allEndInTime(bench().member("b"), lease);
    }

    @Test
    @SlowRule
    default void D1_callsEndByTheirDeadlineWhileTheStoreIsFrozen() {
        Client client = bench().member("a");
        Lease lease = client.take();
        bench().freeze();
        allEndInTime(client, lease);
        allEndInTime(bench().member("b"), lease);
    }

    @Test
    @SlowRule
    default void D1_callsEndByTheirDeadlineInABlackHole() {
        Link link = bench().link();
        Client client = bench().member("a", link);
        Lease lease = client.take();
        link.blackHole();
        allEndInTime(client, lease);
        allEndInTime(bench().member("b", link), lease);
    }

    @Test
    @SlowRule
    default void D1_callsEndByTheirDeadlineWhenRepliesAreLost() {
        Link link = bench().link();
        Client client = bench().member("a", link);
        Lease lease = client.take();
        link.dropReplies();
        allEndInTime(client, lease);
    }

    @Test
    @SlowRule
    default void D1_callsEndByTheirDeadlineWhenRepliesTrickle() {
        Link link = bench().link();
        Client client = bench().member("a", link);
        Lease lease = client.take();
        link.trickleReplies();
        allEndInTime(client, lease);
    }

    private void allEndInTime(Client client, Lease lease) {
        Call.all(client, lease).forEach(call -> assertEndsInTime(call, bench().shortly()));
    }

    /** Time in which the machine stood still does not count. */
    static Ending assertEndsInTime(Call call, Deadline deadline) {
        Pulse pulse = Pulse.shared();
        Ending ending = call.by(deadline);
        assertThat(pulse.ranSince(System.nanoTime() - ending.lateNanos()))
                .as("time by which %s overran its deadline: %s", call.name(), ending)
                .isLessThanOrEqualTo(GRACE);
        return ending;
    }

    /** A write that was given up may land late; a newer one must survive that. */
    @Test
    default void D2_aLateWriteDoesNotUndoANewerOne() {
        Link link = bench().link();
        Client direct = bench().reader();
        Version before = direct.put(EntryKind.CONFIG, "0");
        Client client = bench().member("a", link);
        client.read();
        link.blackHole();
        Call.write(client, EntryKind.CONFIG, "late", Guard.version(before)).by(bench().shortly());
        direct.put(EntryKind.CONFIG, "newer");
        link.heal();
        RealTime.pass(bench().timing().shortTimeout());
        assertThat(direct.read(EntryKind.CONFIG).orElseThrow().text()).isEqualTo("newer");
    }

    /** A late acquire is bound to its session, so it ends with it. */
    @Test
    @SlowRule
    default void D2_aLateAcquireOfADeadProcessEndsWithItsSession() {
        Link link = bench().link();
        Client client = bench().member("a", link);
        client.read();
        client.touch("{}");
        link.blackHole();
        Call.acquire(client).by(bench().shortly());
        link.heal();
        // The late request must arrive before that of the next member.
        RealTime.pass(bench().timing().shortTimeout());
        client.close();
        Client next = bench().member("b");
        Leases.takenBy(next, Leases.bound(next, bench()));
    }

    /** A release that lands late must not end a lease that was proven again since. */
    @Test
    @SlowRule
    default void D2_aLateReleaseDoesNotEndALeaseThatWasProvenSince() {
        Link link = bench().link();
        Client client = bench().member("a", link);
        Lease lease = client.take();
        link.blackHole();
        Call.release(client, lease).by(bench().shortly());
        link.heal();
        Ending renewal = Call.renew(client).by(bench().soon());
        assumeTrue(
                renewal.applied(),
                () -> "not tested: the renewal after the late release was not applied: " + renewal);
        Client other = bench().member("b");
        Leases.assertHeldUntil(Leases.of(renewal).validUntil(), other);
    }

    @Test
    default void D3_aPassedDeadlineSendsNothing() {
        Client client = bench().member("a");
        Client reader = bench().reader();
        // Shows a purge, which would remove the traces of the other calls.
        reader.put(EntryKind.SYNC, "{}");
        client.read();
        Deadline passed = new Deadline(Ticker.system(), System.nanoTime() - 1);
        Lease never = new Lease("a", 1, System.nanoTime(), new Version("never"));
        for (Call call : Call.all(client, never)) {
            assertThat(call.by(passed)).matches(Ending::notApplied, "NotApplied");
        }
        RealTime.pass(GRACE);
        assertThat(reader.read().entries())
                .as("entries after the calls")
                .containsOnlyKeys(EntryKind.SYNC);
        assertThat(reader.read().members()).isEmpty();
    }

    @Test
    @SlowRule
    default void D4_callsSucceedAgainAfterARestartOfTheStore() {
        Client client = bench().member("a");
        Lease lease = client.take();
        bench().stop();
        allFail(client, lease);
        bench().undo();
        assertSucceedsAgain(client);
    }

    @Test
    @SlowRule
    default void D4_callsSucceedAgainAfterABlackHole() {
        Link link = bench().link();
        Client client = bench().member("a", link);
        Lease lease = client.take();
        link.blackHole();
        allFail(client, lease);
        link.heal();
        assertSucceedsAgain(client);
    }

    /** How late and in what way they do is what D1 and O2 are about. */
    private void allFail(Client client, Lease lease) {
        Call.all(client, lease).forEach(call -> call.by(bench().shortly()));
    }

    /**
     * Each of the calls is applied, after a read that the client judges by: a refusal may come from
     * a client that knows nothing any more. The lease may have ended meanwhile.
     */
    private void assertSucceedsAgain(Client client) {
        Deadline end = Deadline.after(Ticker.system(), bench().timing().timeout().multipliedBy(2));
        Call read = new Call("read", client::read);
        Call claim =
                new Call(
                        "renew or acquire",
                        deadline -> {
                            client.read(deadline);
                            Ending renewal = Call.renew(client).by(bench().shortly());
                            return renewal.applied()
                                    ? renewal.answer().orElseThrow()
                                    : Call.acquire(client).made().apply(bench().shortly());
                        });
        for (Call call :
                List.of(
                        read,
                        Call.write(client, EntryKind.CONFIG, "again", Guard.any()),
                        Call.touch(client, "{}"),
                        claim)) {
            Expect.within(
                    end.remaining(),
                    "after recovery, " + call.name() + " is applied",
                    () -> call.by(bench().shortly()),
                    this::succeeded);
        }
    }

    private boolean succeeded(Ending ending) {
        return ending.answer()
                .filter(given -> !(given instanceof Outcome.Refused) || isUnknown(given))
                .isPresent();
    }

    private boolean isUnknown(Object answer) {
        return answer instanceof Outcome.Refused<?> refused && bench().isOfNoKnownMember(refused);
    }
}
