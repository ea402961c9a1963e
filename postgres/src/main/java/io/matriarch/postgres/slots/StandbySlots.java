package io.matriarch.postgres.slots;

import io.matriarch.engine.model.Cascade;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.SlotName;
import io.matriarch.engine.model.SlotSettings.Decoding;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.slots.WantedSlots.Wanted;
import io.matriarch.postgres.sql.Sql;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The logical slots of a standby: where the leader's are, so that their consumers go on after a
 * failover. Used by one lane.
 */
final class StandbySlots {
    /** Never beyond what was replayed, and only while nobody uses the slot. */
    private static final String ADVANCE =
            "SELECT pg_catalog.pg_replication_slot_advance(s.slot_name, t.lsn)"
                    + " FROM pg_catalog.pg_replication_slots s, LATERAL (SELECT"
                    + " LEAST(%s::pg_lsn, pg_catalog.pg_last_wal_replay_lsn()) AS lsn) t"
                    + " WHERE s.slot_name = %s AND NOT s.active AND s.confirmed_flush_lsn < t.lsn"
                    + " AND pg_catalog.pg_is_in_recovery()";

    private final Instance instance;
    private final Executor background;
    private final SlotJobs jobs;
    private final SlotCopies copies;
    private final SlotReadiness readiness;
    private final AtomicBoolean asking = new AtomicBoolean();
    private Optional<ServerProcess> server = Optional.empty();
    private Optional<String> leads = Optional.empty();

    StandbySlots(
            Instance instance,
            Executor background,
            SlotJobs jobs,
            SlotCopies copies,
            SlotReadiness readiness) {
        this.instance = instance;
        this.background = background;
        this.jobs = jobs;
        this.copies = copies;
        this.readiness = readiness;
    }

    /**
     * @param wanted all slots that this standby shall have
     * @param present all that it has
     * @param wakeUp is called when this standby may restart to load copied slots
     */
    void keep(
            Map<String, Wanted> wanted,
            Map<String, Slot> present,
            ClusterView view,
            Runnable wakeUp) {
        Optional<ServerProcess> running = instance.postmaster();
        if (!running.equals(server) || !view.leader().equals(leads)) {
            readiness.beginAnew();
            server = running;
            leads = view.leader();
        }
        Map<String, Decoding> missing = new TreeMap<>();
        Map<String, OptionalLong> horizons = new TreeMap<>();
        wanted.forEach(
                (name, slot) -> {
                    if (slot.decoding().isEmpty() || slot.position().isZero()) {
                        return; // physical, or the leader has none yet
                    }
                    Slot here = present.get(name);
                    if (here == null) {
                        missing.put(name, slot.decoding().get());
                    } else if (here.decoding().equals(slot.decoding()) && !here.serversOwn()) {
                        horizons.put(name, here.horizon());
                        advance(name, slot, here);
                    }
                });
        Optional<Member> leader =
                view.leaderMember()
                        .filter(member -> !member.name().equals(instance.setup().memberName()));
        if (leader.isPresent() && asking.compareAndSet(false, true)) {
            String link = SlotName.of(topOfChain(instance.setup().memberName(), view));
            background.execute(
                    () -> {
                        try {
                            copies.fetch(leader.get(), missing);
                            readiness.look(leader.get(), link, horizons);
                            awaitTurn(view, wakeUp);
                        } finally {
                            asking.set(false);
                        }
                    });
        }
    }

    private void awaitTurn(ClusterView view, Runnable wakeUp) {
        Set<String> slots = copies.awaitingTurn();
        if (!slots.isEmpty()) {
            new RestartTurn(instance).await(view, slots);
            copies.beginTurn();
            wakeUp.run();
        }
    }

    private void advance(String name, Wanted wanted, Slot here) {
        if (wanted.position().after(here.confirmed()) && !here.active()) {
            jobs.run(
                    name,
                    here.decoding().orElseThrow(),
                    ADVANCE.formatted(
                            Sql.literal(wanted.position().toString()), Sql.literal(name)));
        }
    }

    /** Who of the members between this one and the leader streams from the leader itself. */
    private static String topOfChain(String me, ClusterView view) {
        String top = me;
        for (int hops = 0; hops < view.members().size(); hops++) {
            Optional<String> next =
                    Optional.ofNullable(view.members().get(top))
                            .flatMap(member -> Cascade.upstream(view, member))
                            .map(Member::name);
            if (next.isEmpty()) {
                return top;
            }
            top = next.get();
        }
        return top;
    }
}
