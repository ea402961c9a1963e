package io.matriarch.conformance.history;

import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Counts, over all histories of a run, the situations in which each check could have found a
 * violation. A history counts only if the DCS answered most calls on healthy links. Thread-safe.
 */
public final class HistoryEvidence {
    /**
     * One kind of situation.
     *
     * @param what a plural noun phrase
     */
    public record Count(String what, long seen, long needed) {}

    private record Kind(String what, int needed, ToLongFunction<History> counter) {}

    private static final int ENOUGH_HISTORIES = 10;

    private final int neededHistories;
    private final Map<HistoryCheck, Long> situations = new EnumMap<>(HistoryCheck.class);
    private int usable;
    private long calls;
    private long answered;
    private String slowness = "";

    /** For a run that plans this many histories. */
    public HistoryEvidence(int planned) {
        neededHistories = Math.min((planned + 1) / 2, ENOUGH_HISTORIES);
    }

    private static Kind kindOf(HistoryCheck check) {
        return switch (check) {
            case ONE_HOLDER ->
                    new Kind(
                            "attempts on another member's valid lease", 10, LeaseChecks::contested);
            case CONSERVATIVE_EXPIRY ->
                    new Kind("snapshots during a valid lease", 10, LeaseChecks::observed);
            case HOLDER_RENEWS ->
                    new Kind(
                            "renewals of a valid lease",
                            5,
                            history -> LeaseChecks.renewals(history, true));
            case SUCCESSOR_RENEWS ->
                    new Kind(
                            "renewals by a restarted holder",
                            1,
                            history -> LeaseChecks.renewals(history, false));
            case NO_STALE_PROOF ->
                    new Kind(
                            "renewals by a former holder", 2, LeaseChecks::renewalsByFormerHolders);
            case EPOCHS_RISE -> new Kind("changes of the holder", 2, LeaseChecks::changesOfHolder);
            case LINEARIZABLE ->
                    new Kind("writes that lost to another write", 10, HistoryEvidence::conflicts);
            case READS_ADVANCE ->
                    new Kind("snapshots with a written entry", 10, HistoryEvidence::readsOfEntries);
            case NO_LOST_WAKE_UP ->
                    new Kind("changes of watched entries", 10, WatchChecks::checkedChanges);
            case KNOWN_ENDINGS, NO_ANSWER_FROM_NOWHERE, DEADLINES_KEPT ->
                    new Kind(
                            "calls while the DCS was unreachable",
                            5,
                            history ->
                                    history.calls().stream().filter(history::wasSevered).count());
            case RECOVERY ->
                    new Kind(
                            "faults",
                            1,
                            history ->
                                    history.troubles().stream()
                                            .filter(trouble -> !trouble.action().ends())
                                            .count());
        };
    }

    private static long conflicts(History history) {
        return history.calls().stream()
                .filter(call -> call.action() == Action.WRITE && call.ended(Reply.Result.REFUSED))
                .count();
    }

    private static long readsOfEntries(History history) {
        return history.reads()
                .map(read -> read.snapshot().orElseThrow().entries().keySet())
                .filter(kinds -> !Collections.disjoint(kinds, Change.KINDS))
                .count();
    }

    /** Adds a finished history. */
    public synchronized void add(History history) {
        // Calls before and after the plan are repeated until they succeed, so they do not count.
        List<Asked> undisturbed =
                history.calls().stream()
                        .filter(call -> call.invoked() - history.healed() < 0)
                        .filter(
                                call ->
                                        history.calm(call.seat()).stream()
                                                .anyMatch(calm -> calm.contains(call)))
                        .toList();
        long successful = undisturbed.stream().filter(Asked::answered).count();
        calls += undisturbed.size();
        answered += successful;
        if (2 * successful > undisturbed.size()) {
            usable++;
            for (HistoryCheck check : HistoryCheck.values()) {
                situations.merge(check, kindOf(check).counter.applyAsLong(history), Long::sum);
            }
        } else if (slowness.isEmpty()) {
            slowness = history.slowness();
        }
    }

    /** Why the histories say nothing about any rule, if that is so. */
    public synchronized Optional<String> overload() {
        if (usable >= neededHistories) {
            return Optional.empty();
        }
        return Optional.of(
                "the DCS answered only %d of %d calls on healthy links, so %d histories count, but at least %d are needed; run fewer at a time, with the Java option -Dconformance.together=2%s"
                        .formatted(answered, calls, usable, neededHistories, slowness));
    }

    /** What the histories have shown for this check. */
    public synchronized Count of(HistoryCheck check) {
        Kind kind = kindOf(check);
        return new Count(
                kind.what + " in histories", situations.getOrDefault(check, 0L), kind.needed);
    }
}
