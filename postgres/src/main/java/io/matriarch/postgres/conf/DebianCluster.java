package io.matriarch.postgres.conf;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.model.GeneratedCluster;
import io.matriarch.postgres.server.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cluster that Debian's tools know. {@code pg_dropcluster}, and a purge of its version's package,
 * delete its data directory, whatever version that directory has by then.
 *
 * @param directory such as {@code /etc/postgresql/15/main}
 */
public record DebianCluster(Path directory) {
    private static final Logger LOG = LoggerFactory.getLogger(DebianCluster.class);

    /**
     * The clusters of other versions than this one whose removal would delete the data directory.
     */
    public static List<DebianCluster> endangering(Path data, int major) throws IOException {
        List<DebianCluster> found = new ArrayList<>();
        for (Path version : ForeignConfig.folders(ForeignConfig.ETC)) {
            for (Path directory : ForeignConfig.folders(version)) {
                DebianCluster cluster = new DebianCluster(directory);
                if (!version.endsWith(Integer.toString(major))
                        && Files.isReadable(cluster.file())
                        && cluster.owns(data)) {
                    found.add(cluster);
                }
            }
        }
        return found;
    }

    private boolean owns(Path data) throws IOException {
        List<Path> places = new ArrayList<>();
        new ForeignConfig(file()).place("data_directory").ifPresent(places::add);
        // The package's own script falls back to these.
        places.add(directory.resolve("pgdata"));
        places.add(Path.of("/var/lib/postgresql").resolve(ForeignConfig.ETC.relativize(directory)));
        return places.stream()
                .map(place -> new DataDirectory(place).realPath())
                .anyMatch(new DataDirectory(data).realPath()::startsWith);
    }

    private Path file() {
        return directory.resolve(ForeignConfig.NAME);
    }

    private Path renamed() {
        return directory.resolve(ForeignConfig.NAME + ".unregistered");
    }

    /** Debian's tools ignore a directory without postgresql.conf. */
    public void unregister() throws IOException {
        Files.move(file(), renamed(), StandardCopyOption.ATOMIC_MOVE);
        LOG.info(
                "renamed {} to {}, so that pg_dropcluster or a purge of the package cannot delete the data",
                file(),
                renamed());
    }

    public String danger() {
        return "removing the old PostgreSQL packages would delete the data directory, because %s registers it as their cluster"
                .formatted(directory);
    }

    /** Whether the member's own configuration refers to this directory. */
    public boolean isUsedBy(PostgresConfig config) {
        return Stream.of(
                        Stream.of(config.configDir()),
                        config.customConf().stream(),
                        config.parameters().values().stream())
                .flatMap(values -> values)
                .anyMatch(value -> (value + "/").startsWith(directory + "/"));
    }

    public String remedy(PostgresConfig config) {
        return isUsedBy(config)
                ? "move that directory out of "
                        + ForeignConfig.ETC
                        + ", change postgresql.config_dir and the other settings that refer to it, and restart the member"
                        + GeneratedCluster.HOSTS_FIRST
                : "run: mv " + file() + " " + renamed();
    }
}
