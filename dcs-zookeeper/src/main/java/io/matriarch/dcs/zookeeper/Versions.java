package io.matriarch.dcs.zookeeper;

import io.matriarch.backend.HostAddresses;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.StoreReport;
import io.matriarch.spi.StoreReport.Server;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Asks each server who it is, by the one word that ZooKeeper answers to everybody unless it is told
 * not to. Safe for use by any thread.
 */
final class Versions {
    private static final Duration LONGEST = Duration.ofSeconds(2);
    static final String WORD = "srvr";
    static final String NO_QUORUM = "not currently serving requests";
    private static final int LONGEST_ANSWER = 4096;
    private static final Pattern VERSION = Pattern.compile("Zookeeper version: (\\d+(?:\\.\\d+)+)");

    private final ZooKeeperSettings settings;
    private final TlsStores tls;

    Versions(ZooKeeperSettings settings, TlsStores tls) {
        this.tls = tls;
        this.settings = settings;
    }

    StoreReport report(Deadline deadline) {
        Deadline soon = deadline.atMost(LONGEST);
        int millis = (int) Math.max(1, soon.remaining().toMillis());
        Map<String, Supplier<Server>> questions = new LinkedHashMap<>();
        for (InetSocketAddress host : settings.hosts()) {
            String address = HostAddresses.authority(host);
            questions.put(address, () -> ask(host, address, millis));
        }
        List<Server> servers = StoreReport.askAll(questions, soon);
        return new StoreReport(
                servers,
                servers.stream()
                        .flatMap(server -> server.version().stream())
                        .distinct()
                        .flatMap(version -> fault(version).stream())
                        .toList());
    }

    /** Only this release has it: the ones before and after do not. */
    static Optional<String> fault(String version) {
        return version.equals("3.9.3")
                ? Optional.of(
                        "ZooKeeper 3.9.3 may lose acknowledged writes, including the leader key,"
                                + " when a lagging server becomes the ensemble leader; upgrade"
                                + " ZooKeeper to 3.9.4 or newer")
                : Optional.empty();
    }

    private Server ask(InetSocketAddress host, String address, int millis) {
        try (Socket plain = new Socket()) {
            InetSocketAddress server = Hosts.resolved(host);
            if (server.isUnresolved()) {
                throw new UnknownHostException("could not resolve host name");
            }
            plain.connect(server, millis);
            plain.setSoTimeout(millis);
            if (settings.tls().isEmpty()) {
                return told(address, plain);
            }
            try (Socket encrypted = tls.probe().encrypted(plain, server)) {
                return told(address, encrypted);
            }
        } catch (IOException | DcsException.Misconfigured e) {
            return Server.silent(
                    address, Objects.requireNonNullElse(e.getMessage(), "connection lost"));
        }
    }

    private static Server told(String address, Socket server) throws IOException {
        server.getOutputStream().write(WORD.getBytes(StandardCharsets.US_ASCII));
        server.getOutputStream().flush();
        String text =
                new String(
                        server.getInputStream().readNBytes(LONGEST_ANSWER), StandardCharsets.UTF_8);
        if (text.contains(NO_QUORUM)) {
            return Server.silent(address, "the server has no quorum");
        }
        Matcher version = VERSION.matcher(text);
        return Server.answering(
                address, version.find() ? Optional.of(version.group(1)) : Optional.empty());
    }
}
