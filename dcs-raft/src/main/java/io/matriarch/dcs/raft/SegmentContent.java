package io.matriarch.dcs.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * The readable part of one segment of the Raft log. Decision 0046 says why Ratis's reader is not
 * used.
 *
 * <p>A segment is a header, the entries, and preallocated zeros. An entry is its length as a
 * varint, a protobuf message, and the CRC-32C of both.
 *
 * @param nextIndex the index after the last readable entry
 * @param length the size in bytes of the header and the readable entries
 * @param tail what follows them
 */
record SegmentContent(long nextIndex, int length, Tail tail) {
    private static final byte TERM_TAG = 0x08;
    private static final byte INDEX_TAG = 0x10;

    /** What follows the readable entries. */
    enum Tail {
        /** Nothing, or only zeros. */
        CLEAN,
        /** The beginning of the next entry or of the header, and then nothing or only zeros. */
        TORN,
        /** Anything else. It may have been an acknowledged entry. */
        DAMAGED
    }

    /**
     * @param firstIndex the index that the segment's name gives for its first entry
     */
    static SegmentContent of(byte[] bytes, long firstIndex) throws IOException {
        int written = bytes.length;
        while (written > 0 && SegmentedRaftLogFormat.isTerminator(bytes[written - 1])) {
            written--;
        }
        int header = SegmentedRaftLogFormat.getHeaderLength();
        int matching = SegmentedRaftLogFormat.matchHeader(bytes, 0, Math.min(header, written));
        if (matching < header) {
            return new SegmentContent(
                    firstIndex, 0, matching == written ? Tail.TORN : Tail.DAMAGED);
        }
        CodedInputStream in = CodedInputStream.newInstance(bytes);
        in.skipRawBytes(header);
        long next = firstIndex;
        for (; in.getTotalBytesRead() < written; next++) {
            int start = in.getTotalBytesRead();
            if (!readEntry(in, bytes, next)) {
                boolean torn = isTorn(Arrays.copyOfRange(bytes, start, written), next);
                return new SegmentContent(next, start, torn ? Tail.TORN : Tail.DAMAGED);
            }
        }
        return new SegmentContent(next, in.getTotalBytesRead(), Tail.CLEAN);
    }

    /** Returns whether the stream continued with the intact entry of this index. */
    private static boolean readEntry(CodedInputStream in, byte[] bytes, long index)
            throws IOException {
        int start = in.getTotalBytesRead();
        try {
            byte[] message = in.readByteArray();
            byte[] expected = checksum(bytes, start, in.getTotalBytesRead());
            return Arrays.equals(in.readRawBytes(expected.length), expected)
                    && LogEntryProto.parseFrom(message).getIndex() == index;
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
    }

    /** Whether the bytes are the beginning of the entry of this index, but not all of it. */
    private static boolean isTorn(byte[] part, long index) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(part);
        try {
            long end = in.readRawVarint64() + in.getTotalBytesRead();
            if (in.readRawByte() != TERM_TAG) {
                return false;
            }
            in.readUInt64();
            // Protobuf omits an index of 0.
            if (index > 0 && (in.readRawByte() != INDEX_TAG || in.readUInt64() != index)) {
                return false;
            }
            // With a damaged length, a complete entry would seem to be incomplete. The message's
            // last field has a length of its own, which must lead to the same end.
            in.readRawByte();
            if (in.readRawVarint64() + in.getTotalBytesRead() != end || end < 0) {
                return false;
            }
            return part.length <= end || endsWithPartOfChecksum(part, (int) end);
        } catch (InvalidProtocolBufferException e) {
            return in.isAtEnd();
        }
    }

    private static boolean endsWithPartOfChecksum(byte[] part, int from) {
        byte[] found = Arrays.copyOfRange(part, from, part.length);
        return Arrays.mismatch(found, checksum(part, 0, from)) == found.length;
    }

    private static byte[] checksum(byte[] bytes, int from, int to) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, from, to - from);
        return ByteBuffer.allocate(Integer.BYTES).putInt((int) checksum.getValue()).array();
    }
}
