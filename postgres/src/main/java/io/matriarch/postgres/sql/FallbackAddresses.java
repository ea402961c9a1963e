package io.matriarch.postgres.sql;

import io.matriarch.spi.net.HostResolver;
import io.matriarch.spi.net.Resolution;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Gives libpq the last address of a host name that cannot be resolved, as {@code hostaddr}. libpq
 * then does no lookup, and still uses {@code host} for the certificate and the password file. The
 * methods wait at most 0.5 s for DNS.
 */
public final class FallbackAddresses {
    /** The libpq key. It has one item for each host, and an empty item means a lookup. */
    static final String KEY = "hostaddr";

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
        return add(keys, written, resolve(List.of(keys.get("host").split(","))));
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
