package io.matriarch.engine.decide.state;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.Term;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * This member's identity, and the newest term that it knows.
 *
 * @param memberId identifies the local data
 * @param path the namespace and scope of this cluster
 * @param newest the newest term of this cluster
 * @param epoch the epoch of the lease under which this member began the newest term, if it did
 * @param own the progress of the term that this member began last
 * @param electedAfter the newest term at the time when this member last won an election
 * @param announced the last term that this member has saved and published
 * @param absentSince since when each member of the term has had no member key
 */
public record TermMemory(
        String memberId,
        Optional<String> path,
        Optional<Term> newest,
        OptionalLong epoch,
        Own own,
        Optional<Term> electedAfter,
        Optional<Term> announced,
        Map<String, Long> absentSince) {

    /** The state of a daemon that has just started. */
    public static final TermMemory START =
            new TermMemory(
                    "",
                    Optional.empty(),
                    Optional.empty(),
                    OptionalLong.empty(),
                    new Own(Optional.empty(), OptionalLong.empty(), false),
                    Optional.empty(),
                    Optional.empty(),
                    Map.of());

    /**
     * What a leader knows about its term and does not publish in it.
     *
     * @param floor the floor as last observed; empty with asynchronous replication
     * @param floorCopiedAt when the floor was last copied into the term
     * @param owesSyncWrite the {@code /sync} key has not been written since the term began, or
     *     since it got a new synchronous set
     */
    public record Own(Optional<Lsn> floor, OptionalLong floorCopiedAt, boolean owesSyncWrite) {}

    public TermMemory {
        absentSince = Map.copyOf(absentSince);
    }

    public TermMemory withMemberId(String value) {
        return new TermMemory(
                value, path, newest, epoch, own, electedAfter, announced, absentSince);
    }

    public TermMemory withPath(Optional<String> value) {
        return new TermMemory(
                memberId, value, newest, epoch, own, electedAfter, announced, absentSince);
    }

    public TermMemory withNewest(Optional<Term> value) {
        return new TermMemory(
                memberId, path, value, epoch, own, electedAfter, announced, absentSince);
    }

    public TermMemory withEpoch(OptionalLong value) {
        return new TermMemory(
                memberId, path, newest, value, own, electedAfter, announced, absentSince);
    }

    public TermMemory withOwn(Own value) {
        return new TermMemory(
                memberId, path, newest, epoch, value, electedAfter, announced, absentSince);
    }

    public TermMemory withElectedAfter(Optional<Term> value) {
        return new TermMemory(memberId, path, newest, epoch, own, value, announced, absentSince);
    }

    public TermMemory withAnnounced(Optional<Term> value) {
        return new TermMemory(memberId, path, newest, epoch, own, electedAfter, value, absentSince);
    }

    public TermMemory withAbsentSince(Map<String, Long> value) {
        return new TermMemory(memberId, path, newest, epoch, own, electedAfter, announced, value);
    }

    /** This leader is about to write the {@code /sync} key. */
    public TermMemory beforeWriting(SyncState sync) {
        return withSync(sync, true);
    }

    /** This member has written the {@code /sync} key. */
    public TermMemory afterWriting(SyncState sync) {
        return epoch.isEmpty() ? this : withSync(sync, false);
    }

    private TermMemory withSync(SyncState sync, boolean owesWrite) {
        return withNewest(
                        newest.map(
                                term -> term.sync().equals(sync) ? term : term.afterWriting(sync)))
                .withOwn(new Own(own.floor(), own.floorCopiedAt(), owesWrite));
    }

    /** The newest term is on disk and in the member key, so this member may act on it. */
    public boolean isAnnounced() {
        return newest.equals(announced);
    }
}
