package io.matriarch.cli.command;

import io.matriarch.cli.generate.Part;
import io.matriarch.cli.generate.PoolerCertificate;
import io.matriarch.cli.generate.Routing;
import io.matriarch.cli.terminal.Console;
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

    void check(Part part, CommandLine command) {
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
     * Warns if the cluster has TLS and no certificate is known. A guessed path would keep the
     * pooler from starting on a host that is not a member.
     *
     * @param config the configuration file in use
     */
    Optional<PoolerCertificate> certificate(
            Routing pooler, Map<String, Object> config, Console console) {
        Optional<PoolerCertificate> certificate =
                file.map(path -> new PoolerCertificate(path, keyFile.orElse(path)))
                        .or(() -> PoolerCertificate.ofMember(config));
        if (certificate.isEmpty() && PoolerCertificate.clusterHasTls(config)) {
            String effect =
                    pooler == Routing.PGPOOL
                            ? "Pgpool-II will use no TLS, with clients or with PostgreSQL"
                            : "PgBouncer will offer no TLS to clients";
            console.errorLine(
                    "Warning: the cluster uses TLS, but %s, so a connection with sslmode=require or verify-full will fail. Name a certificate with --tls-cert; on a member of a generated cluster, that is /etc/matriarch/member.pem."
                            .formatted(effect));
        }
        return certificate;
    }
}
