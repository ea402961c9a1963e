package io.matriarch.postgres.conf;

import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.FileTrees;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.ServerFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs a postmaster in a temporary directory that holds little more than a copy of {@code
 * pg_control}. It loads its configuration, and then exits because there is no WAL. It opens no TCP
 * port, and also works while the real server is down.
 */
final class ScratchPostmaster {
    private static final List<String> SETTINGS =
            List.of(
                    "listen_addresses=",
                    "lc_messages=C",
                    "shared_buffers=1MB",
                    "max_connections=10",
                    "huge_pages=off",
                    // At least two segments of the largest possible size.
                    "min_wal_size=2GB",
                    "max_wal_size=2GB");

    private ScratchPostmaster() {}

    /**
     * @param settings as {@code name=value}
     */
    static Commands.Result run(Installation installation, String... settings) throws IOException {
        Path scratch = Files.createTempDirectory("matriarch-check");
        try {
            fill(installation, scratch);
            List<String> words =
                    new ArrayList<>(List.of("-D", scratch.toString(), "-k", scratch.toString()));
            Stream.concat(SETTINGS.stream(), Stream.of(settings))
                    .forEach(setting -> words.addAll(List.of("-c", setting)));
            return installation.runTool("postgres", words);
        } finally {
            FileTrees.delete(scratch);
        }
    }

    private static void fill(Installation installation, Path scratch) throws IOException {
        Path data = installation.dataPath();
        ServerFiles files = installation.files();
        if (installation.commands().hasPrefix()) {
            Files.setOwner(scratch, Files.getOwner(data));
        }
        files.copy(data.resolve("PG_VERSION"), scratch.resolve("PG_VERSION"));
        for (String directory : List.of("global", "base", "pg_tblspc", "pg_notify")) {
            files.createDirectory(scratch.resolve(directory));
        }
        Path control = scratch.resolve("pg_control");
        Files.copy(data.resolve("global/pg_control"), control);
        files.moveDurably(control, scratch.resolve("global/pg_control"));
        files.write(scratch.resolve("pg_hba.conf"), "local all all reject\n");
        files.write(scratch.resolve("pg_ident.conf"), "");
        files.write(scratch.resolve("postgresql.conf"), "");
    }
}
