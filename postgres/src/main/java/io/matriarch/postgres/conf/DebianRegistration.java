package io.matriarch.postgres.conf;

import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.Installation;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Unregisters the {@link DebianCluster} of the member's data directory, once PostgreSQL no longer
 * reads its postgresql.conf. Such a cluster looks unused, and dropping it would delete the data.
 * For one thread.
 */
public final class DebianRegistration {
    private static final Logger LOG = LoggerFactory.getLogger(DebianRegistration.class);

    private final Supplier<Installation> installation;
    private final Path etc;
    private Optional<ServerProcess> checked = Optional.empty();

    /**
     * @param etc such as {@link ForeignConfig#ETC}
     */
    public DebianRegistration(Supplier<Installation> installation, Path etc) {
        this.installation = installation;
        this.etc = etc;
    }

    /** Acts once for each running postmaster, because only a start changes its main file. */
    public void removeIfUnused(ServerProcess postmaster) {
        if (checked.equals(Optional.of(postmaster))) {
            return;
        }
        checked = Optional.of(postmaster);
        Path data = installation.get().dataPath();
        try {
            Optional<ForeignConfig> packaged = ForeignConfig.packaged(data, etc);
            if (packaged.isPresent() && !isUsed(packaged.get())) {
                new DebianCluster(packaged.get().main().getParent()).unregister();
            }
        } catch (IOException e) {
            LOG.warn(
                    "could not unregister the cluster of {} in {}: {}; rename its postgresql.conf"
                            + " there, or pg_dropcluster and a purge of the package will delete the data",
                    data,
                    etc,
                    ErrorText.of(e));
        }
    }

    /** By the running server, or by the next one. */
    private boolean isUsed(ForeignConfig packaged) throws IOException {
        Path data = installation.get().dataPath();
        Optional<Path> running = LastStart.of(data).configuration();
        if (running.isEmpty()) {
            return true;
        }
        Path next = new ConfigPaths(installation.get()).main();
        for (Path file : List.of(running.get(), next, data.resolve("postgresql.auto.conf"))) {
            if (packaged.isPartOf(file)) {
                return true;
            }
        }
        return false;
    }
}
