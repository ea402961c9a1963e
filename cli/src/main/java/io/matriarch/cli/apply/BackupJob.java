package io.matriarch.cli.apply;

import io.matriarch.cli.client.AtOnce;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.RoutedMember;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.api.BackupsDocument;
import io.matriarch.engine.api.StatusDocument;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.ProblemCode;
import io.matriarch.engine.restore.PgBackRestInfo;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * What the backup timer runs. The schedule has no state, so any host can continue it.
 *
 * @param config of pgBackRest
 */
public record BackupJob(
        Surroundings surroundings, CtlSession session, List<RoutedMember> members, Path config) {
    private static final int POLL_SECONDS = 10;
    private static final int QUERY_SECONDS = 120;

    /** A disk is nearly full below both limits. */
    private static final int LEAST_FREE_PERCENT = 5;

    private static final long LEAST_FREE_BYTES = 20L << 30;

    public Verdict runIfDue(int hour) throws InterruptedException {
        try {
            RepositoryListing listing =
                    RepositoryListing.parse(
                            query("info", "--output=json"),
                            query("repo-ls", "backup/" + session.cluster()));
            if (listing.error().isPresent()) {
                throw new CtlError("Could not read the repository: " + listing.error().get());
            }
            markFullDisk();
            if (listing.running()) {
                surroundings.console().line("A backup is already running.");
                return Verdict.DONE;
            }
            requestListing();
            List<StatusDocument> statuses = statuses(surroundings.console()::errorLine);
            Optional<String> type =
                    listing.due(
                            ZonedDateTime.now(surroundings.clock()),
                            hour,
                            outdatedBackups(statuses));
            if (type.isEmpty()) {
                surroundings.console().line("No backup is due.");
                forgetFailures();
                return Verdict.DONE;
            }
            refuseWithoutArchiving(statuses);
            return take(listing.backupOptions(type.get()), timeline(statuses));
        } catch (IOException e) {
            throw new CtlError("Could not run pgbackrest: " + ErrorText.of(e), e);
        }
    }

    /** The leader's last listing can be as old as the timer's interval. Explaining renews it. */
    private void requestListing() {
        AtOnce.ask(
                members,
                member -> {
                    if (status(member, any -> {}).flatMap(BackupJob::backups).isPresent()) {
                        return get(member, "/explain", surroundings.console()::errorLine);
                    }
                    return Optional.empty();
                });
    }

    /** Such a backup would fail, and its failures would delay the backup after the repair. */
    private static void refuseWithoutArchiving(List<StatusDocument> statuses) {
        Optional<Problem> override =
                statuses.stream()
                        .filter(status -> backups(status).isPresent())
                        .flatMap(status -> status.matriarch().orElseThrow().problems().stream())
                        .filter(problem -> problem.is(ProblemCode.ARCHIVING_OVERRIDDEN))
                        .findFirst();
        if (override.isPresent()) {
            throw new CtlError(
                    "A backup is due, but %s; see \"matriarchctl explain\""
                            .formatted(override.get().summary()));
        }
    }

    /** Only the leader has them. */
    private static Optional<BackupsDocument> backups(StatusDocument status) {
        return status.matriarch().flatMap(StatusDocument.Extension::backups);
    }

    /** Tells the leader, which can only list the repository. S3 has no such limit. */
    private void markFullDisk() {
        try {
            Map<String, String> options = PgBackRestConfig.options(Files.readString(config));
            if (options.containsKey("repo1-type") || !options.containsKey("repo1-path")) {
                return;
            }
            Path stanza = Path.of(options.get("repo1-path"), "backup", session.cluster());
            FileStore disk = Files.getFileStore(stanza);
            if (disk.getUsableSpace()
                    < Math.min(disk.getTotalSpace() / 100 * LEAST_FREE_PERCENT, LEAST_FREE_BYTES)) {
                surroundings
                        .console()
                        .errorLine("Warning: the disk of %s is nearly full".formatted(stanza));
                Files.write(stanza.resolve(PgBackRestInfo.FULL_MARKER), new byte[0]);
            } else {
                Files.deleteIfExists(stanza.resolve(PgBackRestInfo.FULL_MARKER));
            }
        } catch (IOException e) {
            surroundings
                    .console()
                    .errorLine(
                            "Warning: could not record the repository's free space: "
                                    + ErrorText.of(e));
        }
    }

    private Verdict take(String[] options, OptionalLong timeline)
            throws IOException, InterruptedException {
        Optional<Path> file = retryFile();
        Optional<BackupRetry> retry =
                BackupRetry.parse(
                                file.filter(Files::exists).isPresent()
                                        ? Files.readString(file.get())
                                        : "")
                        .filter(it -> timeline.orElse(0) <= it.timeline());
        if (retry.filter(it -> it.waits(surroundings.clock().instant())).isPresent()) {
            surroundings
                    .console()
                    .line(
                            "A backup is due, but the last attempt has failed, so the next one waits until %s. To try now, run \"matriarchctl backup\"."
                                    .formatted(retry.get().notBefore()));
            return Verdict.REFUSED;
        }
        long begun = System.nanoTime();
        Verdict verdict = await(pgBackRest("backup", options).inheritIO().start(), timeline);
        if (verdict == Verdict.DONE) {
            forgetFailures();
        } else if (file.isPresent()) {
            BackupRetry next =
                    BackupRetry.afterFailure(
                            retry.map(BackupRetry::failures).orElse(0),
                            timeline.orElse(0),
                            Duration.ofNanos(System.nanoTime() - begun),
                            surroundings.clock().instant());
            Files.writeString(file.get(), next.text());
        }
        return verdict;
    }

    /** systemd names the directory, which is in memory. */
    private Optional<Path> retryFile() {
        return Optional.ofNullable(surroundings.environment().get("RUNTIME_DIRECTORY"))
                .map(directory -> Path.of(directory, "retry"));
    }

    private void forgetFailures() throws IOException {
        if (retryFile().isPresent()) {
            Files.deleteIfExists(retryFile().get());
        }
    }

    /** Ends the backup after a failover. pgBackRest can wait for a lost host for half an hour. */
    private Verdict await(Process backup, OptionalLong timeline) throws InterruptedException {
        while (!backup.waitFor(POLL_SECONDS, TimeUnit.SECONDS)) {
            if (timeline.isPresent()
                    && timeline(statuses(any -> {})).orElse(0) > timeline.getAsLong()) {
                kill(backup);
                throw new CtlError(
                        "The backup was stopped, because the cluster has a new primary; the timer starts another one");
            }
        }
        return backup.exitValue() == 0 ? Verdict.DONE : Verdict.REFUSED;
    }

    private static OptionalLong timeline(List<StatusDocument> statuses) {
        return statuses.stream().flatMap(it -> it.timeline().stream()).mapToLong(it -> it).max();
    }

    /** A process that waits for a hung mount does not exit, so the wait has a limit. */
    private static void kill(Process process) throws InterruptedException {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().waitFor(POLL_SECONDS, TimeUnit.SECONDS);
    }

    /**
     * Only the leader knows of a promoted restore, a new tablespace or missing WAL after the newest
     * backup. The repository alone does not show which WAL is lost, and which is still to come.
     */
    private static Map<String, String> outdatedBackups(List<StatusDocument> statuses) {
        Map<String, String> types = new HashMap<>();
        for (BackupsDocument backups :
                statuses.stream().flatMap(it -> backups(it).stream()).toList()) {
            if (backups.fullBackupDue() || backups.backupDue().orElse(false)) {
                backups.newestListedBackup()
                        .ifPresent(
                                label ->
                                        types.put(
                                                label, backups.fullBackupDue() ? "full" : "diff"));
            }
        }
        return types;
    }

    private List<StatusDocument> statuses(Consumer<String> warnings) {
        return AtOnce.ask(members, member -> status(member, warnings)).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<StatusDocument> status(RoutedMember member, Consumer<String> warnings) {
        return get(member, "/patroni", warnings).flatMap(it -> it.as(StatusDocument.class));
    }

    private Optional<RestResponse> get(
            RoutedMember member, String path, Consumer<String> warnings) {
        String url = (member.tls() ? "https://" : "http://") + member.rest();
        try {
            return Optional.of(session.api().get(url, path, MemberApi.SHORT));
        } catch (NoResponseException e) {
            warnings.accept("Warning: %s does not respond: %s".formatted(url, e.getMessage()));
            return Optional.empty();
        }
    }

    private String query(String command, String argument) throws IOException, InterruptedException {
        Process process =
                pgBackRest(command, argument, "--log-level-console=off", "--log-level-stderr=warn")
                        .redirectError(Redirect.INHERIT)
                        .start();
        FutureTask<byte[]> output = new FutureTask<>(process.getInputStream()::readAllBytes);
        Thread reader = new Thread(output, "pgbackrest-output");
        reader.setDaemon(true);
        reader.start();
        try {
            byte[] bytes = output.get(QUERY_SECONDS, TimeUnit.SECONDS);
            if (!process.waitFor(POLL_SECONDS, TimeUnit.SECONDS)) {
                throw new TimeoutException();
            }
            if (process.exitValue() != 0) {
                throw new IOException(command + " has exited with code " + process.exitValue());
            }
            return new String(bytes, StandardCharsets.UTF_8);
        } catch (TimeoutException e) {
            kill(process);
            throw new IOException(
                    "%s has not finished within %d s".formatted(command, QUERY_SECONDS), e);
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        }
    }

    private ProcessBuilder pgBackRest(String command, String... arguments) {
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "pgbackrest",
                                "--config=" + config,
                                "--stanza=" + session.cluster()));
        words.add(command);
        words.addAll(List.of(arguments));
        return new ProcessBuilder(words);
    }
}
