package io.matriarch.engine.model;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Applies {@code synchronous_cross_site} to the standbys of one primary. */
public final class SyncSites {
    private final CrossSiteMode mode;
    private final int nodeCount;
    private final Optional<String> localSite;

    /** A primary without a site chooses as with {@code any}. */
    public SyncSites(Settings.Synchronous settings, Placement primary) {
        this.mode = primary.site().isPresent() ? settings.crossSite() : CrossSiteMode.ANY;
        this.nodeCount = settings.nodeCount();
        this.localSite = primary.site();
    }

    /** Whether the standbys of some sites must never acknowledge a commit. */
    public boolean excludesSites() {
        return mode == CrossSiteMode.LOCAL_ONLY || mode == CrossSiteMode.REMOTE_ONLY;
    }

    /** A warning if the site of a future primary leaves it without a synchronous standby. */
    public static Optional<String> missingStandby(
            Settings.Synchronous settings, Member primary, Collection<Member> members) {
        SyncSites sites = new SyncSites(settings, primary.placement());
        boolean missing =
                settings.mode() != Settings.SynchronousMode.OFF
                        && sites.excludesSites()
                        && members.stream()
                                .filter(
                                        it ->
                                                !it.name().equals(primary.name())
                                                        && !it.tags().nosync())
                                .noneMatch(sites::allows);
        return missing
                ? Optional.of(
                        "synchronous_cross_site allows no standby for %s, so commits would %s"
                                .formatted(
                                        primary.name(),
                                        settings.strict() ? "block" : "be asynchronous"))
                : Optional.empty();
    }

    /** Whether commits may wait for this standby. */
    public boolean allows(Member standby) {
        return !excludesSites() || isPreferred(standby);
    }

    /**
     * The standbys to list, the best first. Quorum mode lists all of them, so one that is not
     * preferred is included only to reach {@code synchronous_node_count}.
     *
     * @param ranked the allowed standbys; their order within a site is kept
     */
    public List<Member> select(List<Member> ranked) {
        if (mode == CrossSiteMode.BALANCED) {
            return inRounds(ranked);
        }
        long preferred = ranked.stream().filter(this::isPreferred).count();
        return ranked.stream()
                .sorted(Comparator.comparing(standby -> !isPreferred(standby)))
                .limit(Math.max(preferred, nodeCount))
                .toList();
    }

    private boolean isPreferred(Member standby) {
        return switch (mode) {
            case ANY, BALANCED -> true;
            case LOCAL_ONLY, PREFER_LOCAL -> standby.placement().isIn(localSite);
            case REMOTE_ONLY, PREFER_REMOTE -> standby.placement().isOutside(localSite);
        };
    }

    /** Each round takes one standby from each remote site, and then a local one. */
    private List<Member> inRounds(List<Member> ranked) {
        Map<Optional<String>, Integer> taken = new HashMap<>();
        Map<String, Integer> rounds = new HashMap<>();
        ranked.forEach(it -> rounds.put(it.name(), taken.merge(it.site(), 1, Integer::sum)));
        Comparator<Member> order =
                Comparator.comparing((Member it) -> it.site().isEmpty())
                        .thenComparing(it -> rounds.get(it.name()))
                        .thenComparing(it -> it.placement().isIn(localSite));
        return ranked.stream().sorted(order).toList();
    }
}
