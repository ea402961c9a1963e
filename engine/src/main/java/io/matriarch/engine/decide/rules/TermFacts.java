package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.election.RecordedState;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.decide.state.TermMemory;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.Term;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The facts of a term that any member can read from the DCS and from its earlier term. */
final class TermFacts {
    /** A member stays in the term for this long after its member key has disappeared. */
    private static final Duration MEMBER_RETENTION = Duration.ofMinutes(30);

    private final Situation s;
    private final TermMemory memory;

    TermFacts(Situation situation) {
        this.s = situation;
        this.memory = situation.memory().terms();
    }

    long nextNumber() {
        long known = memory.newest().map(Term::highestNumber).orElse(0L);
        return Math.max(known, s.cluster().status().releasedTerm()) + 1;
    }

    /** What a DCS has lost stays on record until the leader has written its own history there. */
    Optional<Branch> historyInDcs() {
        RecordedState recorded = s.recorded();
        boolean rewritten =
                s.primary()
                        && recorded.history()
                                .filter(it -> it.timeline() == s.myTimeline())
                                .isPresent();
        return recorded.isDcsBehind() && !rewritten
                ? memory.newest().flatMap(term -> term.timelines().inDcs())
                : recorded.history().map(Branch::tip);
    }

    /** A leader in failsafe mode goes on asking the members of a key that the DCS has lost. */
    SortedSet<String> failsafeNames() {
        Set<String> names = s.failsafeMembers().keySet();
        return names.isEmpty() && s.settings().failsafeMode()
                ? memory.newest().map(Term::failsafe).orElseGet(TreeSet::new)
                : new TreeSet<>(names);
    }

    SortedMap<String, Term.Identity> members(Map<String, Long> absent, SyncState sync) {
        SortedMap<String, Term.Identity> members =
                new TreeMap<>(memory.newest().map(Term::members).orElseGet(TreeMap::new));
        absent.forEach(
                (name, since) -> {
                    if (s.now() - since > MEMBER_RETENTION.toNanos() && !sync.isVoter(name)) {
                        members.remove(name);
                    }
                });
        for (Member member : s.cluster().members().values()) {
            Term.Identity known = members.get(member.name());
            boolean keepsOld = known != null && !mayReplace(known, member, sync);
            if (!keepsOld && member.apiUrl().isPresent() && member.connUrl().isPresent()) {
                members.put(
                        member.name(),
                        new Term.Identity(
                                member.id(), member.apiUrl().get(), member.connUrl().get()));
            }
        }
        if (s.leading()) {
            members.put(
                    s.me().name(),
                    new Term.Identity(
                            Optional.of(memory.memberId()), s.me().apiUrl(), s.me().connUrl()));
        }
        return members;
    }

    /**
     * New data must not inherit the vote of the old data. A leader of this release takes the member
     * out of the synchronous set first. Any other leader does not, so the member must catch up.
     */
    private boolean mayReplace(Term.Identity known, Member member, SyncState sync) {
        boolean listed =
                Stream.concat(
                                Stream.of(sync, s.cluster().sync()),
                                s.memory().synchrony().before().stream())
                        .anyMatch(set -> set.names(member.name()));
        if (!listed || known.id().equals(member.id()) || s.cluster().isLeader(member.name())) {
            return true;
        }
        boolean streaming = member.replicationState().equals(Optional.of("streaming"));
        if (known.id().isEmpty() || member.id().isEmpty()) {
            return streaming;
        }
        Lsn optime = s.cluster().status().optime();
        return !s.leading()
                && streaming
                && member.position().filter(at -> !optime.after(at)).isPresent();
    }

    /** Time counts only while there is a leader, because only then must every member be running. */
    Map<String, Long> absentSince() {
        Map<String, Long> absent = new HashMap<>();
        if (!s.unlockedOrUnseen() && memory.newest().isPresent()) {
            for (String name : memory.newest().get().members().keySet()) {
                if (!s.cluster().members().containsKey(name)) {
                    absent.put(name, memory.absentSince().getOrDefault(name, s.now()));
                }
            }
        }
        return absent;
    }
}
