package io.matriarch.dcs.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.dcs.library.Document.Item;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.MemberEntry;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Section;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Ticker;
import io.matriarch.spi.Value;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * Three members that act at random, in virtual time and on one thread. A member freezes inside a
 * request: time passes, and other calls run, before the request continues.
 */
final class LeaseSchedule {
    private static final Scope SCOPE = new Scope("/service/", "batman");
    private static final int STEPS = 300;
    private static final int MAX_FROZEN_CALLS = 3;

    private final Random random;
    private final FaultyStore store;
    private final List<Member> members;
    private final Map<Long, String> holders = new HashMap<>();
    private final Map<String, String> configVersions = new HashMap<>();
    private final Set<String> notApplied = new HashSet<>();
    private Document stored = new Document();
    private long now;
    private int depth;
    private int texts;

    int expiries;
    int writesDuringALease;

    LeaseSchedule(long seed) {
        random = new Random(seed);
        store = new FaultyStore(random, this::meanwhile, this::check);
        members = List.of(new Member("a"), new Member("b"), new Member("c"));
    }

    void run() {
        for (int i = 0; i < STEPS; i++) {
            step();
        }
    }

    int lateWritesApplied() {
        return store.lateWritesApplied;
    }

    private void meanwhile() {
        if (depth < MAX_FROZEN_CALLS && random.nextInt(12) == 0) {
            depth++;
            for (int i = random.nextInt(8); i >= 0; i--) {
                step();
            }
            depth--;
        }
    }

    private void step() {
        Member member = members.get(random.nextInt(members.size()));
        switch (random.nextInt(8)) {
            case 0 -> store.deliverLateRequest();
            case 1 -> now += random.nextLong(Duration.ofSeconds(8).toNanos());
            default -> {
                now += random.nextLong(Duration.ofMillis(300).toNanos());
                member.act();
            }
        }
    }

    /** Runs after each write that the store has applied. */
    private void check(Document next) {
        Optional<String> before = leader();
        long epochBefore = stored.epoch;
        stored = next;
        if (leader().isPresent() && !leader().equals(before)) {
            assertThat(next.epoch).as("L9: the new holder's epoch").isGreaterThan(epochBefore);
        }
        for (Member member : members) {
            writesDuringALease += member.reliesOnLease() ? 1 : 0;
            member.assertHolds();
            boolean lost = before.equals(Optional.of(member.name)) && !leader().equals(before);
            expiries += lost && member.validUntil > 0 ? 1 : 0;
        }
        next.get("config")
                .ifPresent(
                        item -> {
                            assertThat(notApplied).as("O4").doesNotContain(item.text());
                            assertThat(configVersions.putIfAbsent(item.text(), item.version()))
                                    .as("O4: a write is applied once")
                                    .isIn(null, item.version());
                        });
    }

    private Optional<String> leader() {
        return stored.get("leader").map(Item::text);
    }

    private final class Member {
        private final String name;

        /** The fastest clock is 5% faster than the slowest. */
        private final double rate = random.nextBoolean() ? 1 : 1.05;

        private final long origin = random.nextLong();
        private final Ticker ticker = () -> origin + (long) (now * rate);
        private Dcs dcs;
        private Optional<Lease> lease = Optional.empty();
        private boolean inLeaseCall;

        /** In true time. It outlives a restart, as PostgreSQL outlives its daemon. */
        private long validUntil;

        Member(String name) {
            this.name = name;
            restart();
        }

        private void restart() {
            Section section = new Section("faulty", Map.of());
            Pause pause =
                    time -> {
                        now += time.toNanos() + 1;
                        return true;
                    };
            DcsConfig config = new DcsConfig(SCOPE, Optional.of(name), section, settings(), ticker);
            dcs = new DocumentDcs(store, pause, config, hint -> {});
        }

        private DcsSettings settings() {
            Duration ttl = Duration.ofSeconds(random.nextInt(4) == 0 ? 3 : 10);
            return new DcsSettings(ttl, Duration.ofSeconds(1), Duration.ofSeconds(1));
        }

        void act() {
            // With the short deadline, the first lost request ends the call.
            Duration budget = Duration.ofMillis(random.nextBoolean() ? 10 : 20_000);
            Deadline deadline = Deadline.after(ticker, budget);
            int action = random.nextInt(inLeaseCall ? 8 : 20);
            try {
                switch (action) {
                    case 0 -> dcs.touch(new MemberEntry(name, Value.of("{}"), "", ""), deadline);
                    case 1 -> dcs.reconfigure(settings());
                    case 2, 3, 4 -> write(deadline);
                    case 5, 6, 7 -> dcs.read(SCOPE, deadline);
                    case 8 -> restart();
                    default -> leaseCall(action, deadline);
                }
            } catch (DcsException.NotApplied | DcsException.OutcomeUnknown e) {
                // A call without an answer grants nothing.
            }
        }

        private void write(Deadline deadline) {
            String text = "text " + texts++;
            try {
                dcs.write(EntryKind.CONFIG, Optional.of(Value.of(text)), Guard.any(), deadline);
                assertThat(configVersions).as("O4: reported as applied").containsKey(text);
            } catch (DcsException.NotApplied e) {
                assertThat(configVersions)
                        .as("O4: reported as not applied")
                        .doesNotContainKey(text);
                notApplied.add(text);
            }
        }

        /** These calls come from one thread at a time. */
        private void leaseCall(int action, Deadline deadline) {
            inLeaseCall = true;
            try {
                if (action < 11 && lease.isPresent()) {
                    validUntil = 0;
                    dcs.release(lease.get(), Optional.empty(), deadline);
                } else {
                    Snapshot seen = Snapshot.empty(0);
                    Outcome<Lease> outcome =
                            action % 2 == 0
                                    ? dcs.acquire(seen, deadline)
                                    : dcs.renew(seen, LeaderUpdate.NONE, deadline);
                    outcome.applied().ifPresent(this::granted);
                }
            } finally {
                inLeaseCall = false;
            }
        }

        private void granted(Lease granted) {
            lease = Optional.of(granted);
            validUntil = Math.max(validUntil, (long) ((granted.validUntil() - origin) / rate));
            assertHolds();
            assertThat(holders.putIfAbsent(granted.epoch(), name))
                    .as("L9: the holder of epoch %d", granted.epoch())
                    .isIn(null, name);
        }

        boolean reliesOnLease() {
            return now < validUntil;
        }

        void assertHolds() {
            if (reliesOnLease()) {
                assertThat(leader())
                        .as("L2: the leader key %d ns before validUntil", validUntil - now)
                        .contains(name);
            }
        }
    }
}
