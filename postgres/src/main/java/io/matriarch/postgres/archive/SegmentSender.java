package io.matriarch.postgres.archive;

import io.matriarch.engine.replication.ArchiveFacts;
import io.matriarch.engine.replication.WalSegments;
import io.matriarch.postgres.archive.ArchiveSession.NotArchivedException;
import io.matriarch.postgres.wal.WalDirectory;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Archives the segments that a member owes, and remembers the results. */
final class SegmentSender {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentSender.class);

    /** One refused segment must not block the others, but an archive that is down refuses all. */
    private static final int MAX_FAILURES = 8;

    /** The archive has these segments, or PostgreSQL's archiver has taken them over. */
    final Set<String> archived = ConcurrentHashMap.newKeySet();

    /** The files of these names in pg_wal have other WAL. */
    final Set<String> overwritten = ConcurrentHashMap.newKeySet();

    private final OutboxFiles files;

    /** For each refused segment, the archiver's progress in the attempt after the first refusal. */
    private final Map<String, OptionalLong> refused = new HashMap<>();

    SegmentSender(OutboxFiles files) {
        this.files = files;
    }

    /**
     * Returns the error of each segment that is still owed after a failure.
     *
     * @param progress rises when the primary's archiver succeeds; empty if that is not known
     */
    Map<String, String> send(
            ArchiveSession archive, List<String> owed, ArchiveFacts facts, OptionalLong progress)
            throws IOException {
        Map<String, String> errors = new LinkedHashMap<>();
        for (String name : owed) {
            try {
                if (errors.size() < MAX_FAILURES) {
                    send(archive, name, facts);
                }
            } catch (NotArchivedException e) {
                if (!countsAsArchived(e.refused && !archive.isReadable(), name, facts, progress)) {
                    errors.put(name, e.getMessage());
                }
            }
        }
        return errors;
    }

    private void send(ArchiveSession archive, String name, ArchiveFacts facts) throws IOException {
        Optional<Path> file = files.find(name, facts.wal(), facts.systemId());
        if (archived.contains(name) || archive.hasSegment(name, facts.wal().size())) {
            archived.add(name);
        } else if (file.isEmpty()) {
            LOG.warn("cannot archive WAL segment {}: it was removed or overwritten", name);
            overwritten.add(name);
        } else if (!archive.isWritable()
                && facts.role() instanceof ArchiveFacts.Primary
                && file.get().getParent().equals(files.wal())) {
            files.enqueue(name);
            archived.add(name);
        } else {
            Path copy = archive.prepare(file.get());
            if (!isIntact(file.get(), facts)) {
                return;
            }
            archive.push(copy);
            archived.add(name);
            LOG.info("archived WAL segment {}", name);
        }
        files.deleteCopies(name);
    }

    /**
     * Handles a refusal. If it is repeated although the archive has accepted other files, the
     * archive has a file of this name. That is either this segment, or a damaged file that {@code
     * restore_command} has revealed. A copy then keeps the segment, so that the slot can advance.
     *
     * @param mayExist the command has refused the segment, and the archive cannot be read
     */
    private boolean countsAsArchived(
            boolean mayExist, String name, ArchiveFacts facts, OptionalLong progress)
            throws IOException {
        OptionalLong before = refused.putIfAbsent(name, OptionalLong.empty());
        if (before == null) {
            return false;
        }
        if (before.isEmpty()) {
            refused.put(name, progress);
        }
        boolean acceptsOthers = before.isPresent() && progress.orElse(0) > before.getAsLong();
        if (acceptsOthers && mayExist && isVouchedFor(name, facts)) {
            LOG.info(
                    "assuming that WAL segment {} is archived already, because archive_command accepts other files",
                    name);
            archived.add(name);
            files.deleteCopies(name);
            return true;
        }
        Optional<Path> file = files.find(name, facts.wal(), facts.systemId());
        if (file.isPresent() && (acceptsOthers || progress.isEmpty())) {
            keep(file.get(), facts);
        }
        return false;
    }

    /** The primary's success says nothing about the command on the host of a standby. */
    private static boolean isVouchedFor(String name, ArchiveFacts facts) {
        WalSegments wal = facts.wal();
        return facts.role() instanceof ArchiveFacts.Primary
                || facts.progress()
                        .filter(
                                it ->
                                        new WalSegments(it.position().branch(), wal.size())
                                                .contains(name))
                        .filter(it -> it.covers(wal.start(wal.number(name))))
                        .isPresent();
    }

    private void keep(Path file, ArchiveFacts facts) {
        try {
            files.keep(file);
            if (!isIntact(file, facts)) {
                files.deleteCopies(file.getFileName().toString());
            }
        } catch (IOException e) {
            LOG.debug("the slot keeps {}, which could not be copied: {}", file, ErrorText.of(e));
        }
    }

    /** Call this after a copy. PostgreSQL overwrites a recycled segment from its beginning. */
    private static boolean isIntact(Path file, ArchiveFacts facts) throws IOException {
        long number = facts.wal().number(file.getFileName().toString());
        return WalDirectory.beginsAt(file, facts.wal().start(number).bytes());
    }
}
