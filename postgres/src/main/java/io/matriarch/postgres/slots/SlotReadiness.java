package io.matriarch.postgres.slots;

import io.matriarch.engine.model.Member;
import io.matriarch.postgres.server.Installation;
import java.sql.SQLException;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which logical slots of a standby can be used after a promotion. Decoding needs the catalog as it
 * was, so the leader must have kept its old rows without a gap: first for its own slot, then for
 * this standby, whose feedback says what it needs. May be used by any thread.
 */
final class SlotReadiness {
    private static final Logger log = LoggerFactory.getLogger(SlotReadiness.class);
    private static final SlotTroubles.Subject SUBJECT =
            new SlotTroubles.Subject(
                    "logical replication slots are not ready for a failover yet",
                    "the leader now retains catalog rows for this member's logical replication"
                            + " slots");

    private final Supplier<Installation> installation;
    private final SlotTroubles troubles;

    /** What the leader's own slot kept when the slot was first seen here; empty = not asked yet. */
    private final Map<String, OptionalLong> unsafe = new TreeMap<>();

    private Set<String> safe = Set.of();

    SlotReadiness(Supplier<Installation> installation, SlotTroubles troubles) {
        this.installation = installation;
        this.troubles = troubles;
    }

    /** After a restart, or under another leader, there may have been a gap. */
    synchronized void beginAnew() {
        safe = Set.of();
        unsafe.clear();
    }

    /**
     * @param link the slot by which the standbys of this chain hang on the leader
     * @param local the oldest transaction whose catalog rows each slot needs here
     */
    void look(Member leader, String link, Map<String, OptionalLong> local) {
        Set<String> open = open(local.keySet());
        if (open.isEmpty()) {
            return;
        }
        Set<String> asked = new TreeSet<>(open);
        asked.add(link);
        try {
            Map<String, OptionalLong> theirs =
                    new LeaderSlots(installation.get().config(), leader).horizons(asked);
            OptionalLong kept = theirs.getOrDefault(link, OptionalLong.empty());
            if (kept.isEmpty()) {
                troubles.tell(
                        SUBJECT,
                        "the leader retains no catalog rows for this member (no catalog_xmin);"
                                + " hot_standby_feedback must be on, also in postgresql.auto.conf, and"
                                + " the member must stream through the slot "
                                + link);
            } else {
                troubles.over(SUBJECT);
            }
            open.forEach(name -> judge(name, theirs.get(name), kept, local.get(name)));
        } catch (SQLException e) {
            troubles.tell(SUBJECT, e.getMessage() + "; will query the leader again");
        }
    }

    private synchronized Set<String> open(Set<String> present) {
        safe = new TreeSet<>(safe);
        safe.retainAll(present);
        unsafe.keySet().retainAll(present);
        present.stream()
                .filter(name -> !safe.contains(name))
                .forEach(name -> unsafe.putIfAbsent(name, OptionalLong.empty()));
        return new TreeSet<>(unsafe.keySet());
    }

    private synchronized void judge(
            String name, OptionalLong leaders, OptionalLong kept, OptionalLong local) {
        OptionalLong first = unsafe.get(name);
        if (first == null) {
            return;
        }
        if (first.isPresent() && isGapless(first, kept, local)) {
            unsafe.remove(name);
            safe.add(name);
            log.info("Logical slot {} is safe to be used after a failover", name);
        } else if (first.isEmpty() && leaders != null && kept.isPresent()) {
            unsafe.put(name, leaders);
        }
    }

    /**
     * @param first what the leader's slot kept at first
     * @param kept what the leader keeps for this standby since
     * @param local what the slot needs here
     */
    static boolean isGapless(OptionalLong first, OptionalLong kept, OptionalLong local) {
        return first.isPresent()
                && kept.isPresent()
                && local.isPresent()
                && !isLater(first.getAsLong(), kept.getAsLong())
                && !isLater(kept.getAsLong(), local.getAsLong());
    }

    /** Transaction numbers go round. */
    private static boolean isLater(long a, long b) {
        return (int) (a - b) > 0;
    }

    /** This server leads now: what was not safe by then must be told. */
    synchronized void promoted() {
        unsafe.keySet()
                .forEach(
                        name ->
                                log.error(
                                        "logical replication slot '{}' was not ready for a failover"
                                                + " when this member was promoted; its consumer may"
                                                + " miss changes and should be resynchronized",
                                        name));
        beginAnew();
    }
}
