package io.matriarch.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.ClusterPicture;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.LabPlan;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Rounds of faults, as a rule drawn at random. {@code -Dfaults.seed=N} draws the same ones again,
 * {@code -Dfaults.rounds=N} as many as wanted.
 */
final class FaultRounds {
    private static final Path TARGET = Path.of("target");
    private static final Duration START = Duration.ofMinutes(3);

    /** Another round than the drawn one, to look into a fault. */
    private static final String ONLY = System.getProperty("faults.only");

    /** From the end of the fault: the leader key, a rewind or copy, and a busy machine. */
    private static final Duration HEALS = Duration.ofMinutes(2);

    /** A row sent sooner after the end of a fault may still have been taken before. */
    private static final Duration SETTLE = Duration.ofMillis(300);

    private static final Duration CALM = Duration.ofSeconds(2);

    /** Who takes part in the rounds besides the writers. */
    interface Guest {
        /** The cluster is whole, and nobody writes yet. */
        default void arrive(Lab lab) throws Exception {}

        /** A fault strikes next, and may meet halfway what is done here. */
        default void act(Lab lab, int round) throws Exception {}

        /** All guests have acted. The fault strikes when this returns. */
        default void awaitReady(Lab lab) throws Exception {}

        /** All has healed, and nobody writes any more. */
        default void leave(Lab lab, RoundReport report) throws Exception {}
    }

    private final LabPlan plan;
    private final String title;
    private final List<Guest> guests = new ArrayList<>();
    private Strike.Choice choice = shuffled(Fault.SUDDEN);

    /**
     * @param title of the report, and of the file it lies in
     */
    FaultRounds(LabPlan plan, String title) {
        this.plan = plan.withProxies(true);
        this.title = title;
    }

    /**
     * The same plan with more in the cluster's first dynamic configuration.
     *
     * @param lines of YAML, without indentation
     */
    static LabPlan configured(LabPlan plan, String... lines) {
        String before = "    maximum_lag_on_failover:";
        String more = "    " + String.join("\n    ", lines) + "\n" + before;
        return plan.customized(
                (name, yaml) -> plan.customize().apply(name, yaml).replace(before, more));
    }

    /** Each fault occurs once, in random order, before any fault is repeated. */
    static Strike.Choice shuffled(List<Fault> faults) {
        List<Fault> order = new ArrayList<>(faults);
        return (members, leader, round, random) -> {
            int position = round % order.size();
            if (position == 0) {
                Collections.shuffle(order, random);
            }
            return Strike.drawnFrom(List.of(order.get(position)))
                    .next(members, leader, round, random);
        };
    }

    /** Guests arrive and leave in this order. */
    FaultRounds with(Guest guest) {
        guests.add(guest);
        return this;
    }

    FaultRounds striking(Strike.Choice other) {
        choice = other;
        return this;
    }

    /** Adds a first round in which this fault strikes the leader. */
    FaultRounds startingWith(Fault fault) {
        Strike.Choice later = choice;
        return striking(
                (members, leader, round, random) ->
                        round == 0
                                ? new Strike(fault, leader)
                                : later.next(members, leader, round - 1, random));
    }

    /** How many acknowledged rows were lost. */
    long run(int rounds) throws Exception {
        long seed = Long.getLong("faults.seed", System.nanoTime() & 0xffffff);
        RoundReport report =
                new RoundReport(
                        "%s, seed %d, ttl %d, loop_wait %d, retry_timeout %d"
                                .formatted(
                                        title,
                                        seed,
                                        plan.ttl(),
                                        plan.loopWait(),
                                        plan.retryTimeout()));
        try (Lab lab = Product.lab(plan)) {
            try {
                return run(lab, report, rounds, new Random(seed));
            } catch (Exception | AssertionError e) {
                keepLogs(lab);
                throw e;
            }
        } catch (Exception | AssertionError e) {
            report.say("FAILED: " + e.getMessage());
            throw e;
        } finally {
            report.summary();
            report.write(TARGET.resolve(title.toLowerCase(Locale.ROOT).replace(' ', '-') + ".txt"));
        }
    }

    private long run(Lab lab, RoundReport report, int rounds, Random random) throws Exception {
        lab.start();
        lab.awaitWhole(START);
        report.say(Servers.described(lab));
        for (Guest guest : guests) {
            guest.arrive(lab);
        }
        report.heading();
        Writers writers = Writers.on(lab);
        try {
            for (int i = 0; i < rounds; i++) {
                report.add(round(lab, writers, random, i));
            }
        } finally {
            writers.stop();
        }
        long lost = writers.lost(lab);
        report.say("rows acknowledged %d, lost %d".formatted(writers.acknowledged(), lost));
        for (Guest guest : guests) {
            guest.leave(lab, report);
        }
        return lost;
    }

    private RoundReport.Round round(Lab lab, Writers writers, Random random, int number)
            throws Exception {
        String leader = lab.awaitWhole(HEALS).leader().orElseThrow();
        Strike strike = choice.next(lab.members(), lab.member(leader), number, random);
        Fault fault = Optional.ofNullable(ONLY).map(Fault::valueOf).orElse(strike.fault());
        LabMember victim = strike.victim();
        Duration lasts = fault.lasts(random, Duration.ofSeconds(plan.ttl()));
        for (Guest guest : guests) {
            guest.act(lab, number);
        }
        for (Guest guest : guests) {
            guest.awaitReady(lab);
        }
        System.out.println(fault + " of " + victim.name() + " for " + lasts + " begins");
        Repairs before = Repairs.of(lab);
        long struck = System.nanoTime();
        fault.strike(lab, victim);
        try {
            pause(lasts);
        } finally {
            fault.end(lab, victim);
        }
        long since = System.nanoTime() + SETTLE.toNanos();
        String next =
                lab.await(
                                "healed from " + fault + " of " + victim.name(),
                                HEALS,
                                picture -> isHealed(lab, writers, picture, since))
                        .leader()
                        .orElseThrow();
        long healed = System.nanoTime();
        pause(CALM);
        long end = System.nanoTime();
        RoundReport.Round round =
                new RoundReport.Round(
                        fault.name(),
                        victim.name(),
                        victim.name().equals(leader),
                        next,
                        lasts,
                        writers.ledger().outageNanos(struck, healed),
                        writers.ledger().overlapNanos(struck, end),
                        healed - struck,
                        Repairs.of(lab).since(before));
        assertThat(round.overlap()).as("two members took rows: " + round).isZero();
        return round;
    }

    /** Also every daemon has to be up: until it is, the store tells what was true before. */
    private static boolean isHealed(Lab lab, Writers writers, ClusterPicture picture, long since) {
        return writers.serve(lab, picture, since)
                && lab.members().stream().allMatch(member -> tellsTheSame(lab, member, picture));
    }

    private static boolean tellsTheSame(Lab lab, LabMember member, ClusterPicture picture) {
        try {
            return lab.rest()
                    .cluster(member)
                    .filter(lab::isWhole)
                    .flatMap(ClusterPicture::leader)
                    .equals(picture.leader());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false; // the wait around it ends by its own interruption
        }
    }

    /** What the daemons and servers said, without the refused writes of standbys. */
    private static void keepLogs(Lab lab) throws IOException {
        Files.createDirectories(TARGET);
        try (DirectoryStream<Path> logs = Files.newDirectoryStream(lab.directory(), "*.log")) {
            for (Path log : logs) {
                List<String> lines =
                        Files.readAllLines(log).stream()
                                .filter(line -> !line.contains("cannot execute INSERT"))
                                .filter(line -> !line.contains("STATEMENT:  insert into"))
                                .toList();
                Files.write(TARGET.resolve("fault-rounds-" + log.getFileName()), lines);
            }
        }
    }

    private static void pause(Duration time) throws InterruptedException {
        // The fault itself lasts so long; there is nothing to wait for.
        TimeUnit.NANOSECONDS.sleep(time.toNanos());
    }
}
