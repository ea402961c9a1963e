package io.matriarch.daemon.overview;

import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.codec.RoleChangeCodec;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.RoleChange;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The latest role changes of all members. An entry stays after its member is lost. Safe for use by
 * any thread.
 */
final class RoleChanges {
    private static final int MAX_CHANGES = 50;

    private static final long MAX_FETCH_INTERVAL = Duration.ofMinutes(1).toNanos();

    /** The timeline history and the journal record one promotion at slightly different times. */
    private static final Duration SAME_PROMOTION = Duration.ofSeconds(30);

    private static final Set<String> FIELDS =
            Set.of(
                    "at",
                    "member",
                    "from",
                    "to",
                    "because",
                    "timeline",
                    "leader_before",
                    "outage_at_least",
                    "outage_at_most",
                    "lost_bytes");

    /** When a member's role last changed and its journal is due, in monotonic nanoseconds. */
    private record Schedule(List<?> fingerprint, long changedAt, long dueAt) {}

    private record Entry(Instant at, Map<String, Object> document) {
        boolean has(String field, Object value) {
            return value.equals(document.get(field));
        }
    }

    private final Map<String, Schedule> schedules = new HashMap<>();
    private final TreeSet<RoleChange> changes =
            new TreeSet<>(
                    Comparator.comparing(RoleChange::at)
                            .thenComparing(RoleChange::member)
                            .thenComparing(RoleChange::to));

    /**
     * Whether to fetch a member's journal now. It is fetched when the member's role has changed,
     * and then at doubling intervals, because the member writes the entry a little later.
     */
    synchronized boolean startFetch(String member, List<?> fingerprint, long now) {
        Schedule last = schedules.get(member);
        boolean unchanged = last != null && last.fingerprint().equals(fingerprint);
        if (unchanged && now - last.dueAt() < 0) {
            return false;
        }
        long changedAt = unchanged ? last.changedAt() : now;
        long interval = Math.min(now - changedAt, MAX_FETCH_INTERVAL);
        schedules.put(member, new Schedule(fingerprint, changedAt, now + interval));
        return true;
    }

    /** Forgets the schedules of all other members. */
    synchronized void scheduleOnly(Set<String> members) {
        schedules.keySet().retainAll(members);
    }

    synchronized void add(List<RoleChange> journal) {
        changes.addAll(journal);
        while (changes.size() > MAX_CHANGES) {
            changes.pollFirst();
        }
    }

    /**
     * The changes as JSON objects, the oldest first.
     *
     * @param history supplies the promotions that no known journal has, such as Patroni's
     */
    synchronized List<Map<String, Object>> documents(List<HistoryLine> history) {
        List<Entry> entries = new ArrayList<>();
        for (RoleChange change : changes) {
            Map<String, Object> document = RoleChangeCodec.document(change);
            document.keySet().retainAll(FIELDS);
            entries.add(new Entry(change.at(), document));
        }
        history.stream()
                .skip(Math.max(0, history.size() - MAX_CHANGES))
                .forEach(line -> missingPromotion(line).ifPresent(entries::add));
        entries.sort(Comparator.comparing(Entry::at));
        addOutagesAcrossRestarts(entries);
        return entries.stream()
                .skip(Math.max(0, entries.size() - MAX_CHANGES))
                .map(Entry::document)
                .toList();
    }

    /**
     * A daemon cannot measure an outage that began before its start, as after a power failure. Such
     * an outage counts from the stop in the journal of the last primary.
     */
    private static void addOutagesAcrossRestarts(List<Entry> entries) {
        Object primary = "";
        Optional<Instant> stoppedAt = Optional.empty();
        Set<Object> restarted = new HashSet<>();
        for (Entry entry : entries) {
            Object member = entry.document().get("member");
            if (entry.has("to", RoleChange.PRIMARY)) {
                if (stoppedAt.isPresent() && restarted.contains(member)) {
                    double seconds =
                            Duration.between(stoppedAt.get(), entry.at()).toMillis() / 1000.0;
                    entry.document().put("outage_at_least", seconds);
                    entry.document().put("outage_at_most", seconds);
                }
                primary = member;
                stoppedAt = Optional.empty();
            } else if (member.equals(primary) && entry.has("from", RoleChange.PRIMARY)) {
                stoppedAt = Optional.of(entry.at());
                restarted.clear();
            } else if (entry.has("from", RoleChange.UNKNOWN)) {
                restarted.add(member);
            }
        }
    }

    private Optional<Entry> missingPromotion(HistoryLine line) {
        Optional<Instant> at = line.time().flatMap(IsoTime::parse).map(OffsetDateTime::toInstant);
        if (at.isEmpty() || line.newLeader().isEmpty()) {
            return Optional.empty();
        }
        String member = line.newLeader().get();
        int timeline = line.timeline() + 1;
        if (changes.stream().anyMatch(change -> isPromotion(change, member, timeline, at.get()))) {
            return Optional.empty();
        }
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("at", IsoTime.text(at.get().atOffset(ZoneOffset.UTC)));
        document.put("member", member);
        document.put("from", RoleChange.REPLICA);
        document.put("to", RoleChange.PRIMARY);
        document.put("timeline", timeline);
        return Optional.of(new Entry(at.get(), document));
    }

    private static boolean isPromotion(RoleChange change, String member, int timeline, Instant at) {
        boolean near = Duration.between(change.at(), at).abs().compareTo(SAME_PROMOTION) < 0;
        return change.member().equals(member)
                && change.to().equals(RoleChange.PRIMARY)
                && (near
                        || change.timeline() == timeline
                                && change.from().equals(RoleChange.REPLICA));
    }
}
