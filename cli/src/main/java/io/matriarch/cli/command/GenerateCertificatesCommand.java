package io.matriarch.cli.command;

import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.SecretFiles;
import io.matriarch.cli.terminal.Verdict;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "certificates",
        description = {
            "Renew the certificates of a generated cluster.",
            "Replaces the keys and certificates of the members and of matriarchctl in DIR. The CA and the passwords stay."
        })
final class GenerateCertificatesCommand extends CtlCommand {
    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "The directory that generate cluster has created.")
    private Path path;

    @Mixin private CertificateValidity validity;

    @Override
    Verdict act() {
        ClusterDirectory directory = validity.open(path, surroundings().clock());
        ClusterSpec cluster = directory.read(false, this::warn);
        new SecretFiles(directory.path()).protect(cluster, console()::line, this::warn);
        for (String file : directory.renew(cluster)) {
            warn(
                    "\"%s\" does not match cluster.yml, so its addresses may not match the certificates; \"matriarchctl generate files\" writes it again"
                            .formatted(path.resolve(file)));
        }
        console().line("Renewed the certificates. They expire at " + directory.expiry() + ".");
        console().line(InstallSteps.of(path, cluster.nodes()));
        console().line("The members then load them without a reload or restart.");
        return Verdict.DONE;
    }
}
