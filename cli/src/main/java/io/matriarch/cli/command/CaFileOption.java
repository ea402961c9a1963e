package io.matriarch.cli.command;

import io.matriarch.cli.client.RoutedMember;
import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.Comments;
import io.matriarch.cli.generate.Part;
import io.matriarch.cli.generate.PoolerCertificate;
import io.matriarch.cli.generate.Routing;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.config.CtlConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Chooses the CA with which generated health checks and poolers verify the members. */
final class CaFileOption {
    @Option(
            names = "--ca-file",
            paramLabel = "FILE",
            description =
                    "Verify the members with this CA file on the program's host. For haproxy, keepalived and --part callback, that is their REST API (default: ctl.cacert, or else restapi.cafile). For pgbouncer and pgpool, it is PostgreSQL (default: the replication role's sslrootcert, or the CA of a generated cluster).")
    private Optional<String> file = Optional.empty();

    void check(Routing routing, Part part, boolean noTls, CommandLine command) {
        if (file.isPresent() && noTls && routing == Routing.PGPOOL) {
            throw new ParameterException(
                    command,
                    "--ca-file cannot be used with --no-tls for pgpool, which then connects to PostgreSQL without TLS");
        }
        boolean applies = part == Part.CALLBACK || part == Part.CONFIG && routing != Routing.NGINX;
        if (file.isPresent() && !applies) {
            String parts = routing == Routing.NGINX ? "callback" : "config or callback";
            throw new ParameterException(
                    command,
                    "--ca-file applies to " + routing.word() + " only with --part " + parts);
        }
    }

    /**
     * The CA of PostgreSQL's certificates. Empty if the configuration names none.
     *
     * @param config empty if the configuration file is that of another cluster
     */
    Optional<String> serverCa(Map<String, Object> config, Optional<Path> configFile) {
        return file.or(() -> PoolerCertificate.caOfMember(config))
                .or(
                        () ->
                                configFile
                                        .filter(any -> !config.isEmpty())
                                        .flatMap(ClusterDirectory::caBeside)
                                        .map(path -> path.toAbsolutePath().toString()))
                .map(CaFileOption::requirePlainPath);
    }

    /**
     * Empty if no member uses TLS, or if the operator has chosen {@code --insecure}.
     *
     * @param ctl how matriarchctl verifies the members
     */
    Optional<String> caFile(List<RoutedMember> members, CtlConfig ctl) {
        if (members.stream().noneMatch(RoutedMember::tls) || file.isEmpty() && ctl.insecure()) {
            return Optional.empty();
        }
        Optional<String> path =
                file.or(() -> ctl.caCert().map(it -> Path.of(it).toAbsolutePath().toString()));
        if (path.isEmpty()) {
            throw new CtlError(
                    "Cannot generate health checks without the CA of the members' certificates; name it with --ca-file, or put --insecure before \"generate\" for checks that verify no certificate");
        }
        return path.map(CaFileOption::requirePlainPath);
    }

    private static String requirePlainPath(String path) {
        if (!path.matches("/[\\w./+@=,-]+")) {
            throw new CtlError(
                    "Cannot use CA file %s in a generated file; give --ca-file an absolute path without spaces or special characters"
                            .formatted(Comments.word(path)));
        }
        return path;
    }
}
