package io.matriarch.postgres.conf;

import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.server.Installation;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether the server would start again, while it still runs.
 *
 * @param main the {@code postgresql.conf} that the daemon writes again at each start
 */
public record RestartCheck(Installation installation, Path main) {
    private static final Logger log = LoggerFactory.getLogger(RestartCheck.class);
    private static final String LIBRARIES = "shared_preload_libraries";
    private static final String LIBRARY_PATH = "dynamic_library_path";
    private static final Pattern FILE_ERROR =
            Pattern.compile("configuration file \"(.*)\" contains errors");

    /** Other errors of a library can be due to the small settings of the check. */
    private static final Pattern LOAD_ERROR =
            Pattern.compile(
                    "FATAL: +((?:could not access file|could not load library|incompatible library).*)");

    /**
     * Why the start would fail. Empty if that is not certain, because a restart can be a remedy.
     */
    public Optional<String> error() {
        try {
            Commands.Result libraries = show(LIBRARIES);
            if (!libraries.ok()) {
                return FILE_ERROR
                        .matcher(libraries.output())
                        .results()
                        .filter(error -> !Path.of(error.group(1)).equals(main))
                        .map(MatchResult::group)
                        .findFirst();
            }
            return value(libraries).isEmpty() ? Optional.empty() : loadError(value(libraries));
        } catch (IOException e) {
            log.warn("could not check whether PostgreSQL would start again: {}", ErrorText.of(e));
            return Optional.empty();
        }
    }

    /** Without a socket, the postmaster exits before it starts a background worker. */
    private Optional<String> loadError(String libraries) throws IOException {
        Commands.Result result =
                ScratchPostmaster.run(
                        installation,
                        "unix_socket_directories=",
                        LIBRARIES + "=" + libraries,
                        LIBRARY_PATH + "=" + value(show(LIBRARY_PATH)));
        return LOAD_ERROR
                .matcher(result.output())
                .results()
                .map(error -> LIBRARIES + ": " + error.group(1))
                .findFirst();
    }

    private Commands.Result show(String parameter) throws IOException {
        return installation.runTool(
                "postgres", List.of("-C", parameter, "--config-file=" + main, "--lc_messages=C"));
    }

    /** Log messages can precede the value, which can be empty. */
    private static String value(Commands.Result result) {
        return result.output().lines().reduce("", (earlier, later) -> later);
    }
}
