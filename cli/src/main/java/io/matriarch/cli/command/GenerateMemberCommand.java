package io.matriarch.cli.command;

import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.DynamicSettings;
import io.matriarch.cli.generate.SecretFiles;
import io.matriarch.cli.generate.StrictMode;
import io.matriarch.cli.terminal.Verdict;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "member",
        description = {
            "Generate the files of another member of a generated cluster.",
            "Also adds its address to the other configuration files in DIR, unless they were edited."
        })
final class GenerateMemberCommand extends CtlCommand {
    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "The directory that generate cluster has created.")
    private Path path;

    @Parameters(index = "1", paramLabel = "NAME=HOST[@SITE]", description = "The new member.")
    private String member;

    @Option(names = "--witness", description = "The new member is a Raft voter without PostgreSQL.")
    private boolean witness;

    @Mixin private CertificateValidity validity;

    @Override
    Verdict act() {
        ClusterDirectory directory = validity.open(path, surroundings().clock());
        ClusterSpec before = directory.read(false, this::warn);
        new SecretFiles(directory.path()).protect(before, console()::line, this::warn);
        ClusterNode node = ClusterNode.parse(member, witness, before.nodes().get(0).ports());
        for (String file : directory.add(before, node)) {
            console()
                    .errorLine(
                            "Warning: kept \"%s\", because it does not match cluster.yml; add the new member to any address lists in it."
                                    .formatted(path.resolve(file)));
        }
        ClusterSpec cluster = before.with(node);
        console()
                .line(
                        "Added member \"%s\". Its certificate expires at %s."
                                .formatted(node.name(), directory.expiry()));
        console().line(InstallSteps.of(path, cluster.nodes()));
        console()
                .line(
                        "Then start the new member with \"systemctl enable --now matriarch\". The others need no restart.");
        if (cluster.usesRaft()) {
            console().line("When it is running, make it a Raft voter:");
            console()
                    .line(
                            "  %s raft add %s '%s'"
                                    .formatted(
                                            InstallSteps.ctl(path),
                                            cluster.name(),
                                            node.raftAddress()));
            if (cluster.nodes().size() == 2) {
                console()
                        .errorLine(
                                "Warning: with two Raft voters, the loss of either one stops all writes; add a third.");
            }
        }
        StrictMode.advice(
                        StrictMode.members(before),
                        StrictMode.members(cluster),
                        DynamicSettings.of(cluster))
                .ifPresent(this::warn);
        return Verdict.DONE;
    }
}
