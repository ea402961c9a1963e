package io.matriarch.lab;

import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.servercommands.EtcdCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The servers' programs on this machine.
 *
 * @param postgres folder of initdb, postgres and their kin
 * @param etcd the etcd server, if it is here
 */
public record Binaries(Path postgres, Optional<Path> etcd) {
    /** Names another PostgreSQL than the newest one that is installed. */
    private static final String CHOSEN = "MATRIARCH_TEST_PGBIN";

    public static Binaries find() throws LabException {
        Path postgres =
                postgresFolders()
                        .filter(folder -> Files.isExecutable(folder.resolve("initdb")))
                        .filter(folder -> Files.isExecutable(folder.resolve("pg_rewind")))
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        new LabException(
                                                "no PostgreSQL "
                                                        + PostgresFeature.TESTED.first()
                                                        + " to "
                                                        + PostgresFeature.TESTED.last()
                                                        + " found; install a server package such"
                                                        + " as postgresql-15"));
        return new Binaries(postgres, Installed.onPath("etcd"));
    }

    /**
     * The command of a store that is one etcd, on what lies in the directory of data.
     *
     * @param client the URL for clients
     * @param peer the URL for other servers, of which there are none
     */
    public List<String> etcdCommand(Path data, String client, String peer) throws LabException {
        return new EtcdCommand("demo", data, client, Map.of("demo", peer))
                .line(etcdServer().toString());
    }

    Path etcdServer() throws LabException {
        return etcd.orElseThrow(
                () -> new LabException("no etcd found; install a package such as etcd-server"));
    }

    private static Stream<Path> postgresFolders() {
        Stream<Path> packaged =
                IntStream.iterate(
                                PostgresFeature.TESTED.last(),
                                PostgresFeature.TESTED::isIn,
                                version -> version - 1)
                        .boxed()
                        .flatMap(
                                version ->
                                        Stream.of(
                                                Path.of("/usr/lib/postgresql/" + version + "/bin"),
                                                Path.of("/usr/pgsql-" + version + "/bin")));
        return Stream.of(
                        Stream.ofNullable(System.getenv(CHOSEN)).map(Path::of),
                        packaged,
                        Installed.onPath("initdb").map(Path::getParent).stream())
                .flatMap(folders -> folders);
    }
}
