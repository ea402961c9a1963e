package com.example.matriarch.store;

import io.matriarch.conformance.DcsConformance;
import io.matriarch.conformance.Link;
import io.matriarch.conformance.StoreControl;
import io.matriarch.spi.DcsProvider;
import io.matriarch.spi.Section;
import java.util.Map;
import java.util.Set;

/** The conformance suite, on a running server at {@code -Dstore.hosts}. */
class StoreConformanceTest extends DcsConformance {
    @Override
    protected DcsProvider provider() {
        return new StoreProvider();
    }

    @Override
    protected Section section() {
        return new Section(
                StoreProvider.NAME,
                Map.of("hosts", System.getProperty("store.hosts", "127.0.0.1:7000")));
    }

    /** Network faults only. Add the other abilities once this test starts its own server. */
    @Override
    protected StoreControl control() {
        return new StoreControl() {
            @Override
            public Set<Ability> abilities() {
                return Set.of(Ability.LINK);
            }

            @Override
            public Link link() {
                return Link.through(provider(), section()).orElseThrow();
            }
        };
    }
}
