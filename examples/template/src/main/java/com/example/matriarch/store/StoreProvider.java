package com.example.matriarch.store;

import io.matriarch.dcs.library.CasDcs;
import io.matriarch.dcs.library.Hosts;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsListener;
import io.matriarch.spi.DcsProvider;
import io.matriarch.spi.Section;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Opens the store for the section {@code store}. */
public final class StoreProvider implements DcsProvider {
    static final String NAME = "store";

    @Override
    public String name() {
        return NAME;
    }

    /** Matriarch warns about any other key in the section. Add each setting that you read. */
    @Override
    public Set<String> sectionKeys() {
        return Set.of("hosts");
    }

    /** Throw {@code DcsException.Misconfigured} here for an unusable setting. */
    @Override
    public Dcs open(DcsConfig config, DcsListener listener) {
        StoreClient client = new StoreClient(Hosts.parse(config.section(), "hosts"));
        return CasDcs.open(client, config, listener);
    }

    /** Lets the conformance suite put a proxy in front of each server. */
    @Override
    public Optional<Section> rerouted(Section section, UnaryOperator<InetSocketAddress> proxy) {
        return Optional.of(Hosts.rerouted(section, "hosts", proxy));
    }
}
