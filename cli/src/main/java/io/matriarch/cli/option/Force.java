package io.matriarch.cli.option;

import picocli.CommandLine.Option;

/** The option that answers all questions beforehand. */
public final class Force {
    @Option(
            names = "--force",
            description = "Do not prompt for confirmation or for missing values.")
    private boolean force;

    public boolean given() {
        return force;
    }
}
