package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.decide.state.TermMemory;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.model.WalPosition;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** The term that a member records on behalf of a leader that runs Patroni or an older release. */
final class ProxyTerm {
    private final Situation s;
    private final TermMemory memory;
    private final TermFacts facts;

    ProxyTerm(Situation situation) {
        this.s = situation;
        this.memory = situation.memory().terms();
        this.facts = new TermFacts(situation);
    }

    /** Whether a member that records no terms leads this cluster. */
    boolean isNeeded() {
        return !s.named()
                && s.leaderMember().filter(m -> !m.isBlank() && m.id().isEmpty()).isPresent()
                && s.local().systemId().isPresent()
                && s.cluster().systemId().or(s.local()::systemId).equals(s.local().systemId())
                && !mayBeRestored(s.leaderMember().orElseThrow());
    }

    /**
     * The key of a primary on an earlier timeline, or in a DCS that has lost history, may come from
     * a backup. It counts only once this member streams on that primary's timeline.
     */
    private boolean mayBeRestored(Member leader) {
        int known = memory.newest().map(term -> term.timelines().current().timeline()).orElse(0);
        boolean earlier = leader.isPrimary() && leader.timeline() > 0 && leader.timeline() < known;
        boolean behind = s.recorded().isDcsBehind() && s.cluster().history().isPresent();
        boolean streams =
                leader.isPrimary() && s.myTimeline() == leader.timeline() && s.streaming();
        return (earlier || behind) && !streams;
    }

    /** All members must arrive at the same facts, or they would revise the term in turns. */
    Term next(Map<String, Long> absent) {
        String leader = s.cluster().leader().orElseThrow();
        Term.Timelines before =
                memory.newest()
                        .map(Term::timelines)
                        .orElse(
                                new Term.Timelines(
                                        Branch.FIRST, 1, Optional.empty(), Optional.empty()));
        Optional<Term> same =
                memory.newest()
                        .filter(t -> t.leader().equals(leader) && t.idOf(leader).isEmpty())
                        .filter(t -> t.savedKeys().isEmpty());
        Term term =
                new Term(
                        s.local().systemId().orElseThrow(),
                        same.map(Term::number).orElseGet(facts::nextNumber),
                        same.map(Term::revision).orElse(0L),
                        leader,
                        before.on(branchOfLeader(before.current()), facts.historyInDcs())
                                .withoutElection(),
                        s.cluster().sync(),
                        facts.failsafeNames(),
                        facts.members(absent, s.cluster().sync()),
                        memory.path(),
                        Duration.ZERO,
                        Optional.empty(),
                        Maintenance.nextUnfenced(s, s.leaderMember().orElseThrow()));
        return same.map(known -> known.revisedTo(term)).orElse(term);
    }

    /** Patroni does not rewrite {@code /history} if another timeline had the same number. */
    private Branch branchOfLeader(Branch known) {
        int timeline = s.leaderMember().orElseThrow().timeline();
        return s.myWal()
                .map(WalPosition::branch)
                .filter(own -> own.timeline() == timeline && s.streaming())
                .or(() -> Optional.of(known).filter(it -> it.timeline() == timeline))
                .or(() -> s.recorded().history())
                .orElse(known);
    }
}
