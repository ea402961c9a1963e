package io.matriarch.cli.option;

import picocli.CommandLine.Option;

/** The option that narrows the members of a command to a role. */
public final class RoleChoice {
    @Option(
            names = {"-r", "--role"},
            paramLabel = "ROLE",
            converter = RoleFilter.Word.class,
            description =
                    "Select only members with this role: leader, primary,"
                            + " standby-leader, replica, standby or any (the default).")
    private RoleFilter role = RoleFilter.ANY;

    public RoleFilter role() {
        return role;
    }
}
