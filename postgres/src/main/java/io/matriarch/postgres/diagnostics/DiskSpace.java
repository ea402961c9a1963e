package io.matriarch.postgres.diagnostics;

import io.matriarch.engine.port.ServerDiagnostics.Disk;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The free space for the data directory, the WAL, the tablespaces and other directories. */
final class DiskSpace {
    private DiskSpace() {}

    /** Each file system once, under the first of those directories that is on it. */
    static List<Disk> of(Path dataDirectory, List<Path> others) throws IOException {
        List<Path> directories = new ArrayList<>();
        directories.add(dataDirectory);
        directories.add(WalDirectory.path(dataDirectory));
        try (Stream<Path> links = Files.list(dataDirectory.resolve("pg_tblspc"))) {
            links.sorted().forEach(directories::add);
        } catch (NoSuchFileException e) {
            // The data directory is empty, or a base backup is filling it.
        }
        directories.addAll(others);
        Map<Object, Disk> byDevice = new LinkedHashMap<>();
        for (Path directory : directories) {
            try {
                Object device = Files.getAttribute(directory, "unix:dev");
                if (!byDevice.containsKey(device)) {
                    // Files.getFileStore would read the whole mount table each time.
                    File real = directory.toRealPath().toFile();
                    byDevice.put(
                            device,
                            new Disk(real.getPath(), real.getTotalSpace(), real.getUsableSpace()));
                }
            } catch (NoSuchFileException e) {
                // The directory does not exist yet, or the tablespace was just dropped.
            }
        }
        // A size of zero means that it is unknown.
        return byDevice.values().stream().filter(disk -> disk.totalBytes() > 0).toList();
    }
}
