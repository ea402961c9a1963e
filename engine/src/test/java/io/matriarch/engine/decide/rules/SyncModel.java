package io.matriarch.engine.decide.rules;

import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.model.SyncState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A leader and its standbys at integer positions, whose commits are acknowledged as PostgreSQL does
 * it, while {@link SyncStep} is taken one step at a time between anything else that may happen.
 */
final class SyncModel {
    /** What is tried out in place of {@link SyncStep#next}. */
    @FunctionalInterface
    interface Steps {
        SyncStep next(
                String me,
                SyncState published,
                StandbyNames inForce,
                StandbyNames wanted,
                Set<String> confirmed);
    }

    private static final int TRACE = 25;

    private final Random random;
    private final Steps steps;

    /** Whether a standby that has confirmed once counts for ever. */
    private final boolean sticky;

    private final Map<String, Integer> positions = new TreeMap<>();
    private final Set<String> connected = new TreeSet<>();
    private final Set<String> ready = new TreeSet<>();
    private final List<String> trace = new ArrayList<>();
    private String leader = "a";
    private SyncState published = SyncState.NONE;
    private StandbyNames inForce = StandbyNames.OFF;
    private int mark;
    private int acknowledged;
    private boolean quorum;
    private boolean strict;
    private int count = 1;

    SyncModel(long seed, Steps steps, boolean sticky) {
        this.random = new Random(seed);
        this.steps = steps;
        this.sticky = sticky;
        for (String name : List.of("a", "b", "c", "d", "e").subList(0, 3 + random.nextInt(3))) {
            positions.put(name, 0);
        }
        quorum = random.nextBoolean();
    }

    /** What was broken, with the steps that led to it; empty if nothing was. */
    Optional<String> run(int events) {
        for (int i = 0; i < events; i++) {
            happen(random.nextInt(100));
            acknowledge();
            if (lacking() > published.quorum()) {
                return Optional.of(
                        "acknowledged "
                                + acknowledged
                                + ", but "
                                + lacking()
                                + " of the voters lack it: "
                                + this
                                + "\n"
                                + String.join("\n", trace));
            }
        }
        return Optional.empty();
    }

    private void happen(int what) {
        if (what < 25) {
            positions.merge(leader, 1, Integer::sum);
        } else if (what < 50) {
            receive();
        } else if (what < 60) {
            toggle();
        } else if (what < 64) {
            configure();
        } else if (what < 66) {
            fail();
        } else {
            step();
        }
    }

    private List<String> standbys() {
        return positions.keySet().stream().filter(name -> !name.equals(leader)).toList();
    }

    private String anyStandby() {
        List<String> all = standbys();
        return all.get(random.nextInt(all.size()));
    }

    private void receive() {
        String name = anyStandby();
        int behind = positions.get(leader) - positions.get(name);
        if (connected.contains(name) && behind > 0) {
            positions.merge(name, 1 + random.nextInt(behind), Integer::sum);
        }
    }

    private void toggle() {
        String name = anyStandby();
        if (!connected.remove(name)) {
            connected.add(name);
        }
        note((connected.contains(name) ? "connects: " : "disconnects: ") + name);
    }

    private void configure() {
        switch (random.nextInt(3)) {
            case 0 -> quorum = !quorum;
            case 1 -> strict = !strict;
            default -> count = 1 + random.nextInt(3);
        }
        note("configured: quorum " + quorum + ", strict " + strict + ", count " + count);
    }

    /** Somebody takes over who may, and has what the others of the set lack. */
    private void fail() {
        List<String> voters = new ArrayList<>(published.voters());
        if (voters.size() <= published.quorum()) {
            return;
        }
        java.util.Collections.shuffle(voters, random);
        leader =
                voters.subList(0, published.quorum() + 1).stream()
                        .max(Comparator.comparing(positions::get))
                        .orElseThrow();
        int end = positions.get(leader);
        positions.replaceAll((name, position) -> Math.min(position, end));
        connected.clear();
        ready.clear();
        published = SyncStep.onlyMe(leader);
        inForce = strict ? StandbyNames.nobody(quorum) : StandbyNames.OFF;
        note("leads: " + leader);
    }

    private StandbyNames wanted() {
        List<String> fit = standbys().stream().filter(connected::contains).toList();
        if (fit.isEmpty() && strict) {
            return inForce.count() > 0 ? inForce : StandbyNames.nobody(quorum);
        }
        return quorum
                ? StandbyNames.any(count, fit)
                : StandbyNames.all(fit.subList(0, Math.min(count, fit.size())));
    }

    private void step() {
        StandbyNames wanted = wanted();
        for (String name : connected) {
            if (!name.equals(leader) && positions.get(name) >= mark) {
                ready.add(name);
            }
        }
        if (!sticky) {
            ready.removeIf(name -> !connected.contains(name) || positions.get(name) < mark);
        }
        Set<String> confirmed = new TreeSet<>(ready);
        confirmed.retainAll(wanted.names());
        SyncStep next =
                steps.next(
                        leader,
                        published,
                        inForce,
                        wanted,
                        inForce.equals(wanted) ? confirmed : Set.of());
        if (next instanceof SyncStep.Publish publish) {
            published = publish.state();
            note("published: " + published);
        } else if (next instanceof SyncStep.Await await) {
            inForce = await.names();
            mark = positions.get(leader);
            note("waits for: " + inForce.text() + ", mark " + mark);
        }
    }

    private void acknowledge() {
        if (inForce.count() == 0) {
            acknowledged = Math.max(acknowledged, positions.get(leader));
            return;
        }
        inForce.names().stream()
                .filter(connected::contains)
                .map(positions::get)
                .sorted(Comparator.reverseOrder())
                .skip(inForce.count() - 1L)
                .findFirst()
                .ifPresent(position -> acknowledged = Math.max(acknowledged, position));
    }

    private long lacking() {
        return published.voters().stream()
                .filter(name -> positions.get(name) < acknowledged)
                .count();
    }

    private void note(String what) {
        trace.add(what + "   " + positions);
        if (trace.size() > TRACE) {
            trace.remove(0);
        }
    }

    @Override
    public String toString() {
        return leader + " leads, " + published + ", waits for " + inForce.text() + ", " + positions;
    }
}
