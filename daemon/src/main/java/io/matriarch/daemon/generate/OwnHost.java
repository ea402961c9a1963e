package io.matriarch.daemon.generate;

import io.matriarch.engine.codec.FileErrors;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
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
            return preferred(
                    NetworkInterface.networkInterfaces()
                            .flatMap(NetworkInterface::inetAddresses)
                            .toList());
        } catch (IOException e) {
            LOG.warn("could not determine the addresses of this host: {}", e.getMessage());
            return Optional.empty();
        }
    }

    /** The first IPv4 address that other hosts can use, or else the first IPv6 address. */
    static Optional<String> preferred(List<InetAddress> addresses) {
        return addresses.stream()
                .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                .min(Comparator.comparing(address -> !(address instanceof Inet4Address)))
                // Java appends the interface's name, which means nothing on other hosts.
                .map(address -> bracketed(address.getHostAddress().split("%")[0]));
    }

    /** A host in the form that can be followed by a colon and a port. */
    static String bracketed(String host) {
        return host.contains(":") ? "[" + host + "]" : host;
    }
}
