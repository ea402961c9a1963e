package io.matriarch.engine.simulation;

import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.port.Agreement;
import io.matriarch.engine.port.Upstream;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A copy of a data directory: a base backup, or a snapshot of the disk.
 *
 * @param newest the highest timeline whose history file it has
 * @param control the state in pg_control
 * @param configuration how PostgreSQL starts; a base backup is restored without it
 * @param daemonFiles a base backup is restored without them
 */
record DataImage(
        Optional<String> systemId,
        WalEnd wal,
        int newest,
        String control,
        long checkpoint,
        boolean damaged,
        Configuration configuration,
        DaemonFiles daemonFiles) {

    record Configuration(
            boolean standbySignal,
            boolean wasPrimary,
            Optional<Upstream> upstream,
            StandbyNames names) {}

    /** What the daemon keeps in the data directory. */
    record DaemonFiles(
            Optional<Server.TermFile> term,
            Map<String, String> failsafe,
            Map<String, Object> dynamicConfiguration,
            OptionalLong lease,
            Optional<Agreement> agreement) {}
}
