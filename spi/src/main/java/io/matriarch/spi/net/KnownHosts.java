package io.matriarch.spi.net;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Compares the source address of a connection with the hosts of a cluster. Nothing blocks. */
public final class KnownHosts {
    private KnownHosts() {}

    /** Whether it is a loopback address, or an address of one of this host's interfaces. */
    public static boolean isThisHost(InetAddress address) {
        try {
            return address.isLoopbackAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            // The interfaces cannot be listed, so only the configured addresses count.
            return false;
        }
    }

    /**
     * Whether one of the hosts has this address. No name is looked up if an IP address matches.
     *
     * @param hosts names and IP addresses
     * @return completes at the first match, or when all lookups have ended. It never fails
     */
    public static CompletableFuture<Boolean> contain(
            Collection<String> hosts, InetAddress address) {
        CompletableFuture<Boolean> literal = matches(hosts, address, true);
        return literal.join() ? literal : matches(hosts, address, false);
    }

    private static CompletableFuture<Boolean> matches(
            Collection<String> hosts, InetAddress address, boolean literals) {
        return any(
                hosts.stream()
                        .filter(host -> HostResolver.isAddress(host) == literals)
                        .distinct()
                        .map(HostResolver.system()::resolve)
                        .map(lookup -> lookup.thenApply(it -> it.addresses().contains(address)))
                        .toList());
    }

    /** True as soon as one result is true, and false when all have completed otherwise. */
    public static CompletableFuture<Boolean> any(List<CompletableFuture<Boolean>> results) {
        CompletableFuture<Boolean> found = new CompletableFuture<>();
        CompletableFuture.allOf(
                        results.stream()
                                .map(result -> result.thenApply(yes -> yes && found.complete(true)))
                                .toArray(CompletableFuture<?>[]::new))
                .whenComplete((all, failure) -> found.complete(false));
        return found;
    }
}
