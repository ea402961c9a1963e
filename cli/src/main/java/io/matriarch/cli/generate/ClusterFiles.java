package io.matriarch.cli.generate;

import io.matriarch.engine.config.dynamic.DynamicConfig;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The files that follow from {@code cluster.yml} and the CA, in memory.
 *
 * @param contents by their paths in the cluster directory, in the order in which they are written
 * @param current the text that these paths have on disk, where they exist
 * @param signer the certificate of the CA that has issued the members' certificates, as PEM
 * @param caStep the last step of an unfinished CA replacement, or else {@link Renewal#NONE}
 */
public record ClusterFiles(
        ClusterSpec cluster,
        Map<String, String> contents,
        Map<String, String> current,
        String signer,
        Renewal caStep) {
    /** The files in a node's subdirectory. */
    public static final List<String> OF_NODE =
            List.of(
                    ClusterConfigs.MEMBER_PEM,
                    ClusterConfigs.CA_CERTIFICATE,
                    ClusterDirectory.MEMBER_CONFIG,
                    ClusterDirectory.INSTALLER);

    static String path(ClusterNode node, String name) {
        return node.name() + "/" + name;
    }

    public String of(ClusterNode node, String name) {
        return contents.get(path(node, name));
    }

    /** The files of a node's subdirectory, by their names. */
    public Map<String, String> of(ClusterNode node) {
        return OF_NODE.stream().collect(Collectors.toMap(name -> name, name -> of(node, name)));
    }

    /** These files, with more settings in one node's configuration. */
    public ClusterFiles with(ClusterNode node, Map<String, Object> settings) {
        Map<String, Object> config =
                ConfigFile.of(of(node, ClusterDirectory.MEMBER_CONFIG)).document();
        Map<String, String> changed = new LinkedHashMap<>(contents);
        changed.put(
                path(node, ClusterDirectory.MEMBER_CONFIG),
                ConfigFile.generate(DynamicConfig.patch(config, settings)));
        return new ClusterFiles(cluster, changed, current, signer, caStep);
    }

    /** The password of a database's owner. */
    public String passwordOf(String owner) {
        return PasswordFile.password(owner, contents.get(PasswordFile.name(owner)));
    }

    /** The files that are missing on disk, or differ. */
    public Map<String, String> changed() {
        Map<String, String> changed = new LinkedHashMap<>(contents);
        changed.entrySet().removeAll(current.entrySet());
        return changed;
    }

    /** Whether the subdirectory with the secrets changes, so that its copies become outdated. */
    public boolean changesSecrets() {
        return changed().keySet().stream().anyMatch(name -> name.startsWith(SecretFiles.PREFIX));
    }

    /** Whether a member's file on disk has other values in {@code bootstrap.dcs}. */
    public boolean changesDynamicSettings() {
        return changed().keySet().stream()
                .filter(
                        name ->
                                name.endsWith(ClusterDirectory.MEMBER_CONFIG)
                                        && current.containsKey(name))
                .flatMap(
                        name ->
                                ConfigFile.of(current.get(name))
                                        .changesTo(ConfigFile.of(contents.get(name)))
                                        .stream())
                .anyMatch(path -> path.startsWith(DynamicSettings.PREFIX));
    }

    /** Describes each file on disk in which an edited setting would be lost. */
    public List<String> edits() {
        List<String> edits = new ArrayList<>();
        changed()
                .forEach(
                        (name, text) -> {
                            if (name.endsWith(".yml") && current.containsKey(name)) {
                                ConfigFile old = ConfigFile.of(current.get(name));
                                ConfigFile next = ConfigFile.of(text);
                                if (old.isEdited(next) && !old.changesTo(next).isEmpty()) {
                                    edits.add(old.editTo(next, name));
                                }
                            }
                        });
        return edits;
    }

    /** Whether the file exists with other contents, apart from its checksum. */
    boolean differs(String name) {
        return current.containsKey(name)
                && !ConfigFile.body(current.get(name)).equals(ConfigFile.body(contents.get(name)));
    }
}
