package io.matriarch.engine.decide;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Settings.SynchronousMode;
import io.matriarch.engine.model.SyncState;
import java.util.List;

/**
 * What the sync key says about a race. At most {@code quorum} of its voters lack an acknowledged
 * commit: whoever has no less than so many others and is a voter itself, has them all.
 */
final class Votes {
    private final Situation s;
    private final SyncState sync;

    Votes(Situation situation) {
        this.s = situation;
        this.sync = SynchronousRules.isGuarded(s) ? s.cluster().sync() : SyncState.NONE;
    }

    /** Commits waited for standbys. */
    boolean count() {
        return !sync.isEmpty();
    }

    private boolean led(String name) {
        return sync.leader().filter(name::equalsIgnoreCase).isPresent();
    }

    private boolean isNamed(String name) {
        return names(sync, name);
    }

    /** Where each voter has everything, nobody else may lead. */
    boolean isExcluded() {
        return count() && !mayFollow(s, s.me().name());
    }

    /**
     * Whether that member may lead after the leader that the key names; or after this member, if it
     * wrote itself into the key, has not taken writes, and can still write back what stood there.
     */
    static boolean mayFollow(Situation s, String member) {
        return !SynchronousRules.isGuarded(s)
                || s.settings().synchronousMode() == SynchronousMode.QUORUM
                || names(s.cluster().sync(), member)
                || s.leading()
                        && SynchronousRules.takesBack(s)
                                .filter(key -> names(key, member))
                                .isPresent();
    }

    /**
     * Whom the key names passes for having acknowledged commits, whatever becomes of its data. Only
     * a copy of the key's leader has them for certain.
     */
    boolean allowCopyOf(Member source) {
        return !isNamed(s.me().name()) || led(source.name());
    }

    /** A leader that has not opened yet may write back a key that names this member. */
    boolean allowCopyOfStandby(Member leader) {
        return !count() || !isNamed(s.me().name()) && Notices.isPrimary(leader);
    }

    private static boolean names(SyncState key, String member) {
        return key.isVoter(member) || key.leader().filter(member::equalsIgnoreCase).isPresent();
    }

    /** Whether that member can be sure to have what others have. */
    boolean mayWin(String member) {
        return !count() || isNamed(member);
    }

    boolean isVoter(Member peer) {
        return isNamed(peer.name());
    }

    /** Whether these answers of voters let a member lead that has so much. */
    Race.Verdict verdict(List<PeerStatus> answers, Lsn mine) {
        long given = answers.stream().filter(answer -> isVote(answer, mine)).count();
        if (suffice(given)) {
            return new Race.Verdict.Yes();
        }
        String words =
                "no quorum: "
                        + needed()
                        + " of the other synchronous standbys must confirm that they have"
                        + " no more WAL than this member, but "
                        + given
                        + " did; the /sync key lists "
                        + Reasons.list(names());
        String doubt =
                answers.stream().anyMatch(answer -> mayBeOnAnotherTimeline(answer, mine))
                        ? "; listed members are preferred because this member may be on"
                                + " another timeline"
                        : "";
        return Race.Verdict.No.because(
                Reasons.mine(s).votes(words + doubt, given, needed(), names()));
    }

    /** It has no more than this member: positions compare within a timeline only. */
    private boolean isVote(PeerStatus answer, Lsn mine) {
        return answer.running()
                && !answer.lsn().isZero()
                && !answer.lsn().after(mine)
                && answer.timeline() > 0
                && answer.timeline() <= s.myTimeline()
                && !mayBeOnAnotherTimeline(answer, mine);
    }

    /**
     * This member is not named, and what it has more may be on a timeline of its own, which no
     * number tells. A named one can lead itself, and goes first: for a while, or without end if
     * nothing speaks against such a timeline. Patroni would stand back in turn for the higher
     * position.
     */
    private boolean mayBeOnAnotherTimeline(PeerStatus answer, Lsn mine) {
        if (isNamed(s.me().name()) || answer.patroni() || answer.lsn().after(mine)) {
            return false;
        }
        boolean more = mine.after(answer.lsn());
        boolean mayLead = !answer.tags().nofailover();
        boolean followed =
                s.myTimeline() == 1 || s.memory().streamedFrom().filter(this::led).isPresent();
        return more && (s.memory().wasPrimary() || mayLead && !followed)
                || mayLead && (more || !LockedRules.namedCandidate(s)) && votersHaveTime();
    }

    /** Until one has tried, or the lease has been free for the time of two. */
    private boolean votersHaveTime() {
        return !s.memory().vacancy().hasLastedTwoLeases(s)
                && s.oldView().flatMap(ClusterView::leader).filter(sync::isVoter).isEmpty();
    }

    /** How many others must have no more than this member. */
    private int needed() {
        return sync.quorum() + (isNamed(s.me().name()) ? 0 : 1);
    }

    private boolean suffice(long given) {
        return !count() || led(s.me().name()) || given >= needed();
    }

    List<String> names() {
        return sync.voters();
    }
}
