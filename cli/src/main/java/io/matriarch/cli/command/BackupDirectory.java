package io.matriarch.cli.command;

import io.matriarch.cli.apply.BackupCommands;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.generate.ClusterDirectory;
import java.nio.file.Path;
import java.util.function.Consumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The arguments of the commands for the backups of a generated cluster. */
final class BackupDirectory {
    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "The directory that generate cluster has created.")
    private Path path;

    @Mixin private SshOption ssh;

    BackupCommands open(Surroundings surroundings, Consumer<String> warnings) {
        ClusterDirectory directory = new CertificateValidity().open(path, surroundings.clock());
        return new BackupCommands(
                surroundings, directory, directory.read(true, warnings), ssh.values());
    }
}
