package io.matriarch.postgres.upgrade;

import io.matriarch.engine.model.UpgradePlan;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.ConnInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Collects the statistics that pg_upgrade has not kept. */
final class OptimizerStatistics {
    /** pg_upgrade keeps most statistics from this version on. */
    private static final int KEEPS_STATISTICS = 18;

    private OptimizerStatistics() {}

    static void collect(Instance instance, UpgradeTools tools, UpgradePlan plan)
            throws IOException {
        Map<String, String> keys =
                new LinkedHashMap<>(
                        Addresses.local(instance.config(), instance.config().superuser()));
        Map<String, String> environment = new HashMap<>();
        // Keeps the password out of the command line. Commits must not wait for a standby.
        environment.put(
                "PGPASSWORD", Optional.ofNullable(keys.remove("password")).orElse(Commands.UNSET));
        environment.put("PGOPTIONS", "-c synchronous_commit=local -c statement_timeout=0");
        keys.remove("sslpassword");
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "--all",
                                "--analyze-in-stages",
                                "--maintenance-db=" + ConnInfo.write(keys, plan.to())));
        if (plan.to() >= KEEPS_STATISTICS) {
            arguments.add("--missing-stats-only");
        }
        tools.run(Path.of(plan.binDir(), "vacuumdb"), arguments, environment);
    }
}
