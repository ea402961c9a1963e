package io.matriarch.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.cli.generate.KeepalivedService;
import io.matriarch.cli.generate.VirtualIp;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The plans for a running cluster of a, b and c, whose leader is a. */
class VirtualIpPlannerTest {
    private static final String SAME = "a1 b2 c3";
    private static final String ADDRESS = "10.0.0.9";

    private final Map<String, Map<String, String>> hosts = new HashMap<>();
    private final Map<String, String> probe = new HashMap<>();
    private ModelCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = new ModelCluster(directory.resolve("demo"), SAME);
        cluster.sections = List.of(VirtualIp.of(ADDRESS));
        for (String host : cluster.hosts.keySet()) {
            hosts.put(host, new HashMap<>(Map.of("routes", "10.0.0.0/24 dev eth0")));
        }
    }

    /** As after a successful run. */
    private void install() {
        Facts facts = cluster.facts(SAME);
        cluster.run(new Step.WriteFiles(), facts);
        cluster.run(new Step.Install(facts.nodes()), facts);
        Map<String, String> files = new KeepalivedService(VirtualIp.of(ADDRESS), "/data").files();
        for (String host : List.of("h1", "h2", "h3")) {
            hosts.get(host).putAll(ModelCluster.installed(files));
            hosts.get(host).put("unit", String.join("", files.values()));
            hosts.get(host).put("running", "yes");
        }
        hosts.get("h1").put("own_routes", "local 10.0.0.9 dev eth0 proto kernel scope host");
    }

    private VirtualIpPlanner planner(String nodes) {
        Map<String, VirtualIpHost> found = new HashMap<>();
        hosts.forEach((host, facts) -> found.put(host, new VirtualIpHost(facts)));
        return new VirtualIpPlanner(cluster.facts(nodes), found, new VirtualIpHost(probe));
    }

    private ApplyPlan plan(String nodes) {
        VirtualIpPlanner planner = planner(nodes);
        return Planner.plan(planner.facts().with(List.of(planner)), false);
    }

    /** The steps for the address, and those whose order relative to them matters. */
    private String steps(String nodes) {
        ApplyPlan plan = plan(nodes);
        assertThat(plan.obstacles).isEmpty();
        return plan.titles().stream()
                .filter(
                        it ->
                                it.matches(
                                        "(set up|remove the s|check that PostgreSQL|start|stop).*"))
                .map(it -> it.replaceAll("^(set up|remove).* (on|from) ", "$1 ").replace(", ", ""))
                .map(it -> it.replaceAll("^(check|stop) .*", "$1"))
                .collect(Collectors.joining(", "));
    }

    @Test
    void checksANewAddressBeforeAndAfter() {
        assertThat(planner(SAME).prober()).contains("h1");
        assertThat(steps(SAME)).isEqualTo("set up abc, check");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            a1 b2 c3     | ''
            a1 b2 c3 d4  | set up d, start d, check
            a1 b2 c3 d4w | start d, check
            d4 b2 c3     | set up d, start d, remove h1, stop, check
            a1 b2 d3     | stop, start d, check
            a1 b2 c3w    | stop, start c, remove h3, check
            """)
    void followsTheMembers(String nodes, String expected) {
        install();
        assertThat(planner(nodes).prober()).isEmpty();
        assertThat(steps(nodes)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"running, ''", "installed_checksums, ''"})
    void repairsOnlyTheHostThatDiffers(String fact, String value) {
        install();
        hosts.get("h2").put(fact, value);
        assertThat(steps(SAME)).isEqualTo("set up b, check");
    }

    @Test
    void anotherInterfaceNeedsNoChange() {
        install();
        hosts.get("h2").put("routes", "10.0.0.0/24 dev bond0");
        assertThat(steps(SAME)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "routes, '', b (h2) has no interface in the network",
        "missing, keepalived, b (h2): virtual_ip needs the program keepalived",
        "service_error, keepalived has exited, b (h2) cannot take the virtual IP address: keepalived"
    })
    void onlyWarnsOfAHostThatHasTheService(String fact, String value, String warning) {
        install();
        hosts.get("h2").put(fact, value);
        assertThat(steps(SAME)).isEmpty();
        assertThat(plan(SAME).warnings).anyMatch(it -> it.startsWith(warning));
    }

    @Test
    void warnsBeforeItRestartsTheServiceOfThePrimary() {
        install();
        hosts.get("h1").remove("installed_checksums");
        assertThat(plan(SAME).warnings).anyMatch(it -> it.startsWith("a lacks the virtual IP"));
    }

    @Test
    void plansEachHostFromItsOwnFacts() {
        install();
        cluster.skipped = Set.of("c");
        hosts.remove("h3");
        assertThat(steps(SAME)).isEmpty();
    }

    @Test
    void checksThatAnotherAddressIsFree() {
        install();
        hosts.get("h1").remove("own_routes");
        cluster.sections = List.of(VirtualIp.of("10.0.0.8"));
        assertThat(planner(SAME).prober()).isPresent();
        assertThat(steps(SAME)).isEqualTo("set up abc, check");
        assertThat(plan(SAME).warnings).contains("clients can no longer connect to 10.0.0.9");
    }

    @Test
    void removesTheAddressWithItsLine() {
        install();
        cluster.sections = List.of();
        assertThat(steps(SAME)).isEqualTo("remove h1h2h3");
        assertThat(plan(SAME).warnings).contains("clients can no longer connect to 10.0.0.9");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            missing    | keepalived                           | b (h2): virtual_ip needs the program keepalived
            routes     | default via 10.1.0.1 dev eth0        | b (h2) has no interface in the network
            routes     | 10.0.0.0/24 via 10.1.0.1 dev eth0    | b (h2) has no interface in the network
            routes     | default dev tun0 scope link          | b (h2) has no interface in the network
            own_routes | local 10.0.0.9 dev eth0 proto kernel | 10.0.0.9 is in use on b (h2)
            own_routes | broadcast 10.0.0.9 dev eth0          | broadcast address
            error      | h2: timed out                        | could not check virtual_ip on h2: timed out
            """)
    void refusesAHost(String fact, String value, String reason) {
        hosts.get("h2").put(fact, value);
        assertThat(plan(SAME).obstacles).singleElement().asString().contains(reason);
    }

    @Test
    void refusesAnAddressThatResponds() {
        probe.put("neighbor", "02:00:00:00:00:07");
        assertThat(plan(SAME).obstacles).singleElement().asString().contains("02:00:00:00:00:07");
    }

    @Test
    void leavesOutARemoteMemberThatCannotLead() {
        cluster.settings = Map.of("tags", Map.of("nofailover", true));
        hosts.get("h3").putAll(Map.of("routes", "", "missing", "keepalived"));
        assertThat(steps(SAME)).startsWith("set up ab,");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            default via 10.0.0.1 dev eth0~10.0.0.0/24 dev eth1.7 proto kernel scope link | eth1.7
            10.0.0.0/8 dev eth0 scope link~10.0.0.0/24 dev bond0 scope link              | bond0
            fd00::9 dev eth0 proto kernel~fd00::/64 dev eth0 proto ra metric 100         | eth0
            """)
    void findsTheInterface(String routes, String device) {
        assertThat(new VirtualIpHost(Map.of("routes", routes.replace('~', '\n'))).device())
                .contains(device);
    }
}
