package io.matriarch.engine.model;

import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A cluster as one read of the store showed it. Malformed values have become empty ones.
 *
 * @param initialize the system identifier, empty text while somebody bootstraps; absent = never
 *     initialised
 * @param config the dynamic configuration; absent if the key is missing or no object
 * @param configVersion version of the config key, also when its value is unusable
 * @param leader who holds the lease
 * @param members every registered member by name; a leader without a member key is in it with no
 *     data
 * @param failover a pending request; absent when the key is missing or empty
 * @param failoverVersion version of the failover key, also when it holds no request
 * @param sync never null; {@link SyncState#NONE} when empty
 * @param syncVersion version of the sync key
 * @param history absent = unknown, empty list = still on timeline 1
 * @param status never null
 * @param failsafe member name to URL; empty when absent
 * @param snapshot what it was made from
 */
public record ClusterView(
        Optional<String> initialize,
        Optional<Map<String, Object>> config,
        Optional<Version> configVersion,
        Optional<String> leader,
        SortedMap<String, Member> members,
        Optional<FailoverRequest> failover,
        Optional<Version> failoverVersion,
        SyncState sync,
        Optional<Version> syncVersion,
        Optional<List<HistoryLine>> history,
        ClusterStatus status,
        Map<String, String> failsafe,
        Snapshot snapshot) {
    private static final int SYSTEM_ID_DIGITS = 10;

    public ClusterView {
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
        history = history.map(List::copyOf);
        failsafe = Collections.unmodifiableMap(new TreeMap<>(failsafe));
    }

    public ClusterView withStatus(ClusterStatus next) {
        return new ClusterView(
                initialize,
                config,
                configVersion,
                leader,
                members,
                failover,
                failoverVersion,
                sync,
                syncVersion,
                history,
                next,
                failsafe,
                snapshot);
    }

    public ClusterView with(Optional<String> holder, SortedMap<String, Member> known) {
        return new ClusterView(
                initialize,
                config,
                configVersion,
                holder,
                known,
                failover,
                failoverVersion,
                sync,
                syncVersion,
                history,
                status,
                failsafe,
                snapshot);
    }

    /** The same with another request of an operator. */
    public ClusterView requesting(Optional<FailoverRequest> request) {
        return new ClusterView(
                initialize,
                config,
                configVersion,
                leader,
                members,
                request,
                failoverVersion,
                sync,
                syncVersion,
                history,
                status,
                failsafe,
                snapshot);
    }

    public boolean isUnlocked() {
        return leader.isEmpty();
    }

    public boolean isLeader(String name) {
        return leader.filter(name::equals).isPresent();
    }

    /** The leader's member record, with no data if it published none. */
    public Optional<Member> leaderMember() {
        return leader.map(name -> members.getOrDefault(name, Member.named(name)));
    }

    /** All members, the leader first. */
    public List<Member> leaderFirst() {
        List<Member> ordered = new ArrayList<>();
        leaderMember().ifPresent(ordered::add);
        members.values().stream().filter(member -> !isLeader(member.name())).forEach(ordered::add);
        return ordered;
    }

    /** Valid = at least 10 decimal digits. */
    public Optional<String> systemId() {
        return initialize.filter(ClusterView::isSystemId);
    }

    /** Asked several times in each decision, where a pattern is a slow way. */
    private static boolean isSystemId(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return text.length() >= SYSTEM_ID_DIGITS;
    }

    /** Version of the initialize key, also while its text is empty. */
    public Optional<Version> initializeVersion() {
        return snapshot.entry(EntryKind.INITIALIZE).map(Entry::version);
    }

    /** The cluster's timeline by its history; 0 when unknown. */
    public int timeline() {
        return history.map(
                        lines -> lines.isEmpty() ? 1 : lines.get(lines.size() - 1).timeline() + 1)
                .orElse(0);
    }

    /**
     * Whether the member is the leader and runs a primary, or else is a standby that replicates.
     */
    public boolean isInService(String name) {
        Member member = members.getOrDefault(name, Member.named(name));
        return member.isRunning()
                && (isLeader(name)
                        ? member.role().equals(Optional.of(Role.PRIMARY))
                        : member.replicationState().equals(Optional.of("streaming"))
                                || member.tags().nostream());
    }

    /**
     * Says which member other than this one holds the leader key or runs a primary, if one does.
     */
    public Optional<String> otherPrimary(String me) {
        return leader.filter(name -> !name.equals(me))
                .map(name -> name + " holds the leader key")
                .or(
                        () ->
                                members.values().stream()
                                        .filter(
                                                other ->
                                                        !other.name().equals(me)
                                                                && other.isRunning())
                                        .filter(
                                                other ->
                                                        other.role()
                                                                .equals(Optional.of(Role.PRIMARY)))
                                        .map(other -> other.name() + " runs a primary")
                                        .findFirst());
    }

    /** The sites of the members, sorted. */
    public List<String> sites() {
        return members.values().stream()
                .flatMap(member -> member.site().stream())
                .distinct()
                .sorted()
                .toList();
    }
}
