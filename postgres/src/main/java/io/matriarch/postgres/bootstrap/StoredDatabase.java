package io.matriarch.postgres.bootstrap;

import io.matriarch.postgres.conf.ForeignConfig;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.PostmasterFile;
import io.matriarch.postgres.server.UnfinishedCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** What a data directory shows to a program other than its daemon. */
public record StoredDatabase(Path directory) {
    /** Empty also during a bootstrap, whose database is moved away if the bootstrap fails. */
    public Optional<String> systemId() {
        return ControlFile.systemId(directory).filter(_ -> !UnfinishedCopy.isBootstrap(directory));
    }

    /**
     * Whether a server runs there that no daemon has started. A daemon passes the cluster's name.
     */
    public boolean runsWithoutDaemon() {
        return PostmasterFile.read(directory)
                .flatMap(file -> ServerProcess.of(file.pid()))
                .filter(
                        server ->
                                ProcFs.executable(server.pid())
                                        .filter(name -> name.startsWith("post"))
                                        .isPresent())
                .filter(
                        server ->
                                ProcFs.words(server.pid()).stream()
                                        .noneMatch(word -> word.startsWith("--cluster_name=")))
                .isPresent();
    }

    /** The {@code start.conf} of the Debian cluster that has this directory. */
    public Optional<Path> debianStartFile() throws IOException {
        return ForeignConfig.packaged(directory, ForeignConfig.ETC).map(ForeignConfig::start);
    }
}
