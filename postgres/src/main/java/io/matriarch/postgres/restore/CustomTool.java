package io.matriarch.postgres.restore;

import io.matriarch.engine.config.RestoreConfig;
import io.matriarch.engine.restore.RestoreTarget;
import io.matriarch.postgres.archive.ArchiveProbe;
import io.matriarch.postgres.conf.RestoreCommand;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.server.ProgramRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Calls the operator's command, which gets the job in its environment and chooses the backup. */
record CustomTool(RestoreConfig config, ProgramRunner programs) implements BackupTool {
    @Override
    public Optional<List<String>> labels() {
        return Optional.empty();
    }

    @Override
    public Backup describe(String label) throws IOException {
        throw new IOException("restore.command cannot describe its backups");
    }

    @Override
    public void restore(Job job, ProgramRunner.Watch watch) throws IOException {
        for (Map.Entry<String, Path> entry : job.tablespaces().entrySet()) {
            Files.createSymbolicLink(job.scratch().resolve(entry.getKey()), entry.getValue());
        }
        RestoreTarget target = job.target();
        programs.run(
                BackupTool.words(config, config.options()),
                Map.of(
                        "RESTORE_DATA_DIR", job.data().toString(),
                        "RESTORE_TABLESPACE_DIR", job.scratch().toString(),
                        "RESTORE_TARGET_KIND", target.kind().text(),
                        "RESTORE_TARGET", target.value(),
                        "RESTORE_BACKUP", target.backup().orElse(Commands.UNSET)),
                watch);
    }

    @Override
    public String restoreCommand(Path data) throws IOException {
        return walCommand();
    }

    private String walCommand() throws IOException {
        return config.restoreCommand()
                .or(() -> RestoreCommand.of(programs.installation().get().configured()))
                .orElseThrow(
                        () ->
                                new IOException(
                                        "there is no command to read the WAL archive; set restore.restore_command"));
    }

    @Override
    public Optional<String> history(Optional<Backup> backup, int timeline) throws IOException {
        return new ArchiveProbe(programs, walCommand(), lastNotFoundCode()).history(timeline);
    }
}
