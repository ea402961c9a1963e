package io.matriarch.dcs.library;

import io.matriarch.conformance.DcsConformance;
import io.matriarch.conformance.StoreControl;
import io.matriarch.spi.DcsProvider;
import io.matriarch.spi.Section;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** The contract on the library, including the rules about sessions that a plug-in cannot test. */
@Tag("slow")
class LibraryConformanceTest extends DcsConformance {
    private static CasServer server;

    @BeforeAll
    static void start() {
        server = new CasServer();
        server.start();
    }

    @AfterAll
    static void stop() {
        server.stop();
    }

    @Override
    protected DcsProvider provider() {
        return new CasProvider();
    }

    @Override
    protected Section section() {
        return server.section();
    }

    @Override
    protected StoreControl control() {
        return server;
    }

    @Override
    protected Duration ttl() {
        return Duration.ofSeconds(2);
    }

    /** As {@link CasDcs} documents it. */
    @Override
    protected Duration slack() {
        return Duration.ofSeconds(1);
    }
}
