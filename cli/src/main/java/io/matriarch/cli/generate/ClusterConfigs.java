package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.YamlText;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The configuration documents of a generated cluster. */
public record ClusterConfigs(ClusterSpec cluster) {
    public static final String CA_CERTIFICATE = "ca.crt";

    /** A key and its certificate share a file, so that one rename replaces both. */
    public static final String MEMBER_PEM = "member.pem";

    public static final String CTL_PEM = "matriarchctl.pem";

    private static final List<String> SECTION_ORDER =
            List.of("scope", "namespace", "name", "site", "restapi", "ctl");

    /**
     * The configuration of a member or a witness.
     *
     * @param directory where the node finds its TLS files
     */
    public Map<String, Object> ofNode(ClusterNode node, Path directory) {
        String ca = directory.resolve(CA_CERTIFICATE).toString();
        String pem = directory.resolve(MEMBER_PEM).toString();
        Map<String, Object> config =
                new HashMap<>(Map.of("scope", cluster.name(), "name", node.name()));
        node.site().ifPresent(site -> config.put("site", site));
        if (cluster.usesRaft()) {
            Map<String, Object> raft = raft(other -> !other.equals(node), ca, pem);
            raft.put("self_addr", node.raftAddress());
            raft.put("data_dir", "/var/lib/matriarch/raft");
            if (!node.hasIpAddress()) {
                raft.put("bind_addr", "0.0.0.0:" + node.ports().raft());
            }
            config.put(ClusterSpec.RAFT, raft);
        }
        if (node.witness()) {
            return DynamicConfig.patch(
                    DynamicConfig.patch(config, common("namespace", "log", ClusterSpec.RAFT)),
                    node.settings());
        }
        Map<String, Object> restapi = addresses(node, node.ports().rest());
        restapi.putAll(Map.of("cafile", ca, "certfile", pem));
        config.put("restapi", restapi);
        config.put("ctl", ctl(ca, pem));
        config.put("postgresql", postgresql(node, ca, pem));
        return Stream.concat(
                        cluster.sections().stream().map(it -> it.settings(cluster, node)),
                        Stream.of(DynamicSettings.moved(cluster.settings()), node.settings()))
                .reduce(config, DynamicConfig::patch);
    }

    /** The operator's configuration, whose TLS files are in this directory. */
    public Map<String, Object> ofCtl(Path directory) {
        return ofCtl(
                directory.resolve(CA_CERTIFICATE).toString(),
                directory.resolve(CTL_PEM).toString());
    }

    Map<String, Object> ofCtl(String ca, String pem) {
        Map<String, Object> ctl = ctl(ca, pem);
        if (cluster.settings().get("restapi") instanceof Map<?, ?> restapi) {
            ctl.put("authentication", restapi.get("authentication"));
        }
        Map<String, Object> config = common("namespace", cluster.dcs());
        config.putAll(Map.of("scope", cluster.name(), "ctl", ctl));
        if (cluster.usesRaft()) {
            config.put(ClusterSpec.RAFT, raft(node -> true, ca, pem));
        }
        return config;
    }

    /** A configuration of Prometheus, which finds the two other files beside it. */
    Map<String, Object> ofPrometheus() {
        List<String> targets =
                cluster.members().stream().map(node -> node.address(node.ports().rest())).toList();
        Map<String, Object> job =
                Map.of(
                        "job_name",
                        "matriarch",
                        "scheme",
                        "https",
                        "tls_config",
                        Map.of("ca_file", CA_CERTIFICATE),
                        "static_configs",
                        List.of(Map.of("targets", targets)));
        return Map.of(
                "global",
                Map.of("scrape_interval", "15s", "evaluation_interval", "15s"),
                "rule_files",
                List.of("alarms.yml"),
                "scrape_configs",
                List.of(job));
    }

    /** YAML that begins with the names of the cluster and the member. */
    public static String text(Map<String, Object> config) {
        return Stream.concat(SECTION_ORDER.stream(), config.keySet().stream().sorted())
                .distinct()
                .filter(key -> config.get(key) != null)
                .map(key -> YamlText.block(Map.of(key, config.get(key))))
                .collect(Collectors.joining());
    }

    private Map<String, Object> common(String... keys) {
        Map<String, Object> settings = new HashMap<>(cluster.settings());
        settings.keySet().retainAll(List.of(keys));
        return settings;
    }

    private Map<String, Object> ctl(String ca, String pem) {
        List<String> urls =
                cluster.members().stream()
                        .map(node -> "https://" + node.address(node.ports().rest()))
                        .toList();
        return new HashMap<>(Map.of("cacert", ca, "certfile", pem, "members", urls));
    }

    private Map<String, Object> raft(Predicate<ClusterNode> isPartner, String ca, String pem) {
        List<String> partners =
                cluster.nodes().stream().filter(isPartner).map(ClusterNode::raftAddress).toList();
        return new HashMap<>(Map.of("partner_addrs", partners, "cafile", ca, "certfile", pem));
    }

    private static Map<String, Object> postgresql(ClusterNode node, String ca, String pem) {
        Map<String, Object> verified = Map.of("sslmode", "verify-full", "sslrootcert", ca);
        Map<String, Object> section = addresses(node, node.ports().postgres());
        section.put(
                "authentication",
                Map.of("superuser", verified, "replication", verified, "rewind", verified));
        section.put("parameters", Map.of("ssl", "on", "ssl_cert_file", pem, "ssl_key_file", pem));
        return section;
    }

    /** A host's own name often resolves to a loopback address, so it is useless for listening. */
    private static Map<String, Object> addresses(ClusterNode node, int port) {
        String listen = node.hasIpAddress() ? node.address(port) : "*:" + port;
        return new HashMap<>(Map.of("listen", listen, "connect_address", node.address(port)));
    }
}
