package io.matriarch.chains;

import static io.matriarch.chains.Event.Action.CRASH_POSTMASTER;
import static io.matriarch.chains.Event.Action.FAILOVER;
import static io.matriarch.chains.Event.Action.POWER_LOSS;
import static io.matriarch.chains.Event.Action.STALL;
import static io.matriarch.chains.Event.Action.STOP;
import static io.matriarch.chains.Event.Action.SWITCHOVER;
import static io.matriarch.chains.Event.OnCluster.BACKLOG;
import static io.matriarch.chains.Event.OnCluster.CATCH_UP;
import static io.matriarch.chains.Event.OnCluster.CHECKPOINT;
import static io.matriarch.chains.Event.OnCluster.CRASH_BACKEND;
import static io.matriarch.chains.Event.OnCluster.REPOSITORY_AWAY;
import static io.matriarch.chains.Event.OnCluster.REPOSITORY_BACK;
import static io.matriarch.chains.Event.OnCluster.RESTARTPOINT;
import static io.matriarch.chains.Event.OnCluster.SPREAD_CHECKPOINT;
import static io.matriarch.chains.Event.OnCluster.START;
import static io.matriarch.chains.Event.OnCluster.UNSTALL;
import static io.matriarch.chains.Role.FORMER;
import static io.matriarch.chains.Role.PRIMARY;
import static io.matriarch.chains.Role.THIRD;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Makes a chain from a seed. Events that are drawn independently seldom let two members diverge. So
 * most chains begin with one of two outlines that do, and only their details are random.
 */
final class ChainGenerator {
    private final SplittableRandom random;
    private final List<Event> events = new ArrayList<>();

    private ChainGenerator(long seed) {
        random = new SplittableRandom(seed);
    }

    /** The events depend only on the seed. */
    static Chain generate(Mode mode, long seed) {
        return new Chain(Keywords.of(mode) + "-" + seed, mode, new ChainGenerator(seed).events());
    }

    private List<Event> events() {
        maybe(15, REPOSITORY_AWAY);
        switch (random.nextInt(3)) {
            case 0 -> failoverBehindTheFormerPrimary();
            case 1 -> lossOfTheNewPrimary();
            default -> {
                disturb();
                replacePrimary(40);
                disturb();
                replacePrimary(0);
            }
        }
        if (chance(40)) {
            add(UNSTALL, START);
            disturb();
            replacePrimary(0);
        }
        return List.copyOf(events);
    }

    /** The former primary rejoins, gets commits that the third member lacks, and is rewound. */
    private void failoverBehindTheFormerPrimary() {
        replacePrimary(75);
        add(START, CATCH_UP, STALL.on(THIRD), pause(1, 2));
        add(oneOf(CHECKPOINT, CHECKPOINT, CHECKPOINT, SPREAD_CHECKPOINT), pause(1, 3));
        maybe(25, RESTARTPOINT);
        maybe(85, oneOf(STOP, STOP, STOP, POWER_LOSS, CRASH_POSTMASTER).on(FORMER));
        // Without one of these, the candidate reads the primary's last segment from the archive.
        maybe(85, oneOf(REPOSITORY_AWAY, POWER_LOSS.on(PRIMARY)));
        add(FAILOVER.on(THIRD));
    }

    /** The third member misses a promotion, and the new primary loses power. */
    private void lossOfTheNewPrimary() {
        if (chance(50)) {
            add(BACKLOG, STALL.on(THIRD), pause(1, 2), crash());
        } else {
            add(STALL.on(THIRD), pause(1, 2));
            add(oneOf(POWER_LOSS.on(PRIMARY), POWER_LOSS.on(PRIMARY), SWITCHOVER.on(FORMER)));
        }
        maybe(75, oneOf(STOP, POWER_LOSS).on(FORMER));
        maybe(75, pause(2, 5));
        add(POWER_LOSS.on(PRIMARY));
        maybe(25, UNSTALL);
        maybe(80, FAILOVER.on(THIRD));
    }

    /** A crash without a backlog is recovered in place. */
    private void replacePrimary(int handoverPercent) {
        if (chance(handoverPercent)) {
            add(BACKLOG, crash());
            return;
        }
        maybe(50, SPREAD_CHECKPOINT);
        add(
                oneOf(
                        SWITCHOVER.on(standby()),
                        SWITCHOVER.on(standby()),
                        FAILOVER.on(standby()),
                        POWER_LOSS.on(PRIMARY),
                        STOP.on(PRIMARY),
                        crash()));
    }

    private void disturb() {
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            add(
                    oneOf(
                            pause(1, 3),
                            STALL.on(standby()),
                            oneOf(STOP, POWER_LOSS, CRASH_POSTMASTER).on(standby()),
                            oneOf(REPOSITORY_AWAY, REPOSITORY_BACK),
                            oneOf(CHECKPOINT, RESTARTPOINT, new Event.WriteWal(32)),
                            START));
        }
    }

    private Event crash() {
        return oneOf(CRASH_POSTMASTER.on(PRIMARY), CRASH_BACKEND);
    }

    private Role standby() {
        return oneOf(FORMER, THIRD);
    }

    private Event pause(int least, int most) {
        return new Event.Pause(random.nextInt(least, most + 1));
    }

    private void maybe(int percent, Event event) {
        if (chance(percent)) {
            add(event);
        }
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    @SafeVarargs
    private <T> T oneOf(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private void add(Event... more) {
        events.addAll(List.of(more));
    }
}
