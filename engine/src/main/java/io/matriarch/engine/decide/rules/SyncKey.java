package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Settings.SynchronousMode;
import io.matriarch.engine.model.SyncState;

/** What the {@code /sync} key allows while the cluster has a leader. */
public final class SyncKey {
    private SyncKey() {}

    /**
     * Whether the leader may hand over to this member on request, or to a member that runs Patroni.
     * A leader that has not been promoted yet can still restore the previous key, so that key
     * counts too.
     */
    static boolean allowsSuccessor(Situation s, String member) {
        return !SynchronousRules.isGuarded(s)
                || s.settings().synchronousMode() == SynchronousMode.QUORUM
                || s.cluster().sync().names(member)
                || s.leading()
                        && SynchronousRules.takesBack(s).filter(k -> k.names(member)).isPresent();
    }

    /**
     * A listed member counts as having the acknowledged commits, whatever happens to its data. So
     * it may take a base backup only from the leader that wrote the key.
     */
    public static boolean allowsBaseBackupFrom(Situation s, Member source) {
        return !listsThisMember(s) || isLeader(s.cluster().sync(), source.name());
    }

    /** A leader that has not been promoted yet may restore a key that lists this member. */
    static boolean allowsBaseBackupFromStandby(Situation s, Member leader) {
        return !SynchronousRules.isGuarded(s) || !listsThisMember(s) && leader.isPrimary();
    }

    public static boolean listsThisMember(Situation s) {
        return SynchronousRules.isGuarded(s) && s.cluster().sync().names(s.me().name());
    }

    private static boolean isLeader(SyncState key, String member) {
        return key.leader().filter(member::equalsIgnoreCase).isPresent();
    }
}
