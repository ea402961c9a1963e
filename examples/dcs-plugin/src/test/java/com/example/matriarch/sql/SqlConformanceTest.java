package com.example.matriarch.sql;

import io.matriarch.conformance.DcsConformance;
import io.matriarch.conformance.Opening;
import io.matriarch.conformance.StoreControl;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsProvider;
import io.matriarch.spi.Section;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;

/** The whole kit on a real server that this test starts and ends. */
class SqlConformanceTest extends DcsConformance {
    private final ScratchServer server = ScratchServer.shared();

    /**
     * The first connection loads the driver and creates the tables. On a busy machine that takes
     * longer than the suite allows for a call with this short lease.
     */
    @BeforeAll
    static void createTables() {
        try (Dcs dcs = Opening.open(new SqlProvider(), ScratchServer.shared().section(),
                Optional.empty(), Opening.settings(Duration.ofSeconds(30)), hint -> {})) {
            dcs.read(Opening.SCOPE, Opening.within(30));
        }
    }

    @Override protected DcsProvider provider() { return new SqlProvider(); }
    @Override protected Section section() { return server.section(); }
    @Override protected StoreControl control() { return new ServerControl(server); }
    @Override protected Duration ttl() { return Duration.ofSeconds(2); }
    @Override protected Optional<String> storeVersion() { return Optional.of(server.version()); }
}
