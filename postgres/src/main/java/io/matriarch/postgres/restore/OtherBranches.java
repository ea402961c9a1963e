package io.matriarch.postgres.restore;

import io.matriarch.engine.model.HistoryLine;
import io.matriarch.postgres.archive.ArchiveProbe;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Without the DCS, a restore follows the newest timeline in the archive. That timeline can belong
 * to a test copy that was promoted with the cluster's archive_command.
 */
record OtherBranches(BackupTool tool, ArchiveProbe archive, Path data) {
    /** The timelines with archived WAL that is not in the history of the copy's timeline. */
    Set<Integer> of(RestoredCopy copy) throws IOException {
        Set<Integer> found = new TreeSet<>();
        long size = WalDirectory.read(data).segmentSize();
        for (Map.Entry<Integer, Long> start : starts(copy, size).entrySet()) {
            String segment = WalDirectory.segmentName(start.getKey(), start.getValue(), size);
            if (archive.absence(data, segment).isEmpty()) {
                found.add(start.getKey());
            }
        }
        return found;
    }

    /** Where the WAL of each other branch would begin, by timeline. */
    private Map<Integer, Long> starts(RestoredCopy copy, long segmentSize) throws IOException {
        Map<Integer, Long> starts = new TreeMap<>();
        List<HistoryLine> history = WalDirectory.timeline(data, copy.timeline()).history();
        if (history.isEmpty()) {
            return starts;
        }
        // In a switchover, the former primary archives the segment with the switchpoint.
        HistoryLine parent = history.get(history.size() - 1);
        starts.put(parent.timeline(), parent.switchedAt().bytes() + segmentSize);
        Optional<Backup> backup =
                copy.backup().isEmpty()
                        ? Optional.empty()
                        : Optional.of(tool.describe(copy.backup().get()));
        List<Integer> ancestors = history.stream().map(HistoryLine::timeline).toList();
        for (int number = ancestors.get(0) + 1; number < copy.timeline(); number++) {
            if (!ancestors.contains(number)) {
                String text = tool.history(backup, number).orElse("");
                starts.put(
                        number,
                        new WalDirectory.Timeline(number, HistoryFile.parse(text)).begin().bytes());
            }
        }
        return starts;
    }
}
