package io.matriarch.cli.client;

import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Scope;
import java.util.Optional;

/**
 * The store itself, as a daemon with this configuration would use it.
 *
 * @param section the name of its section
 * @param cluster its keys
 * @param member whose configuration it is
 * @param opener opens it, without waiting for it
 */
public record StoreAccess(String section, Scope cluster, String member, Opener opener) {
    /** Opens the store; whoever does closes it. */
    public interface Opener {
        /**
         * @param member who takes leases; empty for a client that only reads
         * @throws io.matriarch.spi.DcsException.Misconfigured if a setting is unusable
         */
        Dcs open(Scope scope, Optional<String> member, DcsSettings timing);
    }

    public Dcs reader(DcsSettings timing) {
        return opener.open(cluster, Optional.empty(), timing);
    }
}
