package io.matriarch.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.dcs.raft.LogCheck.TornTail;
import io.matriarch.dcs.raft.SegmentContent.Tail;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Ratis writes the segments of this test. If it fails after an upgrade of Ratis, the format has
 * changed, and {@link SegmentContent} must read both formats.
 */
class LogCheckTest {
    private static final int PADDING = 100;

    @TempDir private Path directory;

    /** Commands of over 127 bytes, whose length takes two bytes, alternate with short entries. */
    private static LogEntryProto entry(long index) {
        LogEntryProto.Builder entry = LogEntryProto.newBuilder().setTerm(8).setIndex(index);
        if (index % 2 == 1) {
            return entry.setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(index)).build();
        }
        ByteString command = ByteString.copyFromUtf8("put\0\0".repeat(30));
        return entry.setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder().setLogData(command))
                .build();
    }

    private Path write(String name, long first, long last) throws IOException {
        Path file = directory.resolve(name);
        try (SegmentedRaftLogOutputStream out =
                new SegmentedRaftLogOutputStream(
                        file.toFile(), false, 1 << 20, 1024, ByteBuffer.allocate(4096))) {
            for (long index = first; index <= last; index++) {
                out.write(entry(index));
            }
        }
        return file;
    }

    private byte[] segment(long first, long last) throws IOException {
        return Files.readAllBytes(write("segment", first, last));
    }

    private static byte[] padded(byte[] bytes) {
        return Arrays.copyOf(bytes, bytes.length + PADDING);
    }

    @Test
    void readsWhatRatisWrites() throws IOException {
        byte[] bytes = segment(0, 999);
        SegmentContent all = new SegmentContent(1000, bytes.length, Tail.CLEAN);
        assertThat(SegmentContent.of(bytes, 0)).isEqualTo(all);
        assertThat(SegmentContent.of(padded(bytes), 0)).isEqualTo(all);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 300, 301})
    void anEntryThatEndsAtAnyByteIsTorn(long index) throws IOException {
        long first = Math.max(0, index - 2);
        int intact = segment(first, index - 1).length;
        byte[] bytes = segment(first, index);
        SegmentContent torn = new SegmentContent(index, intact, Tail.TORN);
        for (int end = intact + 1; end < bytes.length; end++) {
            byte[] part = Arrays.copyOf(bytes, end);
            assertThat(SegmentContent.of(part, first)).as("cut at %d", end).isEqualTo(torn);
            assertThat(SegmentContent.of(padded(part), first)).as("at %d", end).isEqualTo(torn);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3, 300, 301})
    void aWrongBitIsNeverTakenForATornWrite(long last) throws IOException {
        byte[] bytes = segment(last - 2, last);
        for (int bit = 0; bit < bytes.length * Byte.SIZE; bit++) {
            byte[] damaged = padded(bytes);
            damaged[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            assertThat(SegmentContent.of(damaged, last - 2).tail())
                    .as("bit %d", bit)
                    .isEqualTo(Tail.DAMAGED);
        }
    }

    @Test
    void garbageOverTheLastEntriesIsDamage() throws IOException {
        byte[] bytes = segment(0, 3);
        for (int from = 0; from < bytes.length; from++) {
            byte[] damaged = padded(bytes);
            Arrays.fill(damaged, from, bytes.length, (byte) 0x5a);
            assertThat(SegmentContent.of(damaged, 0).tail())
                    .as("from %d", from)
                    .isEqualTo(Tail.DAMAGED);
        }
    }

    @Test
    void zerosBeforeOtherBytesAreDamage() throws IOException {
        byte[] bytes = segment(0, 3);
        for (int from = 0; from < bytes.length - 32; from++) {
            byte[] damaged = padded(bytes);
            Arrays.fill(damaged, from, from + 32, (byte) 0);
            assertThat(SegmentContent.of(damaged, 0).tail())
                    .as("from %d", from)
                    .isEqualTo(Tail.DAMAGED);
        }
    }

    @Test
    void anEntryWithAnotherIndexIsDamage() throws IOException {
        assertThat(SegmentContent.of(segment(5, 5), 6).tail()).isEqualTo(Tail.DAMAGED);
    }

    @Test
    void aTornEntryIsCutOffOnlyIfItIsNotKnownToBeCommitted() throws IOException {
        write("log_0-4", 0, 4);
        byte[] bytes = segment(5, 8);
        Path open = directory.resolve("log_inprogress_5");
        Files.write(open, Arrays.copyOf(bytes, bytes.length - 5));

        assertThat(LogCheck.run(directory, 7))
                .contains(new TornTail(open, segment(5, 7).length, 8));
        assertLacks(8);
    }

    @Test
    void aMissingOpenSegmentIsNoticed() throws IOException {
        assertThat(LogCheck.run(directory, -1)).isEmpty();
        assertLacks(5);
        write("log_0-4", 0, 4);
        assertThat(LogCheck.run(directory, 4)).isEmpty();
        assertLacks(5);
        write("log_inprogress_5", 5, 4);
        assertLacks(5);
    }

    private void assertLacks(long committed) {
        assertThatThrownBy(() -> LogCheck.run(directory, committed))
                .isInstanceOf(DamagedFileException.class)
                .hasMessageEndingWith("the log ends before the committed entry " + committed);
    }
}
