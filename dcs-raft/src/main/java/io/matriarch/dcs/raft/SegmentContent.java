package io.matriarch.dcs.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;

/**
 * The readable part of one segment of the Raft log. Ratis's own reader neither reports where the
 * damage begins nor looks behind it.
 *
 * <p>A segment is a header, the entries, and preallocated zeros. An entry is its length as a
 * varint, a protobuf message, and the CRC-32C of both.
 *
 * @param nextIndex the index after the last readable entry
 * @param length the size in bytes of the header and the readable entries
 * @param tail what follows them
 */
record SegmentContent(long nextIndex, int length, Tail tail) {
    /** The tag of the term, with which every message begins. */
    private static final byte FIRST_TAG = 0x08;

    /** Four bytes are enough for 256 MB, and a segment has 4 MB. */
    private static final int MAX_VARINT_BYTES = 4;

    /** What follows the readable entries. */
    enum Tail {
        /** Nothing, or only zeros. */
        CLEAN,
        /** Bytes that contain no valid entry, as an interrupted write leaves them. */
        TORN,
        /** A valid entry, so the damage is in the middle of the log. */
        MORE_ENTRIES
    }

    /** The positions of one entry's message, whose checksum is correct. */
    private record Frame(int from, int to) {}

    /**
     * @param firstIndex the index that the segment's name gives for its first entry
     */
    static SegmentContent of(byte[] bytes, long firstIndex) throws IOException {
        int length = SegmentedRaftLogFormat.getHeaderLength();
        if (bytes.length < length
                || SegmentedRaftLogFormat.matchHeader(bytes, 0, length) < length) {
            return new SegmentContent(firstIndex, 0, damagedTail(bytes, 0));
        }
        long next = firstIndex;
        Optional<Frame> frame = frameAt(bytes, length);
        while (frame.isPresent() && index(bytes, frame.get()) == next) {
            next++;
            length = frame.get().to() + Integer.BYTES;
            frame = frameAt(bytes, length);
        }
        boolean clean = SegmentedRaftLogFormat.isTerminator(bytes, length, bytes.length - length);
        return new SegmentContent(next, length, clean ? Tail.CLEAN : damagedTail(bytes, length));
    }

    /** Tries every position, because the length of the damaged entry can be wrong, too. */
    private static Tail damagedTail(byte[] bytes, int from) {
        return IntStream.range(from, bytes.length).anyMatch(at -> frameAt(bytes, at).isPresent())
                ? Tail.MORE_ENTRIES
                : Tail.TORN;
    }

    private static Optional<Frame> frameAt(byte[] bytes, int start) {
        int size = 0;
        for (int i = 0; i < MAX_VARINT_BYTES && start + i < bytes.length; i++) {
            size |= (bytes[start + i] & 0x7f) << (7 * i);
            if (bytes[start + i] >= 0) {
                int from = start + i + 1;
                return Optional.of(new Frame(from, from + size))
                        .filter(frame -> isValid(bytes, start, frame));
            }
        }
        return Optional.empty();
    }

    private static boolean isValid(byte[] bytes, int start, Frame frame) {
        // The tag saves most checksums in a search through garbage.
        if (frame.to() + Integer.BYTES > bytes.length || bytes[frame.from()] != FIRST_TAG) {
            return false;
        }
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, start, frame.to() - start);
        return (int) checksum.getValue() == ByteBuffer.wrap(bytes).getInt(frame.to());
    }

    private static long index(byte[] bytes, Frame frame) throws IOException {
        ByteBuffer message = ByteBuffer.wrap(bytes, frame.from(), frame.to() - frame.from());
        return LogEntryProto.parseFrom(message).getIndex();
    }
}
