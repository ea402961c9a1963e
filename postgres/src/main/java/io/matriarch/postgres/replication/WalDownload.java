package io.matriarch.postgres.replication;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.postgres.conf.ArchiveCommand;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.MemberFiles;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.postgres.wal.WalDirectory;
import io.matriarch.postgres.wal.WalDirectory.Timeline;
import io.matriarch.postgres.wal.WalReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Copies the WAL between two positions from another server's pg_wal. The files are downloaded under
 * temporary names, over several calls if necessary, and are verified before they are installed.
 */
final class WalDownload {
    /** The rewind role has the right to call this variant. */
    private static final String READ =
            "SELECT pg_catalog.pg_read_binary_file(?::text, ?::bigint, ?::bigint, true)";

    /** The smallest segment size, so it divides every segment. */
    private static final int CHUNK = 1 << 20;

    private final Supplier<Installation> installation;
    private final MemberFiles memberFiles;
    private final WalPosition from;
    private final WalPosition target;
    private final WalDirectory directory;
    private final List<String> historyFiles = new ArrayList<>();

    /** Each segment's name, and how many of its bytes are before the target; oldest first. */
    private final Map<String, Long> segments = new LinkedHashMap<>();

    private final Timeline timeline;

    /** Downloads the history files, which determine the names of the segments. */
    WalDownload(
            Supplier<Installation> installation,
            MemberFiles memberFiles,
            Connection source,
            WalPosition from,
            WalPosition target)
            throws IOException, SQLException {
        this.installation = installation;
        this.memberFiles = memberFiles;
        this.from = from;
        this.target = target;
        this.directory = WalDirectory.read(installation.get().dataPath());
        memberFiles.walFetch().removeTemporaryFiles();
        this.timeline = downloadHistory(source);
        long size = directory.segmentSize();
        long end = target.end().bytes();
        for (long start = from.end().bytes() / size * size; start < end; start += size) {
            segments.put(directory.segmentName(timeline, start), Math.min(size, end - start));
        }
    }

    private Timeline downloadHistory(Connection source) throws IOException, SQLException {
        int newest = target.branch().timeline();
        String text = "";
        // Recovery finds the newest timeline only if no number before it is missing.
        for (int number = from.branch().timeline() + 1; number <= newest; number++) {
            String name = HistoryFile.name(number);
            Files.write(temporary(name), read(source, name, 0, CHUNK));
            historyFiles.add(name);
            text = HistoryFile.text(temporary(name));
        }
        return new Timeline(newest, HistoryFile.parse(text));
    }

    /** Whether this download can be continued for these positions. */
    boolean matches(WalPosition local, WalPosition wanted) {
        return wanted.equals(target)
                && local.branch().equals(from.branch())
                && !from.end().after(local.end())
                && historyFiles.stream().map(this::temporary).allMatch(Files::exists);
    }

    /**
     * Continues the download. It transfers at least one chunk.
     *
     * @return whether all segments are complete
     */
    boolean download(Connection source, BooleanSupplier mayContinue)
            throws IOException, SQLException {
        boolean first = true;
        for (Map.Entry<String, Long> segment : segments.entrySet()) {
            Path file = temporary(segment.getKey());
            long offset = Files.exists(file) ? Files.size(file) : 0;
            try (OutputStream out =
                    Files.newOutputStream(
                            file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
                for (; offset < directory.segmentSize(); offset += CHUNK) {
                    int length = (int) Math.max(0, Math.min(CHUNK, segment.getValue() - offset));
                    if (length > 0 && !first && !mayContinue.getAsBoolean()) {
                        return false;
                    }
                    byte[] bytes =
                            length > 0
                                    ? read(source, segment.getKey(), offset, length)
                                    : new byte[0];
                    out.write(bytes);
                    out.write(new byte[CHUNK - bytes.length]);
                    first = false;
                }
            }
        }
        return true;
    }

    private static byte[] read(Connection source, String name, long offset, int length)
            throws IOException, SQLException {
        try (PreparedStatement statement = source.prepareStatement(READ)) {
            statement.setString(1, "pg_wal/" + name);
            statement.setLong(2, offset);
            statement.setLong(3, length);
            try (ResultSet row = statement.executeQuery()) {
                byte[] bytes = row.next() ? row.getBytes(1) : null;
                if (bytes == null) {
                    throw new IOException("it has no file pg_wal/" + name);
                }
                return bytes;
            }
        }
    }

    /** Checks that valid records lead from the replayed WAL to the target. */
    void verify(Lsn replayed) throws IOException {
        WalReader.End end;
        try (WalReader reader =
                new WalReader(
                        directory,
                        timeline,
                        name -> segments.containsKey(name) ? temporary(name) : installed(name))) {
            end = reader.scan(replayed, Long.MAX_VALUE).orElseThrow();
        }
        // The position of a WAL receiver can be in the middle of a record.
        if (target.end().after(end.partial())) {
            throw new IOException("its WAL is valid only up to " + end.valid());
        }
        String first = segments.keySet().iterator().next();
        if (Files.exists(installed(first))
                && !isInstalled(first, from.end().bytes() % directory.segmentSize())) {
            throw new IOException("its segment " + first + " differs from the local one");
        }
    }

    /**
     * Moves the files into place. No WAL receiver may run. The oldest segment and the history files
     * come last, so recovery finds either none of the new WAL or all of it.
     */
    void install() throws IOException {
        List<String> names = new ArrayList<>(segments.keySet());
        Collections.reverse(names);
        names.addAll(historyFiles);
        for (String name : names) {
            // A local file that has these bytes may have more, so it is kept.
            if (isInstalled(name, segments.getOrDefault(name, Long.MAX_VALUE))) {
                Files.delete(temporary(name));
            } else {
                markReceived(name);
                installation.get().files().moveDurably(temporary(name), installed(name));
            }
        }
    }

    /** As a WAL receiver does. A primary would otherwise archive the file again, or incomplete. */
    private void markReceived(String name) throws IOException {
        if (!ArchiveCommand.runsOnStandbys(installation.get().config().parameters())) {
            installation.get().files().write(WalDirectory.status(installed(name), "done"), "");
        }
    }

    /** Whether the local file begins with the same bytes as the downloaded one. */
    private boolean isInstalled(String name, long length) throws IOException {
        if (!Files.exists(installed(name))) {
            return false;
        }
        long mismatch = Files.mismatch(installed(name), temporary(name));
        return mismatch < 0 || mismatch >= length;
    }

    private Path temporary(String name) {
        return memberFiles.walFetch().temporaryFile(name);
    }

    private Path installed(String name) {
        return WalDirectory.path(installation.get().dataPath()).resolve(name);
    }
}
