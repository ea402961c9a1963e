package io.matriarch.postgres.restore;

import io.matriarch.engine.codec.Fields;
import io.matriarch.engine.config.RestoreConfig;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.replication.WalSegments;
import io.matriarch.engine.restore.PgBackRestInfo;
import io.matriarch.postgres.server.ProgramRunner;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Calls pgBackRest. */
final class PgBackRest implements BackupTool {
    /**
     * Options in pgbackrest.conf could otherwise send files to live directories, or leave some out.
     */
    private static final List<String> ISOLATION =
            List.of(
                    "--type=immediate",
                    "--no-delta",
                    "--no-link-all",
                    "--reset-link-map",
                    "--reset-db-include",
                    "--reset-db-exclude",
                    "--reset-recovery-option",
                    "--archive-mode=preserve");

    /**
     * From version 2.60 on, a damaged page fails the restore. Earlier versions reject this option
     * on the command line, but only warn about it in the environment.
     */
    private static final Map<String, String> ACCEPT_DAMAGE =
            Map.of("PGBACKREST_CHECKSUM_PAGE_ERROR", "n");

    private final RestoreConfig config;
    private final String stanza;
    private final ProgramRunner programs;

    /** The repository of each backup that was described. */
    private final Map<String, Integer> repositories = new HashMap<>();

    /** The output of {@code repo-ls backup/STANZA} for each repository, as of the overview. */
    private final Map<Integer, List<String>> directories = new HashMap<>();

    private Optional<Fields> overview = Optional.empty();

    PgBackRest(RestoreConfig config, String stanza, ProgramRunner programs) {
        this.config = config;
        this.stanza = stanza;
        this.programs = programs;
    }

    private List<String> words(String... arguments) {
        return BackupTool.words(
                config,
                Stream.concat(Stream.of("--stanza=" + stanza), Stream.of(arguments)).toList());
    }

    /** The output of a command that only reads the repository. */
    String query(String... arguments) throws IOException {
        return programs.query(words(arguments));
    }

    private Fields info(String... options) throws IOException {
        List<String> words = words("info", "--output=json", "--log-level-console=error");
        words.addAll(List.of(options));
        return PgBackRestInfo.stanza(programs.query(words));
    }

    /** The output of {@code info}, as of the last call of {@link #labels}. */
    Fields overview() throws IOException {
        if (overview.isEmpty()) {
            overview = Optional.of(info());
        }
        return overview.get();
    }

    @Override
    public Optional<List<String>> labels() throws IOException {
        overview = Optional.empty();
        directories.clear();
        Fields info = overview();
        for (Fields repository : info.children("repo")) {
            Optional<String> error = PgBackRestInfo.error(repository);
            if (error.isPresent() && info.children("backup").isEmpty()) {
                throw new IOException("pgBackRest could not read its repository: " + error.get());
            }
        }
        return Optional.of(
                info.children("backup").stream()
                        .sorted(Comparator.comparing(PgBackRest::finishedAt).reversed())
                        .map(backup -> backup.required("label"))
                        .toList());
    }

    @Override
    public List<String> unreadableRepositories() throws IOException {
        return overview().children("repo").stream()
                .filter(repository -> PgBackRestInfo.error(repository).isPresent())
                .map(repository -> "repo" + repository.integer("key"))
                .toList();
    }

    @Override
    public Optional<String> upgradeAfter(Backup backup) throws IOException {
        return overview().children("db").stream()
                .filter(
                        database ->
                                database.integer("repo-key") == repositories.get(backup.label()))
                .max(Comparator.comparing(database -> database.integer("id")))
                .filter(current -> !current.text("system-id").equals(backup.systemId()))
                .map(current -> current.required("version"));
    }

    /** pgBackRest rounds the time down to a second. */
    private static Instant finishedAt(Fields backup) {
        return Instant.ofEpochSecond(Long.parseLong(backup.child("timestamp").required("stop")));
    }

    @Override
    public Backup describe(String label) throws IOException {
        return read(info("--set=" + label), label);
    }

    @Override
    public Backup summarize(String label) throws IOException {
        return read(overview(), label);
    }

    /** A backup that runs on the repository host has this lock on the primary's host too. */
    @Override
    public boolean isBackupRunning() throws IOException {
        return overview().child("status").child("lock").child("backup").truthy("held");
    }

    @Override
    public List<String> deletedBackups() throws IOException {
        List<String> deleted = new ArrayList<>();
        for (Fields backup : overview().children("backup")) {
            if (!PgBackRestInfo.isComplete(backup, directoryOf(backup))) {
                deleted.add(backup.required("label"));
            }
        }
        return deleted;
    }

    @Override
    public boolean isNearlyFull() throws IOException {
        for (Fields backup : overview().children("backup")) {
            if (directoryOf(backup).contains(PgBackRestInfo.FULL_MARKER)) {
                return true;
            }
        }
        return false;
    }

    private List<String> directoryOf(Fields backup) throws IOException {
        int repository = backup.child("database").integer("repo-key");
        if (!directories.containsKey(repository)) {
            directories.put(repository, list(repository, "backup/" + stanza));
        }
        return directories.get(repository);
    }

    private List<String> list(int repository, String path) throws IOException {
        return programs.query(
                        words("repo-ls", "--log-level-console=error", "--repo=" + repository, path))
                .lines()
                .toList();
    }

    private Backup read(Fields info, String label) throws IOException {
        Fields backup =
                info.children("backup").stream()
                        .filter(it -> it.required("label").equals(label))
                        .findFirst()
                        .orElseThrow(() -> new IOException("backup " + label + " has expired"));
        Fields key = backup.child("database");
        Fields database =
                info.children("db").stream()
                        .filter(
                                it ->
                                        it.integer("id") == key.integer("id")
                                                && it.integer("repo-key")
                                                        == key.integer("repo-key"))
                        .findFirst()
                        .orElseThrow();
        repositories.put(label, key.integer("repo-key"));
        int timeline = backup.child("archive").text("stop").map(WalSegments::timelineOf).orElse(1);
        return new Backup(
                label,
                finishedAt(backup),
                database.integer("version"),
                database.text("system-id"),
                timeline,
                backup.child("lsn").text("stop").map(Lsn::parse).orElse(Lsn.ZERO),
                backup.child("info").number("size").orElse(0L),
                Backup.tablespaces(backup.children("tablespace"), "destination"),
                Optional.of(backup.texts("error-list")).filter(any -> backup.truthy("error")));
    }

    @Override
    public void restore(Job job, ProgramRunner.Watch watch) throws IOException {
        String label = job.backup().orElseThrow().label();
        List<String> words =
                words(
                        "restore",
                        "--pg1-path=" + job.data(),
                        "--set=" + label,
                        "--repo=" + repositories.get(label),
                        "--spool-path=" + job.scratch().resolve("spool"),
                        "--tablespace-map-all=" + job.scratch());
        words.addAll(ISOLATION);
        job.tablespaces().forEach((oid, path) -> words.add("--tablespace-map=" + oid + "=" + path));
        if (job.tablespaces().isEmpty()) {
            words.add("--reset-tablespace-map");
        }
        words.addAll(config.options());
        programs.run(
                words,
                job.backup().get().damagedFiles().isPresent() ? ACCEPT_DAMAGE : Map.of(),
                watch);
    }

    /** The asynchronous mode would share its spool directory with the member's own server. */
    @Override
    public String restoreCommand(Path data) {
        return config.restoreCommand()
                .orElseGet(
                        () ->
                                BackupTool.commandLine(
                                                words(
                                                        "--pg1-path=" + data,
                                                        "--no-archive-async",
                                                        "archive-get"))
                                        + " %f %p");
    }

    /** Like archive-get, it tries all repositories, because each has its own retention. */
    @Override
    public Optional<String> history(Optional<Backup> backup, int timeline) throws IOException {
        for (Fields database : overview().children("db")) {
            if (database.text("system-id").equals(backup.orElseThrow().systemId())) {
                Optional<String> text = historyIn(database, timeline);
                if (text.isPresent()) {
                    return text;
                }
            }
        }
        return Optional.empty();
    }

    private Optional<String> historyIn(Fields database, int timeline) throws IOException {
        ProgramRunner.Output file =
                programs.attempt(
                        words(
                                "repo-get",
                                "--ignore-missing",
                                "--log-level-console=error",
                                "--repo=" + database.integer("repo-key"),
                                archiveOf(database) + "/" + HistoryFile.name(timeline)));
        if (file.result().code() > 1) {
            throw ProgramRunner.failure(
                    "pgbackrest repo-get",
                    file.result().code(),
                    file.output() + file.result().output());
        }
        return Optional.of(file.output()).filter(any -> file.result().ok());
    }

    private String archiveOf(Fields database) {
        return "archive/%s/%s-%d"
                .formatted(stanza, database.required("version"), database.integer("id"));
    }

    /** The output of {@code info} has only the newest segment of the highest timeline. */
    @Override
    public Optional<List<String>> newestSegments(String systemId, int firstTimeline)
            throws IOException {
        List<String> newest = new ArrayList<>();
        boolean listed = false;
        for (Fields database : overview().children("db")) {
            if (database.text("system-id").equals(Optional.of(systemId))) {
                newest.addAll(newestSegmentsIn(database, firstTimeline));
                listed = true;
            }
        }
        return listed ? Optional.of(newest) : Optional.empty();
    }

    /** A directory has the segments whose names begin with its own, each with a checksum. */
    private Collection<String> newestSegmentsIn(Fields database, int firstTimeline)
            throws IOException {
        int repository = database.integer("repo-key");
        Map<Integer, String> newest = new HashMap<>();
        for (String directory :
                list(repository, archiveOf(database)).stream()
                        .filter(name -> name.matches("[0-9A-F]{16}"))
                        .sorted(Comparator.reverseOrder())
                        .toList()) {
            int timeline = WalSegments.timelineOf(directory);
            if (timeline >= firstTimeline && !newest.containsKey(timeline)) {
                list(repository, archiveOf(database) + "/" + directory).stream()
                        .map(file -> file.split("-")[0])
                        .filter(WalDirectory::isSegment)
                        .max(Comparator.naturalOrder())
                        .ifPresent(segment -> newest.put(timeline, segment));
            }
        }
        return newest.values();
    }

    @Override
    public int lastNotFoundCode() {
        return 1;
    }
}
