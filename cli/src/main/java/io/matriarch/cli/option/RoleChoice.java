package io.matriarch.cli.option;

import picocli.CommandLine.Option;

/** The option that narrows the members of a command to a role. */
public final class RoleChoice {
    @Option(
            names = {"-r", "--role"},
            paramLabel = RoleFilter.WORDS,
            converter = RoleFilter.Word.class,
            description = "Select only members with this role (default: any).")
    private RoleFilter role = RoleFilter.ANY;

    public RoleFilter role() {
        return role;
    }
}
