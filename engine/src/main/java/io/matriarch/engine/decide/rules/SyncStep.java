package io.matriarch.engine.decide.rules;

import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.model.StandbyNames.Kind;
import io.matriarch.engine.model.SyncState;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Brings what is published and what PostgreSQL waits for to a wanted set, one change at a time:
 * <em>relax</em> what is published until it holds under the old and the new value, <em>switch</em>
 * PostgreSQL, let standbys <em>confirm</em> that they have what was acknowledged before,
 * <em>tighten</em> what is published. So at each moment at most {@code quorum} of the published
 * voters lack an acknowledged commit, wherever the steps break off.
 */
sealed interface SyncStep {
    /** The sync key is to say this. */
    record Publish(SyncState state) implements SyncStep {}

    /** PostgreSQL is to wait for these. */
    record Await(StandbyNames names) implements SyncStep {}

    /** Nothing can be done now, or need be. */
    record Rest() implements SyncStep {}

    /**
     * The next step.
     *
     * @param me the leader
     * @param published the sync key
     * @param inForce what PostgreSQL waits for
     * @param wanted what it should wait for
     * @param confirmed who of the wanted has all that was acknowledged before they were waited for
     */
    static SyncStep next(
            String me,
            SyncState published,
            StandbyNames inForce,
            StandbyNames wanted,
            Set<String> confirmed) {
        if (published.leader().filter(me::equals).isEmpty()) {
            return new Publish(onlyMe(me));
        }
        boolean switched = inForce.equals(wanted);
        // No commit is acknowledged under the placeholder, so the listed standbys stay listed.

        StandbyNames after = wanted.isNobody() ? inForce : wanted;
        SyncState next =
                after.isNobody()
                        ? published
                        : switched
                                ? tightened(published, wanted, confirmed)
                                : relaxed(published, inForce, after);
        if (!same(next, published)) {
            return new Publish(next);
        }
        return switched ? new Rest() : new Await(wanted);
    }

    /** Nobody but the leader may lead. */
    static SyncState onlyMe(String me) {
        return new SyncState(Optional.of(me), List.of(), 0);
    }

    /**
     * The key of a new leader. In strict mode its commits wait for the former leader, which has all
     * earlier commits too. So that member may lead again if this one fails. A leader that is
     * elected again keeps its standbys for the same reason.
     */
    static SyncState successor(String me, SyncState replaced, boolean strict) {
        if (!strict || replaced.isEmpty()) {
            return onlyMe(me);
        }
        String former = replaced.leader().orElseThrow();
        if (!former.equalsIgnoreCase(me)) {
            return new SyncState(Optional.of(me), List.of(former), 0);
        }
        return replaced.quorum() < replaced.voters().size()
                ? new SyncState(Optional.of(me), replaced.voters(), replaced.quorum())
                : onlyMe(me);
    }

    /** The same promise about fewer standbys. */
    static SyncState without(SyncState published, Collection<String> names) {
        Set<String> staying = set(published.voters());
        names.forEach(staying::remove);
        return published.quorum() < staying.size()
                ? state(published, staying, published.quorum())
                : state(published, Set.of(), 0);
    }

    private static SyncState relaxed(
            SyncState published, StandbyNames inForce, StandbyNames wanted) {
        Collection<String> voters = published.voters();
        if (wanted.kind() != Kind.ANY) {
            // Each voter for itself must have everything, by both values.
            Set<String> staying = set(voters);
            staying.retainAll(wanted.names());
            boolean each = published.quorum() == 0 && inForce.haveAll(staying) == staying.size();
            return state(published, each ? staying : Set.of(), 0);
        }
        // A new standby enters with a higher quorum, so that the others stay listed.
        Set<String> all = set(voters);
        all.addAll(wanted.names());
        int complete =
                Math.min(
                        voters.size() - published.quorum(),
                        Math.min(inForce.haveAll(all), wanted.haveAll(all)));
        return complete > 0
                ? state(published, all, all.size() - complete)
                : state(published, Set.of(), 0);
    }

    private static SyncState tightened(
            SyncState published, StandbyNames wanted, Set<String> confirmed) {
        if (wanted.kind() != Kind.ANY) {
            Set<String> all = set(published.quorum() == 0 ? published.voters() : List.of());
            all.retainAll(wanted.names());
            all.addAll(confirmed);
            // If one of several names is enough, no single standby is known to have every commit.
            return state(published, wanted.haveAll(all) == all.size() ? all : Set.of(), 0);
        }
        if (confirmed.isEmpty()) {
            return published;
        }
        int lacking = wanted.names().size() - Math.min(wanted.count(), confirmed.size());
        boolean better =
                lacking < published.quorum() || !set(published.voters()).equals(wanted.names());
        return better ? state(published, wanted.names(), lacking) : published;
    }

    private static boolean same(SyncState a, SyncState b) {
        return a.quorum() == b.quorum() && set(a.voters()).equals(set(b.voters()));
    }

    private static SyncState state(SyncState of, Collection<String> voters, int quorum) {
        return new SyncState(of.leader(), List.copyOf(voters), quorum);
    }

    private static Set<String> set(Collection<String> names) {
        Set<String> set = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        set.addAll(names);
        return set;
    }
}
