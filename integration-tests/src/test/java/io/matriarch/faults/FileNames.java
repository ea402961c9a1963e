package io.matriarch.faults;

import io.matriarch.lab.Lab;
import io.matriarch.lab.LabMember;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** What kinds of files members have: their names with # for each number. */
final class FileNames {
    /** What PostgreSQL and the daemon keep of a former timeline, for slots, or after a stop. */
    private static final Set<String> USUAL =
            Set.of(
                    "node#.discarded",
                    "node#/pg_wal/#.history",
                    "node#/pg_wal/#.partial",
                    "node#/pg_wal/#.#.backup",
                    "node#/pg_wal/archive_status/#.#.backup.done",
                    "node#/pg_wal/archive_status/#.done",
                    "node#/pg_wal/archive_status/#.ready",
                    "node#/pg_wal/archive_status/#.history.done",
                    "node#/pg_wal/archive_status/#.partial.done",
                    "node#/pg_logical/snapshots/#.snap",
                    "node#/pg_stat/pgstat.stat");

    private FileNames() {}

    /**
     * @param leader a signal file of it has another name than that of a standby
     */
    static Set<String> of(Lab lab, String leader) throws IOException {
        Set<String> names = new TreeSet<>(USUAL);
        for (LabMember member : lab.members()) {
            try (Stream<Path> beside = Files.list(lab.directory())) {
                beside.map(path -> path.getFileName().toString())
                        .filter(name -> name.startsWith(member.name()))
                        .forEach(name -> names.add(general(name)));
            }
            Path data = lab.directory().resolve(member.name());
            for (Path file : files(data)) {
                String name = general(lab.directory().relativize(file).toString());
                boolean promotes = name.endsWith(".signal") && member.name().equals(leader);
                names.add(promotes ? name + " of the leader" : name);
            }
        }
        return names;
    }

    private static String general(String name) {
        return name.replaceAll("[0-9A-F]+-[0-9A-F]+\\.snap", "#.snap")
                .replaceAll("[0-9A-F]{8,}", "#")
                .replaceAll("\\d+", "#");
    }

    private static Set<Path> files(Path directory) throws IOException {
        Set<Path> files = new TreeSet<>();
        Files.walkFileTree(
                directory,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                        files.add(file);
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFileFailed(Path file, IOException e)
                            throws IOException {
                        if (e instanceof NoSuchFileException) {
                            return FileVisitResult.CONTINUE; // a running server removed it
                        }
                        throw e;
                    }
                });
        return files;
    }
}
