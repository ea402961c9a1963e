package io.matriarch.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Observes the fsync calls of real members with the JDK's flight recorder. */
@Tag("real")
@Tag("long")
class FsyncTest {
    private static final List<Integer> ALL = List.of(0, 1, 2);

    @TempDir private Path directory;

    @Test
    void votesSegmentsAndReceivedSnapshotsAreSynced() throws IOException {
        Path dump = directory.resolve("fsync.jfr");
        try (Recording recording = new Recording();
                InProcessCluster cluster = new InProcessCluster(directory, 3)) {
            recording.enable("jdk.FileForce").withoutThreshold().withStackTrace();
            recording.start();
            sendSnapshotToLastMember(cluster);
            recording.dump(dump);
        }
        List<RecordedEvent> syncs = RecordingFile.readAllEvents(dump);
        Map<String, String> pathByCaller =
                Map.of(
                        "sendMessage", ".*/current",
                        "changeToLeader", ".*/current",
                        "flushIfNecessary", ".*/current",
                        "syncAtStart", ".*/log_inprogress_\\d+",
                        "pause", ".*/tmp/.*/snapshot[._\\d]+",
                        "reinitialize", ".*/" + GroupIdentity.ORIGINAL);
        assertThat(pathByCaller.keySet())
                .as("callers that did not sync their path")
                .filteredOn(caller -> count(syncs, pathByCaller.get(caller), caller) == 0)
                .isEmpty();
        assertThat(count(syncs, ".*/current", "flushIfNecessary"))
                .as("most writes need no fsync of the directory")
                .isLessThan(count(syncs, ".*/log_inprogress_\\d+", "flushIfNecessary") / 2);
    }

    private static void sendSnapshotToLastMember(InProcessCluster cluster) throws IOException {
        ALL.forEach(cluster::start);
        ALL.forEach(member -> cluster.awaitLog(member, "embedded Raft started"));
        cluster.put("first");
        cluster.awaitKey(2, "first");
        cluster.stop(2);
        for (int write = 0; write < 20; write++) {
            cluster.put("missed");
        }
        // Ratis purges only closed segments, and a new term closes the open one.
        List<Integer> others = List.of(0, 1);
        others.forEach(cluster::stop);
        others.forEach(cluster::start);
        cluster.put("last");
        for (int member : others) {
            cluster.awaitKey(member, "last");
            cluster.takeSnapshot(member);
        }
        cluster.start(2);
        cluster.awaitLog(2, "embedded Raft started");
        cluster.awaitKey(2, "missed");

        // Once its log reaches past the snapshot, the directory passes the checks at the start.
        cluster.put("later");
        cluster.awaitKey(2, "later");
        cluster.stop(2);
        cluster.start(2);
        cluster.awaitLog(2, "embedded Raft started");
        assertThat(cluster.folder(2).resolve("damaged")).doesNotExist();
    }

    private static long count(List<RecordedEvent> syncs, String path, String caller) {
        return syncs.stream()
                .filter(sync -> String.valueOf(sync.getString("path")).matches(path))
                .filter(sync -> isCalledBy(sync, caller))
                .count();
    }

    private static boolean isCalledBy(RecordedEvent sync, String method) {
        return sync.getStackTrace().getFrames().stream()
                .anyMatch(frame -> frame.getMethod().getName().equals(method));
    }
}
