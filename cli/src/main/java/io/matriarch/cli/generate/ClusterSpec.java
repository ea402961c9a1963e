package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Everything that the files of a cluster are generated from, except the CA.
 *
 * @param clientHosts more names for each member's certificate, such as that of a load balancer
 * @param configDir where a member's files are installed on its host
 * @param dcs the name of the DCS section
 * @param settings what the members' configurations have in common, including the passwords
 */
public record ClusterSpec(
        String name,
        List<ClusterNode> nodes,
        List<String> clientHosts,
        Path configDir,
        String dcs,
        Map<String, Object> settings,
        List<Section> sections) {
    /** The section of embedded Raft. */
    public static final String RAFT = "raft";

    public ClusterSpec {
        ClusterNode.checkName("cluster", name);
        nodes = List.copyOf(nodes);
        clientHosts = clientHosts.stream().map(ClusterNode::checkedHost).toList();
        // The path becomes part of a shell script and of a systemd unit.
        if (!configDir.toString().matches("/[\\w./+-]+")) {
            throw new CtlError(
                    "Invalid configuration directory \"%s\"; use an absolute path without spaces or special characters"
                            .formatted(configDir));
        }
        for (String key : List.of("scope", "name", "site")) {
            if (settings.containsKey(key)
                    || nodes.stream().anyMatch(node -> node.settings().containsKey(key))) {
                throw new CtlError(
                        "The settings cannot contain \"%s\"; it comes from the name of the cluster and the list of members"
                                .formatted(key));
            }
        }
        checkNodes(nodes, dcs);
    }

    /** A cluster without optional sections. */
    public ClusterSpec(
            String name,
            List<ClusterNode> nodes,
            List<String> clientHosts,
            Path configDir,
            String dcs,
            Map<String, Object> settings) {
        this(name, nodes, clientHosts, configDir, dcs, settings, List.of());
    }

    private static void checkNodes(List<ClusterNode> nodes, String dcs) {
        Set<String> slots = new HashSet<>();
        Set<String> addresses = new HashSet<>();
        Set<Boolean> withSite = new HashSet<>();
        for (ClusterNode node : nodes) {
            if (!slots.add(node.name().toLowerCase(Locale.ROOT).replaceAll("[.-]", "_"))) {
                throw new CtlError(
                        "The member name \"%s\" is already in use; names must differ in more than case and punctuation"
                                .formatted(node.name()));
            }
            if (!addresses.add(node.address(node.ports().rest()))) {
                throw new CtlError(
                        "The host \"%s\" is already in use; each member needs its own"
                                .formatted(node.host()));
            }
            if (!node.witness()) {
                withSite.add(node.site().isPresent());
            } else if (!dcs.equals(RAFT)) {
                throw new CtlError("A witness needs embedded Raft, but the DCS is " + dcs);
            }
        }
        if (withSite.isEmpty()) {
            throw new CtlError("A cluster needs at least one member that is not a witness");
        }
        if (withSite.size() > 1) {
            throw new CtlError(
                    "Only some members have a site; give a site to all members or to none");
        }
    }

    public boolean usesRaft() {
        return dcs.equals(RAFT);
    }

    /** The nodes that run PostgreSQL. */
    public List<ClusterNode> members() {
        return nodes.stream().filter(node -> !node.witness()).toList();
    }

    public ClusterSpec with(ClusterNode node) {
        List<ClusterNode> all = Stream.concat(nodes.stream(), Stream.of(node)).toList();
        return new ClusterSpec(name, all, clientHosts, configDir, dcs, settings).with(sections);
    }

    /** Changes the common settings, in which null removes one. */
    public ClusterSpec patched(Map<String, Object> changes) {
        return new ClusterSpec(
                name,
                nodes,
                clientHosts,
                configDir,
                dcs,
                DynamicConfig.patch(settings, changes),
                sections);
    }

    /** Replaces the sections, and checks them. */
    public ClusterSpec with(List<Section> replacement) {
        ClusterSpec cluster =
                new ClusterSpec(name, nodes, clientHosts, configDir, dcs, settings, replacement);
        replacement.forEach(section -> section.check(cluster));
        return cluster;
    }

    public <T extends Section> Optional<T> section(Class<T> type) {
        return sections.stream().filter(type::isInstance).map(type::cast).findFirst();
    }

    /** Adds new random passwords and the settings of a new cluster. Existing settings win. */
    public ClusterSpec withDefaults(boolean synchronous) {
        Map<String, Object> all =
                DynamicConfig.patch(ClusterDefaults.of(this, synchronous), settings);
        return new ClusterSpec(name, nodes, clientHosts, configDir, dcs, all, sections);
    }
}
