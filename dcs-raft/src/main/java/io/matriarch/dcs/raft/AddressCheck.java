package io.matriarch.dcs.raft;

import io.matriarch.spi.Ticker;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches whether a source address may use a Raft port without credentials. An address that is in
 * use is checked again in the background, so the members' requests do not wait. Thread-safe.
 */
final class AddressCheck {
    private static final Logger LOG = LoggerFactory.getLogger(AddressCheck.class);
    private static final Duration RECHECK_REFUSED = Duration.ofSeconds(1);
    private static final Duration RECHECK_ADMITTED = Duration.ofSeconds(10);
    private static final Duration FORGET = Duration.ofSeconds(60);

    /** Finds out whether an address is a member's. */
    interface Lookup {
        /**
         * @param token what a caller at that address has sent to identify itself
         * @return completes within a few seconds, and never fails
         */
        CompletableFuture<Boolean> isMember(InetAddress source, Optional<String> token);
    }

    /**
     * @param before the result of the previous check
     */
    private record Check(
            long startedAt,
            Optional<String> token,
            Optional<Boolean> before,
            CompletableFuture<Boolean> result) {}

    private final Lookup lookup;
    private final Ticker ticker;
    private final Map<InetAddress, Check> checks = new ConcurrentHashMap<>();

    AddressCheck(Lookup lookup, Ticker ticker) {
        this.lookup = lookup;
        this.ticker = ticker;
    }

    /** Blocks while an address that was not admitted lately is checked. */
    boolean admits(InetAddress source, Optional<String> token) {
        Check check = current(source, token);
        return check.before().orElse(false) ? check.result().getNow(true) : check.result().join();
    }

    /** Starts a check if one is due. Does not block. */
    void prepare(InetAddress source, Optional<String> token) {
        current(source, token);
    }

    private Check current(InetAddress source, Optional<String> token) {
        checks.values().removeIf(check -> isOlderThan(check, FORGET));
        return checks.compute(
                source,
                (key, last) ->
                        last == null || isDue(last, token)
                                ? start(source, token, Optional.ofNullable(last))
                                : last);
    }

    /** Ratis's own requests have no token, and can arrive before the first request with one. */
    private boolean isDue(Check last, Optional<String> token) {
        if (!last.result().isDone()) {
            return false;
        }
        return last.result().join()
                ? isOlderThan(last, RECHECK_ADMITTED)
                : isOlderThan(last, RECHECK_REFUSED)
                        || token.isPresent() && !token.equals(last.token());
    }

    private Check start(InetAddress source, Optional<String> sent, Optional<Check> last) {
        Optional<String> token = sent.or(() -> last.flatMap(Check::token));
        Optional<Boolean> before = last.map(check -> check.result().join());
        CompletableFuture<Boolean> result = lookup.isMember(source, token);
        result.thenAccept(
                admitted -> {
                    if (!admitted && before.orElse(true)) {
                        LOG.warn("refused a Raft request: {}", refusal(source));
                    }
                });
        return new Check(ticker.nanos(), token, before, result);
    }

    private boolean isOlderThan(Check check, Duration age) {
        return ticker.nanos() - check.startedAt() >= age.toNanos();
    }

    static String refusal(InetAddress source) {
        return "%s is not the address of a member, and raft.password is not set; run matriarchctl on a member's host, admit a new voter with \"matriarchctl raft add\", or add the address to raft.allowlist on the voters"
                .formatted(source.getHostAddress());
    }
}
