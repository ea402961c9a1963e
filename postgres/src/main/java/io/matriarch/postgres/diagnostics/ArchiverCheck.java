package io.matriarch.postgres.diagnostics;

import io.matriarch.engine.config.value.GucNumber;
import io.matriarch.engine.port.ServerDiagnostics.ArchiveLag;
import io.matriarch.engine.port.ServerDiagnostics.ArchiverFailure;
import io.matriarch.postgres.monitor.Activity;
import io.matriarch.postgres.os.AsyncArchiver;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.os.StallTimer;
import io.matriarch.postgres.server.DcsCache;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.MessageCatalogs;
import io.matriarch.postgres.server.ParameterOverrides;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.ServerLog;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.wal.WalDirectory;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a WAL file that cannot be archived, and measures how long WAL waits for the archiver.
 *
 * <p>The server is queried only if the same file is next in line in two successive checks. The
 * query is not part of the status query, because before version 15 {@code pg_stat_archiver} waits
 * for the statistics collector.
 */
final class ArchiverCheck {
    private static final Logger log = LoggerFactory.getLogger(ArchiverCheck.class);
    private static final String READY = ".ready";
    private static final Duration HANG_LIMIT = Duration.ofMinutes(5);

    private static final Duration STALL_LIMIT = Duration.ofSeconds(20);

    private static final String LAST_FAILURE =
            """
            SELECT last_failed_wal FROM pg_catalog.pg_stat_archiver
             WHERE last_failed_time > COALESCE(last_archived_time, '-infinity')
            """;

    /** PostgreSQL does not count such a failure in {@code pg_stat_archiver}. */
    private static final String ARCHIVER_EXITS =
            "the archiver process exits, as it does when archive_command is not found, is not"
                    + " executable or is killed by a signal";

    /** The order of the archiver: timeline history files first, then the oldest file. */
    private static final Comparator<String> ARCHIVING_ORDER =
            Comparator.comparing((String name) -> !name.endsWith(".history"))
                    .thenComparing(Comparator.naturalOrder());

    private final Supplier<Installation> installation;
    private final MessageCatalogs catalogs;
    private final PostmasterTracker tracker;
    private final DcsCache dcs;
    private final ParameterOverrides overrides;
    private Optional<Backlog> backlog = Optional.empty();
    private Optional<Long> archiver = Optional.empty();
    private int checks;
    private StallTimer command = new StallTimer();
    private Optional<ArchiverFailure> failure = Optional.empty();

    private volatile Optional<ArchiveLag> lag = Optional.empty();

    private record Backlog(ServerProcess postmaster, String nextFile) {}

    ArchiverCheck(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            DcsCache dcs,
            ParameterOverrides overrides,
            MessageCatalogs catalogs) {
        this.installation = installation;
        this.catalogs = catalogs;
        this.tracker = tracker;
        this.dcs = dcs;
        this.overrides = overrides;
    }

    /**
     * @param activity empty if the server does not respond to queries
     */
    Optional<ArchiverFailure> run(Optional<Activity> activity) throws IOException, SQLException {
        Optional<ServerProcess> postmaster = tracker.lastSeen();
        boolean archiving = activity.map(Activity::archiving).orElse(failure.isPresent());
        List<String> waiting = archiving && postmaster.isPresent() ? waitingFiles() : List.of();
        lag = archiving ? Optional.of(lagOf(waiting)) : Optional.empty();
        Optional<Backlog> now =
                waiting.stream()
                        .min(ARCHIVING_ORDER)
                        .map(file -> new Backlog(postmaster.get(), file));
        if (now.isEmpty() || !now.equals(backlog)) {
            backlog = now;
            checks = 0;
            command = new StallTimer();
            failure = Optional.empty();
            overrides.archiverOutput().stop();
        } else if (activity.isPresent()) {
            try {
                failure = examine(now.get().nextFile(), waiting);
            } catch (SQLException e) {
                if (!Sql.connectionLost(e)) {
                    throw e;
                }
                // The server has just begun to shut down, for example.
                log.debug("could not query pg_stat_archiver: {}", e.getMessage());
            }
        }
        return failure;
    }

    /** As of the last run; empty unless the server archives. Any thread may call this. */
    Optional<ArchiveLag> lag() {
        return lag;
    }

    /** The time of the status file counts, so that a restart of the daemon hides no backlog. */
    private ArchiveLag lagOf(List<String> waiting) throws IOException {
        Instant now = Instant.now();
        Instant since = now;
        for (String name : waiting.stream().sorted(ARCHIVING_ORDER).toList()) {
            try {
                since =
                        Files.getLastModifiedTime(statusDirectory().resolve(name + READY))
                                .toInstant();
                break;
            } catch (NoSuchFileException e) {
                log.debug("{} has just been archived", name);
            }
        }
        String timeout =
                installation.get().config().parameters().getOrDefault("archive_timeout", "0");
        return new ArchiveLag(
                since.isBefore(now) ? Duration.between(since, now) : Duration.ZERO,
                waiting.size(),
                Duration.ofSeconds(GucNumber.integer(timeout, "s").orElse(0L)));
    }

    private Path statusDirectory() {
        return WalDirectory.path(installation.get().dataPath()).resolve("archive_status");
    }

    private Optional<ArchiverFailure> examine(String next, List<String> waiting)
            throws SQLException {
        Optional<Long> before = archiver;
        archiver = ChildProcesses.archiver(tracker);
        checks++;
        Optional<String> failed = lastFailedFile().filter(waiting::contains);
        if (failed.isPresent()) {
            return Optional.of(
                    new ArchiverFailure(failed.get(), commandError().orElse(""), waiting.size()));
        }
        boolean exits = checks > 1 && (archiver.isEmpty() || !archiver.equals(before));
        if (exits) {
            String error = ARCHIVER_EXITS + commandError().map(text -> "; " + text).orElse("");
            return Optional.of(new ArchiverFailure(next, error, waiting.size()));
        }
        List<Long> processes =
                archiver.map(pid -> AsyncArchiver.withCommandOf(pid, installation.get().dataPath()))
                        .orElse(List.of());
        Duration stalled = command.stalledFor(processes);
        if (!processes.isEmpty() && stalled.compareTo(STALL_LIMIT) >= 0) {
            String error =
                    "archive_command has transferred no data for %d s; the archive does not respond"
                            .formatted(stalled.toSeconds());
            return Optional.of(new ArchiverFailure(next, error, waiting.size()));
        }
        String hangs =
                "archive_command has not finished for " + HANG_LIMIT.toMinutes() + " minutes";
        return command.age().compareTo(HANG_LIMIT) >= 0
                ? Optional.of(new ArchiverFailure(next, hangs, waiting.size()))
                : Optional.empty();
    }

    /** The command is not run again for its error, because it writes to the archive. */
    private Optional<String> commandError() {
        Optional<String> logged = loggedError();
        if (logged.isPresent() || dcs.paused()) {
            return logged;
        }
        try {
            return overrides.archiverOutput().capture();
        } catch (IOException e) {
            // The failure itself must still be reported, also on a full disk.
            log.debug("could not capture the output of archive_command: {}", ErrorText.of(e));
            return Optional.empty();
        }
    }

    private Optional<String> loggedError() {
        return ServerLog.ofServer(installation.get().dataPath(), tracker)
                .flatMap(it -> it.archiverError(catalogs.translations()));
    }

    private List<String> waitingFiles() throws IOException {
        try (Stream<Path> files = Files.list(statusDirectory())) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(READY))
                    .map(name -> name.substring(0, name.length() - READY.length()))
                    .toList();
        }
    }

    private Optional<String> lastFailedFile() throws SQLException {
        try (Connection connection = Sql.monitor(installation.get().login());
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(LAST_FAILURE)) {
            return row.next() ? Optional.ofNullable(row.getString(1)) : Optional.empty();
        }
    }
}
