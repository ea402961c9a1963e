package io.matriarch.postgres.restore;

import io.matriarch.engine.config.RestoreConfig;
import io.matriarch.engine.restore.RestoreTarget;
import io.matriarch.postgres.os.ShellWords;
import io.matriarch.postgres.server.ProgramRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** A backup tool. It only copies files: Matriarch chooses the backup and runs the recovery. */
interface BackupTool {
    /** The complete backups, newest first. Empty if the backup tool cannot list them. */
    Optional<List<String>> labels() throws IOException;

    Backup describe(String label) throws IOException;

    /**
     * Like {@link #describe}, but it may leave out the tablespaces and the names of damaged files
     * to save a call.
     */
    default Backup summarize(String label) throws IOException {
        return describe(label);
    }

    /** Whether a backup is being taken. */
    default boolean isBackupRunning() throws IOException {
        return false;
    }

    /** Those of {@link #labels} whose files, or the files of a backup that they need, are gone. */
    default List<String> deletedBackups() throws IOException {
        return List.of();
    }

    /** Whether the backup job has found a repository's disk nearly full. */
    default boolean isNearlyFull() throws IOException {
        return false;
    }

    /** The repositories whose backups {@link #labels} has left out. */
    default List<String> unreadableRepositories() throws IOException {
        return List.of();
    }

    /** The version that archives to the repository now, if it is known to be a later cluster. */
    default Optional<String> upgradeAfter(Backup backup) throws IOException {
        return Optional.empty();
    }

    /**
     * What to restore, and where.
     *
     * @param backup empty if the backup tool cannot list its backups
     * @param tablespaces an empty directory for each OID
     * @param scratch an empty directory for anything else
     */
    record Job(
            Optional<Backup> backup,
            RestoreTarget target,
            Path data,
            Map<String, Path> tablespaces,
            Path scratch) {}

    void restore(Job job, ProgramRunner.Watch watch) throws IOException;

    /** The restore_command for a server in this data directory. */
    String restoreCommand(Path data) throws IOException;

    /** A higher exit code of that command is an error. The default is as in PostgreSQL. */
    default int lastNotFoundCode() {
        return 125;
    }

    /** Reads a history file from the archive that has this backup. It needs no data directory. */
    Optional<String> history(Optional<Backup> backup, int timeline) throws IOException;

    /**
     * The newest archived WAL segment of each timeline. Empty if the backup tool cannot list them.
     *
     * @param firstTimeline earlier ones may be left out
     */
    default Optional<List<String>> newestSegments(String systemId, int firstTimeline)
            throws IOException {
        return Optional.empty();
    }

    static BackupTool of(RestoreConfig config, ProgramRunner programs) {
        String name = config.name().orElse(programs.installation().get().setup().scope());
        return switch (config.tool()) {
            case PGBACKREST -> new PgBackRest(config, name, programs);
            case BARMAN -> new Barman(config, name, programs);
            case COMMAND -> new CustomTool(config, programs);
        };
    }

    /** The configured command, followed by these arguments. */
    static List<String> words(RestoreConfig config, List<String> arguments) {
        List<String> words = new ArrayList<>(ShellWords.split(config.command()));
        // ssh passes the arguments to another shell.
        boolean remote = Path.of(words.get(0)).endsWith("ssh");
        arguments.forEach(word -> words.add(remote ? ShellWords.quote(word) : word));
        return words;
    }

    /** These words as a part of a restore_command. */
    static String commandLine(List<String> words) {
        return words.stream()
                .map(ShellWords::quote)
                .collect(Collectors.joining(" "))
                .replace("%", "%%");
    }
}
