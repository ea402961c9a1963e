package io.matriarch.engine.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Chooses the ordinary faults of a seed. These are the {@link FaultKinds} that have a weight, the
 * {@link Mishaps}, and the faults here, whose targets or durations need more than a range.
 */
final class OrdinaryFaults {
    private final Cluster cluster;
    private final Faults faults;
    private final FaultGenerator generator;
    private final RandomStream random;

    /** Each choice is listed as often as its weight says. */
    private final List<Runnable> choices = new ArrayList<>();

    OrdinaryFaults(Cluster cluster, Faults faults, FaultGenerator generator, RandomStream random) {
        this.cluster = cluster;
        this.faults = faults;
        this.generator = generator;
        this.random = random;
        FaultKinds.all().forEach(kind -> add(kind.frequency().weight(), () -> inject(kind)));
        new Mishaps(cluster, faults, generator, random).all().forEach(mishap -> add(30, mishap));
        add(60, this::crashPostgres);
        add(60, this::changePrimary);
        add(60, this::endLeaseAtWrongTime);
        add(30, this::freezeDaemon);
        add(30, this::reinitialize);
        add(30, this::restoreDcsKeys);
    }

    private void add(int weight, Runnable choice) {
        choices.addAll(Collections.nCopies(weight, choice));
    }

    void injectOne() {
        if (!faults.timing().more().isEmpty()
                && cluster.nodes().stream().noneMatch(Node::isPeer)
                && random.chance(0.15)) {
            Map<String, Object> mode =
                    random.chance(0.2) ? Map.of() : random.pick(Timing.SYNCHRONOUS);
            generator.inject("edit-config", ScenarioText.settings(mode));
        } else {
            random.pick(choices).run();
        }
    }

    /** In a mixture of all kinds, one fault often hides the effect of the next. */
    void keepFewKinds() {
        List<Runnable> few =
                Stream.generate(() -> random.pick(choices)).limit(random.between(5, 14)).toList();
        choices.clear();
        choices.addAll(few);
    }

    /** For failsafe mode: members fail and return while the DCS is down. */
    void loseDcsForMinutes() {
        generator.injectBetween(60_000, 300_000, random.chance(0.5) ? "stop-dcs" : "freeze-dcs");
        List<Runnable> meanwhile =
                List.of(
                        () -> inject("isolate"),
                        () -> inject(random.chance(0.4) ? "drop-packets" : "partition"),
                        () -> inject("kill-daemon"),
                        this::freezeDaemon,
                        this::crashPostgres);
        for (long i = random.between(0, 2); i > 0; i--) {
            generator.later(5_000, 200_000, random.pick(meanwhile));
        }
    }

    private void inject(String kind) {
        inject(FaultKinds.named(kind));
    }

    private void inject(FaultKind kind) {
        List<Object> words = new ArrayList<>(List.of(kind.name()));
        for (int i = 0; i < kind.parameters().size(); i++) {
            words.add(i == 0 ? target() : generator.anyMember());
        }
        if (kind.end().isPresent()) {
            FaultKind.Frequency range = kind.frequency();
            generator.injectBetween(range.leastMillis(), range.mostMillis(), words.toArray());
        } else {
            generator.inject(words.toArray());
        }
    }

    private Node target() {
        return generator.likelyPrimary(0.5);
    }

    private void crashPostgres() {
        Node node = target();
        if (random.chance(0.2)) {
            generator.injectBetween(2_000, 40_000, "fail-start", node);
        }
        generator.inject("crash-postgres", node);
    }

    private void freezeDaemon() {
        generator.injectBetween(
                100, random.chance(0.5) ? 2_000 : 45_000, "freeze-daemon", target());
    }

    private void changePrimary() {
        generator.withPrimary(
                primary -> {
                    Node candidate =
                            random.pick(
                                    cluster.nodes().stream().filter(n -> n != primary).toList());
                    switch ((int) random.between(1, 3)) {
                        case 1 -> generator.inject("switchover-from", primary);
                        case 2 -> generator.inject("switchover", primary, candidate);
                        default -> generator.inject("failover-to", candidate);
                    }
                });
    }

    private void reinitialize() {
        List<Node> standbys =
                generator.standbys().stream()
                        .filter(n -> n.isDaemonRunning() && !n.isPeer())
                        .toList();
        if (!standbys.isEmpty()) {
            generator.inject("reinit", random.pick(standbys));
        }
    }

    private void endLeaseAtWrongTime() {
        Node node = target();
        StoreService dcs = cluster.store();
        if (dcs.kind().mayEndEarly() && dcs.serves() && random.chance(0.7)) {
            generator.inject("expire-lease");
        } else {
            long extension = random.between(0, 2_000L * faults.timing().ttl());
            generator.inject("extend-leases", FaultGenerator.seconds(extension));
        }
        if (random.chance(0.5)) {
            generator.injectBetween(1_000, 60_000, "isolate", node);
        }
    }

    private void restoreDcsKeys() {
        String backup = generator.backUpDcs();
        generator.later(
                5_000,
                60_000,
                () -> {
                    generator.inject("stop-dcs");
                    generator.later(
                            5_000, 60_000, () -> generator.inject("restore-dcs-keys", backup));
                });
    }
}
