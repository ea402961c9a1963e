package io.matriarch.engine.replication;

import io.matriarch.engine.model.ArchiveProgress;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import java.util.Optional;
import java.util.Set;

/**
 * The input of the {@link ArchivePlanner}. Numbers are those of WAL segments.
 *
 * @param current the segment that the server writes or replays; the earlier ones are complete
 * @param progress the newest that this member knows, of any primary
 * @param slot the first segment that the member's slot keeps; {@code current} without a slot
 * @param room how many complete segments the slot may keep; see {@link WalSpace}
 */
public record ArchiveFacts(
        String systemId,
        WalSegments wal,
        long current,
        Role role,
        Optional<ArchiveProgress> progress,
        long slot,
        long room,
        Segments segments) {

    /** What the server's role adds. */
    public sealed interface Role {}

    /**
     * @param trustedFrom before this segment, the archiver's success proves nothing
     * @param archivesInherited the archiver also gets the segments of earlier timelines, because
     *     the daemon has no command to run
     * @param readable the daemon can check which files the archive has
     */
    public record Primary(long trustedFrom, boolean archivesInherited, boolean readable)
            implements Role {}

    /**
     * @param primaryTimeline that of the leader; zero if no other member leads as a primary
     */
    public record Standby(int primaryTimeline) implements Role {
        public static Standby in(ClusterView view, String me) {
            return new Standby(
                    view.leaderMember()
                            .filter(leader -> !leader.name().equals(me))
                            .filter(Member::isPrimary)
                            .map(Member::timeline)
                            .orElse(0));
        }
    }

    /**
     * Names of segments.
     *
     * @param present in {@code pg_wal}
     * @param queued marked as ready for the archiver
     * @param copied kept outside the reach of checkpoints, until they are archived
     * @param archived the daemon has found them in the archive, or has put them there
     */
    public record Segments(
            Set<String> present, Set<String> queued, Set<String> copied, Set<String> archived) {}
}
