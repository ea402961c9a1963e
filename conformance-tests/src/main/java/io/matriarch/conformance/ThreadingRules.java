package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.spi.Deadline;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Section;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The daemon calls one instance from several threads, and no call may hold up another. */
interface ThreadingRules extends Rules {
    /** Makes the calls of different threads overlap. */
    Duration DELAY = Duration.ofMillis(5);

    @Test
    default void S7_callsFromSeveralThreadsSucceed() {
        Client member = bench().distantMember("a", DELAY);
        boolean known = !bench().unknownMembers();
        Call readOnce = new Call("read", member::read);
        for (int round = 0; round < LeaseRules.ROUNDS; round++) {
            String text = "{\"round\":" + round + "}";
            // In the first round, acquire and touch both find the instance without a session.
            List<Call> calls =
                    List.of(
                            round == 0 ? Call.acquire(member) : Call.renew(member),
                            Call.touch(member, text),
                            Call.write(member, EntryKind.CONFIG, text, Guard.any()),
                            Call.write(member, EntryKind.SYNC, text, Guard.any()),
                            readOnce);
            List<Ending> endings =
                    RealTime.together(
                            calls.stream()
                                    .<Callable<Ending>>map(call -> () -> call.by(bench().soon()))
                                    .toList());
            endings.forEach(Ending::rethrow);
            assertThat(endings)
                    .as("concurrent calls of one instance that were refused")
                    .noneMatch(
                            ending ->
                                    ending.refused() && (known || !ending.call().equals("touch")));
            assertThat(member.leader()).as("the leader after concurrent calls").contains("a");
            assertThat(
                            Stream.of(EntryKind.CONFIG, EntryKind.SYNC)
                                    .map(kind -> member.seen().entry(kind).map(Entry::text)))
                    .as("the entries after concurrent writes")
                    .containsOnly(Optional.of(text));
        }
    }

    /** Fails for a backend whose calls wait for a lock or a connection without a timeout. */
    @Test
    @SlowRule
    default void D1_aBlockedCallDoesNotDelayAnother() {
        Link link = bench().link();
        Client holder = bench().member("a", link);
        holder.take();
        for (Call blocked : List.of(Call.read(holder), Call.touch(holder, "{}"))) {
            whileBlocked(
                    link,
                    blocked,
                    () -> DeadlineRules.assertEndsInTime(Call.renew(holder), bench().shortly()));
        }
    }

    @Test
    @SlowRule
    default void D1_reportAndPrepareToCloseEndByTheirDeadline() {
        Link link = bench().link();
        Client holder = bench().member("a", link);
        holder.take();
        link.blackHole();
        DeadlineRules.assertEndsInTime(new Call("report", holder.dcs()::report), bench().shortly());
        Call prepare =
                new Call(
                        "prepareToClose",
                        deadline -> {
                            holder.dcs().prepareToClose(deadline);
                            return Outcome.done();
                        });
        DeadlineRules.assertEndsInTime(prepare, bench().shortly());
    }

    /** The daemon calls {@code traits} on the thread that stops a primary whose lease expires. */
    @Test
    @SlowRule
    default void D5_traitsAndReloadDoNotWaitForTheDcs() {
        Link link = bench().link();
        Client holder = bench().member("a", link);
        holder.take();
        Section section = link.section();
        List<Call> calls =
                List.of(
                        new Call("traits", any -> holder.dcs().traits()),
                        new Call("reload", any -> holder.dcs().reload(section, section)));
        whileBlocked(
                link,
                Call.renew(holder),
                () -> {
                    for (Call call : calls) {
                        Ending ending =
                                DeadlineRules.assertEndsInTime(
                                        call, Deadline.after(Ticker.system(), Duration.ZERO));
                        assertThat(ending.thrown()).as("what %s threw", call.name()).isEmpty();
                    }
                });
    }

    @Test
    @SlowRule
    default void D5_anInstanceOpensWhileTheDcsIsUnreachable() {
        Link link = bench().link();
        link.blackHole();
        Call open = new Call("open", any -> bench().member("a", link).name());
        assertThat(DeadlineRules.assertEndsInTime(open, bench().soon()).thrown())
                .as("what open threw")
                .isEmpty();
    }

    /** The blocked call has a much later deadline than the calls of the action. */
    private void whileBlocked(Link link, Call blocked, Runnable action) {
        Duration longer = bench().timing().shortTimeout().plusSeconds(4);
        link.blackHole();
        blocked.during(
                Deadline.after(Ticker.system(), longer),
                () -> {
                    RealTime.pass(Duration.ofMillis(300));
                    action.run();
                    link.heal();
                });
    }
}
