package io.matriarch.daemon.host;

import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.HostProtocol;
import io.matriarch.postgres.os.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The files and systemd units of one feature.
 *
 * @param directory has the files that are not units, and the checksums of all as they were
 *     installed
 * @param paths each file that the set can have
 * @param group may read the files in that directory; empty if anyone may
 * @param service is restarted after an installation, if the set has it
 */
record FileSet(Path directory, List<Path> paths, Optional<String> group, Unit service) {
    private Path checksumFile() {
        return directory.resolve(".sha256");
    }

    List<Path> present() {
        return paths.stream().filter(Files::isRegularFile).toList();
    }

    private String checksums() throws IOException {
        StringBuilder text = new StringBuilder();
        for (Path file : present()) {
            text.append(HostProtocol.checksum(Files.readAllBytes(file)))
                    .append("  ")
                    .append(file)
                    .append('\n');
        }
        return text.toString();
    }

    void report(Report report) throws IOException {
        report.add(Fact.CHECKSUMS, checksums());
        report.add(Fact.INSTALLED_CHECKSUMS, TextFiles.read(checksumFile()));
    }

    /** Also removes the files that are not named. */
    void install(Map<String, String> files) throws IOException {
        // Without checksums, the next run repeats this step, and treats no file as edited.
        Files.deleteIfExists(checksumFile());
        for (Map.Entry<String, String> file : files.entrySet()) {
            Path path = Path.of(file.getKey());
            Optional<String> readers = group.filter(_ -> !path.startsWith(Unit.DIRECTORY));
            TextFiles.write(
                    path,
                    file.getValue(),
                    readers.isPresent() ? TextFiles.FOR_GROUP : TextFiles.PUBLIC,
                    readers);
        }
        for (Path file : present()) {
            if (!files.containsKey(file.toString())) {
                if (file.startsWith(Unit.DIRECTORY)) {
                    new Unit(file.getFileName().toString()).control("disable", "--now");
                }
                Files.delete(file);
            }
        }
        Unit.reloadAll();
        if (Files.exists(Unit.DIRECTORY.resolve(service.name()))) {
            service.control("enable");
            service.launch("restart");
        }
        if (!files.isEmpty()) {
            TextFiles.write(checksumFile(), checksums(), TextFiles.PRIVATE);
        } else if (FileTrees.hasNoEntries(directory)) {
            Files.deleteIfExists(directory);
        }
    }
}
