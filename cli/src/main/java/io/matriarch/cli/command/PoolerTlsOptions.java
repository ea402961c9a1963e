package io.matriarch.cli.command;

import io.matriarch.cli.generate.Part;
import io.matriarch.cli.generate.PoolerCertificate;
import io.matriarch.cli.generate.Routing;
import io.matriarch.cli.terminal.CtlError;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Chooses the certificate of a generated pooler. */
final class PoolerTlsOptions {
    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            description =
                    "For pgbouncer and pgpool: offer TLS to clients, with this certificate on the pooler's host (default: that of PostgreSQL, if the configuration file is a member's).")
    private Optional<String> file = Optional.empty();

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description = "The private key for --tls-cert (default: in the same file).")
    private Optional<String> keyFile = Optional.empty();

    @Option(
            names = "--no-tls",
            description =
                    "For pgbouncer and pgpool: offer no TLS, so that the clients' queries and results are not encrypted.")
    private boolean declined;

    boolean isDeclined() {
        return declined;
    }

    void check(Part part, CommandLine command) {
        if (declined && (file.isPresent() || part != Part.CONFIG)) {
            throw new ParameterException(
                    command, "--no-tls applies only to --part config, and not with --tls-cert");
        }
        if (keyFile.isPresent() && file.isEmpty()) {
            throw new ParameterException(command, "--tls-key requires --tls-cert");
        }
        if (file.isPresent() && part != Part.CONFIG) {
            throw new ParameterException(command, "--tls-cert applies only to --part config");
        }
        if (!Stream.concat(file.stream(), keyFile.stream())
                .allMatch(PoolerCertificate::isValidPath)) {
            throw new ParameterException(
                    command,
                    "--tls-cert and --tls-key must be absolute paths without spaces, quotes or backslashes");
        }
    }

    /**
     * Empty only with {@code --no-tls}. A guessed path would keep the pooler from starting on a
     * host that is not a member.
     *
     * @param config the configuration file in use
     */
    Optional<PoolerCertificate> certificate(Routing pooler, Map<String, Object> config) {
        if (declined) {
            return Optional.empty();
        }
        Optional<PoolerCertificate> certificate =
                file.map(path -> new PoolerCertificate(path, keyFile.orElse(path)))
                        .or(() -> PoolerCertificate.ofMember(config));
        if (certificate.isEmpty()) {
            throw new CtlError(
                    "Cannot generate the file of %s without a TLS certificate; name one with --tls-cert, such as /etc/matriarch/member.pem on a member of a generated cluster, or use --no-tls for unencrypted connections"
                            .formatted(pooler.word()));
        }
        return certificate;
    }
}
