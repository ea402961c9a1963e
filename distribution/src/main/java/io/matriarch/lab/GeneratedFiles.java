package io.matriarch.lab;

import io.matriarch.cli.generate.ClusterConfigs;
import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.yaml.snakeyaml.Yaml;

/** The files of {@code matriarchctl generate cluster}, adapted to one host. */
record GeneratedFiles(Lab lab, LabStore store, Scratch scratch) {
    private static final String HOST = "127.0.0.1";
    private static final Duration VALIDITY = Duration.ofDays(365);

    /** Added to the demo's files, because a cluster with its own ttl gets no short lease. */
    private static final Map<String, Object> TTL =
            Map.of("bootstrap", Map.of("dcs", Map.of("ttl", LabPlan.LEAST_TTL)));

    /** Clients of a lab log in as the superuser, and have no certificate. */
    private static final List<String> PG_HBA =
            List.of("hostssl all,replication all samehost scram-sha-256");

    /** Where the CA and the certificates are. */
    static Path directory(Scratch scratch) {
        return scratch.file("generated");
    }

    static Path caFile(Scratch scratch) {
        return directory(scratch).resolve(ClusterConfigs.CA_CERTIFICATE);
    }

    /**
     * The REST API uses plain HTTP, because a browser would not trust the CA of the status page.
     */
    void writeForDemo() throws IOException {
        LabPlan plan = lab.plan();
        List<String> urls =
                lab.members().stream()
                        .map(member -> "http://" + address(member.publicRestPort()))
                        .toList();
        Map<String, Object> ctl = Map.of("ctl", Map.of("members", urls));
        // A null removes the setting.
        Map<String, Object> plainHttp =
                Map.of("restapi", Collections.singletonMap("certfile", null));
        Map<String, Object> dynamic = new LinkedHashMap<>();
        dynamic.put("loop_wait", plan.loopWait());
        dynamic.put("retry_timeout", plan.retryTimeout());
        if (plan.proxies()) {
            // The proxies do not block a member's own requests to the other members, so a leader
            // that is cut off would stay the leader in failsafe mode.
            dynamic.put("failsafe_mode", false);
        }
        write(dynamic, List.of(TTL, ctl, plainHttp), ctl);
    }

    /** Keeps all TLS settings. Matriarch also keeps the generated lease, which Patroni lacks. */
    void writeWithTls() throws IOException {
        LabPlan plan = lab.plan();
        Map<String, Object> times =
                switch (plan.product()) {
                    case MATRIARCH -> Map.of();
                    case PEER ->
                            Map.of(
                                    "ttl", plan.ttl(),
                                    "loop_wait", plan.loopWait(),
                                    "retry_timeout", plan.retryTimeout(),
                                    "failsafe_mode", false);
                };
        write(times, List.of(), Map.of());
    }

    private void write(
            Map<String, Object> times,
            List<Map<String, Object>> memberChanges,
            Map<String, Object> ctlChanges)
            throws IOException {
        ClusterSpec cluster = cluster(times);
        Path directory = directory(scratch);
        new ClusterDirectory(directory, Instant.now(), VALIDITY).create(cluster);
        scratch.ownTree(directory);
        ClusterConfigs configs = new ClusterConfigs(cluster);
        for (LabMember member : lab.members()) {
            Map<String, Object> generated =
                    configs.ofNode(node(member), directory.resolve(member.name()));
            List<Map<String, Object>> layers =
                    new ArrayList<>(List.of(generated, onThisHost(member), dcs(member)));
            layers.addAll(memberChanges);
            write(member.name(), layers);
        }
        Map<String, Object> dcs =
                cluster.usesRaft() ? Map.of() : new Yaml().load(store.sectionOfTool());
        write("ctl", List.of(configs.ofCtl(directory), ctlChanges, dcs));
    }

    private void write(String name, List<Map<String, Object>> layers) throws IOException {
        Map<String, Object> config = layers.stream().reduce(Map.of(), DynamicConfig::patch);
        scratch.write(name + ".yml", ClusterConfigs.text(config), "rw-------");
    }

    private ClusterSpec cluster(Map<String, Object> times) {
        LabPlan plan = lab.plan();
        Map<String, Object> password = Map.of("password", lab.password());
        Map<String, Object> small = Map.of("max_connections", 50, "shared_buffers", "32MB");
        Map<String, Object> dynamic =
                DynamicConfig.patch(
                        times, Map.of("postgresql", Map.of("parameters", small, "pg_hba", PG_HBA)));
        Map<String, Object> settings =
                Map.of(
                        "namespace", MemberFile.NAMESPACE,
                        "bootstrap", Map.of("dcs", dynamic),
                        "restapi", Map.of("authentication", password),
                        "postgresql", Map.of("authentication", Map.of("superuser", password)));
        List<ClusterNode> nodes = lab.members().stream().map(GeneratedFiles::node).toList();
        String dcs = plan.store().name().toLowerCase(Locale.ROOT);
        return new ClusterSpec(
                        MemberFile.SCOPE,
                        nodes,
                        List.of(),
                        Path.of("/etc/matriarch"),
                        dcs,
                        settings)
                .withDefaults(true);
    }

    private static ClusterNode node(LabMember member) {
        ClusterNode.Ports ports =
                new ClusterNode.Ports(
                        member.publicPostgresPort(), member.publicRestPort(), member.storePort());
        return new ClusterNode(member.name(), HOST, Optional.empty(), false, ports, Map.of());
    }

    private Map<String, Object> onThisHost(LabMember member) {
        Map<String, Object> restapi = Map.of("listen", address(member.restPort()));
        Path files = directory(scratch).resolve(member.name());
        String pem = files.resolve(ClusterConfigs.MEMBER_PEM).toString();
        Map<String, Object> postgresql =
                Map.of(
                        "auto_tune",
                        false,
                        "authentication",
                        Map.of("superuser", Map.of("sslcert", pem, "sslkey", pem)),
                        "listen",
                        address(member.postgresPort()),
                        "bin_dir",
                        lab.binaries().postgres().toString(),
                        "data_dir",
                        scratch.file(member.name()).toString(),
                        "pgpass",
                        scratch.file(member.name() + ".pgpass").toString(),
                        "parameters",
                        Map.of(
                                "unix_socket_directories",
                                "",
                                "ssl_ca_file",
                                files.resolve(ClusterConfigs.CA_CERTIFICATE).toString()));
        return Map.of("restapi", restapi, "postgresql", postgresql);
    }

    private Map<String, Object> dcs(LabMember member) {
        if (lab.plan().store().isApart()) {
            return new Yaml().load(store.section(member));
        }
        return Map.of(
                ClusterSpec.RAFT,
                Map.of("data_dir", scratch.file("raft-" + member.name()).toString()));
    }

    private static String address(int port) {
        return HOST + ":" + port;
    }
}
