package io.matriarch.postgres.monitor;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.model.ServerState;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.ConnInfo;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.spi.ErrorText;
import io.matriarch.spi.net.HostResolver;
import io.matriarch.spi.net.Resolution;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.sql.SQLException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out whether another member's PostgreSQL is a primary, a standby, or down. */
public final class ServerProbe {
    private static final Logger log = LoggerFactory.getLogger(ServerProbe.class);

    /**
     * Java throws ConnectException for a refusal and also for the kernel's own timeout. This limit
     * expires before the kernel's, so only a refusal remains.
     */
    private static final int CONNECT_MILLIS = 900;

    private final Supplier<Installation> installation;
    private final Executor threads;

    public ServerProbe(Supplier<Installation> installation, Executor threads) {
        this.installation = installation;
        this.threads = threads;
    }

    /** Returns at once. The result is UNKNOWN if there is no other within the budget. */
    public CompletableFuture<ServerState> probe(String connUrl, Duration budget) {
        return CompletableFuture.supplyAsync(() -> probeAll(connUrl), threads)
                .exceptionally(
                        failure -> {
                            log.debug("could not probe {}: {}", connUrl, ErrorText.of(failure));
                            return ServerState.UNKNOWN;
                        })
                .completeOnTimeout(ServerState.UNKNOWN, budget.toNanos(), TimeUnit.NANOSECONDS);
    }

    private ServerState probeAll(String connUrl) {
        Set<ServerState> states = EnumSet.noneOf(ServerState.class);
        for (String url : ConnInfo.eachAddress(connUrl)) {
            ServerState state = probeOne(url);
            if (state == ServerState.PRIMARY) {
                return state;
            }
            states.add(state);
        }
        if (states.isEmpty() || states.contains(ServerState.UNKNOWN)) {
            return ServerState.UNKNOWN;
        }
        return states.contains(ServerState.STANDBY) ? ServerState.STANDBY : ServerState.DOWN;
    }

    private ServerState probeOne(String url) {
        PostgresConfig config = installation.get().config();
        Map<String, String> keys = Addresses.remote(config, url, config.replication());
        try {
            return Sql.primarySystemId(keys).map(this::stateOfPrimary).orElse(ServerState.STANDBY);
        } catch (SQLException e) {
            log.debug("could not probe {}: {}", url, e.getMessage());
            boolean down =
                    e.getCause() instanceof ConnectException
                            && refuses(keys.get("host"), Integer.parseInt(keys.get("port")));
            return down ? ServerState.DOWN : ServerState.UNKNOWN;
        }
    }

    /** The address may belong to another cluster by now, whose primary must block no election. */
    private ServerState stateOfPrimary(String systemId) {
        return ControlFile.head(installation.get())
                        .filter(own -> !own.systemId().equals(systemId))
                        .isPresent()
                ? ServerState.UNKNOWN
                : ServerState.PRIMARY;
    }

    /**
     * The JDBC driver tries only the first address of a host name. A refusal at the last known
     * address proves nothing, because the server may have moved.
     */
    private static boolean refuses(String host, int port) {
        Resolution found = HostResolver.system().resolveQuickly(host).join();
        if (found.failure().isPresent()) {
            return false;
        }
        try {
            for (InetAddress address : found.addresses()) {
                try (Socket socket = new Socket()) {
                    socket.connect(new InetSocketAddress(address, port), CONNECT_MILLIS);
                    return false;
                } catch (ConnectException e) {
                    log.debug("{} refused a connection to port {}", address.getHostAddress(), port);
                }
            }
            return true;
        } catch (IOException e) {
            log.debug("could not connect to {} on port {}: {}", host, port, ErrorText.of(e));
            return false;
        }
    }
}
