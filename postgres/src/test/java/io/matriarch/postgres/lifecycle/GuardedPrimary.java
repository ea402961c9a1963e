package io.matriarch.postgres.lifecycle;

import io.matriarch.engine.config.WatchdogConfig;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.LocalPostgresSetup;
import io.matriarch.postgres.server.ServerParts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A running primary that only a guardian can stop. Calls return when the guardian has replied. */
final class GuardedPrimary implements AutoCloseable {
    final Node node;
    final Guardian guardian;
    final ServerProcess postmaster;
    private final ServerParts parts;

    GuardedPrimary(Node node) {
        this(node, Node.GUARDIAN);
    }

    GuardedPrimary(Node node, Path guardianProgram) {
        this.node = node;
        node.mustRun(new PostgresAction.Bootstrap());
        node.postgres.close();
        postmaster = node.postmaster();
        LocalPostgresSetup usual = node.setup();
        LocalPostgresSetup setup =
                new LocalPostgresSetup(
                        usual.memberName(),
                        usual.scope(),
                        usual.commandPrefix(),
                        usual.serverLog(),
                        Optional.of(guardianProgram));

        parts = new ServerParts(setup, node.startupConfig());
        guardian =
                new Guardian(
                        parts.installation,
                        parts.tracker,
                        parts.lifecycle,
                        parts.dcs,
                        Runnable::run);
    }

    void reload(WatchdogConfig watchdog) {
        node.watchdog = watchdog;
        parts.installation.configure(
                parts.installation.get().effective().next(node.startupConfig().local()));
    }

    /** Reports a renewal with the margins of the HA loop, and returns when the lease expires. */
    long renew(int ttlSeconds) {
        long ttl = Duration.ofSeconds(ttlSeconds).toNanos();
        long expiry = System.nanoTime() + ttl;
        long deadline = expiry - ttl / 100 - Duration.ofMillis(100).toNanos();
        long shutdown = Math.max(ttl / 5, Math.min(ttl / 4, Duration.ofSeconds(2).toNanos()));
        guardian.proven(deadline - shutdown + Duration.ofMillis(300).toNanos(), deadline);
        return expiry;
    }

    /** A postmaster and its children. */
    static List<ServerProcess> processes(ServerProcess postmaster) {
        List<ServerProcess> all = new ArrayList<>(List.of(postmaster));
        ProcFs.children(postmaster.pid()).forEach(pid -> ServerProcess.of(pid).ifPresent(all::add));
        return all;
    }

    @Override
    public void close() {
        guardian.release();
        guardian.close();
        processes(postmaster).forEach(ServerProcess::kill);
        node.open();
        node.close();
    }
}
