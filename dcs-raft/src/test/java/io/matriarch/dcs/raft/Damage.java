package io.matriarch.dcs.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a power failure or a bad disk does to the Raft files of a stopped member. */
enum Damage {
    TAIL_CUT_SHORT(Target.OPEN, bytes -> Arrays.copyOf(bytes, end(bytes) - 5)),
    TAIL_ZERO_FILLED(
            Target.OPEN,
            bytes -> Arrays.copyOf(Arrays.copyOf(bytes, end(bytes) - 5), bytes.length + 4096)),
    LAST_ENTRY_BAD_CHECKSUM(Target.OPEN, bytes -> flip(bytes, end(bytes) - 1)),
    GARBAGE_AFTER_ZEROS(
            Target.OPEN,
            bytes -> flip(Arrays.copyOf(bytes, bytes.length + 600), bytes.length + 512)),
    MIDDLE_BAD_CHECKSUM(Target.OPEN, bytes -> flip(bytes, 20)),
    /** The first entry seems to reach beyond the end of the file, as a torn one does. */
    MIDDLE_BAD_LENGTH(Target.OPEN, bytes -> fill(fill(bytes, 8, 10, 0xff), 10, 11, 0x01)),
    HEADER_ZEROED_BEFORE_ENTRIES(Target.OPEN, bytes -> fill(bytes, 0, 8, 0)),
    OPEN_SEGMENT_ZEROED(Target.OPEN, bytes -> new byte[bytes.length]),
    CLOSED_SEGMENT_BAD_CHECKSUM(Target.CLOSED, bytes -> flip(bytes, end(bytes) - 1)),
    CLOSED_SEGMENT_CUT_SHORT(Target.CLOSED, bytes -> Arrays.copyOf(bytes, end(bytes) - 5)),
    VOTE_EMPTY(Target.VOTE, bytes -> new byte[0]),
    VOTE_CUT_SHORT(Target.VOTE, bytes -> Arrays.copyOf(bytes, bytes.length - 1)),
    VOTERS_EMPTY(Target.VOTERS, bytes -> new byte[0]),
    SNAPSHOT_CUT_SHORT(Target.SNAPSHOT, bytes -> Arrays.copyOf(bytes, bytes.length / 2)),
    SNAPSHOT_CHECKSUM_EMPTY(Target.CHECKSUM, bytes -> new byte[0]);

    /** A kind of file. */
    enum Target {
        OPEN("log_inprogress_\\d+"),
        CLOSED("log_\\d+-\\d+"),
        VOTE("raft-meta"),
        VOTERS("raft-meta\\.conf"),
        SNAPSHOT("snapshot\\.\\d+_\\d+"),
        CHECKSUM("snapshot.*\\.md5");

        private final String pattern;

        Target(String pattern) {
            this.pattern = pattern;
        }

        /** The file of this kind with the highest index. */
        Path in(Path groupDirectory) throws IOException {
            try (Stream<Path> files = Files.walk(groupDirectory)) {
                return files.filter(file -> file.getFileName().toString().matches(pattern))
                        .max(Comparator.comparingLong(Target::index))
                        .orElseThrow();
            }
        }

        private static long index(Path file) {
            Matcher number = Pattern.compile("_(\\d+)").matcher(file.getFileName().toString());
            return number.find() ? Long.parseLong(number.group(1)) : 0;
        }
    }

    private final Target target;
    private final UnaryOperator<byte[]> change;

    Damage(Target target, UnaryOperator<byte[]> change) {
        this.target = target;
        this.change = change;
    }

    /** Returns the damaged file. */
    Path applyTo(Path groupDirectory) throws IOException {
        Path file = target.in(groupDirectory);
        return Files.write(file, change.apply(Files.readAllBytes(file)));
    }

    /** The length without the preallocated zeros. */
    private static int end(byte[] bytes) {
        int end = bytes.length;
        while (bytes[end - 1] == 0) {
            end--;
        }
        return end;
    }

    private static byte[] flip(byte[] bytes, int at) {
        bytes[at] ^= 0x55;
        return bytes;
    }

    private static byte[] fill(byte[] bytes, int from, int to, int value) {
        Arrays.fill(bytes, from, to, (byte) value);
        return bytes;
    }
}
