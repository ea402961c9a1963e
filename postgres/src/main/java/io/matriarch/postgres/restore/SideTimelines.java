package io.matriarch.postgres.restore;

import io.matriarch.postgres.server.HistoryFile;
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.server.TimelinePlaceholders;
import io.matriarch.postgres.server.WalDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The history files of a data set that is not in service. Its server reads none from the archive.
 */
final class SideTimelines {
    private SideTimelines() {}

    static void install(Instance instance, Path data, RestoreSource source) throws IOException {
        for (int number : WalDirectory.timelines(WalDirectory.fileNames(data))) {
            if (number > source.timeline()) {
                Files.delete(HistoryFile.of(data, number));
            }
        }
        if (source.timeline() > 1) {
            HistoryFile.install(instance.files(), data, 1, source.timeline(), source.history());
        }
    }

    /** The highest number that has a history file, or 1. */
    static int newest(Path data) throws IOException {
        return WalDirectory.timelines(WalDirectory.fileNames(data)).stream().findFirst().orElse(1);
    }

    /** Makes the next promotion take a higher number than this one. */
    static void skipThrough(Instance instance, Path data, int highest) throws IOException {
        for (int number = newest(data) + 1; number <= highest; number++) {
            TimelinePlaceholders.write(instance.files(), data, number);
        }
    }

    /**
     * The last segment of each ancestor. If its child's copy were missing, PostgreSQL would read
     * this one past the switchpoint.
     */
    static List<String> abandonedSegments(SideServer server, int timeline) throws IOException {
        long size =
                Long.parseLong(
                        server.programs().controlData(server.data()).get("Bytes per WAL segment"));
        return HistoryFile.read(server.data(), timeline, "").stream()
                .map(
                        line ->
                                WalDirectory.segmentName(
                                        line.timeline(), line.switchedAt().bytes(), size))
                .toList();
    }
}
