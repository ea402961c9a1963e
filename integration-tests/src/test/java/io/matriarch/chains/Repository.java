package io.matriarch.chains;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The files of pgBackRest's repository. The members reach it through a symbolic link. */
final class Repository {
    private static final Pattern FIRST_SEGMENT =
            Pattern.compile("\"backup-archive-start\":\"([0-9A-F]{24})\"");

    /** A complete segment has its checksum in its name. */
    private static final Pattern SEGMENT = Pattern.compile("[0-9A-F]{24}-[0-9a-f]{40}\\.lz4");

    private final Path link;
    private final Path directory;

    /** Creates an empty repository in the directory of a cluster. */
    Repository(Path cluster) throws IOException {
        link = cluster.resolve("pgbackrest");
        directory = Files.createDirectory(cluster.resolve("repository"));
        Files.setOwner(directory, Files.getOwner(cluster));
        comeBack();
    }

    /** Each command fails at once, and one that is running cannot create another directory. */
    void goAway() throws IOException {
        linkTo(Path.of("/dev/null"));
    }

    void comeBack() throws IOException {
        linkTo(directory);
    }

    private void linkTo(Path target) throws IOException {
        Path next = Files.createSymbolicLink(link.resolveSibling("pgbackrest.new"), target);
        Files.move(next, link, StandardCopyOption.ATOMIC_MOVE);
    }

    /** The segment in which the oldest backup begins. */
    String firstSegment() throws IOException {
        Path info = directory.resolve("backup/demo/backup.info");
        Matcher oldest = FIRST_SEGMENT.matcher(Files.readString(info));
        if (!oldest.find()) {
            throw new IOException("\"" + info + "\" lists no backup");
        }
        return oldest.group(1);
    }

    List<Path> historyFiles() throws IOException {
        return list(archive()).stream()
                .filter(file -> file.toString().endsWith(".history"))
                .toList();
    }

    List<Path> segmentFiles() throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path log : list(archive()).stream().filter(Files::isDirectory).toList()) {
            files.addAll(list(log));
        }
        files.removeIf(file -> !SEGMENT.matcher(file.getFileName().toString()).matches());
        return files;
    }

    /** The segments and history files, with the names that PostgreSQL requests. */
    List<String> walNames() throws IOException {
        return Stream.concat(historyFiles().stream(), segmentFiles().stream())
                .map(file -> file.getFileName().toString().split("-")[0])
                .toList();
    }

    /** The archive of the only major version. */
    Path archive() throws IOException {
        return list(directory.resolve("archive/demo")).stream()
                .filter(Files::isDirectory)
                .findFirst()
                .orElseThrow();
    }

    /** The entries of a directory, sorted by name. */
    static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }
}
