package io.matriarch.daemon.wiring;

import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.ObservationPort;
import io.matriarch.engine.shell.Ended;
import io.matriarch.engine.shell.HaMember;
import io.matriarch.spi.ErrorText;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for the end of the HA loop, and reports how it has ended. */
final class MemberExit {
    private static final Logger LOG = LoggerFactory.getLogger(MemberExit.class);
    private static final Duration OBSERVATION_TIMEOUT = Duration.ofSeconds(15);

    private MemberExit() {}

    /**
     * @throws StartFailure unless the member has shut down normally
     */
    static void await(HaMember member, ObservationPort postgres) throws StartFailure {
        try {
            Ended end = member.ended().toCompletableFuture().get();
            if (end.code() == 0) {
                LOG.info(
                        "the member has shut down{}",
                        end.message().isEmpty() ? "" : ": " + end.message());
                return;
            }
            warnIfRunning(postgres);
            throw new StartFailure(end.message());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartFailure("the daemon was interrupted", e);
        } catch (ExecutionException e) {
            throw new StartFailure(
                    "the member stopped unexpectedly: " + ErrorText.of(e), e.getCause());
        }
    }

    /** The HA loop has stopped a primary, but not a standby or a server in maintenance mode. */
    private static void warnIfRunning(ObservationPort postgres) {
        try {
            CompletableFuture<LocalState> state = new CompletableFuture<>();
            postgres.observe(state::complete);
            if (state.get(OBSERVATION_TIMEOUT.toSeconds(), TimeUnit.SECONDS).postmasterAlive()) {
                LOG.warn("PostgreSQL keeps running although the daemon is exiting");
            }
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "could not determine whether PostgreSQL is still running: {}", ErrorText.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            LOG.warn("could not determine whether PostgreSQL is still running: interrupted");
        }
    }
}
