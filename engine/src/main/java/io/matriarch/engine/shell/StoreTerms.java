package io.matriarch.engine.shell;

import io.matriarch.spi.DcsTraits;
import io.matriarch.spi.Ticker;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells operators on which terms the store keeps leases: once, and again when they changed. After a
 * change of the ttl, and at the start if the cluster has another one than the defaults, a store
 * grants the old one for a moment, which is not worth a line. Lives on the decision lane.
 */
final class StoreTerms {
    private static final Logger LOG = LoggerFactory.getLogger(StoreTerms.class);

    private final Ticker ticker;
    private final Supplier<DcsTraits> declared;
    private final Supplier<Duration> ttl;
    private final Supplier<Duration> patience;

    private Optional<String> told = Optional.empty();
    private String seen = "";
    private long seenSince;

    /**
     * @param declared what the store says of itself now
     * @param ttl that is configured now
     * @param patience how long a change has to stand before it is told
     */
    StoreTerms(
            Ticker ticker,
            Supplier<DcsTraits> declared,
            Supplier<Duration> ttl,
            Supplier<Duration> patience) {
        this.ticker = ticker;
        this.declared = declared;
        this.ttl = ttl;
        this.patience = patience;
    }

    /** The store has just answered, so what it declares is not a mere guess. */
    void look() {
        DcsTraits traits = declared.get();
        boolean asConfigured = traits.effectiveTtl().equals(ttl.get());
        String terms = asConfigured ? traits.note() : difference(traits);
        if (!terms.equals(seen)) {
            seen = terms;
            seenSince = ticker.nanos();
        }
        boolean stands = ticker.nanos() - seenSince >= patience.get().toNanos();
        boolean first = told.isEmpty() && asConfigured;
        if (first || stands && !told.equals(Optional.of(terms))) {
            tell(terms, asConfigured);
            told = Optional.of(terms);
        }
    }

    private String difference(DcsTraits traits) {
        return "the lease duration is "
                + seconds(traits.effectiveTtl())
                + " s although ttl is "
                + seconds(ttl.get())
                + " s"
                + (traits.note().isEmpty() ? "" : ": " + traits.note());
    }

    private static String seconds(Duration time) {
        return BigDecimal.valueOf(time.toMillis(), 3).stripTrailingZeros().toPlainString();
    }

    private void tell(String terms, boolean asConfigured) {
        if (!asConfigured) {
            LOG.warn("DCS: {}", terms);
        } else if (!terms.isEmpty()) {
            LOG.info("DCS: {}", terms);
        } else if (told.isPresent()) {
            LOG.info("DCS: the lease duration equals ttl again");
        }
    }
}
