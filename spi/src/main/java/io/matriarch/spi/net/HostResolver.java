package io.matriarch.spi.net;

import io.matriarch.spi.Ticker;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLogger;

/**
 * Resolves host names, and keeps the last addresses of a name while its lookups fail or are slow.
 * Each call asks Java's resolver, so a new address takes effect when Java's cache expires. Lookups
 * run on separate threads, at most one for each name. Thread-safe.
 */
public final class HostResolver {
    /** The default of {@code networkaddress.cache.stale.ttl}. */
    public static final Duration DEFAULT_STALE_TTL = Duration.ofDays(30);

    private static final Duration JAVA_DEFAULT_TTL = Duration.ofSeconds(30);
    private static final String OCTET = "(25[0-5]|2[0-4]\\d|[01]?\\d?\\d)";
    private static final Pattern ADDRESS =
            Pattern.compile("(" + OCTET + "\\.){3}" + OCTET + "|\\[?\\p{XDigit}*:.*");

    private static final HostResolver SYSTEM =
            new HostResolver(
                    new HostName.Environment(
                            InetAddress::getAllByName,
                            lookupThreads(),
                            Ticker.system(),
                            Duration.ofMillis(500),
                            () -> seconds("networkaddress.cache.ttl", JAVA_DEFAULT_TTL),
                            () -> seconds("networkaddress.cache.stale.ttl", DEFAULT_STALE_TTL)));

    private final HostName.Environment environment;
    private final Map<String, HostName> names = new ConcurrentHashMap<>();
    private volatile Logger log = NOPLogger.NOP_LOGGER;

    HostResolver(HostName.Environment environment) {
        this.environment = environment;
    }

    /** The resolver of this process. */
    public static HostResolver system() {
        return SYSTEM;
    }

    /**
     * From now on, logs when a name begins to fail and when it recovers. The daemon calls this.
     * matriarchctl does not, because most of its commands set up no logging.
     */
    public void enableLogging() {
        log = LoggerFactory.getLogger(HostResolver.class);
    }

    /** Whether the host is an IP address, which needs no lookup. */
    public static boolean isAddress(String host) {
        return ADDRESS.matcher(host).matches();
    }

    /**
     * Starts a lookup, and does not block.
     *
     * @return completes within 0.5 s if the name has had an address, and otherwise when the lookup
     *     ends. It never fails. Dependent stages must not block
     */
    public CompletableFuture<Resolution> resolve(String host) {
        return isAddress(host) ? parsed(host) : name(host).resolve(true);
    }

    /** Like {@link #resolve}, but always completes within 0.5 s, if need be without an address. */
    public CompletableFuture<Resolution> resolveQuickly(String host) {
        return isAddress(host) ? parsed(host) : name(host).resolve(false);
    }

    /**
     * Replaces {@link InetAddress#getAllByName}. Blocks until {@link #resolve} completes.
     *
     * @return at least one address
     * @throws UnknownHostException if no address is known, or the thread is interrupted
     */
    public List<InetAddress> addresses(String host) throws UnknownHostException {
        try {
            Resolution found = resolve(host).get();
            if (found.addresses().isEmpty()) {
                throw new UnknownHostException(host + ": " + found.failure().orElseThrow());
            }
            return found.addresses();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnknownHostException(host + ": the lookup was interrupted");
        } catch (ExecutionException e) {
            throw new IllegalStateException("could not resolve " + host, e);
        }
    }

    /** The names that were requested in the last minute, and whose lookups fail or are slow. */
    public SortedMap<String, Resolution> failures() {
        SortedMap<String, Resolution> failures = new TreeMap<>();
        names.forEach((host, name) -> name.recentFailure().ifPresent(it -> failures.put(host, it)));
        return failures;
    }

    /** A number that grows when a name gets other addresses, begins to fail or recovers. */
    public long changes() {
        return names.values().stream().mapToLong(HostName::changes).sum();
    }

    private HostName name(String host) {
        return names.computeIfAbsent(host, key -> new HostName(key, environment, () -> log));
    }

    private static CompletableFuture<Resolution> parsed(String address) {
        try {
            return CompletableFuture.completedFuture(
                    new Resolution(List.of(InetAddress.getByName(address)), Optional.empty()));
        } catch (UnknownHostException e) {
            return CompletableFuture.completedFuture(
                    new Resolution(List.of(), Optional.of("invalid IP address")));
        }
    }

    /** As in Java, a negative value means for ever. */
    private static Duration seconds(String property, Duration fallback) {
        return Optional.ofNullable(Security.getProperty(property))
                .filter(value -> value.matches("-?\\d{1,9}"))
                .map(value -> value.startsWith("-") ? Integer.MAX_VALUE : Integer.parseInt(value))
                .map(Duration::ofSeconds)
                .orElse(fallback);
    }

    private static Executor lookupThreads() {
        return Executors.newCachedThreadPool(
                task -> {
                    Thread thread = new Thread(task, "dns-lookup");
                    thread.setDaemon(true);
                    return thread;
                });
    }
}
