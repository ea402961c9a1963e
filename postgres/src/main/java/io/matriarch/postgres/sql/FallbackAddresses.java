package io.matriarch.postgres.sql;

import io.matriarch.spi.net.HostResolver;
import io.matriarch.spi.net.Resolution;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives libpq the last address of a host name that cannot be resolved, as {@code hostaddr}. libpq
 * then does no lookup, and still uses {@code host} for the certificate and the password file. The
 * methods wait at most 0.5 s for DNS, and 0.25 s for each of several last addresses.
 */
public final class FallbackAddresses {
    /** The libpq key. It has one item for each host, and an empty item means a lookup. */
    static final String KEY = "hostaddr";

    private static final Logger LOG = LoggerFactory.getLogger(FallbackAddresses.class);
    private static final int CONNECT_MILLIS = 250;

    private FallbackAddresses() {}

    /** Returns the libpq keys, with {@code hostaddr} if a host needs it. */
    public static Map<String, String> add(Map<String, String> keys) {
        return add(keys, Map.of());
    }

    /**
     * For {@code primary_conninfo}. Each change of it restarts the WAL receiver, so an address
     * stays after the outage for as long as it is right.
     *
     * @param written the keys that are in effect
     */
    public static Map<String, String> add(Map<String, String> keys, Map<String, String> written) {
        List<Resolution> hosts = new ArrayList<>(resolve(List.of(keys.get("host").split(","))));
        String[] ports = keys.getOrDefault("port", "5432").split(",");
        for (int i = 0; i < hosts.size(); i++) {
            hosts.set(i, reachableFirst(hosts.get(i), ports[ports.length == hosts.size() ? i : 0]));
        }
        return add(keys, written, hosts);
    }

    /**
     * @param hosts the resolution of each item of {@code host}
     */
    static Map<String, String> add(
            Map<String, String> keys, Map<String, String> written, List<Resolution> hosts) {
        String[] before =
                keys.get("host").equals(written.get("host"))
                        ? written.getOrDefault(KEY, "").split(",")
                        : new String[0];
        List<String> addresses = new ArrayList<>();
        for (int i = 0; i < hosts.size(); i++) {
            addresses.add(address(hosts.get(i), i < before.length ? before[i] : ""));
        }
        Map<String, String> all = new LinkedHashMap<>(keys);
        if (!addresses.stream().allMatch(String::isEmpty)) {
            all.put(KEY, String.join(",", addresses));
        }
        return all;
    }

    /** libpq tries all addresses of a name, but only one {@code hostaddr} for each host. */
    static Resolution reachableFirst(Resolution host, String port) {
        if (host.failure().isEmpty() || host.addresses().size() < 2) {
            return host;
        }
        for (InetAddress address : host.addresses()) {
            try (Socket socket = new Socket()) {
                socket.connect(
                        new InetSocketAddress(address, Integer.parseInt(port)), CONNECT_MILLIS);
                List<InetAddress> order = new ArrayList<>(host.addresses());
                Collections.swap(order, 0, order.indexOf(address));
                return new Resolution(order, host.failure());
            } catch (IOException e) {
                LOG.debug("could not connect to {}: {}", address.getHostAddress(), e.getMessage());
            }
        }
        return host;
    }

    private static String address(Resolution host, String written) {
        List<String> known = host.addresses().stream().map(InetAddress::getHostAddress).toList();
        // A daemon that was started during the outage knows no address, but its predecessor did.
        if (known.isEmpty() || known.equals(List.of(written))) {
            return written;
        }
        return host.fallback().map(InetAddress::getHostAddress).orElse("");
    }

    /** Resolves the hosts at the same time. */
    public static List<Resolution> resolve(List<String> hosts) {
        List<CompletableFuture<Resolution>> lookups =
                hosts.stream().map(HostResolver.system()::resolveQuickly).toList();
        return lookups.stream().map(CompletableFuture::join).toList();
    }
}
