package io.matriarch.daemon.generate;

import io.matriarch.engine.codec.FileErrors;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What this machine is called, and where others probably reach it. */
final class OwnHost {
    private static final Logger LOG = LoggerFactory.getLogger(OwnHost.class);

    private OwnHost() {}

    static Optional<String> name() {
        try {
            return Optional.of(Files.readString(Path.of("/proc/sys/kernel/hostname")).strip());
        } catch (IOException e) {
            LOG.warn("could not determine the host name: {}", FileErrors.reason(e));
            return Optional.empty();
        }
    }

    /** Of the first network that is no loopback; Debian gives the host's name a loopback one. */
    static Optional<String> address() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> address instanceof Inet4Address)
                    .filter(address -> !address.isLoopbackAddress())
                    .filter(address -> !address.isLinkLocalAddress())
                    .map(InetAddress::getHostAddress)
                    .findFirst();
        } catch (IOException e) {
            LOG.warn("could not determine the addresses of this host: {}", e.getMessage());
            return Optional.empty();
        }
    }
}
