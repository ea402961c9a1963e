package io.matriarch.cli.command;

import io.matriarch.cli.client.RoutedMember;
import io.matriarch.cli.generate.Comments;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.config.CtlConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Chooses the CA with which generated health checks verify the members. */
final class CheckTlsOptions {
    @Option(
            names = "--ca-file",
            paramLabel = "FILE",
            description =
                    "For haproxy, keepalived and --part callback: verify the members' REST API with this CA file on the program's host (default: ctl.cacert, or else restapi.cafile).")
    private Optional<String> file = Optional.empty();

    boolean isGiven() {
        return file.isPresent();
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
        if (!path.get().matches("/[\\w./+@=,-]+")) {
            throw new CtlError(
                    "Cannot use CA file %s in a health check; give --ca-file an absolute path without spaces or special characters"
                            .formatted(Comments.word(path.get())));
        }
        return path;
    }
}
