package io.matriarch.engine.simulation;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns the random choices of a seed into steps, and hands each step to the player.
 *
 * <p>A choice may read the cluster, to find the primary for example, but never changes it. Planned
 * choices are not events of the {@link World} either. So the steps alone reproduce the run.
 */
final class FaultGenerator {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private record Plan(long millis, long order, Runnable choice) {}

    private final Cluster cluster;
    private final ScenarioPlayer player;
    private final RandomStream random;
    private final PriorityQueue<Plan> plans =
            new PriorityQueue<>(
                    Comparator.comparingLong(Plan::millis).thenComparingLong(Plan::order));
    private long millis;
    private long order;
    private int backups;

    FaultGenerator(Cluster cluster, ScenarioPlayer player, RandomStream random) {
        this.cluster = cluster;
        this.player = player;
        this.random = random;
    }

    /** Plans a choice at a random time from now. All times are in milliseconds. */
    void later(long least, long most, Runnable choice) {
        later(random.between(least, most), choice);
    }

    void later(long delay, Runnable choice) {
        long clock = (cluster.world().nanos() + NANOS_PER_MILLI - 1) / NANOS_PER_MILLI;
        plans.add(new Plan(Math.max(millis, clock) + delay, order++, choice));
    }

    /** Runs the cluster and the planned choices for this long, or to the first violation. */
    void runFor(long duration) {
        World world = cluster.world();
        Runnable stop = () -> {};
        later(duration, stop);
        while (world.violation().isEmpty()) {
            // An event can plan a choice that comes before all others.
            if (!world.runNext(plans.element().millis() * NANOS_PER_MILLI)
                    && world.violation().isEmpty()) {
                Plan next = plans.remove();
                millis = next.millis();
                if (next.choice() == stop) {
                    return;
                }
                next.choice().run();
            }
        }
    }

    /** Injects a fault now. The words are those of a scenario file; a node stands for its name. */
    void inject(Object... words) {
        play(text(words));
    }

    void injectFor(long duration, Object... words) {
        play(text(words) + " for " + seconds(duration));
    }

    /** Injects a fault with a random duration. */
    void injectBetween(long least, long most, Object... words) {
        injectFor(random.between(least, most), words);
    }

    /** Backs up the DCS, and returns the name of the backup. */
    String backUpDcs() {
        backups++;
        inject("back-up-dcs", "backup" + backups);
        return "backup" + backups;
    }

    void powerOffPrimary() {
        withPrimary(primary -> injectBetween(5_000, 60_000, "power-off", primary));
    }

    /** At most one machine in a seed is lost. */
    void lose(Node node) {
        if (cluster.nodes().stream().noneMatch(Node::isLost)) {
            inject("lose-machine", node);
        }
    }

    void withPrimary(Consumer<Node> choice) {
        cluster.servingPrimary().ifPresent(choice);
    }

    void withStandby(Consumer<Node> choice) {
        if (!standbys().isEmpty()) {
            choice.accept(random.pick(standbys()));
        }
    }

    List<Node> standbys() {
        return cluster.nodes().stream()
                .filter(node -> node.server().phase() == Server.Phase.STANDBY)
                .toList();
    }

    Node anyMember() {
        return random.pick(List.copyOf(cluster.nodes()));
    }

    /** The primary with this probability, otherwise any member. */
    Node likelyPrimary(double probability) {
        Optional<Node> primary = cluster.servingPrimary();
        return primary.isPresent() && random.chance(probability) ? primary.get() : anyMember();
    }

    static String seconds(long duration) {
        return ScenarioText.seconds(Duration.ofMillis(duration));
    }

    private void play(String action) {
        player.play(Step.parse("at " + seconds(millis) + ": " + action));
    }

    private static String text(Object... words) {
        return Stream.of(words)
                .map(word -> word instanceof Node node ? node.name() : word.toString())
                .collect(Collectors.joining(" "));
    }
}
