package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.YamlText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes {@code cluster.yml} for a person to read and edit. It omits only what the readers of all
 * releases fill in with the same value, so {@code dcs} and {@code config_dir} are always there.
 */
final class ClusterSpecText {
    private static final String HEADER =
            """
            # To change a setting or a member, edit this file and run "matriarchctl apply" on this directory.
            # To use an optional section, remove the "#" from its lines and put in your own values.

            """;

    private static final String MEMBERS =
            """

            # A member can also have site, witness, postgres_port, rest_port, raft_port and its own settings.
            """;

    private static final String TAKEOVER =
            "\n# The first run makes this member's existing server the primary.\n";
    private static final String SETTINGS =
            """

            # The configuration of all members. "bootstrap.dcs" has the settings of the whole cluster, such as pg_hba.
            """;

    /**
     * An optional top-level key.
     *
     * @param example is written as a comment if the cluster does not have the key
     */
    private record OptionalKey(String key, String purpose, String example) {}

    private static final List<OptionalKey> OPTIONAL_KEYS =
            List.of(
                    new OptionalKey(
                            "databases",
                            "Databases to create. Each owner gets a random password, in OWNER.pgpass.",
                            "databases:\n- app\n- name: shop\n  owner: shop_admin"),
                    new OptionalKey(
                            VirtualIp.KEY,
                            "An address that is always on the primary's host. The members need keepalived.",
                            "virtual_ip: 192.0.2.100"),
                    new OptionalKey(
                            "client_hosts",
                            "More names for the members' certificates, such as that of a load balancer.",
                            "client_hosts:\n- db.example.com"),
                    new OptionalKey(
                            BackupSection.KEY,
                            "WAL archiving and daily backups. The members and the repository host need pgBackRest.",
                            "backup:\n  host: backup.example.com\n  keep_days: 30"),
                    new OptionalKey(
                            "ssh",
                            "Options of ssh, with which apply logs in to the hosts.",
                            "ssh:\n  user: deploy"));

    /** The order within a member or a section. Other keys follow alphabetically. */
    private static final List<String> KEY_ORDER =
            List.of("name host site witness postgres_port rest_port raft_port path s3".split(" "));

    private ClusterSpecText() {}

    /** The settings are last, because scripts append indented lines to the file. */
    static String of(ClusterSpec cluster) {
        StringBuilder text = new StringBuilder(HEADER);
        text.append(yaml("cluster", cluster.name()));
        text.append(yaml("dcs", cluster.dcs()));
        text.append(yaml("config_dir", cluster.configDir().toString()));
        text.append(MEMBERS);
        text.append(yaml("members", cluster.nodes().stream().map(ClusterSpecText::entry).toList()));
        Map<String, Object> present = new HashMap<>();
        cluster.sections().forEach(section -> present.putAll(section.document()));
        if (!cluster.clientHosts().isEmpty()) {
            present.put("client_hosts", cluster.clientHosts());
        }
        if (present.containsKey(Takeover.KEY)) {
            text.append(TAKEOVER).append(yaml(Takeover.KEY, present.get(Takeover.KEY)));
        }
        for (OptionalKey optional : OPTIONAL_KEYS) {
            Object value = present.get(optional.key());
            text.append("\n# ").append(optional.purpose()).append('\n');
            text.append(
                    value == null
                            ? optional.example().replaceAll("(?m)^", "#") + "\n"
                            : yaml(optional.key(), value));
        }
        return text + SETTINGS + YamlText.block(Map.of("settings", cluster.settings()));
    }

    private static String yaml(String key, Object value) {
        return YamlText.block(Map.of(key, value), KEY_ORDER);
    }

    private static Map<String, Object> entry(ClusterNode node) {
        Map<String, Object> entry = values(node.witness(), node.ports(), node.settings());
        entry.entrySet().removeAll(values(false, ClusterNode.Ports.DEFAULT, Map.of()).entrySet());
        entry.put("name", node.name());
        entry.put("host", node.host());
        node.site().ifPresent(site -> entry.put("site", site));
        return entry;
    }

    private static Map<String, Object> values(
            boolean witness, ClusterNode.Ports ports, Map<String, Object> settings) {
        return new HashMap<>(
                Map.of(
                        "witness", witness,
                        "postgres_port", ports.postgres(),
                        "rest_port", ports.rest(),
                        "raft_port", ports.raft(),
                        "settings", settings));
    }
}
