package io.matriarch.dcs.kubernetes;

import org.junit.jupiter.api.Tag;

/**
 * Entries in Endpoints, as {@code use_endpoints: true} has them. The requests are those of the
 * other mode, except that what writes the lease carries an address.
 */
@Tag("long")
class EndpointsConformanceTest extends KubernetesConformance {
    EndpointsConformanceTest() {
        super(true);
    }
}
