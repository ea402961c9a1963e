package io.matriarch.postgres.restore;

import io.matriarch.engine.model.HistoryLine;
import io.matriarch.postgres.os.LosslessText;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.TimelinePlaceholders;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The history files of a data set that is not in service. Its server reads none from the archive.
 */
final class SideTimelines {
    private SideTimelines() {}

    static void install(Installation installation, Path data, RestoreSource source)
            throws IOException {
        for (int number : WalDirectory.timelines(WalDirectory.fileNames(data))) {
            if (number > source.timeline()) {
                Files.delete(HistoryFile.of(data, number));
            }
        }
        if (source.timeline() > 1) {
            TimelinePlaceholders.installHistory(
                    installation.files(), data, 1, source.timeline(), source.history());
        }
    }

    /** The highest number that has a history file, or 1. */
    static int newest(Path data) throws IOException {
        return WalDirectory.timelines(WalDirectory.fileNames(data)).stream().findFirst().orElse(1);
    }

    /** Makes the next promotion take a higher number than this one. */
    static void skipThrough(Installation installation, Path data, int highest) throws IOException {
        for (int number = newest(data) + 1; number <= highest; number++) {
            TimelinePlaceholders.write(installation.files(), data, number);
        }
    }

    /**
     * PostgreSQL names the target timeline as the parent of the new one, even if recovery has
     * stopped on an ancestor. This corrects the history files that are still to be archived.
     */
    static void correctParents(Installation installation, Path data) throws IOException {
        for (int number : WalDirectory.timelines(WalDirectory.fileNames(data))) {
            Path file = HistoryFile.of(data, number);
            if (Files.exists(WalDirectory.status(file, "ready"))) {
                String text = LosslessText.read(file);
                String corrected = withoutUnreachedTimelines(text);
                if (!corrected.equals(text)) {
                    installation.files().writeDurably(file, corrected);
                }
            }
        }
    }

    /** Adds the mark to the history file of a promotion, before that file is archived. */
    static void mark(Installation installation, Path data, CutoverMark mark) throws IOException {
        Path file = HistoryFile.of(data, newest(data));
        installation
                .files()
                .writeDurably(file, LosslessText.read(file).stripTrailing() + mark.text() + "\n");
    }

    /** Deletes the files that the {@link RecoveryGate} has made in place of those segments. */
    static void deleteAbandonedSegments(SideServer server, int timeline) throws IOException {
        for (String name : abandonedSegments(server, timeline)) {
            Path segment = WalDirectory.path(server.data()).resolve(name);
            Files.deleteIfExists(segment);
            Files.deleteIfExists(WalDirectory.status(segment, "done"));
        }
    }

    /** Leaves out each timeline that ends before it begins. Its ancestor ends there instead. */
    static String withoutUnreachedTimelines(String history) {
        List<HistoryLine> lines = HistoryFile.parse(history);
        Deque<HistoryLine> kept = new ArrayDeque<>();
        for (HistoryLine line : lines) {
            int parent = line.timeline();
            while (!kept.isEmpty() && kept.getLast().switchedAt().after(line.switchedAt())) {
                parent = kept.removeLast().timeline();
            }
            kept.add(
                    new HistoryLine(
                            parent,
                            line.switchedAt(),
                            line.reason(),
                            Optional.empty(),
                            Optional.empty()));
        }
        return kept.size() == lines.size()
                ? history
                : kept.stream()
                        .map(
                                it ->
                                        it.timeline()
                                                + "\t"
                                                + it.switchedAt()
                                                + "\t"
                                                + it.reason()
                                                + "\n")
                        .collect(Collectors.joining("\n"));
    }

    /**
     * The last segment of each ancestor. If its child's copy were missing, PostgreSQL would read
     * this one past the switchpoint.
     */
    static List<String> abandonedSegments(SideServer server, int timeline) throws IOException {
        long size = Long.parseLong(server.control().get("Bytes per WAL segment"));
        return HistoryFile.read(server.data(), timeline, "").stream()
                .map(
                        line ->
                                WalDirectory.segmentName(
                                        line.timeline(), line.switchedAt().bytes(), size))
                .toList();
    }
}
