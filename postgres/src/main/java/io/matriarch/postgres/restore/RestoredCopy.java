package io.matriarch.postgres.restore;

import io.matriarch.engine.codec.Fields;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.restore.DataSet;
import io.matriarch.engine.restore.RestoreTarget;
import io.matriarch.postgres.procedure.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A completely restored base backup, and how far it has been replayed.
 *
 * @param backup its label; empty if the operator's command has chosen it
 * @param target the last one that replay was started for
 * @param position where replay has paused for that target
 * @param lastCommit the last one before that position, if it is known
 * @param endSetByPrimary a restore to the end has reached the position that a primary had archived
 *     for it
 * @param nextWalFile the one after the end of the archive, if a restore to the end has stopped
 *     there
 */
record RestoredCopy(
        Optional<String> backup,
        int timeline,
        RestoreTarget target,
        Optional<Lsn> position,
        Optional<Instant> lastCommit,
        boolean endSetByPrimary,
        Optional<String> nextWalFile) {
    private static final String FILE = "copy.json";

    /** A copy whose replay has not reached this target. */
    RestoredCopy(Optional<String> backup, int timeline, RestoreTarget target) {
        this(backup, timeline, target, Optional.empty(), Optional.empty(), false, Optional.empty());
    }

    static Optional<RestoredCopy> read(RestoreDirectory directory) throws IOException {
        Fields json = directory.read(FILE);
        return json.values().isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new RestoredCopy(
                                json.text("backup"),
                                json.integer("timeline"),
                                RestoreTarget.of(json.child("target")),
                                json.text("position").map(Lsn::parse),
                                json.text("last_commit").map(Instant::parse),
                                json.truthy("end_set_by_primary"),
                                json.text("next_wal_file")));
    }

    static RestoredCopy require(RestoreDirectory directory) throws IOException {
        return read(directory)
                .orElseThrow(() -> new IOException("this member has no restored data"));
    }

    /** The copy, if it is this server's data and has never left its target. */
    static Optional<RestoredCopy> unpromoted(SideServer server) throws IOException {
        if (server.set() != DataSet.RESTORED) {
            return Optional.empty();
        }
        int newest = SideTimelines.newest(server.data());
        return Optional.of(require(server.directory())).filter(copy -> newest <= copy.timeline);
    }

    /** Call before the files are deleted. It needs no free space. */
    static void forget(RestoreDirectory directory) throws IOException {
        Files.deleteIfExists(directory.file(FILE));
        FileTree.sync(directory.work());
    }

    void save(RestoreDirectory directory) throws IOException {
        Map<String, Object> json = new LinkedHashMap<>();
        backup.ifPresent(label -> json.put("backup", label));
        json.put("timeline", timeline);
        json.put("target", target.toJson());
        position.ifPresent(lsn -> json.put("position", lsn.toString()));
        lastCommit.ifPresent(time -> json.put("last_commit", time.toString()));
        json.put("end_set_by_primary", endSetByPrimary);
        nextWalFile.ifPresent(name -> json.put("next_wal_file", name));
        directory.write(FILE, json);
    }

    RestoredCopy pausedAt(
            RestoreTarget reached,
            ReplayPosition end,
            boolean setByPrimary,
            Optional<String> next) {
        return new RestoredCopy(
                backup,
                timeline,
                reached,
                Optional.of(end.lsn()),
                end.lastCommit(),
                setByPrimary,
                next);
    }

    /** Empty until replay has reached the target. */
    Optional<ReplayPosition> end() {
        return position.map(lsn -> new ReplayPosition(lsn, lastCommit));
    }

    String describeEnd() {
        return "The restored data follows timeline %d, and ends %s."
                .formatted(timeline, end().orElseThrow().describe(target));
    }

    /** The time up to which the copy has all commits, if that is known. */
    Optional<Instant> dataAsOf() {
        return target.time().map(OffsetDateTime::toInstant).or(() -> lastCommit);
    }

    /**
     * Whether replay is known not to have passed the next target.
     *
     * @param flushed the minimum recovery point in pg_control
     */
    boolean precedes(RestoreTarget next, Lsn flushed) {
        return target.equals(next)
                || switch (next.kind()) {
                    case END -> true;
                    case LSN -> !flushed.after(next.lsn().orElseThrow());
                    case TIME ->
                            target.time().filter(next.time().orElseThrow()::isAfter).isPresent();
                    case NAME, XID -> false;
                };
    }
}
