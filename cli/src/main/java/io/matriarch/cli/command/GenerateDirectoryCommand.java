package io.matriarch.cli.command;

import io.matriarch.cli.apply.DirectoryRecovery;
import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.Databases;
import io.matriarch.cli.generate.PasswordFile;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Verdict;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "directory",
        description = {
            "Get the lost directory of a generated cluster back from its hosts, over SSH.",
            "Recovers cluster.yml and the passwords. No host has the CA's key, so replace the CA afterwards."
        })
final class GenerateDirectoryCommand extends CtlCommand {
    @Parameters(index = "0", paramLabel = "DIR", description = "The directory to create.")
    private Path path;

    @Parameters(index = "1", paramLabel = "HOST", description = "The host of any member.")
    private String host;

    @Option(
            names = "--config-dir",
            paramLabel = "DIR",
            description = "Where the files are installed on the members (default: /etc/matriarch).")
    private Path configDir = Path.of("/etc/matriarch");

    @Mixin private SshOption ssh;

    @Override
    Verdict act() {
        if (Files.exists(path)) {
            throw new CtlError("\"%s\" already exists; name a new directory".formatted(path));
        }
        ClusterDirectory directory = new CertificateValidity().open(path, surroundings().clock());
        ClusterSpec cluster =
                new DirectoryRecovery(surroundings(), directory, ssh.values())
                        .run(ClusterNode.checkedHost(host), configDir, this::warn);
        console()
                .line(
                        "Recovered cluster.yml and the passwords of cluster \"%s\" in \"%s\"."
                                .formatted(cluster.name(), path));
        for (String owner :
                cluster.section(Databases.class).map(Databases::owners).orElse(List.of())) {
            console()
                    .line(
                            "Copy the password file of \"%s\" from an application to %s, or use --new-password."
                                    .formatted(owner, path.resolve(PasswordFile.name(owner))));
        }
        console()
                .line(
                        """
                        No host has the CA's key, so no certificate can be issued. To replace the CA, run:
                          %1$s --add-ca
                        Then give the new ca.crt to all clients, and run:
                          %1$s --switch-ca"""
                                .formatted(InstallSteps.apply(path)));
        return Verdict.DONE;
    }
}
