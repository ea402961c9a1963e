package io.matriarch.engine.decide;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.SlotName;
import io.matriarch.engine.model.SlotSettings;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Since when nobody leads, and whether all who may have rows can have shown themselves. After an
 * outage of the store they publish themselves one by one, and a daemon that has begun since then
 * does not know of them. Times are monotonic nanoseconds.
 *
 * @param freeSince the store has shown, without a break, that nobody holds the lease
 * @param strangeSince a process that has never seen a leader misses other members
 * @param storeMissedAt the last look at which the store was silent
 */
public record Vacancy(
        OptionalLong freeSince, OptionalLong strangeSince, OptionalLong storeMissedAt) {
    static final Vacancy NONE =
            new Vacancy(OptionalLong.empty(), OptionalLong.empty(), OptionalLong.empty());

    /**
     * Members of Matriarch notice within half a second that a store has been started again. A whole
     * cycle would hold up each new cluster that is started together with its store.
     */
    private static final Duration PUBLISHED = Duration.ofSeconds(2);

    Vacancy look(Situation s, boolean wasPrimary) {
        boolean free = s.view().filter(ClusterView::isUnlocked).isPresent();
        boolean strange =
                free && s.oldView().flatMap(ClusterView::leader).isEmpty() && misses(s, wasPrimary);
        return new Vacancy(
                Notices.since(freeSince, free, s.now()),
                Notices.since(strangeSince, strange, s.now()),
                s.view().isEmpty() ? OptionalLong.of(s.now()) : storeMissedAt);
    }

    /**
     * Whoever led last needs nobody's rows. But another one may have led since where the leader
     * goes on without the store; or where the store was silent, and may be back with older data.
     */
    private boolean misses(Situation s, boolean wasPrimary) {
        boolean alone = s.cluster().members().keySet().stream().allMatch(s.me().name()::equals);
        return !wasPrimary && alone
                || (!wasPrimary || storeMissedAt.isPresent()) && !slotsOfAbsent(s).isEmpty()
                || Failsafe.namesAbsent(s);
    }

    /** The last leader had standbys that are not to be seen. */
    private static Set<String> slotsOfAbsent(Situation s) {
        Set<String> slots = new TreeSet<>(s.cluster().status().slots().keySet());
        s.cluster().members().keySet().forEach(member -> slots.remove(SlotName.of(member)));
        slots.removeAll(SlotSettings.of(s.settings().document()).permanent().keySet());
        return slots;
    }

    /** Members are missed, and even one of Patroni would not have published itself yet. */
    boolean awaitsAbsent(Situation s) {
        Duration cycle = s.settings().loopWait().plus(s.settings().retryTimeout());
        return isWithin(strangeSince, cycle, s);
    }

    /** Whoever could lead would have done so. */
    boolean hasLastedTwoLeases(Situation s) {
        return freeSince.isPresent() && !isWithin(freeSince, s.settings().ttl().multipliedBy(2), s);
    }

    /** That the store shows no member says nothing yet. */
    boolean isStoreJustBack(Situation s) {
        return isWithin(storeMissedAt, PUBLISHED, s);
    }

    private static boolean isWithin(OptionalLong since, Duration time, Situation s) {
        return since.isPresent() && s.now() - since.getAsLong() < time.toNanos();
    }
}
