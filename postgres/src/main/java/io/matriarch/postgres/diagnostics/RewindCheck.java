package io.matriarch.postgres.diagnostics;

import io.matriarch.engine.port.Fault;
import io.matriarch.postgres.rewind.RewindObstacles;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.ParameterOverrides;
import io.matriarch.postgres.sql.SqlErrors;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks for {@link RewindObstacles} at intervals. Calls must not overlap. */
final class RewindCheck {

    private static final Logger LOG = LoggerFactory.getLogger(RewindCheck.class);
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private final Supplier<Installation> installation;
    private final ParameterOverrides overrides;
    private List<String> obstacles = List.of();
    private long dueAt = System.nanoTime();

    RewindCheck(Supplier<Installation> installation, ParameterOverrides overrides) {
        this.installation = installation;
        this.overrides = overrides;
    }

    /**
     * @param running the server responds to queries
     */
    Optional<Fault> run(boolean running) throws IOException {
        if (!running || overrides.writesHeld() || !installation.get().config().usePgRewind()) {
            obstacles = List.of();
        } else if (System.nanoTime() - dueAt >= 0) {
            dueAt = System.nanoTime() + INTERVAL.toNanos();
            try {
                obstacles = RewindObstacles.find(installation.get());
            } catch (SQLException e) {
                // A server that is full or rejects the daemon has a problem of another kind.
                LOG.debug("could not check the requirements of pg_rewind: {}", SqlErrors.text(e));
            }
        }
        return obstacles.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Fault.of(
                                Fault.Kind.REWIND_OBSTACLE,
                                SqlErrors.oneLine(String.join("; ", obstacles))));
    }
}
