package io.matriarch.postgres.restore;

import io.matriarch.engine.codec.Fields;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.RestoreConfig;
import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.archive.ArchiveProbe;
import io.matriarch.postgres.procedure.FileTree;
import io.matriarch.postgres.server.ProgramRunner;
import io.matriarch.postgres.wal.WalDirectory;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls Barman, on this node or through ssh. */
record Barman(RestoreConfig config, String server, ProgramRunner programs) implements BackupTool {
    private static final Logger log = LoggerFactory.getLogger(Barman.class);
    private static final int VERSIONS_PER_MAJOR = 10_000;

    private Fields query(String... arguments) throws IOException {
        return new Fields(
                Json.object(
                        programs.query(
                                BackupTool.words(
                                        config,
                                        Stream.concat(Stream.of("-f", "json"), Stream.of(arguments))
                                                .toList()))));
    }

    private Stream<Fields> list() throws IOException {
        return query("list-backup", server).children(server).stream();
    }

    @Override
    public boolean isBackupRunning() throws IOException {
        return list().anyMatch(
                        backup ->
                                Set.of("STARTED", "WAITING_FOR_WALS")
                                        .contains(backup.required("status")));
    }

    @Override
    public Optional<List<String>> labels() throws IOException {
        return Optional.of(
                list().filter(backup -> backup.required("status").equals("DONE"))
                        .map(backup -> backup.required("backup_id"))
                        .sorted(Comparator.reverseOrder())
                        .toList());
    }

    @Override
    public Backup describe(String label) throws IOException {
        Fields backup = query("show-backup", server, label).child(server);
        Fields base = backup.child("base_backup_information");
        // The names differ between versions, and an incremental backup is smaller than its cluster.
        long bytes =
                Stream.of(
                                backup.number("cluster_size_bytes"),
                                base.number("disk_usage_bytes"),
                                base.number("backup_size_bytes"))
                        .flatMap(Optional::stream)
                        .reduce(0L, Math::max);
        return new Backup(
                label,
                OffsetDateTime.parse(base.required("end_time").replace(' ', 'T')).toInstant(),
                backup.integer("postgresql_version") / VERSIONS_PER_MAJOR,
                backup.text("system_id"),
                base.integer("timeline"),
                Lsn.parse(base.required("end_lsn")),
                bytes,
                Backup.tablespaces(backup.children("tablespaces"), "location"),
                Optional.empty());
    }

    @Override
    public void restore(Job job, ProgramRunner.Watch watch) throws IOException {
        Backup backup = job.backup().orElseThrow();
        // Without --get-wal, Barman would copy all later WAL too.
        List<String> arguments = new ArrayList<>(List.of("recover", "--get-wal"));
        for (Map.Entry<String, Backup.Tablespace> entry : backup.tablespaces().entrySet()) {
            String name = entry.getValue().name();
            if (name.contains(":")) {
                throw new IOException(
                        "Barman cannot relocate tablespace \""
                                + name
                                + "\", because its name has a colon");
            }
            arguments.add("--tablespace=" + name + ":" + job.tablespaces().get(entry.getKey()));
        }
        arguments.addAll(config.options());
        arguments.addAll(List.of(server, backup.label(), job.data().toString()));
        programs.run(BackupTool.words(config, arguments), Map.of(), watch);
        // Barman turns archive_command off, and keeps the original files.
        for (String name : List.of("postgresql.conf", "postgresql.auto.conf")) {
            if (Files.exists(job.data().resolve(name + ".origin"))) {
                FileTree.rename(job.data().resolve(name + ".origin"), job.data().resolve(name));
            }
        }
    }

    @Override
    public String restoreCommand(Path data) {
        return walCommand();
    }

    /**
     * {@code list-files} leaves out the timelines after that of a backup. {@code diagnose} has
     * them, but it also connects to each of Barman's servers, so it can fail for unrelated reasons.
     */
    @Override
    public Optional<List<String>> newestSegments(String systemId, int firstTimeline)
            throws IOException {
        try {
            String output =
                    programs.attempt(BackupTool.words(config, List.of("diagnose"))).output();
            Fields newest =
                    new Fields(Json.object(output))
                            .child("servers")
                            .child(server)
                            .child("wals")
                            .child("last_archived_wal_per_timeline");
            return Optional.of(
                            newest.values().keySet().stream()
                                    .map(timeline -> newest.child(timeline).required("name"))
                                    .filter(WalDirectory::isSegment)
                                    .toList())
                    .filter(segments -> !segments.isEmpty());
        } catch (IOException | IllegalArgumentException e) {
            programs.cancellation().check();
            log.warn("could not list the WAL archive with barman diagnose: {}", ErrorText.of(e));
            return Optional.empty();
        }
    }

    private String walCommand() {
        return config.restoreCommand()
                .orElseGet(
                        () ->
                                BackupTool.commandLine(
                                                BackupTool.words(
                                                        config,
                                                        List.of("get-wal", "--partial", server)))
                                        + " %f > %p");
    }

    @Override
    public Optional<String> history(Optional<Backup> backup, int timeline) throws IOException {
        return new ArchiveProbe(programs, walCommand(), lastNotFoundCode()).history(timeline);
    }
}
