package io.matriarch.engine.decide.state;

import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.Term;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * This member's identity, and the newest term that it knows.
 *
 * @param memberId identifies the local data directory
 * @param newest the newest term of this cluster
 * @param epoch the epoch of the lease under which this member began the newest term, if it did
 * @param electedAfter the newest term at the time when this member last won an election
 * @param announced the last term that this member has saved and published
 * @param absentSince since when each member of the term has had no member key
 */
public record TermMemory(
        String memberId,
        Optional<Term> newest,
        OptionalLong epoch,
        Optional<Term> electedAfter,
        Optional<Term> announced,
        Map<String, Long> absentSince) {

    /** The state of a daemon that has just started. */
    public static final TermMemory START =
            new TermMemory(
                    "",
                    Optional.empty(),
                    OptionalLong.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Map.of());

    public TermMemory {
        absentSince = Map.copyOf(absentSince);
    }

    public TermMemory withMemberId(String value) {
        return new TermMemory(value, newest, epoch, electedAfter, announced, absentSince);
    }

    public TermMemory withNewest(Optional<Term> value) {
        return new TermMemory(memberId, value, epoch, electedAfter, announced, absentSince);
    }

    public TermMemory withEpoch(OptionalLong value) {
        return new TermMemory(memberId, newest, value, electedAfter, announced, absentSince);
    }

    public TermMemory withElectedAfter(Optional<Term> value) {
        return new TermMemory(memberId, newest, epoch, value, announced, absentSince);
    }

    public TermMemory withAnnounced(Optional<Term> value) {
        return new TermMemory(memberId, newest, epoch, electedAfter, value, absentSince);
    }

    public TermMemory withAbsentSince(Map<String, Long> value) {
        return new TermMemory(memberId, newest, epoch, electedAfter, announced, value);
    }

    /** This member has written the {@code /sync} key. */
    public TermMemory afterWriting(SyncState sync) {
        return epoch.isEmpty() ? this : withNewest(newest.map(term -> term.afterWriting(sync)));
    }

    /** The newest term is on disk and in the member key, so this member may act on it. */
    public boolean isAnnounced() {
        return newest.equals(announced);
    }
}
