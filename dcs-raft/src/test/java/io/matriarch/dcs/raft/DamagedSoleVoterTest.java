package io.matriarch.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.junit.jupiter.params.provider.ValueSource;

/** Each kind of damage in a group of one voter, whose files are the only copy of the data. */
@Tag("real")
@Tag("long")
class DamagedSoleVoterTest {
    private static final List<String> KEYS = List.of("first", "second", "third");

    private static InProcessCluster cluster;
    private static Path intact;
    private static Path data;

    /**
     * Each start begins a segment, so there are a snapshot, two closed segments and an open one.
     */
    @BeforeAll
    static void record(@TempDir Path directory) throws IOException {
        cluster = new InProcessCluster(directory, 1);
        for (String key : KEYS) {
            cluster.start(0);
            cluster.put(key);
            assertThat(cluster.keys()).contains(key);
            if (key.equals("first")) {
                cluster.takeSnapshot(0);
            }
            cluster.crash(0);
        }
        data = cluster.groupDirectory(0);
        intact = Files.move(data, directory.resolve("intact"));
    }

    @BeforeEach
    void restore() throws IOException {
        cluster.wipe(0);
        Files.createDirectories(cluster.folder(0));
        InProcessCluster.copy(intact, data);
    }

    @AfterEach
    void stop() {
        cluster.stop(0);
    }

    @AfterAll
    static void close() {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource(mode = Mode.MATCH_ALL, names = "TAIL_.*")
    void aTornTailIsCutOff(Damage damage) throws IOException {
        assertRepaired(damage.applyTo(data));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "Raft", "Raft\0\0\0\0\0\0"})
    void aNewSegmentWithATornHeaderIsRemoved(String content) throws IOException {
        Path open = Damage.Target.OPEN.in(data);
        long first = Long.parseLong(open.getFileName().toString().replaceAll("\\D", ""));
        long next = first + entriesIn(open);
        Files.move(open, open.resolveSibling("log_" + first + "-" + (next - 1)));
        Path torn = open.resolveSibling("log_inprogress_" + next);
        assertRepaired(Files.writeString(torn, content, StandardCharsets.US_ASCII));
    }

    private static int entriesIn(Path segment) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(Files.readAllBytes(segment));
        in.skipRawBytes("RaftLog1".length());
        int count = 0;
        while (!in.isAtEnd() && in.readByteArray().length > 0) {
            in.skipRawBytes(Integer.BYTES);
            count++;
        }
        return count;
    }

    private static void assertRepaired(Path file) throws IOException {
        byte[] torn = Files.readAllBytes(file);
        cluster.start(0);
        assertThat(cluster.keys()).containsExactlyInAnyOrderElementsOf(KEYS);
        assertThat(cluster.folder(0).resolve("damaged/" + file.getFileName() + ".1"))
                .hasBinaryContent(torn);
        cluster.awaitLog(0, "cut off an incomplete write");
    }

    @ParameterizedTest
    @EnumSource(mode = Mode.MATCH_NONE, names = "TAIL_.*")
    void otherDamageIsNamedAndLeftAsItIs(Damage damage) throws IOException {
        Path file = damage.applyTo(data);
        byte[] damaged = Files.readAllBytes(file);
        assertRefused(file);
        assertThat(file).hasBinaryContent(damaged);
    }

    /** A clean stop writes a snapshot of the last entry, so that entry had been synced. */
    @Test
    void aLogThatEndsBeforeTheSnapshotIsNotTorn() throws IOException {
        cluster.start(0);
        cluster.put("first");
        cluster.stop(0);
        Path file = Damage.Target.OPEN.in(data);
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - 50));
        assertRefused(file);
    }

    @Test
    void aMissingOpenSegmentIsNoticed() throws IOException {
        Files.delete(Damage.Target.OPEN.in(data));
        assertRefused(Damage.Target.CLOSED.in(data));
    }

    @Test
    void aMissingListOfVotersIsNoticed() throws IOException {
        Path voters = Damage.Target.VOTERS.in(data);
        Files.delete(voters);
        assertRefused(voters);
    }

    @Test
    void aMissingSegmentIsNoticed() throws IOException {
        Files.delete(Damage.Target.CLOSED.in(data));
        assertRefused(Damage.Target.OPEN.in(data));
    }

    @Test
    void aMissingVoteIsNoticedAndTheRemedyWorks(@TempDir Path elsewhere) throws IOException {
        Path vote = Damage.Target.VOTE.in(data);
        Files.delete(vote);
        assertRefused(vote);
        Files.move(data, elsewhere.resolve("data"));
        assertThat(cluster.keys()).isEmpty();
    }

    private static void assertRefused(Path file) {
        cluster.start(0);
        cluster.awaitLog(0, "\"" + file + "\" is damaged");
        cluster.awaitLog(0, "move \"" + data + "\" out of raft.data_dir");
    }
}
