package io.matriarch.conformance.history;

import io.matriarch.conformance.history.Action.Target;
import io.matriarch.spi.DcsTraits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Plays the plans of successive seeds and judges each history. The first failure of each check is
 * made smaller as long as time allows.
 */
public final class Campaign {
    /**
     * How much is played.
     *
     * @param seed of the first plan; each next one has the next seed
     * @param count how many
     * @param together how many at a time, where the servers are left alone
     * @param shrinking how long a failing plan is made smaller
     */
    public record Size(long seed, int count, int together, Duration shrinking) {}

    /**
     * What came of it.
     *
     * @param judged how many histories came to their end; in the others a client broke
     * @param calls made in all histories, by how they ended
     * @param traits what the clients of the last judged history declared
     * @param failures the first of each check that failed
     */
    public record Result(
            Size size,
            int judged,
            Map<Reply.Result, Long> calls,
            DcsTraits traits,
            Map<HistoryCheck, Failure> failures) {}

    private final Size size;
    private final LongFunction<Candidate> plans;
    private final Supplier<World> worlds;
    private final Map<HistoryCheck, Failure> failures = new EnumMap<>(HistoryCheck.class);
    private final Map<Reply.Result, Long> calls = new EnumMap<>(Reply.Result.class);
    private int judged;
    private DcsTraits traits = new DcsTraits(Duration.ZERO, Duration.ZERO, false, true, "");

    private record Judged(Candidate candidate, long seed, Played played) {}

    /** What came of a plan: a history, or the finding that a client broke and ended it. */
    private record Played(Optional<History> history, Optional<Finding> broken) {
        /** O1 is broken by a client that throws where the contract lets it throw nothing. */
        List<Finding> findings(HistoryCheck check) {
            return check == HistoryCheck.KNOWN_ENDINGS && broken.isPresent()
                    ? List.of(broken.get())
                    : history.map(check::findings).orElse(List.of());
        }

        String excerpt(Finding finding) {
            return history.map(played -> played.excerpt(finding.calls()))
                    .orElse("  none: the history was aborted");
        }
    }

    private Campaign(Size size, LongFunction<Candidate> plans, Supplier<World> worlds) {
        this.size = size;
        this.plans = plans;
        this.worlds = worlds;
    }

    /**
     * @param plans the plan of a seed, always the same one
     * @param worlds a fresh world for each history
     */
    public static Result run(Size size, LongFunction<Candidate> plans, Supplier<World> worlds) {
        Campaign campaign = new Campaign(size, plans, worlds);
        campaign.playAll();
        return new Result(
                size,
                campaign.judged,
                campaign.calls,
                campaign.traits,
                Map.copyOf(campaign.failures));
    }

    /** Faults of the servers hit everybody, so such a history is played alone. */
    private void playAll() {
        List<Long> together = new ArrayList<>();
        List<Long> alone = new ArrayList<>();
        for (long seed = size.seed(); seed < size.seed() + size.count(); seed++) {
            boolean concernsAll =
                    plans.apply(seed).plan().stream()
                            .anyMatch(step -> step.action().target() == Target.SERVER);
            (concernsAll ? alone : together).add(seed);
        }
        playTogether(together, size.together());
        playTogether(alone, 1);
    }

    private void playTogether(List<Long> seeds, int width) {
        List<Candidate> candidates = seeds.stream().map(plans::apply).toList();
        List<Callable<Played>> plays = new ArrayList<>();
        for (int i = 0; i < seeds.size(); i++) {
            Candidate candidate = candidates.get(i);
            long seed = seeds.get(i);
            plays.add(() -> play(candidate, seed));
        }
        List<Played> played = Lanes.all(plays, width);
        for (int i = 0; i < seeds.size(); i++) {
            judge(new Judged(candidates.get(i), seeds.get(i), played.get(i)));
        }
    }

    /** What fails but a client is the surroundings' and no verdict; it ends the campaign. */
    private Played play(Candidate candidate, long seed) {
        try (World world = worlds.get()) {
            return new Played(Optional.of(Player.play(candidate.plan(), world)), Optional.empty());
        } catch (ClientBroken e) {
            return new Played(
                    Optional.empty(), Optional.of(new Finding(e.getMessage(), List.of())));
        } catch (RuntimeException e) {
            throw new IllegalStateException(
                    "could not run the history of seed " + seed + ": " + e, e);
        }
    }

    private void judge(Judged judged) {
        judged.played().history().ifPresent(this::count);
        for (HistoryCheck check : HistoryCheck.values()) {
            if (!failures.containsKey(check)) {
                List<Finding> findings = judged.played().findings(check);
                if (!findings.isEmpty()) {
                    failures.put(check, shrunk(check, judged, findings.get(0)));
                }
            }
        }
    }

    private void count(History history) {
        history.calls().forEach(call -> calls.merge(call.reply().result(), 1L, Long::sum));
        traits = history.traits();
        judged++;
    }

    /** A smaller plan counts if its history breaks the same rule. */
    private Failure shrunk(HistoryCheck check, Judged judged, Finding first) {
        long end = System.nanoTime() + size.shrinking().toNanos();
        Candidate best = judged.candidate();
        Finding found = first;
        Played last = judged.played();
        int tries = 0;
        Iterator<Candidate> smaller = best.smaller().iterator();
        while (System.nanoTime() - end < 0 && smaller.hasNext()) {
            Candidate next = smaller.next();
            Played played = play(next, judged.seed());
            tries++;
            Optional<Finding> again = played.findings(check).stream().findFirst();
            if (again.isPresent()) {
                best = next;
                found = again.get();
                last = played;
                smaller = best.smaller().iterator();
            }
        }
        return new Failure(
                check,
                judged.seed(),
                found,
                best.plan(),
                judged.candidate().plan().size(),
                tries,
                last.excerpt(found));
    }
}
