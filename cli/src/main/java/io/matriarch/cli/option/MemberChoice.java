package io.matriarch.cli.option;

import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Parameters;

/** The arguments of commands for members of one cluster: its name, then theirs. */
public final class MemberChoice {
    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Name of the cluster.")
    private String cluster;

    @Parameters(
            index = "1..*",
            arity = "0..*",
            paramLabel = "MEMBERS",
            description =
                    "Names of the members. Without names, restart and reload apply to"
                            + " all members, and reinit prompts for one.")
    private List<String> names = List.of();

    public Optional<String> cluster() {
        return Optional.of(cluster);
    }

    /** Empty for all. */
    public List<String> names() {
        return names;
    }
}
