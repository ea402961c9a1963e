package io.matriarch.postgres.restore;

import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.procedure.FileTree;
import io.matriarch.postgres.server.BackupLabel;
import io.matriarch.postgres.server.ProgramRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Compares a restored backup with the checksums in its manifest. Barman copies files without
 * checking them, and replay reads only the pages that have changed.
 */
record ManifestCheck(RestoreDirectory directory, ProgramRunner programs) {
    private static final Duration LIMIT = Duration.ofDays(1);
    private static final Pattern START =
            Pattern.compile("\"Start-LSN\": \"(\\p{XDigit}+/\\p{XDigit}+)\"");

    /** A restore changes or leaves out other files, such as the configuration and the logs. */
    private static final Pattern DATA_FILE =
            Pattern.compile("\"(base|global|pg_(tblspc|xact|multixact|commit_ts|twophase))/");

    /** Does nothing unless the backup has a manifest of its own, and has not been started. */
    void run(Path data) throws IOException {
        Optional<Path> manifest = ownManifest(data);
        if (manifest.isEmpty()) {
            return;
        }
        ProgressReport report = new ProgressReport(directory);
        long start = System.nanoTime();
        Commands.Result result =
                programs.execute(
                        List.of(
                                programs.installation().get().tool("pg_verifybackup"),
                                "--no-parse-wal",
                                "--manifest-path=" + manifest.get(),
                                data.toString()),
                        Map.of("LC_ALL", "C"),
                        LIMIT,
                        () ->
                                report.update(
                                        () ->
                                                "verifying checksums for "
                                                        + Duration.ofNanos(
                                                                        System.nanoTime() - start)
                                                                .toSeconds()
                                                        + " s"));
        programs.cancellation().check();
        Optional<String> damage =
                result.output().lines().filter(ManifestCheck::isDamage).findFirst();
        if (damage.isPresent()) {
            throw new IOException("the backup is damaged: " + ProgramRunner.excerpt(damage.get()));
        }
        if (!result.ok() && result.code() != 1) {
            throw ProgramRunner.failure("pg_verifybackup", result.code(), result.output());
        }
    }

    /** An error that names no file is about the manifest. */
    private static boolean isDamage(String line) {
        return line.contains("\"")
                ? DATA_FILE.matcher(line).find()
                        && !line.contains("present on disk but not in the manifest")
                : line.contains("error:");
    }

    /**
     * Barman appends the backup's ID to the name. A backup can also contain older manifests,
     * because a member that was cloned or restored keeps them.
     */
    private static Optional<Path> ownManifest(Path data) throws IOException {
        Optional<Lsn> start = BackupLabel.read(data).map(BackupLabel::start);
        for (Path file : FileTree.entries(data)) {
            if (FileTree.name(file).startsWith("backup_manifest")
                    && START.matcher(FileTree.tail(file))
                            .results()
                            .anyMatch(
                                    range ->
                                            start.equals(Optional.of(Lsn.parse(range.group(1)))))) {
                return Optional.of(file);
            }
        }
        return Optional.empty();
    }
}
