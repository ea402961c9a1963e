package io.matriarch.engine.port;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.SlotStatus;
import io.matriarch.engine.model.WalPosition;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the running server answered to the status query.
 *
 * @param inRecovery false = it takes writes
 * @param timeline current timeline (of a standby: the received one); 0 when unknown
 * @param position flush position of a primary; zero in recovery
 * @param flushAwaited a session of a primary waits until its WAL is on the disk
 * @param confirmed how far the best of the streaming standbys says that it has flushed; empty if
 *     none streams
 * @param received zero on a primary
 * @param replayed zero on a primary
 * @param replayPaused in recovery only
 * @param replayedTimestamp as text, if anything was replayed
 * @param streaming a WAL receiver is connected
 * @param latestEnd the upstream's position as the WAL receiver last heard it; zero when unknown
 * @param archiveRecovery restore_command is set
 * @param senders connected walsenders, each with the keys usename, application_name, client_addr,
 *     state, sync_state, sync_priority
 * @param synchronous whose word commits wait for
 * @param slots slot name to position
 * @param postmasterStartTime as the REST API prints it
 * @param serverVersion server_version_num
 * @param wal the end of the WAL on disk; empty while it is not known, and then the member neither
 *     runs for leader nor counts towards a quorum
 * @param logical its logical slots, and the standbys that their consumers wait for
 */
public record PostgresStatus(
        boolean inRecovery,
        int timeline,
        Lsn position,
        boolean flushAwaited,
        Optional<Lsn> confirmed,
        Lsn received,
        Lsn replayed,
        boolean replayPaused,
        Optional<String> replayedTimestamp,
        boolean streaming,
        Lsn latestEnd,
        boolean archiveRecovery,
        List<Map<String, Object>> senders,
        SynchronousStandbys synchronous,
        Map<String, Lsn> slots,
        String postmasterStartTime,
        int serverVersion,
        Optional<WalPosition> wal,
        SlotStatus logical) {

    /**
     * The same with the end of the WAL on disk. A restarted standby has more WAL than SQL shows, so
     * this also corrects {@code received}.
     */
    public PostgresStatus withWal(WalPosition onDisk) {
        return new PostgresStatus(
                inRecovery,
                timeline,
                position,
                flushAwaited,
                confirmed,
                inRecovery && onDisk.end().after(lastPosition()) ? onDisk.end() : received,
                replayed,
                replayPaused,
                replayedTimestamp,
                streaming,
                latestEnd,
                archiveRecovery,
                senders,
                synchronous,
                slots,
                postmasterStartTime,
                serverVersion,
                Optional.of(onDisk),
                logical);
    }

    /** The same, with {@code synchronous_standby_names} known to be enforced. */
    public PostgresStatus withEnforcedStandbys() {
        return new PostgresStatus(
                inRecovery,
                timeline,
                position,
                flushAwaited,
                confirmed,
                received,
                replayed,
                replayPaused,
                replayedTimestamp,
                streaming,
                latestEnd,
                archiveRecovery,
                senders,
                new SynchronousStandbys(synchronous.names(), true, synchronous.streaming()),
                slots,
                postmasterStartTime,
                serverVersion,
                wal,
                logical);
    }

    /** What counts in a race and in the member key. */
    public Lsn lastPosition() {
        return inRecovery ? received.max(replayed) : position;
    }
}
