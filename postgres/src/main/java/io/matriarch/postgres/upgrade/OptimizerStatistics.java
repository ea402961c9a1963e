package io.matriarch.postgres.upgrade;

import io.matriarch.engine.model.UpgradePlan;
import io.matriarch.postgres.server.Instance;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Collects the statistics that pg_upgrade has not kept. */
final class OptimizerStatistics {
    /** pg_upgrade keeps most statistics from this version on. */
    private static final int KEEPS_STATISTICS = 18;

    private OptimizerStatistics() {}

    static void collect(Instance instance, UpgradeTools tools, UpgradePlan plan)
            throws IOException {
        LiveServer server = new LiveServer(instance);
        // The second pass restores the counters by which autovacuum chooses tables.
        List<List<String>> passes =
                plan.to() >= KEEPS_STATISTICS
                        ? List.of(
                                List.of("--analyze-in-stages", "--missing-stats-only"),
                                List.of("--analyze-only"))
                        : List.of(List.of("--analyze-in-stages"));
        for (List<String> pass : passes) {
            List<String> arguments = new ArrayList<>(pass);
            arguments.add("--all");
            arguments.add(
                    "--maintenance-db="
                            + server.connectionString(instance.config().database(), plan.to()));
            tools.run(Path.of(plan.binDir(), "vacuumdb"), arguments, server.environment());
        }
    }
}
