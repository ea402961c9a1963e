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
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * What the backup timer runs. It keeps no state, so any host can continue the schedule.
 *
 * @param config of pgBackRest
 */
public record BackupJob(
        Surroundings surroundings, CtlSession session, List<RoutedMember> members, Path config) {
    private static final int POLL_SECONDS = 10;

    public Verdict runIfDue(int hour) throws InterruptedException {
        try {
            RepositoryListing listing =
                    RepositoryListing.parse(
                            query("info", "--output=json"),
                            query("repo-ls", "backup/" + session.cluster()));
            if (listing.error().isPresent()) {
                throw new CtlError("Could not read the repository: " + listing.error().get());
            }
            List<StatusDocument> statuses = statuses(surroundings.console()::errorLine);
            Optional<String> type =
                    listing.due(
                            ZonedDateTime.now(surroundings.clock()),
                            hour,
                            outdatedBackups(statuses));
            if (type.isEmpty()) {
                surroundings.console().line("No backup is due.");
                return Verdict.DONE;
            }
            return await(
                    pgBackRest("backup", "--type=" + type.get()).inheritIO().start(),
                    timeline(statuses));
        } catch (IOException e) {
            throw new CtlError("Could not run pgbackrest: " + ErrorText.of(e), e);
        }
    }

    /** Ends the backup after a failover. pgBackRest can wait for a lost host for half an hour. */
    private Verdict await(Process backup, OptionalLong timeline) throws InterruptedException {
        while (!backup.waitFor(POLL_SECONDS, TimeUnit.SECONDS)) {
            if (timeline.isPresent()
                    && timeline(statuses(any -> {})).orElse(0) > timeline.getAsLong()) {
                backup.descendants().forEach(ProcessHandle::destroyForcibly);
                backup.destroyForcibly().waitFor();
                throw new CtlError(
                        "The backup was stopped, because the cluster has a new primary; the timer starts another one");
            }
        }
        return backup.exitValue() == 0 ? Verdict.DONE : Verdict.REFUSED;
    }

    private static OptionalLong timeline(List<StatusDocument> statuses) {
        return statuses.stream().flatMap(it -> it.timeline().stream()).mapToLong(it -> it).max();
    }

    /** Only the cluster knows that a restore was promoted after its newest backup. */
    private static Set<String> outdatedBackups(List<StatusDocument> statuses) {
        return statuses.stream()
                .flatMap(status -> status.matriarch().flatMap(it -> it.backups()).stream())
                .filter(BackupsDocument::fullBackupDue)
                .flatMap(it -> it.newestListedBackup().stream())
                .collect(Collectors.toSet());
    }

    private List<StatusDocument> statuses(Consumer<String> warnings) {
        return AtOnce.ask(members, member -> status(member, warnings)).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<StatusDocument> status(RoutedMember member, Consumer<String> warnings) {
        String url = (member.tls() ? "https://" : "http://") + member.rest();
        try {
            return session.api().get(url, "/patroni", MemberApi.SHORT).as(StatusDocument.class);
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
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(command + " has exited with code " + process.exitValue());
        }
        return output;
    }

    private ProcessBuilder pgBackRest(String... arguments) {
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "pgbackrest",
                                "--config=" + config,
                                "--stanza=" + session.cluster()));
        words.addAll(List.of(arguments));
        return new ProcessBuilder(words);
    }
}
