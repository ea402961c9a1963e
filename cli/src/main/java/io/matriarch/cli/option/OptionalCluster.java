package io.matriarch.cli.option;

import java.util.Optional;
import picocli.CommandLine.Parameters;

/** The argument of commands that can do with the cluster which the configuration names. */
public final class OptionalCluster {
    @Parameters(
            arity = "0..1",
            paramLabel = "CLUSTER",
            description = "Name of the cluster (default: the configured scope).")
    private String cluster;

    public Optional<String> name() {
        return Optional.ofNullable(cluster);
    }
}
