package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.lease.LeaseState;
import io.matriarch.engine.decide.state.CrashMemory;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.FinalPosition;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Term;
import java.util.Optional;

/** What the members conclude from a crash handover in {@code /status}. */
public final class CrashReleases {
    /** Part of the log line of the election's winner. {@code explain} finds it in the journal. */
    public static final String AFTER_CRASH = " crashed and handed over";

    private CrashReleases() {}

    /** The crash handover that no primary has followed yet, if any. */
    public static Optional<FinalPosition> published(Situation s) {
        return FinalPositions.published(s).filter(it -> it.successor().isPresent());
    }

    /** The crash handover that has ended the newest known term, if any. */
    public static Optional<FinalPosition> ofLastTerm(Situation s) {
        return published(s).filter(it -> it.term() >= s.term().map(Term::number).orElse(0L));
    }

    /** Whether this member has handed over after its crash. Also true for a restarted daemon. */
    static boolean isFormerLeader(Situation s) {
        return s.memory().crash().isAt(CrashMemory.Stage.RELEASED)
                || published(s).filter(it -> s.isThisMember(it.leader())).isPresent();
    }

    /**
     * Whether the last leader may take the lease again, only to hand over. It takes a free lease
     * only while the others would wait for its recovery, and if it can ask all of them.
     */
    public static boolean mayRegainLease(Situation s) {
        if (!s.hasClusterData()
                || s.cluster().systemId().isEmpty()
                || s.isLeaseOfNamesake()
                || s.hasReleased(s.me().name())
                || s.lease().state() == LeaseState.RELEASING
                || Failsafe.agreement(s).isPresent()) {
            return false;
        }
        return s.named()
                || s.unlocked()
                        && Candidacy.awaitsRecoveringLeader(s)
                        && new FormerLeaders(s).inLockDelay().isEmpty()
                        && allMembersHaveKeys(s);
    }

    private static boolean allMembersHaveKeys(Situation s) {
        return s.term().orElseThrow().members().keySet().stream()
                .allMatch(name -> s.isThisMember(name) || s.cluster().members().containsKey(name));
    }

    /** Whether a member has responded that it holds a lease or may accept writes. */
    public static boolean mayAnotherMemberWrite(Situation s) {
        return s.cluster().members().keySet().stream()
                .filter(name -> !s.isThisMember(name))
                .flatMap(name -> Ballots.response(s, name).flatMap(PeerStatus::election).stream())
                .anyMatch(ElectionReport::mayWrite);
    }
}
