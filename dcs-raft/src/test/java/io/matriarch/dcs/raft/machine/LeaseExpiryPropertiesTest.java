package io.matriarch.dcs.raft.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * No lease ends before its holder stops relying on it, whatever the voters do. They freeze between
 * any two steps, receive entries late, lose the leadership with uncommitted entries, restart as the
 * current or an older release, and have clocks that run at different rates.
 */
class LeaseExpiryPropertiesTest {
    private static final long TTL = 3 * Story.SECOND;
    private static final long STEP = 2_000_000L;
    private static final long OLD_PERIOD = 50_000_000L;

    /** The holder's clock is the slowest that the allowance for drift covers. */
    private static final double HOLDER_RATE = 0.9991;

    /**
     * @param sentAt when the holder sent a claim
     */
    private record Entry(long term, Request request, long sentAt) {}

    private static final class Voter {
        final double rate;

        /** Entries that a frozen thread has prepared, but not appended. */
        final Deque<Entry> claims = new ArrayDeque<>();

        final Deque<Command> ticks = new ArrayDeque<>();

        /** Empty for an older release. */
        Optional<ClockBacklog> backlog = Optional.empty();

        int received;
        int applied;

        // An older release measures a tick when it has applied the one before.
        long reign;
        long sequence;
        long measuredAt;
        int waitsFor;

        Voter(double rate) {
            this.rate = rate;
        }
    }

    private static final class Group {
        final List<Voter> voters = List.of(new Voter(1.001), new Voter(0.999), new Voter(1.001));
        final List<Entry> log = new ArrayList<>();
        final Machine machine = new Machine();
        Optional<Voter> leader = Optional.empty();
        long time = Story.SECOND;
        long term;
        long ids;
        int committed;
        long reliedOnUntil;
        boolean held;

        Group() {
            voters.forEach(voter -> restart(voter, true));
        }

        long clock(Voter voter) {
            return (long) (time * voter.rate);
        }

        void step(int kind, Tries tries) {
            Voter voter = voters.get((int) tries.between(0, 2));
            switch (kind) {
                case 0 -> time += tries.between(0, 900) * 1_000_000;
                case 1 -> time += tries.between(0, 7000) * 1_000_000;
                case 2 -> elect(voter);
                case 3 -> restart(voter, tries.between(0, 2) > 0);
                case 4 -> leader.ifPresent(this::prepareTicks);
                case 5 -> leader.ifPresent(this::appendTick);
                case 6 -> leader.ifPresent(this::appendAllTicks);
                case 7 -> leader.ifPresent(this::prepareClaim);
                case 8 -> leader.ifPresent(this::appendClaim);
                case 9 -> receive(voter, (int) tries.between(1, 3));
                case 10 -> receive(voter, log.size());
                case 11 -> apply(voter);
                case 12 -> leader.ifPresent(this::replicateTicks);
                default -> leader.ifPresent(it -> renew());
            }
        }

        void restart(Voter voter, boolean current) {
            leader = leader.filter(other -> other != voter);
            voter.backlog =
                    current ? Optional.of(new ClockBacklog(() -> clock(voter))) : Optional.empty();
            voter.claims.clear();
            voter.ticks.clear();
            voter.reign = 0;
            voter.waitsFor = 0;
        }

        /** Only a voter with all committed entries wins, and its log replaces the others. */
        void elect(Voter voter) {
            if (voter.received < committed) {
                return;
            }
            log.subList(voter.received, log.size()).clear();
            for (Voter each : voters) {
                each.received = Math.min(each.received, log.size());
                each.backlog.ifPresent(ClockBacklog::endReign);
            }
            term++;
            leader = Optional.of(voter);
            // A frozen thread of an older release can still append one tick of its earlier reign.
            voter.reign = 0;
        }

        void prepareTicks(Voter voter) {
            if (voter.backlog.isPresent()) {
                voter.ticks.addAll(voter.backlog.get().batch(++ids));
            } else if (voter.ticks.isEmpty() && voter.reign == 0) {
                voter.reign = ++ids;
                voter.sequence = -1;
                voter.ticks.add(new Command.Reign(voter.reign));
            } else if (voter.ticks.isEmpty() && committed >= voter.waitsFor) {
                long elapsed = clock(voter) - voter.measuredAt;
                voter.measuredAt = clock(voter);
                if (++voter.sequence > 0) {
                    voter.ticks.add(new Command.Tick(voter.reign, voter.sequence, elapsed));
                }
            }
        }

        void appendTick(Voter voter) {
            if (!voter.ticks.isEmpty()) {
                String process = voter.backlog.isPresent() ? ClockBacklog.PROCESS : "clock";
                append(voter, new Request(process, 0, 0, voter.ticks.poll()), 0);
                voter.waitsFor = log.size();
            }
        }

        void appendAllTicks(Voter voter) {
            while (!voter.ticks.isEmpty()) {
                appendTick(voter);
            }
        }

        void prepareClaim(Voter voter) {
            Command claim =
                    new Command.Claim(Story.PATH, "a", TTL, Optional.empty(), Optional.empty());
            Request sent = new Request("holder", ++ids, machine.now() + 50 * Story.SECOND, claim);
            voter.claims.add(
                    new Entry(0, voter.backlog.map(it -> it.withBacklog(sent)).orElse(sent), time));
        }

        void appendClaim(Voter voter) {
            Optional.ofNullable(voter.claims.poll())
                    .ifPresent(claim -> append(voter, claim.request(), claim.sentAt()));
        }

        void append(Voter voter, Request request, long sentAt) {
            if (voter.backlog.map(it -> it.admit(request)).orElse(true)) {
                log.add(new Entry(term, request, sentAt));
                voter.received = log.size();
            }
        }

        void receive(Voter voter, int count) {
            if (leader.isEmpty() || leader.get() == voter) {
                return;
            }
            int end = Math.min(log.size(), voter.received + count);
            for (Entry entry : log.subList(voter.received, end)) {
                voter.backlog.ifPresent(it -> it.received(entry.term(), entry.request()));
            }
            voter.received = end;
            while (committed < end) {
                commit(log.get(committed++));
            }
        }

        void commit(Entry entry) {
            Machine.Applied result = machine.apply(committed, entry.request());
            if (result.reply() instanceof Reply.Granted) {
                held = true;
                reliedOnUntil =
                        Math.max(reliedOnUntil, entry.sentAt() + (long) (TTL / HOLDER_RATE));
            }
            if (result.changes().stream().anyMatch(it -> it.kind() == Change.Kind.DELETED)) {
                held = false;
                assertThat(time).as("end of the lease").isGreaterThanOrEqualTo(reliedOnUntil);
            }
        }

        void apply(Voter voter) {
            for (; voter.applied < Math.min(committed, voter.received); voter.applied++) {
                voter.backlog.ifPresent(ClockBacklog::committed);
            }
        }

        /** Runs without faults until the lease has ended. An older release ticks all the time. */
        void run(long nanos) {
            long end = time + nanos;
            while (time < end && held) {
                Voter voter = leader.orElseThrow();
                long due =
                        voter.backlog
                                .map(it -> it.untilDue(machine.untilExpiry()))
                                .orElse(OLD_PERIOD);
                if (due <= 0 || voter.backlog.isEmpty()) {
                    replicateTicks(voter);
                }
                time += held ? Math.min(end - time, Math.max(STEP, due - STEP)) : 0;
            }
        }

        void replicateTicks(Voter voter) {
            prepareTicks(voter);
            appendAllTicks(voter);
            replicate();
        }

        void replicate() {
            voters.forEach(voter -> receive(voter, log.size()));
            voters.forEach(this::apply);
        }

        void renew() {
            Voter voter = leader.orElseThrow();
            prepareClaim(voter);
            appendClaim(voter);
            replicate();
        }

        static Group withLease() {
            Group group = new Group();
            group.elect(group.voters.get(0));
            group.replicateTicks(group.voters.get(0));
            group.renew();
            return group;
        }
    }

    @Test
    void noLeaseEndsEarly() {
        Tries.of(
                20_000,
                tries -> {
                    Group group = Group.withLease();
                    group.voters.forEach(voter -> group.restart(voter, tries.between(0, 3) > 0));
                    group.elect(group.voters.get(0));
                    // Each try has its own mix of steps, so that rare sequences occur too.
                    List<Long> mix = tries.list(8, 16, each -> each.between(0, 13));
                    for (long steps = tries.between(1, 60); steps > 0; steps--) {
                        group.step(
                                mix.get((int) tries.between(0, mix.size() - 1)).intValue(), tries);
                    }
                    // An error shows only if the clock then runs as fast as it may.
                    group.voters.stream()
                            .filter(voter -> group.leader.isEmpty() || tries.between(0, 2) == 0)
                            .toList()
                            .forEach(group::elect);
                    group.run(600 * Story.SECOND);
                    assertThat(group.held).as("the lease is still held").isFalse();
                });
    }

    @Test
    void aLeaseEndsRightAfterItsTtlAlsoAcrossAnElection() {
        Tries.of(
                200,
                tries -> {
                    Group group = Group.withLease();
                    group.run(tries.between(0, 2800) * 1_000_000);
                    group.renew();
                    long renewedAt = group.time;
                    group.run(tries.between(0, 1000) * 1_000_000);
                    group.time += tries.between(0, 1900) * 1_000_000;
                    group.elect(group.voters.get((int) tries.between(0, 2)));
                    group.run(2 * TTL);
                    assertThat(group.time - renewedAt).isBetween(TTL, TTL + Story.SECOND / 20);
                });
    }

    /** The lease that is left after an outage changes by at most as much as the outage does. */
    @Test
    void theLongerAnOutageTheLessOfItCounts() {
        long previous = 0;
        for (long outage = 0; outage <= 60 * Story.SECOND; outage += Story.SECOND / 10) {
            Group group = Group.withLease();
            group.time += outage;
            group.elect(group.voters.get(1));
            group.replicateTicks(group.voters.get(1));
            long counted = group.machine.now();
            assertThat(Math.abs(counted - previous)).isLessThanOrEqualTo(Story.SECOND / 10);
            if (outage >= 2 * ClockBacklog.OUTAGE.toNanos()) {
                assertThat(counted).isEqualTo(Clock.LONGEST.toNanos());
                assertThat(group.held).isTrue();
            } else if (outage <= ClockBacklog.OUTAGE.toNanos()) {
                assertThat(counted).isGreaterThanOrEqualTo(outage * 998 / 1000);
            }
            previous = counted;
        }
    }
}
