package io.matriarch.cli.command;

import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ClusterFiles;
import io.matriarch.cli.generate.SecretFiles;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Verdict;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "files",
        description = {
            "Write the members' directories again from cluster.yml.",
            "Keeps the certificates that still fit, and contacts no host. Use it instead of apply if you copy the files yourself."
        })
final class GenerateFilesCommand extends CtlCommand {
    @Mixin private DirectoryOptions arguments;

    @Option(
            names = "--drop-old-ca",
            description = "End the replacement of the CA, when all members use the new one.")
    private boolean dropOldCa;

    @Override
    Verdict act() {
        ClusterDirectory directory = arguments.open(surroundings().clock());
        ClusterFiles files =
                directory.render(directory.read(true, this::warn), arguments.renewal(dropOldCa));
        if (!arguments.overwrite && !files.edits().isEmpty()) {
            throw new CtlError(String.join("\n", files.edits()));
        }
        if (files.changesDynamicSettings()) {
            warn(
                    "these files do not change the dynamic configuration of a running cluster; use apply or edit-config for that");
        }
        new SecretFiles(directory.path()).protect(files.cluster(), console()::line, this::warn);
        directory.update(files);
        files.changed()
                .keySet()
                .forEach(name -> console().line("Wrote " + arguments.path.resolve(name)));
        console()
                .line(
                        files.changed().isEmpty()
                                ? "All files match cluster.yml."
                                : InstallSteps.of(arguments.path, files.cluster().nodes()));
        return Verdict.DONE;
    }
}
