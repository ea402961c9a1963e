package io.matriarch.conformance.history;

import io.matriarch.spi.DcsTraits;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.function.BinaryOperator;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Runs the plans of successive seeds, checks each history, and shrinks one failure of each check.
 */
public final class Campaign {
    /**
     * How many histories run, and how.
     *
     * @param seed of the first plan; each further plan has the next seed
     * @param together how many run at a time, unless they have faults of all servers
     * @param shrinking the time for shrinking all failures
     */
    public record Size(long seed, int count, int together, Duration shrinking) {}

    /**
     * The outcome of all histories.
     *
     * @param judged how many ran to their end; in the others, a client threw on open or close
     * @param calls the number of calls with each outcome
     * @param traits what the clients of the last complete history declared
     * @param failures one for each check that failed
     */
    public record Result(
            Size size,
            int judged,
            Map<Reply.Result, Long> calls,
            DcsTraits traits,
            Map<HistoryCheck, Failure> failures) {}

    /** Follows a campaign while it runs. Called by one thread at a time. */
    public interface Observer {
        /** A planned history has run to its end. */
        default void played(History history) {}

        /** Whether another history may start. */
        default boolean hasTime() {
            return true;
        }

        /** The first violation of a check, as soon as it is known and before it is shrunk. */
        default void violated(Failure failure) {}

        /** A time limit was exceeded on a slow machine, but not when the history ran again. */
        default void unconfirmed(Failure failure) {}

        /** The search for shorter violations begins. */
        default void shrinking() {}
    }

    private final Observer observer;
    private final Map<HistoryCheck, Trial> failed = new EnumMap<>(HistoryCheck.class);
    private final Map<Reply.Result, Long> calls = new EnumMap<>(Reply.Result.class);

    /** The first violation of each check that a slow machine can explain. */
    private final Map<HistoryCheck, Trial> doubtful = new EnumMap<>(HistoryCheck.class);

    private int judged;
    private DcsTraits traits = new DcsTraits(Duration.ZERO, Duration.ZERO, false, true, "");

    private Campaign(Observer observer) {
        this.observer = observer;
    }

    /** Runs a campaign without an observer. */
    public static Result run(Size size, LongFunction<Candidate> plans, Supplier<World> worlds) {
        return run(size, plans, worlds, new Observer() {});
    }

    /**
     * @param plans the plan of a seed, always the same one
     * @param worlds a fresh world for each history
     */
    public static Result run(
            Size size, LongFunction<Candidate> plans, Supplier<World> worlds, Observer observer) {
        Campaign campaign = new Campaign(observer);
        List<Callable<Object>> together = new ArrayList<>();
        List<Callable<Object>> alone = new ArrayList<>();
        for (long seed : LongStream.range(size.seed(), size.seed() + size.count()).toArray()) {
            Candidate plan = plans.apply(seed);
            (Trial.mustRunAlone(plan) ? alone : together)
                    .add(Executors.callable(() -> campaign.play(seed, plan, worlds)));
        }
        Lanes.all(together, size.together());
        Lanes.all(alone, 1);
        campaign.doubtful.forEach((check, trial) -> campaign.confirm(check, trial, worlds));
        return new Result(
                size,
                campaign.judged,
                campaign.calls,
                campaign.traits,
                campaign.shrink(size, worlds));
    }

    private void play(long seed, Candidate plan, Supplier<World> worlds) {
        if (hasTime()) {
            add(Trial.run(seed, plan, worlds));
        }
    }

    private synchronized boolean hasTime() {
        return observer.hasTime();
    }

    private synchronized void add(Trial trial) {
        trial.history().ifPresent(this::count);
        for (HistoryCheck check : HistoryCheck.values()) {
            if (trial.violation(check).isEmpty()) {
                continue;
            }
            if (trial.slowness(check).isEmpty()) {
                fail(check, trial);
            } else {
                doubtful.putIfAbsent(check, trial);
            }
        }
    }

    private void fail(HistoryCheck check, Trial trial) {
        if (!failed.containsKey(check)) {
            observer.violated(trial.failure(check, trial.candidate().plan().size(), 0));
        }
        failed.merge(check, trial, BinaryOperator.minBy(easiestToShrink(check)));
    }

    /** Runs the plan again, this time without other histories beside it. */
    private void confirm(HistoryCheck check, Trial first, Supplier<World> worlds) {
        if (failed.containsKey(check)) {
            return;
        }
        Trial second = Trial.run(first.seed(), first.candidate(), worlds);
        if (second.violation(check).isPresent()) {
            fail(check, second);
        } else {
            observer.unconfirmed(first.failure(check, first.candidate().plan().size(), 0));
        }
    }

    private Map<HistoryCheck, Failure> shrink(Size size, Supplier<World> worlds) {
        Map<HistoryCheck, Failure> failures = new EnumMap<>(HistoryCheck.class);
        if (!failed.isEmpty()) {
            observer.shrinking();
        }
        Deadline end = Deadline.after(Ticker.system(), size.shrinking());
        failed.forEach(
                (check, trial) -> {
                    Duration share = end.remaining().dividedBy(failed.size() - failures.size());
                    failures.put(
                            check, new Shrinker(check, trial, size, worlds).shrink(share, end));
                });
        return failures;
    }

    private void count(History history) {
        history.calls().forEach(call -> calls.merge(call.reply().result(), 1L, Long::sum));
        traits = history.traits();
        judged++;
        observer.played(history);
    }

    private static Comparator<Trial> easiestToShrink(HistoryCheck check) {
        return Comparator.<Trial, Boolean>comparing(trial -> Trial.mustRunAlone(trial.candidate()))
                .thenComparingInt(
                        trial -> trial.upTo(trial.violation(check).orElseThrow()).plan().size())
                .thenComparingLong(Trial::seed);
    }
}
