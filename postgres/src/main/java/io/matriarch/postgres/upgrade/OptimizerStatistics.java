package io.matriarch.postgres.upgrade;

import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.engine.model.UpgradePlan;
import io.matriarch.postgres.server.Installation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Collects the statistics that pg_upgrade has not kept. */
final class OptimizerStatistics {

    /** Neither vacuumdb nor autovacuum analyzes a partitioned table. */
    private static final String PARTITIONED =
            "SELECT 'ANALYZE ' || oid::regclass FROM pg_class WHERE relkind = 'p' AND NOT relispartition AND relpersistence <> 't' \\gexec";

    private OptimizerStatistics() {}

    static void collect(Supplier<Installation> installation, UpgradeTools tools, UpgradePlan plan)
            throws IOException, SQLException {
        LiveServer server = new LiveServer(installation);
        // The second pass restores the counters by which autovacuum chooses tables.
        List<List<String>> passes =
                PostgresFeature.UPGRADE_KEEPS_STATISTICS.isIn(plan.to())
                        ? List.of(
                                List.of("--analyze-in-stages", "--missing-stats-only"),
                                List.of("--analyze-only"))
                        : List.of(List.of("--analyze-in-stages"));
        for (List<String> pass : passes) {
            List<String> arguments = new ArrayList<>(pass);
            arguments.add("--all");
            arguments.add(
                    "--maintenance-db="
                            + server.connectionString(
                                    installation.get().config().database(), plan.to()));
            tools.run(Path.of(plan.binDir(), "vacuumdb"), arguments, server.environment());
        }
        Path script = Files.writeString(tools.directory().resolve("partitioned.sql"), PARTITIONED);
        for (String database : server.databases()) {
            tools.run(
                    Path.of(plan.binDir(), "psql"),
                    List.of(
                            "--no-psqlrc",
                            "--set=ON_ERROR_STOP=on",
                            "--file=" + script,
                            "--dbname=" + server.connectionString(database, plan.to())),
                    server.environment());
        }
    }
}
