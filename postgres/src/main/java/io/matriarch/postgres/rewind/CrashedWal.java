package io.matriarch.postgres.rewind;

import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.lifecycle.ShutdownCheckpoint;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.ServerFiles;
import io.matriarch.postgres.server.TimelinePlaceholders;
import io.matriarch.postgres.wal.WalDirectory;
import io.matriarch.postgres.wal.WalReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The WAL of a stopped standby or a crashed primary: pg_control does not say where it ends. It is
 * not recovered, because a recovery as primary would add records that no other server has.
 */
final class CrashedWal {
    private static final Pattern NOTHING =
            Pattern.compile("could not find a valid record after", Pattern.CASE_INSENSITIVE);

    /** Where a page's header has the position at which the page begins. */
    private static final int PAGE_ADDRESS = 8;

    private final Supplier<Installation> installation;

    CrashedWal(Supplier<Installation> installation) {
        this.installation = installation;
    }

    /**
     * @param timeline the last one that the server wrote on
     * @param checkpoint the last one that was completed; the WAL goes on after it
     */
    record Start(int timeline, Lsn checkpoint) {}

    /** By pg_controldata; empty unless the server ended as a primary, without a shutdown. */
    static Optional<Start> start(Map<String, String> control) {
        String state = control.getOrDefault("Database cluster state", "");
        if (!List.of("in production", "shutting down", "in crash recovery").contains(state)) {
            return Optional.empty();
        }
        try {
            int timeline =
                    Integer.parseInt(control.getOrDefault("Latest checkpoint's TimeLineID", ""));
            // Between a promotion and its first checkpoint only this one is the new timeline.
            int recovered =
                    Integer.parseInt(
                            control.getOrDefault("Min recovery ending loc's timeline", "0"));
            return Optional.of(
                    new Start(
                            Math.max(timeline, recovered),
                            Lsn.parse(control.getOrDefault("Latest checkpoint location", ""))));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // damaged pg_control: nothing is known
        }
    }

    /**
     * Whether there is a record at or after the position, which lies behind the checkpoint.
     *
     * @param at where a record ends
     */
    boolean goesOn(int timeline, Lsn at) throws IOException {
        long size = segmentSize();
        Path directory = installation.get().dataPath().resolve("pg_wal");
        long segment = at.bytes() / size;
        String file = name(timeline, segment, size);
        if (!begun(directory.resolve(file), segment * size)) {
            return false;
        }
        List<String> words =
                new ArrayList<>(
                        List.of("-p", directory.toString(), "-s", at.toString(), "-n", "1"));
        // Without a name pg_waldump looks into any file to learn the size of all, also into one
        // that was only prepared. The record may go on in the next file.
        words.add(file);
        String next = name(timeline, segment + 1, size);
        if (begun(directory.resolve(next), (segment + 1) * size)) {
            words.add(next);
        }
        Commands.Result result = installation.get().runTool("pg_waldump", words);
        if (ShutdownCheckpoint.Record.parse(result.output()).isPresent()) {
            return true;
        }
        if (NOTHING.matcher(result.output()).find()) {
            return false;
        }
        throw new IOException("pg_waldump: " + result.lastLine());
    }

    /** The start of the missing segment in which the record at this position continues, if any. */
    Optional<Lsn> continuation(int timeline, Lsn record) throws IOException {
        long size = segmentSize();
        return tornInLaterSegment(timeline, record).filter(end -> end.bytes() % size == 0);
    }

    /** Where an incomplete record at this position breaks off, if that is in a later segment. */
    Optional<Lsn> tornInLaterSegment(int timeline, Lsn record) throws IOException {
        if (!hasSegment(timeline, record)) {
            return Optional.empty();
        }
        WalDirectory wal = WalDirectory.read(installation.get().dataPath());
        long size = wal.segmentSize();
        try (WalReader reader =
                wal.reader(WalDirectory.timeline(installation.get().dataPath(), timeline))) {
            return reader.scan(record, 0)
                    .map(WalReader.End::partial)
                    .filter(end -> end.bytes() / size > record.bytes() / size);
        }
    }

    /**
     * Makes recovery skip an incomplete record at a switchpoint. As a promotion does, this begins
     * the next timeline with a copy of the segment up to the switchpoint. The old timeline is
     * unchanged.
     *
     * @param history the history file of the next timeline
     */
    void beginTimeline(int next, String history, HistoryLine fork) throws IOException {
        Path data = installation.get().dataPath();
        ServerFiles files = installation.get().files();
        TimelinePlaceholders.installHistory(files, data, fork.timeline(), next, history);
        long size = segmentSize();
        long at = fork.switchedAt().bytes();
        Path wal = WalDirectory.path(data);
        files.moveDurably(
                WalDirectory.copyUpTo(
                        wal.resolve(name(fork.timeline(), at / size, size)), at % size),
                wal.resolve(name(next, at / size, size)));
    }

    /** The end of a crashed primary's WAL, if that is before the position. */
    Optional<Lsn> endBefore(Lsn position) throws IOException {
        Optional<Start> start =
                start(installation.get().control()).filter(it -> position.after(it.checkpoint()));
        if (start.isEmpty()) {
            return Optional.empty();
        }
        return WalDirectory.read(installation.get().dataPath())
                .endBefore(position, start.get().timeline(), start.get().checkpoint());
    }

    /** Whether pg_wal has the segment of this timeline that contains the position. */
    boolean hasSegment(int timeline, Lsn at) throws IOException {
        long size = segmentSize();
        long segment = at.bytes() / size;
        Path file =
                installation
                        .get()
                        .dataPath()
                        .resolve("pg_wal")
                        .resolve(name(timeline, segment, size));
        return begun(file, segment * size);
    }

    private long segmentSize() throws IOException {
        String size = installation.get().control().getOrDefault("Bytes per WAL segment", "");
        try {
            return Long.parseLong(size);
        } catch (NumberFormatException e) {
            throw new IOException("pg_controldata did not report the WAL segment size", e);
        }
    }

    static String name(int timeline, long segment, long size) {
        long each = (1L << 32) / size;
        return "%08X%08X%08X".formatted(timeline, segment / each, segment % each);
    }

    /** Segments are made, or renamed from old ones, before they are written. */
    private static boolean begun(Path file, long start) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(PAGE_ADDRESS + 8).order(ByteOrder.nativeOrder());
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            while (header.hasRemaining() && channel.read(header) >= 0) {}
        } catch (NoSuchFileException e) {
            return false;
        }
        return !header.hasRemaining() && header.getLong(PAGE_ADDRESS) == start;
    }
}
