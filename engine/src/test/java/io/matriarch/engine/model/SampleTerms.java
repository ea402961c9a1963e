package io.matriarch.engine.model;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Terms, branches and synchronous sets for tests of a cluster with the members a, b and c. */
public final class SampleTerms {
    /** The system identifier of the sample cluster. */
    public static final String SYSTEM_ID = "7711187191231420287";

    private SampleTerms() {}

    /** A branch; each switchpoint is a timeline followed by its end. */
    public static Branch branch(int timeline, int... switchpoints) {
        List<Branch.Switchpoint> points = new ArrayList<>();
        for (int i = 0; i < switchpoints.length; i += 2) {
            points.add(new Branch.Switchpoint(switchpoints[i], new Lsn(switchpoints[i + 1])));
        }
        return new Branch(timeline, points);
    }

    /** WAL that ends on this branch. */
    public static WalPosition wal(Branch branch, long end) {
        return new WalPosition(branch, new Lsn(end));
    }

    /** A value of the {@code /sync} key. */
    public static SyncState sync(String leader, int quorum, String... standbys) {
        return new SyncState(Optional.of(leader), List.of(standbys), quorum);
    }

    /** A term on the first timeline, with asynchronous replication. */
    public static Term term(long number, String leader) {
        return term(number, leader, Branch.FIRST, SyncState.NONE);
    }

    /** A term whose leader has read its own branch in the {@code /history} key. */
    public static Term term(long number, String leader, Branch branch, SyncState sync) {
        SortedMap<String, Term.Identity> members = new TreeMap<>();
        for (String name : List.of("a", "b", "c")) {
            members.put(
                    name,
                    new Term.Identity(
                            Optional.of("id-" + name),
                            "http://" + name + ":8008/patroni",
                            "postgres://" + name + ":5432/postgres"));
        }
        Optional<Branch> inDcs = Optional.of(branch.tip()).filter(tip -> tip.timeline() > 1);
        Term.Timelines timelines =
                new Term.Timelines(branch, branch.timeline(), inDcs, Optional.empty());
        return new Term(
                SYSTEM_ID,
                number,
                0,
                leader,
                timelines,
                sync,
                new TreeSet<>(),
                members,
                Optional.empty(),
                Duration.ZERO,
                Optional.empty(),
                Set.of());
    }

    /** The same term in a cluster with another system identifier. */
    public static Term ofOtherCluster(Term term) {
        return new Term(
                "1",
                term.number(),
                term.revision(),
                term.leader(),
                term.timelines(),
                term.sync(),
                term.failsafe(),
                term.members(),
                Optional.empty(),
                Duration.ZERO,
                Optional.empty(),
                Set.of());
    }

    /** The same term with the length of its leader's lease, and a floor. */
    public static Term with(Term term, Duration lease, Optional<Lsn> floor) {
        return new Term(
                term.systemId(),
                term.number(),
                term.revision(),
                term.leader(),
                term.timelines(),
                term.sync(),
                term.failsafe(),
                term.members(),
                Optional.of("/service/demo"),
                lease,
                floor,
                Set.of());
    }

    /** A floor on the first timeline. */
    public static Floor floor(long term, long position) {
        return new Floor(
                SYSTEM_ID, term, wal(Branch.FIRST, position), Lsn.ZERO, Map.of(), Optional.empty());
    }

    /** The same term with another ID for this member. */
    public static Term withId(Term term, String name, Optional<String> id) {
        SortedMap<String, Term.Identity> members = new TreeMap<>(term.members());
        members.computeIfPresent(
                name, (key, old) -> new Term.Identity(id, old.apiUrl(), old.connUrl()));
        return new Term(
                term.systemId(),
                term.number(),
                term.revision(),
                term.leader(),
                term.timelines(),
                term.sync(),
                term.failsafe(),
                members,
                term.path(),
                term.lease(),
                term.floor(),
                Set.of());
    }
}
