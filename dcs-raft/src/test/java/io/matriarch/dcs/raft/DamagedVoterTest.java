package io.matriarch.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Damaged Raft files in a group of three voters. */
@Tag("real")
@Tag("long")
class DamagedVoterTest {
    private static final List<Integer> ALL = List.of(0, 1, 2);

    @TempDir private Path directory;
    private InProcessCluster cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = new InProcessCluster(directory, 3);
        ALL.forEach(cluster::start);
        ALL.forEach(member -> cluster.awaitLog(member, "embedded Raft started"));
        cluster.put("kept");
        cluster.put("last");
        for (int member : ALL) {
            cluster.awaitKey(member, "last");
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void allVotersStartAfterAPowerFailure() throws IOException {
        for (int member : ALL) {
            cluster.crash(member);
            Damage.TAIL_ZERO_FILLED.applyTo(cluster.groupDirectory(member));
        }
        ALL.forEach(cluster::start);
        assertThat(cluster.keys()).contains("kept");
    }

    /** The leader has counted the damaged entry as replicated, and must send it again. */
    @Test
    void aVoterWithATornTailCountsAgain() throws IOException {
        cluster.crash(0);
        Damage.TAIL_ZERO_FILLED.applyTo(cluster.groupDirectory(0));
        cluster.start(0);
        cluster.awaitLog(0, "embedded Raft started");
        assertCountsAgain();
    }

    @ParameterizedTest
    @EnumSource(names = {"LAST_ENTRY_BAD_CHECKSUM", "VOTE_EMPTY", "SNAPSHOT_CUT_SHORT"})
    void aDamagedVoterCopiesTheDataFromTheOthers(Damage damage) throws IOException {
        cluster.takeSnapshot(0);
        cluster.crash(0);
        Path data = cluster.groupDirectory(0);
        Path file = damage.applyTo(data);
        byte[] damaged = Files.readAllBytes(file);

        cluster.start(0);

        cluster.awaitLog(0, "has joined the Raft group");
        cluster.awaitLog(0, "\"" + file + "\" is damaged");
        Path copy = cluster.folder(0).resolve("damaged/" + data.getFileName() + ".1");
        assertThat(copy.resolve(data.relativize(file))).hasBinaryContent(damaged);
        assertCountsAgain();
    }

    /** Members 0 and 2 would elect a leader that lacks the acknowledged write. */
    @Test
    void aDamagedVoterWaitsForTheVoterThatHasTheLostEntry() throws IOException {
        cluster.stop(2);
        cluster.put("only on 0 and 1");
        cluster.crash(0);
        cluster.stop(1);
        Path file = Damage.HEADER_ZEROED_BEFORE_ENTRIES.applyTo(cluster.groupDirectory(0));

        cluster.start(2);
        cluster.start(0);
        cluster.awaitLog(0, "rejoins when the other voters have a quorum");
        assertThat(file).exists();

        cluster.start(1);
        cluster.awaitLog(0, "has joined the Raft group");
        cluster.awaitKey(0, "only on 0 and 1");
    }

    @Test
    void theRemedyForADamagedMajorityWorks() throws Exception {
        ALL.forEach(cluster::stop);
        Damage.VOTE_EMPTY.applyTo(cluster.groupDirectory(0));
        Damage.MIDDLE_BAD_CHECKSUM.applyTo(cluster.groupDirectory(1));
        ALL.forEach(cluster::start);
        for (int member : List.of(0, 1)) {
            cluster.awaitLog(member, "run matriarchctl raft recover");
            Files.move(cluster.groupDirectory(member), directory.resolve("moved" + member));
        }
        cluster.awaitLog(0, "is waiting to join");
        cluster.awaitLog(1, "is waiting to join");
        try (RaftAdmin admin = new RaftAdmin(RaftSettings.of(cluster.section()))) {
            assertThat(admin.survivors()).hasSize(3).startsWith(cluster.address(2));
            admin.recover(cluster.address(2), Instant.now());
            admin.add(cluster.address(0));
            assertThat(admin.survey().hasQuorum()).isTrue();
        }
    }

    private void assertCountsAgain() {
        cluster.stop(1);
        cluster.put("new");
        assertThat(cluster.keys()).containsExactlyInAnyOrder("kept", "last", "new");
    }
}
