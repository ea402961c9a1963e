package io.matriarch.postgres.restore;

import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.replication.WalSegments;
import io.matriarch.postgres.archive.ArchiveProbe;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Tells the end of the WAL archive from a gap, where replay on this timeline has run out of WAL.
 */
record ArchiveEnd(
        SideServer server,
        BackupTool tool,
        ArchiveProbe archive,
        int timeline,
        List<String> warnings) {
    /** A listing can lack the files that have just arrived, so these many are also requested. */
    private static final int NEAR_WITH_LISTING = 8;

    /** Without a listing, each of so many files is requested, and then fewer and fewer. */
    static final int NEAR = 64;

    private static final int FARTHEST = 65_536;

    /** A longer gap is found if the WAL after it is at least this fraction of its length. */
    private static final int STEP_DIVISOR = 8;

    /**
     * False if the missing segment has arrived. Fails for a gap, and if the archive cannot be read.
     *
     * @param end where replay is; empty if the backup is not consistent yet
     */
    boolean isReached(WalRequests requests, Optional<ReplayPosition> end) throws IOException {
        String needed = requests.missing().or(requests::found).orElseThrow();
        Optional<String> absence = absence(needed);
        if (requests.missing().isPresent() && absence.isEmpty()) {
            return false;
        }
        String problem =
                "WAL file "
                        + needed
                        + (absence.isEmpty() ? " is damaged" : " is missing from the archive")
                        + absence.filter(text -> !text.isEmpty())
                                .map(text -> " (" + text + ")")
                                .orElse("");
        if (end.isEmpty()) {
            throw new IOException(problem + ", and the backup is not usable without it");
        }
        Optional<String> later = segmentAfter(needed);
        if (later.isPresent()) {
            // A live primary may have archived both files just now.
            if (absence.isPresent() && absence(needed).isEmpty()) {
                return false;
            }
            throw new IOException(
                    "%s, although the archive has %s; put that file back, choose a backup after it, or give up all later commits with --to-lsn %s --exclusive"
                            .formatted(problem, later.get(), end.get().lsn()));
        }
        if (requests.found().isEmpty() || absence(requests.found().get()).isPresent()) {
            throw new IOException("could not read the WAL archive: " + problem);
        }
        warnings.add(
                absence.isPresent()
                        ? "The archive ends with WAL file " + requests.found().get() + "."
                        : "The archive ends within WAL file "
                                + needed
                                + ", which is incomplete or damaged.");
        return true;
    }

    private Optional<String> absence(String segment) throws IOException {
        return archive.absence(server.data(), segment);
    }

    /** A segment in the archive that shows that this timeline's history has WAL after that one. */
    private Optional<String> segmentAfter(String needed) throws IOException {
        WalDirectory wal = WalDirectory.read(server.data());
        WalDirectory.Timeline branch = WalDirectory.timeline(server.data(), timeline);
        long next = wal.startOf(needed) + wal.segmentSize();
        Optional<List<String>> listed =
                tool.newestSegments(
                        server.programs().systemId(server.data()), WalSegments.timelineOf(needed));
        for (String name : listed.orElse(List.of())) {
            if (Math.min(wal.startOf(name), endOf(WalSegments.timelineOf(name), branch)) >= next) {
                return Optional.of(name);
            }
        }
        ProgressReport report = new ProgressReport(server.directory());
        for (long position : probes(next, wal.segmentSize(), branch, listed.isPresent())) {
            String name = wal.segmentName(branch, position);
            if (absence(name).isEmpty()) {
                return Optional.of(name);
            }
            report.update(() -> "searching the archive for later WAL, at file " + name);
        }
        if (listed.isEmpty()) {
            warnings.add(
                    "The WAL archive was not listed, so a gap of more than %d files can look like its end. Check the time of the last commit."
                            .formatted(NEAR));
        }
        return Optional.empty();
    }

    /** Where the branch leaves this timeline; zero if it does not contain it. */
    private static long endOf(int timeline, WalDirectory.Timeline branch) {
        return timeline == branch.number()
                ? Long.MAX_VALUE
                : branch.history().stream()
                        .filter(line -> line.timeline() == timeline)
                        .mapToLong(line -> line.switchedAt().bytes())
                        .findFirst()
                        .orElse(0);
    }

    /** The positions whose segments are requested, from the next segment on. */
    static SortedSet<Long> probes(
            long next, long segmentSize, WalDirectory.Timeline branch, boolean listed) {
        SortedSet<Long> positions = new TreeSet<>();
        for (long ahead = 0;
                ahead < (listed ? NEAR_WITH_LISTING : FARTHEST);
                ahead += ahead < NEAR ? 1 : ahead / STEP_DIVISOR) {
            positions.add(next + ahead * segmentSize);
        }
        for (HistoryLine line : branch.history()) {
            positions.add(line.switchedAt().bytes());
        }
        return positions.tailSet(next);
    }
}
