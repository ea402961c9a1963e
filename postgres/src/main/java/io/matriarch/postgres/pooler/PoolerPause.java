package io.matriarch.postgres.pooler;

import io.matriarch.engine.config.PoolersConfig;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.port.PoolerStatus;
import io.matriarch.engine.port.PoolerStatus.State;
import io.matriarch.postgres.sql.SqlErrors;
import io.matriarch.spi.Deadline;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pause of one pooler, from the first login to the RESUME. It runs on a thread of its own, so a
 * pooler that hangs does not delay the others.
 */
final class PoolerPause implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(PoolerPause.class);
    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration HEARTBEAT = Duration.ofSeconds(1);

    /** Completes when the pooler has been checked. Clients have not been affected yet. */
    final CompletableFuture<PoolerStatus> prepared = new CompletableFuture<>();

    /** Completes when the open transactions have ended, or with the reason why they have not. */
    final CompletableFuture<PoolerStatus> paused = new CompletableFuture<>();

    final CompletableFuture<PoolerStatus> ended = new CompletableFuture<>();

    private final GroupPause group;
    private final PoolersConfig config;
    private final AdminConsole console;

    /** False if the operator has paused the pooler, or if it is held for maintenance. */
    private boolean owned;

    PoolerPause(GroupPause group, PoolersConfig config, HostPort address) {
        this.group = group;
        this.config = config;
        this.console = AdminConsole.ofOwner(config, address);
    }

    @Override
    public void run() {
        PoolerStatus status = console.status(State.UNKNOWN);
        try {
            status = prepare();
            prepared.complete(status);
            boolean usable = status.error().isEmpty() && status.state() != State.UNREACHABLE;
            if (usable && group.start.join()) {
                paused.complete(pause());
                status = awaitEnd();
            }
        } catch (SQLException e) {
            String reason = SqlErrors.text(e) + "; a member resumes it when it responds again";
            status = console.status(State.UNKNOWN).withError(console.couldNot("resume", reason));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            console.close();
            prepared.complete(status);
            paused.complete(status);
            ended.complete(status);
        }
    }

    private PoolerStatus prepare() throws InterruptedException {
        Deadline deadline = after(config.pauseTimeout());
        try {
            while (true) {
                Optional<String> obstacle = obstacle();
                if (obstacle.isEmpty()) {
                    return console.status(State.RUNNING);
                }
                if (deadline.passed() || group.end.isDone()) {
                    return console.status(State.UNKNOWN)
                            .withError(console.couldNot("pause", obstacle.get()));
                }
                Thread.sleep(POLL.multipliedBy(5).toMillis());
            }
        } catch (SQLException e) {
            return console.status("pause", e);
        }
    }

    private Optional<String> obstacle() throws SQLException {
        Marker marker = console.marker();
        if (marker.set() && marker.held()) {
            return Optional.empty();
        }
        if (marker.set() && !console.otherOwners().isEmpty()) {
            return Optional.of("an earlier pause has not ended; try again");
        }
        // A route that cannot be probed now would keep clients waiting until resume_timeout.
        return group.routeBefore.isEmpty()
                ? Optional.empty()
                : group.routeBefore.get().problemBeforeStop(console, marker);
    }

    private PoolerStatus pause() throws InterruptedException {
        try {
            Deadline deadline = after(config.pauseTimeout());
            takeOwnership();
            if (owned && !console.marker().set()) {
                // Without the marker, no member would end the pause.
                console.resume();
                throw new SQLException("another member has ended the pause; try again");
            }
            List<Map<String, String>> servers = console.servers();
            while (!servers.isEmpty() && !deadline.passed() && !group.end.isDone()) {
                Thread.sleep(POLL.toMillis());
                servers = console.servers();
            }
            PoolerStatus status = console.status(State.PAUSED);
            if (!servers.isEmpty() && group.end.isDone()) {
                return status.withError(console.couldNot("pause", "the request was withdrawn"));
            }
            return servers.isEmpty() ? status : status.withError(stillInUse(servers));
        } catch (SQLException e) {
            return console.status(State.UNKNOWN)
                    .withError(console.couldNot("pause", SqlErrors.text(e)));
        }
    }

    /** The marker is set first, so no member ever leaves a pause that nobody would end. */
    private void takeOwnership() throws SQLException {
        Marker before = console.marker();
        if (before.set()) {
            owned = !before.held();
            console.pause();
            return;
        }
        owned = console.setMarker();
        if (owned && !console.pause()) {
            owned = false;
            console.clearMarker();
        }
        if (!owned) {
            LOG.info("pooler \"{}\" is already paused and will stay paused", console.address());
        }
    }

    private String stillInUse(List<Map<String, String>> servers) {
        Map<String, String> first = servers.get(0);
        String reason =
                "%s still in use after %d s (database \"%s\", user \"%s\", PID %s)"
                        .formatted(
                                servers.size() == 1
                                        ? "a server connection was"
                                        : servers.size() + " server connections were",
                                config.pauseTimeout().toSeconds(),
                                first.get("database"),
                                first.get("user"),
                                first.get("remote_pid"));
        return console.couldNot("pause", SqlErrors.oneLine(reason))
                + "; end long transactions and sessions with pool_mode = session, or raise"
                + " poolers.pause_timeout";
    }

    private PoolerStatus awaitEnd() throws SQLException, InterruptedException {
        Optional<GroupPause.End> end = Optional.empty();
        while (end.isEmpty() && !group.isOverdue()) {
            try {
                end = Optional.of(group.end.get(HEARTBEAT.toMillis(), TimeUnit.MILLISECONDS));
            } catch (TimeoutException e) {
                heartbeat();
            } catch (ExecutionException e) {
                throw new IllegalStateException("the end of a pause never fails", e);
            }
        }
        if (!owned) {
            return console.status(State.PAUSED);
        }
        if (end.isEmpty()) {
            return Resumer.now(console)
                    .withWarning(
                            "resumed pooler \"%s\" because poolers.resume_timeout has passed;"
                                            .formatted(console.address())
                                    + " clients may get errors");
        }
        return switch (end.get()) {
            case RESUME_NOW -> Resumer.now(console);
            case RESUME_AT_PRIMARY ->
                    Resumer.atPrimary(
                            console, group.routeAfter, group::isOverdue, Optional.empty());
            case HOLD -> hold();
        };
    }

    private PoolerStatus hold() {
        try {
            console.hold();
            return console.status(State.PAUSED);
        } catch (SQLException e) {
            return console.status(State.UNKNOWN)
                    .withError(console.couldNot("pause", SqlErrors.text(e)));
        }
    }

    /** Any command shows the other members that this daemon is alive. */
    private void heartbeat() {
        try {
            console.marker();
        } catch (SQLException e) {
            LOG.debug("{}", console.couldNot("reach", SqlErrors.text(e)));
        }
    }

    private static Deadline after(Duration time) {
        return Deadline.after(System::nanoTime, time);
    }
}
