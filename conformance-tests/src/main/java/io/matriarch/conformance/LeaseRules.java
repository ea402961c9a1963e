package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.conformance.report.NotKept;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Value;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * L: taking, keeping and giving up the lease. What is about its end is in {@link LeaseEndRules}.
 */
interface LeaseRules extends Rules {
    /** Rounds of those tests that look for a race. */
    int ROUNDS = 5;

    @Test
    default void L1_ofConcurrentAcquiresExactlyOneIsApplied() {
        List<Client> members =
                Stream.of("a", "b", "c", "d")
                        .map(name -> bench().distantMember(name, Race.DELAY))
                        .toList();
        Race.repeat(
                bench(),
                () -> {
                    members.forEach(Client::read);
                    Race race = Race.of(bench(), members.stream().map(Call::acquire).toList());
                    Client winner = members.get(race.winner());
                    assertThat(members.get(0).leader()).contains(winner.name());
                    winner.release(Leases.of(race.won()));
                    return race;
                });
    }

    @Test
    default void L1_aHeldLeaseIsRefusedToOthers() {
        Client holder = bench().member("a");
        Client other = bench().member("b");
        holder.take();
        Outcome<Lease> outcome = other.acquire();
        assertThat(outcome).isInstanceOf(Outcome.Refused.class);
        assertThat(((Outcome.Refused<Lease>) outcome).reason())
                .isEqualTo(Outcome.Refusal.HELD_BY_OTHER);
        assertThat(other.leader()).contains("a");
    }

    @Test
    default void L3_acquireByTheHolderIsAppliedOrLeavesTheHolder() {
        Client holder = bench().member("a");
        holder.take();
        assertThat(Call.acquire(holder).by(bench().soon()))
                .matches(ending -> ending.applied() || ending.refused(), "applied or refused");
        assertThat(holder.leader()).contains("a");
    }

    /** The daemon renews on a timer, with the last snapshot that it has, or an empty one. */
    @Test
    default void L4_aRenewalWithAnOutdatedSnapshotIsApplied() {
        Client holder = bench().member("a");
        holder.take();

        for (Snapshot outdated :
                List.of(
                        holder.seen(),
                        holder.read(),
                        holder.seen(),
                        Snapshot.empty(System.nanoTime()))) {
            assertThat(holder.dcs().renew(outdated, LeaderUpdate.NONE, bench().soon()))
                    .as(
                            "a renewal with a snapshot whose leader is %s",
                            outdated.leader().orElse("missing"))
                    .isInstanceOf(Outcome.Applied.class);
        }
    }

    @Test
    default void L16_aRenewalKeepsTheEpoch() {
        Client holder = bench().memberWithLongTtl("a");
        long first = holder.take().epoch();
        for (int n = 0; n < 2; n++) {
            long renewed = holder.prolong().epoch();
            if (renewed != first) {
                throw new NotKept(
                        "the rule is a SHOULD: a renewal changed the epoch from %d to %d"
                                .formatted(first, renewed));
            }
        }
    }

    @Test
    default void L5_renewByAnotherIsRefusedAndChangesNothing() {
        Client holder = bench().member("a");
        Client other = bench().member("b");
        holder.take();
        Entry before = holder.read(EntryKind.LEADER).orElseThrow();
        LeaderUpdate update =
                new LeaderUpdate(
                        Optional.of(Value.of("{\"optime\":1}")), Optional.of(Value.of("{}")));
        assertThat(other.renew(update)).isInstanceOf(Outcome.Refused.class);
        assertThat(holder.read(EntryKind.LEADER)).contains(before);
        assertThat(holder.read(EntryKind.STATUS)).isEmpty();
        assertThat(holder.read(EntryKind.FAILSAFE)).isEmpty();
    }

    @Test
    default void L7_aFailedStatusWriteDoesNotSpoilARenewal() {
        Client holder = bench().member("a");
        holder.take();
        Value unwritable = bench().unwritable();
        LeaderUpdate update = new LeaderUpdate(Optional.of(unwritable), Optional.empty());
        assertThat(holder.renew(update)).isInstanceOf(Outcome.Applied.class);
        assertThat(holder.leader()).contains("a");
        assumeTrue(
                !holder.seen()
                        .entry(EntryKind.STATUS)
                        .map(Entry::text)
                        .equals(Optional.of(unwritable.text())),
                "not tested: the DCS accepted a status of "
                        + unwritable.text().length()
                        + " characters, and the test needs one that it rejects");
    }

    /** After a restart, the daemon reads before it renews. */
    @Test
    default void L8_aNewProcessThatOnlyReadsLeavesTheLeaderKey() {
        Client reader = bench().reader();
        reader.read();
        bench().member("a").take();

        bench().member("a").read();

        assertThat(reader.leader()).as("the leader after the new process has read").contains("a");
    }

    @Test
    default void L9_theEpochGrowsWithEachHolder() {
        Client a = bench().member("a");
        Client b = bench().member("b");
        Lease first = a.take();
        Lease renewed = a.prolong();
        assertThat(renewed.epoch())
                .as("the epoch after a renewal")
                .isGreaterThanOrEqualTo(first.epoch());
        a.release(renewed);
        Lease second = b.take();
        assertThat(second.epoch())
                .as("the epoch of the next holder")
                .isGreaterThan(renewed.epoch());
        b.release(second);
        Lease third = a.take();
        assertThat(third.epoch())
                .as("the epoch of the first holder, when it returns")
                .isGreaterThan(second.epoch());
    }

    /** Fails for epochs that are counted in an entry of the scope. */
    @Test
    default void L9_theEpochIsNotReusedAfterAPurge() {
        Client a = bench().member("a");
        Client b = bench().member("b");
        Lease first = a.take();
        a.dcs().purge(bench().soon());
        Lease second = b.take();
        assertThat(second.epoch()).as("the epoch of the next holder").isGreaterThan(first.epoch());
    }

    @Test
    default void L10_aReleasedLeaseIsAcquirableAtOnce() {
        Client a = bench().member("a");
        Client b = bench().member("b");
        Lease lease = a.take();
        assertThat(a.release(lease)).isInstanceOf(Outcome.Applied.class);
        b.take();
    }

    /** Whoever sees the lease free sees the last status too. */
    @Test
    default void L10_theLastStatusIsWrittenBeforeTheRelease() {
        Client a = bench().distantMember("a", Duration.ofMillis(30));
        Client reader = bench().reader();
        reader.read();
        bench().evidence()
                .gather(
                        "snapshots around a release",
                        2 * ROUNDS,
                        ROUNDS,
                        round -> {
                            Lease lease = a.take();
                            String last = "{\"optime\":" + round + "}";
                            return RealTime.meanwhile(
                                    () -> assertStatusWithoutLeader(reader, last),
                                    () -> {
                                        a.dcs()
                                                .release(
                                                        lease,
                                                        Optional.of(Value.of(last)),
                                                        bench().soon());
                                        assertStatusWithoutLeader(a, last);
                                        assertThat(a.seen().leader()).isEmpty();
                                    });
                        });
    }

    private static void assertStatusWithoutLeader(Client client, String status) {
        if (client.read().leader().isEmpty()) {
            assertThat(client.seen().entry(EntryKind.STATUS).map(Entry::text)).contains(status);
        }
    }

    @Test
    default void L11_aRepeatedReleaseLeavesTheNextHolder() {
        Client a = bench().member("a");
        Client b = bench().member("b");
        Lease lease = a.take();
        a.release(lease);
        b.take();
        Expect.refused("the repeated release", a.release(lease));
        assertThat(b.leader()).contains("b");
    }

    @Test
    default void L11_releaseByAnotherLeavesTheHolder() {
        Client a = bench().member("a");
        Client b = bench().member("b");
        Lease held = a.take();
        Lease claimed = new Lease("b", held.epoch(), held.validUntil(), held.version());
        b.release(claimed);
        b.release(held);
        assertThat(a.leader()).contains("a");
        a.prolong();
    }

    @Test
    @SlowRule
    default void L19_aReleaseAfterAFailedRenewalIsApplied() {
        Link link = bench().link();
        Client holder = bench().memberWithLongTtl("a", link);
        Lease lease = holder.take();
        link.dropReplies();
        Ending renewal = Call.renew(holder).by(bench().shortly());
        link.heal();
        Call.read(holder).untilAnswered(bench());

        Ending release = Call.release(holder, lease).by(bench().soon());

        if (release.refused() && bench().reader().leader().isPresent()) {
            throw new NotKept(
                    "the rule is a SHOULD: after a renewal without a reply, the leader key stayed and "
                            + release);
        }
        bench().evidence()
                .add(
                        "releases after a failed renewal",
                        renewal.noAnswer() && release.answer().isPresent() ? 1 : 0,
                        1);
    }

    @Test
    default void L12_theLeaderRecordIsTheMemberName() {
        for (String name : List.of("a", "Pg_1.dc-2", "10")) {
            Client member = bench().member(name);
            Lease lease = member.take();
            assertThat(member.read(EntryKind.LEADER).map(Entry::text)).contains(name);
            assertThat(lease.member()).isEqualTo(name);
            member.release(lease);
        }
    }
}
