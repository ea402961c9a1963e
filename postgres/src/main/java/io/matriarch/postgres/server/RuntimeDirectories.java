package io.matriarch.postgres.server;

import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Directories that PostgreSQL needs but does not create. Those in /run vanish at each boot. */
public final class RuntimeDirectories {
    private static final Logger log = LoggerFactory.getLogger(RuntimeDirectories.class);
    private static final String SOCKETS = "unix_socket_directories";
    private static final String STATISTICS = "stats_temp_directory";

    private RuntimeDirectories() {}

    /** Call before a start. A failure is only logged: PostgreSQL decides whether it can run. */
    public static void create(Installation installation) {
        Map<String, String> parameters = installation.configured().parameters();
        for (String entry : parameters.getOrDefault(SOCKETS, "").split(",")) {
            create(installation, SOCKETS, entry.strip().replaceAll("^\"|\"$", ""));
        }
        if (PostgresFeature.STATS_TEMP_DIRECTORY.isIn(installation.directory().major())) {
            create(installation, STATISTICS, parameters.getOrDefault(STATISTICS, ""));
        }
    }

    private static void create(Installation installation, String parameter, String directory) {
        try {
            if (directory.startsWith("/")) {
                installation.files().createDirectory(Path.of(directory));
            }
        } catch (IOException e) {
            log.warn(
                    "could not create directory \"{}\" of {}: {}",
                    directory,
                    parameter,
                    ErrorText.of(e));
        }
    }
}
