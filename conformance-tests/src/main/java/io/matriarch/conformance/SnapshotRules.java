package io.matriarch.conformance;

import io.matriarch.conformance.StoreControl.Ability;
import io.matriarch.conformance.proxy.FaultProxy;
import io.matriarch.conformance.report.NotKept;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** R1: a snapshot shows one point in time. */
interface SnapshotRules extends Rules {
    /** A snapshot from several requests can be wrong only if two writes fall between them. */
    String OVERLAPS = "snapshots that overlapped two writes";

    @Test
    @SlowRule
    default void R1_aSnapshotShowsOneMoment() {
        readWhileWriting(
                new WriteRounds(bench().memberWithLongTtl("a"), false),
                WriteRounds::assertEntriesOfOneMoment);
    }

    @Test
    @SlowRule
    default void R1_memberRecordsAreOfTheSameMoment() {
        boolean declared = bench().memberRecordsEarlier();
        readWhileWriting(
                new WriteRounds(bench().memberWithLongTtl("a"), true),
                snapshot -> WriteRounds.assertMemberKeyOfSameMoment(snapshot, declared));
        if (declared) {
            throw new NotKept(
                    "declared: member keys may be older than the rest of a snapshot; they were never newer");
        }
    }

    /** One reader is direct. The other has a slow link if there is one, which widens its gaps. */
    private void readWhileWriting(WriteRounds rounds, Consumer<Snapshot> check) {
        AtomicInteger overlaps = new AtomicInteger();
        Function<Client, Runnable> reading =
                reader ->
                        () -> {
                            int before = rounds.writes();
                            reader.tryRead()
                                    .ifPresent(
                                            snapshot -> {
                                                overlaps.addAndGet(
                                                        rounds.writes() - before >= 2 ? 1 : 0);
                                                check.accept(snapshot);
                                            });
                        };
        Runnable direct = reading.apply(bench().reader());
        Runnable distant = reading.apply(bench().distantMember("b", Duration.ofMillis(50)));
        // Without a link, the gaps are so short that only many rounds hit one.
        Deadline shortest =
                Deadline.after(
                        Ticker.system(), Duration.ofSeconds(bench().offers(Ability.LINK) ? 2 : 10));
        Runnable writing =
                () -> {
                    while (!shortest.passed()) {
                        rounds.next();
                    }
                    bench().evidence()
                            .gather(
                                    OVERLAPS,
                                    5,
                                    1,
                                    round -> {
                                        rounds.next();
                                        return overlaps.getAndSet(0);
                                    });
                };
        RealTime.meanwhile(direct, () -> RealTime.meanwhile(distant, writing));
    }

    /** Unlike the tests above, this one does not depend on luck. */
    @Test
    @SlowRule
    default void R1_writesBetweenTheRequestsOfAReadDoNotMixItsSnapshot() {
        ProxyLink link = bench().proxyLink();
        Client reader = bench().reader(link.section());
        Client writer = bench().memberWithLongTtl("a");
        boolean touches =
                !bench().unknownMembers()
                        || writer.dcs().touch(writer.entry("0"), bench().soon()).isApplied();
        WriteRounds rounds = new WriteRounds(writer, touches);
        int checked = 0;
        // A backend may repeat its read until nothing changes, and give up if that takes too long.
        for (int requests : List.of(12, 6, 3, 2)) {
            Call.read(reader).untilAnswered(bench());
            int before = rounds.writes();
            Optional<Snapshot> snapshot = readStepByStep(reader, link, requests, rounds::nextLease);

            if (snapshot.isPresent() && rounds.writes() > before) {
                WriteRounds.assertEntriesOfOneMoment(snapshot.get());
                rounds.assertLeaderOfSameLease(snapshot.get());
                if (touches) {
                    WriteRounds.assertMemberKeyOfSameMoment(
                            snapshot.get(), bench().memberRecordsEarlier());
                }
                checked++;
            }
        }
        bench().evidence().add("snapshots with writes before each request", checked, 1);
    }

    /** Holds each of the first requests of a read, and forwards it after a round of writes. */
    private Optional<Snapshot> readStepByStep(
            Client reader, ProxyLink link, int requests, Runnable round) {
        AtomicBoolean done = new AtomicBoolean();
        Call read =
                new Call(
                        "read",
                        deadline -> {
                            try {
                                return reader.read(deadline);
                            } finally {
                                done.set(true);
                            }
                        });
        BooleanSupplier waiting =
                () -> link.proxies().stream().anyMatch(FaultProxy::hasWaitingRequest);
        link.proxies().forEach(proxy -> proxy.holdRequests(0));
        Runnable steps =
                () -> {
                    for (int n = 0; n < requests; n++) {
                        RealTime.await(
                                bench().timing().callLimit(),
                                () -> done.get() || waiting.getAsBoolean());
                        if (done.get()) {
                            break;
                        }
                        round.run();
                        link.proxies().forEach(FaultProxy::forwardOneRequest);
                        // Lets the DCS execute it before the next round, if another one waits.
                        RealTime.pass(Duration.ofMillis(50));
                    }
                    link.heal();
                };
        Duration timeout = bench().timing().callLimit().plusSeconds(10);
        return read.during(Deadline.after(Ticker.system(), timeout), steps)
                .answer()
                .map(Snapshot.class::cast);
    }
}
