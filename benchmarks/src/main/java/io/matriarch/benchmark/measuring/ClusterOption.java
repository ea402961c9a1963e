package io.matriarch.benchmark.measuring;

import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabPlan;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** Selects the cluster that a benchmark measures. The default is a generated cluster. */
public final class ClusterOption {
    @Option(
            names = "--etcd",
            description =
                    "Instead of a generated cluster, measure asynchronous members with the default"
                            + " ttl on one etcd, without TLS.")
    private boolean etcd;

    /** Picocli sets the option. */
    public ClusterOption() {}

    public boolean isGenerated() {
        return !etcd;
    }

    /** Prepares a cluster, and starts nothing. */
    public Lab prepare(LabPlan.Product product, Path home) throws LabException {
        return etcd
                ? Lab.prepare(LabPlan.three().timed(30, 10, 10).of(product), home)
                : Lab.prepareWithTls(product, home);
    }
}
