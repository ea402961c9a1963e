package io.matriarch.postgres.archive;

import io.matriarch.postgres.conf.StoppedSettings;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.UncleanPrimary;
import io.matriarch.postgres.wal.WalDirectory;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Archives what a stopped server has finished but not archived: a rewind would lose it for
 * everyone.
 */
public final class ReadyWal {
    private static final Logger log = LoggerFactory.getLogger(ReadyWal.class);
    private static final Pattern READY = Pattern.compile("([0-9A-F]{24}(?:\\.partial)?)\\.ready");

    private final Supplier<Installation> installation;
    private final StoppedSettings settings;

    public ReadyWal(Supplier<Installation> installation, StoppedSettings settings) {
        this.installation = installation;
        this.settings = settings;
    }

    /**
     * With {@code archive_stall_timeout}, gives up if the archive stalls. Without it, the command
     * is not killed, because it could leave half a file. The remaining segments stay ready.
     */
    public void archive(Cancellation cancellation) {
        WalArchive archive = new WalArchive(installation, "ready");
        boolean limited = installation.get().config().archiveStallTimeout().isPresent();
        archive(limited ? archive.withStallTimeout() : archive, cancellation);
    }

    /** For a member that must not wait for an archive that hangs, whatever the setting. */
    public void archiveUnlessStalled(Cancellation cancellation) {
        archive(new WalArchive(installation, "ready").withStallTimeout(), cancellation);
    }

    /** For segments that are lost otherwise. */
    void archiveWithoutTimeout(Cancellation cancellation) {
        archive(new WalArchive(installation, "ready"), cancellation);
    }

    private void archive(WalArchive archive, Cancellation cancellation) {
        try {
            List<String> segments = readyAfterCrash();
            if (segments.isEmpty()
                    || !List.of("on", "always").contains(settings.get("archive_mode").orElse(""))) {
                return;
            }
            String command = settings.get("archive_command").orElse("");
            for (String segment : command.isEmpty() ? List.<String>of() : segments) {
                // An archive that hangs or refuses one would do so with each.
                if (cancellation.cancelled() || !archive(archive, command, segment, cancellation)) {
                    return;
                }
            }
        } catch (IOException e) {
            log.error("could not archive the remaining WAL files: {}", ErrorText.of(e));
        }
    }

    /**
     * The segments to archive. A primary can crash between completing a segment and creating its
     * {@code .ready} file, so this creates the missing ones.
     */
    List<String> readyAfterCrash() throws IOException {
        Path data = installation.get().dataPath();
        try {
            Optional<UncleanPrimary> crashed = UncleanPrimary.read(data);
            if (crashed.isPresent() && !settings.get("archive_mode").orElse("off").equals("off")) {
                for (Path segment : crashed.get().wal(data).completeSegments()) {
                    Path ready = WalDirectory.status(segment, "ready");
                    if (Files.notExists(ready)
                            && Files.notExists(WalDirectory.status(segment, "done"))) {
                        installation.get().files().write(ready, "");
                    }
                }
            }
        } catch (IOException | IllegalArgumentException e) {
            log.warn(
                    "could not check for WAL segments without an archive status: {}",
                    ErrorText.of(e));
        }
        return ready(WalDirectory.path(data).resolve("archive_status"));
    }

    static List<String> ready(Path status) throws IOException {
        if (!Files.isDirectory(status)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(status)) {
            return entries.map(entry -> READY.matcher(entry.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(matcher -> matcher.group(1))
                    .sorted()
                    .toList();
        }
    }

    /**
     * @return whether the next one is worth a try
     */
    private boolean archive(
            WalArchive archive, String command, String segment, Cancellation cancellation)
            throws IOException {
        Path file = installation.get().dataPath().resolve("pg_wal").resolve(segment);
        if (!Files.exists(file)) {
            return true;
        }
        Commands.Result result = archive.push(command, file, WalArchive.LONG_LIMIT, cancellation);
        if (result.ok()) {
            archive.markArchived(file);
        } else {
            log.error("could not archive {}: {}", segment, result.lastLine());
        }
        return result.ok();
    }
}
