package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ClusterConfigs;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.Databases.Database;
import io.matriarch.cli.generate.PasswordFile;
import io.matriarch.engine.config.value.HostPort;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * How an application reaches the primary as the owner of a database. It has no password. Pure.
 *
 * @param servers each as {@code HOST:PORT}
 * @param directory of the cluster, which has the CA's certificate and the password file
 */
record ConnectionString(Database database, List<String> servers, Path directory) {
    /**
     * Linux also applies {@code tcp_user_timeout} to a server that is alive but does not read.
     * Without it, a client that has sent a statement to a lost host waits for 15 minutes.
     */
    static final String LIBPQ_LIMIT =
            "For bulk loads, append &tcp_user_timeout=0. Otherwise a COPY fails if the server reads nothing for 10 s, as in a lock wait.";

    /**
     * The last four end a session with a lost host after about 10 s, however long a statement
     * takes.
     */
    private static final String LIBPQ =
            "target_session_attrs=read-write&connect_timeout=3&keepalives_idle=4&keepalives_interval=2&keepalives_count=3&tcp_user_timeout=10000";

    /**
     * This driver cannot set the keepalive times, so only the socket timeout notices a lost host.
     */
    private static final String JDBC =
            "targetServerType=primary&connectTimeout=3&tcpKeepAlive=true&socketTimeout=60";

    /** The strings to try, the best first: each address of the primary, and then all members. */
    static List<ConnectionString> candidates(
            ClusterSpec cluster, Database database, Path directory) {
        List<Integer> ports =
                cluster.members().stream().map(it -> it.ports().postgres()).distinct().toList();
        Stream<List<String>> addresses =
                cluster.sections().stream()
                        .flatMap(section -> section.primaryAddress().stream())
                        .map(host -> ports.stream().map(port -> server(host, port)).toList());
        List<String> members =
                cluster.members().stream()
                        .map(it -> server(it.host(), it.ports().postgres()))
                        .toList();
        return Stream.concat(addresses, Stream.of(members))
                .map(servers -> new ConnectionString(database, servers, directory))
                .toList();
    }

    private static String server(String host, int port) {
        return new HostPort(List.of(host), port).toString();
    }

    Path passwordFile() {
        return directory.resolve(PasswordFile.linkName(database.owner()));
    }

    /** Of the file with the string for libpq, in the cluster's directory. */
    String fileName() {
        return encode(database.name()) + ".uri";
    }

    String libpq() {
        return "postgresql://%s@%s&passfile=%s&%s"
                .formatted(encode(database.owner()), common(), encode(passwordFile()), LIBPQ);
    }

    String jdbc() {
        return "jdbc:postgresql://%s&user=%s&%s"
                .formatted(common(), encode(database.owner()), JDBC);
    }

    private String common() {
        return "%s/%s?sslmode=verify-full&sslrootcert=%s"
                .formatted(
                        String.join(",", servers),
                        encode(database.name()),
                        encode(directory.resolve(ClusterConfigs.CA_CERTIFICATE)));
    }

    private static String encode(Path path) {
        return encode(path.toString()).replace("%2F", "/");
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
