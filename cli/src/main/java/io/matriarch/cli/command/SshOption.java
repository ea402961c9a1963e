package io.matriarch.cli.command;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The option of the commands that use SSH. */
final class SshOption {
    @Option(
            names = {"-o", "--ssh-option"},
            paramLabel = "NAME=VALUE",
            description = "An option for ssh, such as User=admin. Can be repeated.")
    private List<String> values = new ArrayList<>();

    List<String> values() {
        return values;
    }
}
