package io.matriarch.dcs.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.Opening;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.Lease;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The labels by which Services select, read back from the API server. */
@Tag("long")
@Tag("real")
class PodLabelsTest {
    private static final String POD = "pg-0";

    private static ApiCluster cluster;
    private static int tenants;

    private final Tenant tenant = new Tenant(cluster, "labels-" + tenants++, "rbac-configmaps");

    @BeforeAll
    static void start() {
        cluster = ApiCluster.start();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private Dcs member(Map<String, Object> settings) {
        tenant.pod("batman", POD);
        Map<String, Object> section = new HashMap<>(settings);
        section.put("namespace", tenant.namespace());
        return Opened.open(
                tenant.surroundings(cluster.address(0), tenant.token()),
                section,
                Optional.of(POD),
                hint -> {});
    }

    /** What the Pod carries after a record, besides the labels that it was made with. */
    private Map<String, String> after(Dcs member, String role, String state) {
        assertThat(member.touch(Opened.me(POD, "{}", role, state), Opening.within(5)).isApplied())
                .isTrue();
        Map<String, String> labels =
                new TreeMap<>(StoredObject.of(tenant.get("pods/" + POD)).labels());
        assertThat(labels.remove("application")).isEqualTo("patroni");
        assertThat(labels.remove("cluster-name")).isEqualTo("batman");
        return labels;
    }

    private static Lease acquired(Dcs member) {
        return member.acquire(member.read(Opening.SCOPE, Opening.within(5)), Opening.within(5))
                .applied()
                .orElseThrow();
    }

    @Test
    void asTheyAreUnlessSetOtherwise() {
        try (Dcs member = member(Map.of())) {
            assertThat(after(member, "uninitialized", "creating replica")).isEmpty();
            assertThat(after(member, "replica", "running")).isEqualTo(Map.of("role", "replica"));
            Lease lease = acquired(member);
            assertThat(after(member, "primary", "running")).isEqualTo(Map.of("role", "primary"));
            assertThat(after(member, "standby_leader", "running"))
                    .isEqualTo(Map.of("role", "primary"));
            member.release(lease, Optional.empty(), Opening.within(5));
            assertThat(after(member, "demoted", "running")).isEqualTo(Map.of("role", "demoted"));
            assertThat(after(member, "demoted", "stopped")).isEmpty();
        }
    }

    @Test
    void asTheSettingsWantThem() {
        Map<String, Object> settings =
                Map.of(
                        "role_label", "part",
                        "leader_label_value", "lead",
                        "follower_label_value", "follow",
                        "standby_leader_label_value", "standby",
                        "tmp_role_label", "second",
                        "bootstrap_labels", Map.of("fresh", "true", "stage", 1));
        try (Dcs member = member(settings)) {
            assertThat(after(member, "uninitialized", "initializing new cluster"))
                    .isEqualTo(Map.of("fresh", "true", "stage", "1"));
            assertThat(after(member, "replica", "running"))
                    .isEqualTo(Map.of("part", "follow", "second", "replica"));
            Lease lease = acquired(member);
            assertThat(after(member, "primary", "running"))
                    .isEqualTo(Map.of("part", "lead", "second", "primary"));
            assertThat(after(member, "standby_leader", "running"))
                    .isEqualTo(Map.of("part", "standby", "second", "primary"));
            member.release(lease, Optional.empty(), Opening.within(5));
            assertThat(after(member, "primary", "running")).isEmpty();
            assertThat(after(member, "uninitialized", "creating replica"))
                    .isEqualTo(Map.of("fresh", "true", "stage", "1"));
        }
    }
}
