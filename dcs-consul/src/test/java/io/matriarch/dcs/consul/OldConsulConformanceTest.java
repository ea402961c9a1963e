package io.matriarch.dcs.consul;

import io.matriarch.servers.ConsulBinary;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** The contract on one real server of the oldest tested release. */
@Tag("long")
class OldConsulConformanceTest extends ConsulKit {
    private static Stores stores;

    @BeforeAll
    static void start() {
        stores = Stores.start(ConsulBinary.OLD, 1);
    }

    @AfterAll
    static void stop() {
        Stores.close(stores);
    }

    @Override
    protected String reportName() {
        return "consul-1.7";
    }

    @Override
    Stores stores() {
        return stores;
    }
}
