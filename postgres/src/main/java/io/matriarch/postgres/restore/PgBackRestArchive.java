package io.matriarch.postgres.restore;

import io.matriarch.engine.codec.Fields;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.replication.WalSegments;
import io.matriarch.postgres.restore.ArchivedWal.BackupWal;
import io.matriarch.postgres.restore.ArchivedWal.Branch;
import io.matriarch.postgres.restore.ArchivedWal.Run;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * Lists the WAL in pgBackRest's repositories, because {@code info} shows only the first and the
 * last segment. Like {@code archive-get}, it takes a file from any repository.
 *
 * <p>Each directory has 4 GB of one timeline's WAL, and costs one call. So a directory is read
 * again only while it can still grow, or in its turn, which finds deleted files. Not thread-safe.
 */
final class PgBackRestArchive {
    private static final Pattern DIRECTORY = Pattern.compile("[0-9A-F]{16}");

    /** Not a {@code .partial} segment, a backup history file, or an unfinished upload. */
    private static final Pattern SEGMENT = Pattern.compile("[0-9A-F]{24}-[0-9a-f]{40}(\\.\\w+)?");

    private static final int SEGMENT_NAME_LENGTH = 24;
    private static final long BYTES_PER_DIRECTORY = 1L << 32;

    /** Each listing reads this many complete directories again, and as many incomplete ones. */
    private static final int DIRECTORIES_PER_TURN = 4;

    /** The first listing of a large archive must not delay the result for the newest backup. */
    private static final Duration TIME_FOR_OLDER_WAL = Duration.ofSeconds(15);

    private final Branch branch;
    private final Map<String, Directory> known = new HashMap<>();
    private long reads;

    /**
     * @param backups in the order in which they were given
     * @param partial some directories before the newest backup have not been read yet
     */
    record Contents(ArchivedWal wal, List<BackupWal> backups, boolean partial) {}

    /** A directory in one repository. */
    private record Location(int repository, String path) {}

    /**
     * @param growing it is incomplete, and the newest backup needs it
     * @param turn a lower one was read earlier
     */
    private record Directory(
            List<Location> locations,
            List<Run> runs,
            boolean complete,
            boolean growing,
            long turn) {}

    PgBackRestArchive(Branch branch) {
        this.branch = branch;
    }

    /**
     * @param backups the usable ones, newest first; at least one
     */
    Contents list(PgBackRest tool, List<Backup> backups) throws IOException {
        List<BackupWal> needed = new ArrayList<>();
        for (Backup backup : backups) {
            needed.add(walOf(backup, tool.overview()));
        }
        long oldest = needed.stream().mapToLong(BackupWal::first).min().orElseThrow();
        Set<String> historyFiles = new HashSet<>();
        SortedMap<String, List<Location>> directories = new TreeMap<>(Comparator.reverseOrder());
        for (Location archive : archives(tool, backups.getFirst())) {
            for (String name : entries(tool, archive).values().keySet()) {
                if (name.endsWith(".history")) {
                    historyFiles.add(name);
                } else if (DIRECTORY.matcher(name).matches() && reaches(name, oldest)) {
                    directories
                            .computeIfAbsent(name, any -> new ArrayList<>())
                            .add(new Location(archive.repository, archive.path + "/" + name));
                }
            }
        }
        refresh(tool, directories, needed.getFirst().first());
        List<Run> runs = known.values().stream().flatMap(it -> it.runs.stream()).toList();
        return new Contents(
                new ArchivedWal(branch, runs, historyFiles),
                needed,
                known.size() < directories.size());
    }

    /** A backup that was taken offline names no WAL, and needs the segment with its checkpoint. */
    private BackupWal walOf(Backup backup, Fields overview) {
        Fields range =
                overview.children("backup").stream()
                        .filter(it -> it.required("label").equals(backup.label()))
                        .findFirst()
                        .orElseThrow()
                        .child("archive");
        long last =
                range.text("stop")
                        .map(branch.segments()::number)
                        .orElse(backup.end().bytes() / branch.segments().size());
        return new BackupWal(
                backup.finishedAt(),
                range.text("start").map(branch.segments()::number).orElse(last),
                last);
    }

    /** The archives of the database that this backup is from. */
    private static List<Location> archives(PgBackRest tool, Backup backup) throws IOException {
        Fields overview = tool.overview();
        return overview.children("db").stream()
                .filter(database -> database.text("system-id").equals(backup.systemId()))
                .filter(database -> database.integer("version") == backup.major())
                .map(
                        database ->
                                new Location(
                                        database.integer("repo-key"),
                                        "archive/%s/%s-%d"
                                                .formatted(
                                                        overview.required("name"),
                                                        database.required("version"),
                                                        database.integer("id"))))
                .toList();
    }

    /** The segments that a recovery reads from this directory; none on an abandoned timeline. */
    private LongStream segmentsIn(String directory) {
        long first = branch.segments().number(directory + "00000000");
        int timeline = WalSegments.timelineOf(directory);
        return LongStream.range(first, first + BYTES_PER_DIRECTORY / branch.segments().size())
                .filter(segment -> branch.segments().owner(segment) == timeline);
    }

    private boolean reaches(String directory, long segment) {
        return segmentsIn(directory).anyMatch(it -> it >= segment);
    }

    /**
     * @param directories the newest first
     * @param newestBackup its first segment
     */
    private void refresh(
            PgBackRest tool, SortedMap<String, List<Location>> directories, long newestBackup)
            throws IOException {
        known.entrySet()
                .removeIf(it -> !it.getValue().locations.equals(directories.get(it.getKey())));
        Set<String> due = new HashSet<>(nextInTurn(true));
        due.addAll(nextInTurn(false));
        long deadline = System.nanoTime() + TIME_FOR_OLDER_WAL.toNanos();
        for (Map.Entry<String, List<Location>> directory : directories.entrySet()) {
            String name = directory.getKey();
            boolean wanted =
                    known.containsKey(name)
                            ? known.get(name).growing || due.contains(name)
                            : reaches(name, newestBackup) || System.nanoTime() - deadline < 0;
            if (wanted) {
                known.put(name, read(tool, name, directory.getValue(), newestBackup));
            }
        }
    }

    private List<String> nextInTurn(boolean complete) {
        return known.entrySet().stream()
                .filter(it -> it.getValue().complete == complete && !it.getValue().growing)
                .sorted(Comparator.comparing(it -> it.getValue().turn))
                .limit(DIRECTORIES_PER_TURN)
                .map(Map.Entry::getKey)
                .toList();
    }

    private Directory read(
            PgBackRest tool, String name, List<Location> locations, long newestBackup)
            throws IOException {
        long[] segments = segmentsIn(name).toArray();
        SortedMap<Long, Instant> found = new TreeMap<>();
        for (Location location : locations) {
            if (found.size() < segments.length) {
                Fields files = entries(tool, location);
                for (String file : files.values().keySet()) {
                    segmentOf(file, files.child(file))
                            .ifPresent(segment -> found.putIfAbsent(segment, timeOf(files, file)));
                }
            }
        }
        boolean complete = found.size() == segments.length;
        return new Directory(
                locations,
                runsOf(found),
                complete,
                !complete && reaches(name, newestBackup),
                ++reads);
    }

    /** Empty for other files, and for the part of a timeline after its child has forked off. */
    private Optional<Long> segmentOf(String file, Fields attributes) {
        return Optional.of(file)
                .filter(SEGMENT.asMatchPredicate())
                .filter(any -> attributes.number("size").orElse(0L) > 0)
                .map(branch.segments()::number)
                .filter(
                        it ->
                                branch.segments()
                                        .name(it)
                                        .equals(file.substring(0, SEGMENT_NAME_LENGTH)));
    }

    private static Instant timeOf(Fields files, String file) {
        return Instant.ofEpochSecond(Long.parseLong(files.child(file).required("time")));
    }

    private static List<Run> runsOf(SortedMap<Long, Instant> segments) {
        List<Run> runs = new ArrayList<>();
        segments.forEach(
                (segment, time) -> {
                    boolean continues = !runs.isEmpty() && runs.getLast().last() + 1 == segment;
                    long first = continues ? runs.removeLast().first() : segment;
                    runs.add(new Run(first, segment, time));
                });
        return runs;
    }

    /** A directory that does not exist is empty. */
    private static Fields entries(PgBackRest tool, Location directory) throws IOException {
        return new Fields(
                Json.object(
                        tool.query(
                                "repo-ls",
                                "--output=json",
                                "--log-level-console=error",
                                "--repo=" + directory.repository,
                                directory.path)));
    }
}
