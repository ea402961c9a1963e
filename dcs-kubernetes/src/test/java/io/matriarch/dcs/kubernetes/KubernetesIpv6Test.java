package io.matriarch.dcs.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.Opening;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An API server that listens only on {@code ::1}. */
@Tag("real")
@Tag("long")
class KubernetesIpv6Test {
    @TempDir Path folder;

    private static void assertWorks(Surroundings around, Map<String, Object> section) {
        try (Dcs dcs = Opened.open(around, section, Optional.of("a"), hint -> {})) {
            Snapshot seen = dcs.read(Opening.SCOPE, Opening.within(60));
            assertThat(dcs.acquire(seen, Opening.within(15)).isApplied()).isTrue();
            assertThat(dcs.touch(Opening.replica("a", "{}"), Opening.within(15)).isApplied())
                    .isTrue();
            dcs.purge(Opening.within(15));
        }
    }

    @Test
    void everyWayToTheApiAcceptsAnAddress() throws IOException {
        try (ApiCluster cluster = ApiCluster.startOnIpv6()) {
            Tenant tenant = new Tenant(cluster, "six", "rbac-endpoints");
            tenant.pod("batman", "a");
            Map<String, Object> section =
                    new HashMap<>(
                            Map.of("namespace", "six", "use_endpoints", true, "pod_ip", "fd00::a"));
            Surroundings kubeconfig = tenant.surroundings(cluster.address(0), tenant.token());
            try (Dcs dcs = Opened.open(kubeconfig, section, Optional.of("a"), hint -> {})) {
                dcs.acquire(dcs.read(Opening.SCOPE, Opening.within(60)), Opening.within(15));
                assertThat(
                                tenant.get("endpoints/batman")
                                        .at("/subsets/0/addresses/0/ip")
                                        .asString(""))
                        .isEqualTo("fd00::a");
                dcs.purge(Opening.within(15));
            }

            Files.writeString(folder.resolve("token"), tenant.token());
            Files.copy(cluster.certificates().file("ca.pem"), folder.resolve("ca.crt"));
            Map<String, String> pod =
                    Map.of(
                            "KUBERNETES_SERVICE_HOST",
                            "::1",
                            "KUBERNETES_SERVICE_PORT",
                            Integer.toString(cluster.port(0)));
            assertWorks(new Surroundings(pod, folder, folder), section);

            section.put("api_server", cluster.address(0));
            assertWorks(kubeconfig, section);
        }
    }
}
