package io.matriarch.engine.model;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One uninterrupted leadership, and the facts that the next election needs. The leader publishes it
 * in its member key, and each member keeps the newest term that it has seen on disk.
 *
 * @param systemId the cluster; a term of another system identifier is ignored
 * @param number higher than that of every term that the leader knew
 * @param revision increases with each change within the term
 * @param leader the name of the member that leads in this term
 * @param timelines what is known about the cluster's timelines
 * @param sync the value that the leader last wrote to the {@code /sync} key, or is about to write
 * @param failsafe the names in the {@code /failsafe} key
 * @param members the members that the leader has seen recently, by name
 * @param path the namespace and scope of the cluster; empty in the term of an older release
 * @param lease how long the leader's lease lasts; zero if unknown
 * @param floor the position of the leader's {@link Floor} on the term's branch, a little while ago
 * @param unfenced the members that may accept writes without a lease, because they have led in
 *     maintenance mode
 * @param savedKeys what members have read in the DCS without a leader; not part of any revision
 */
public record Term(
        String systemId,
        long number,
        long revision,
        String leader,
        Timelines timelines,
        SyncState sync,
        SortedSet<String> failsafe,
        SortedMap<String, Identity> members,
        Optional<String> path,
        Duration lease,
        Optional<Lsn> floor,
        Set<String> unfenced,
        Set<SavedKeys> savedKeys) {

    /**
     * The timelines of a term.
     *
     * @param current the leader's branch; before its promotion, the branch of the previous leader
     * @param highest the highest timeline number that any member is known to have used
     * @param inDcs the tip of the {@code /history} key as the leader last read it
     * @param electedAt how much of the branch the leader had when it was elected; empty once its
     *     promotion is recorded
     */
    public record Timelines(
            Branch current, int highest, Optional<Branch> inDcs, Optional<Lsn> electedAt) {
        /** The timelines after the leader has moved to this branch. */
        public Timelines on(Branch branch, Optional<Branch> historyKey) {
            return new Timelines(
                    branch,
                    Math.max(highest, branch.timeline()),
                    historyKey,
                    electedAt.filter(any -> branch.equals(current)));
        }

        /** The timelines under a leader that does not record its election. */
        public Timelines withoutElection() {
            return new Timelines(current, highest, inDcs, Optional.empty());
        }
    }

    /**
     * Who is behind a member name.
     *
     * @param id identifies the data directory; empty for Patroni and for older releases
     * @param apiUrl the address of its REST API
     * @param connUrl the address of its PostgreSQL
     */
    public record Identity(Optional<String> id, String apiUrl, String connUrl) {}

    public Term {
        failsafe = Collections.unmodifiableSortedSet(new TreeSet<>(failsafe));
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
        unfenced = Collections.unmodifiableSortedSet(new TreeSet<>(unfenced));
        Set<SavedKeys> current = new LinkedHashSet<>(savedKeys);
        current.removeIf(keys -> keys.term() < number);
        savedKeys = Collections.unmodifiableSet(current);
    }

    /** A term as its leader records it, without saved keys. */
    public Term(
            String systemId,
            long number,
            long revision,
            String leader,
            Timelines timelines,
            SyncState sync,
            SortedSet<String> failsafe,
            SortedMap<String, Identity> members,
            Optional<String> path,
            Duration lease,
            Optional<Lsn> floor,
            Set<String> unfenced) {
        this(
                systemId, number, revision, leader, timelines, sync, failsafe, members, path, lease,
                floor, unfenced, Set.of());
    }

    /** The same revision with these saved keys too, except those of earlier terms. */
    public Term withSavedKeys(Collection<SavedKeys> more) {
        if (savedKeys.containsAll(more)) {
            return this;
        }
        Set<SavedKeys> all = new LinkedHashSet<>(savedKeys);
        all.addAll(more);
        return new Term(
                systemId, number, revision, leader, timelines, sync, failsafe, members, path, lease,
                floor, unfenced, all);
    }

    /** The highest number that this term or its saved keys have. */
    public long highestNumber() {
        return savedKeys.stream().mapToLong(SavedKeys::term).max().orElse(number);
    }

    /**
     * Compares by highest timeline, then by number and revision. None of them ever decreases. The
     * timeline comes first because the DCS keeps it, so it increases even if a leader knew no
     * earlier term.
     */
    public boolean isNewerThan(Term other) {
        if (timelines.highest != other.timelines.highest) {
            return timelines.highest > other.timelines.highest;
        }
        return number != other.number ? number > other.number : revision > other.revision;
    }

    /** Whether the two are revisions of one term. */
    public boolean isSameTerm(Term other) {
        return number == other.number && leader.equals(other.leader);
    }

    /** The same term, renumbered so that it is newer than the other one. */
    public Term overtaking(Term other) {
        int highest = Math.max(timelines.highest, other.timelines.highest);
        return with(new Timelines(timelines.current, highest, timelines.inDcs, timelines.electedAt))
                .numbered(Math.max(highestNumber(), other.highestNumber()) + 1, 0);
    }

    /** The same revision with other timelines. */
    public Term with(Timelines next) {
        return new Term(
                systemId, number, revision, leader, next, sync, failsafe, members, path, lease,
                floor, unfenced, savedKeys);
    }

    /** The same revision with other unfenced members. */
    public Term withUnfenced(Set<String> names) {
        return new Term(
                systemId, number, revision, leader, timelines, sync, failsafe, members, path, lease,
                floor, names, savedKeys);
    }

    /** The next revision, with this value of the {@code /sync} key. */
    public Term afterWriting(SyncState next) {
        return new Term(
                systemId,
                number,
                revision + 1,
                leader,
                timelines,
                next,
                failsafe,
                members,
                path,
                lease,
                floor,
                unfenced,
                savedKeys);
    }

    /** The same facts under another number and revision. */
    public Term numbered(long newNumber, long newRevision) {
        return new Term(
                systemId,
                newNumber,
                newRevision,
                leader,
                timelines,
                sync,
                failsafe,
                members,
                path,
                lease,
                floor,
                unfenced,
                savedKeys);
    }

    /** This term if nothing has changed, and otherwise the changed term as its next revision. */
    public Term revisedTo(Term changed) {
        return changed.equals(this) ? this : changed.numbered(number, revision + 1);
    }

    /** The members with their addresses, for a daemon that has not read the DCS. */
    public SortedMap<String, Member> addresses() {
        SortedMap<String, Member> known = new TreeMap<>();
        members.forEach(
                (name, it) ->
                        known.put(
                                name,
                                Member.at(
                                        name,
                                        Optional.of(it.connUrl()),
                                        Optional.of(it.apiUrl()))));
        return known;
    }

    /** The ID of the member with this name, if it has one. */
    public Optional<String> idOf(String name) {
        return Optional.ofNullable(members.get(name)).flatMap(Identity::id);
    }

    /** Whether the term knows other data under this name. Patroni has no ID to compare. */
    public boolean isReplaced(String name, Optional<String> id) {
        return id.isPresent() && idOf(name).isPresent() && !idOf(name).equals(id);
    }
}
