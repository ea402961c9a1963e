package io.matriarch.daemon.wiring;

import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.value.IpLiteral;
import io.matriarch.engine.port.VirtualIpState;
import io.matriarch.spi.Ticker;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out whether this host has {@code postgresql.virtual_ip}. Needs no privilege or disk. */
final class VirtualIpMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(VirtualIpMonitor.class);

    /** Each health check asks, and a host can have many interfaces. */
    private static final Duration MAX_AGE = Duration.ofMillis(200);

    private final Ticker ticker;
    private Optional<VirtualIpState> last = Optional.empty();
    private long readAt;

    VirtualIpMonitor(Ticker ticker) {
        this.ticker = ticker;
    }

    synchronized Optional<VirtualIpState> state(LocalConfig config) {
        if (last.isEmpty() || ticker.nanos() - readAt > MAX_AGE.toNanos()) {
            readAt = ticker.nanos();
            last =
                    Optional.ofNullable(config.postgresqlSection().get("virtual_ip"))
                            .flatMap(text -> read(text.toString()));
        }
        return last;
    }

    private static Optional<VirtualIpState> read(String address) {
        try {
            boolean present =
                    NetworkInterface.getByInetAddress(IpLiteral.parse(address).orElseThrow())
                            != null;
            return Optional.of(new VirtualIpState(address, present));
        } catch (SocketException e) {
            // An interface can vanish while the list is read. The next call reads it again.
            LOG.debug("could not list the network interfaces", e);
            return Optional.empty();
        }
    }
}
