package io.matriarch.cli.option;

import picocli.CommandLine.Option;

/** The option that answers all questions beforehand. */
public final class Force {
    @Option(names = "--force", description = "Do not ask.")
    private boolean force;

    public boolean given() {
        return force;
    }
}
