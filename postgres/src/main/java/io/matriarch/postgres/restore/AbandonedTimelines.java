package io.matriarch.postgres.restore;

import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.restore.RestoreTarget;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Finds out whether a target lies on a timeline that an earlier cutover has given up.
 *
 * @param inDcs the history key
 */
record AbandonedTimelines(BackupTool tool, RestoreSource source, List<HistoryLine> inDcs) {
    /** Refuses a time whose data the source lacks. Returns advice if that cannot be known. */
    Optional<String> check(RestoreTarget target) throws IOException {
        if (target.timeline().isPresent() || target.kind() == RestoreTarget.Kind.END) {
            return Optional.empty();
        }
        if (target.time().isEmpty()) {
            return CutoverMark.in(source.branch(), inDcs).stream()
                    .reduce((earlier, later) -> later)
                    .map(
                            mark ->
                                    "A restore has given up the commits from %s to %s. If the target is among them, add --timeline %d."
                                            .formatted(
                                                    target.show(mark.dataAsOf()),
                                                    target.show(mark.at()),
                                                    mark.replaced()));
        }
        Instant time = target.time().get().toInstant();
        Optional<CutoverMark> mark = cutoverThatGaveUp(source.branch(), time);
        if (mark.isPresent()) {
            throw new IOException(
                    "the data that was in service at %1$s is on timeline %2$d, which a restore has given up. To get that data, add --timeline %2$d. With --timeline %3$d, you get the data as of %4$s"
                            .formatted(
                                    target.show(time),
                                    inService(mark.get().replaced(), time),
                                    source.timeline(),
                                    target.show(mark.get().dataAsOf())));
        }
        return Optional.empty();
    }

    private Optional<CutoverMark> cutoverThatGaveUp(WalDirectory.Timeline timeline, Instant time) {
        return CutoverMark.in(timeline, inDcs).stream()
                .filter(mark -> mark.hasGivenUp(time))
                .findFirst();
    }

    /** The replaced timeline can itself have begun with a cutover after that time. */
    private int inService(int timeline, Instant time) throws IOException {
        List<HistoryLine> history =
                HistoryFile.parse(tool.history(source.backup(), timeline).orElse(""));
        Optional<CutoverMark> mark =
                cutoverThatGaveUp(new WalDirectory.Timeline(timeline, history), time);
        return mark.isPresent() ? inService(mark.get().replaced(), time) : timeline;
    }
}
