package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.DynamicSettings;
import io.matriarch.cli.terminal.YamlText;
import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.Marker;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What earlier runs have recorded about the dynamic configuration. The hosts have the base, and the
 * directory has a copy for a rebuild.
 *
 * @param base the base of {@link DynamicMerge}
 * @param creation the rest of the section {@code bootstrap}, as the database was created with it
 * @param saved the cluster's dynamic configuration at the last run, for a rebuild
 */
record DynamicHistory(
        DynamicValues base, Map<String, Object> creation, Optional<DynamicValues> saved) {
    static final String BASE_FILE = "applied-bootstrap.yml";
    static final String SAVED_FILE = "dynamic-config.yml";

    private static final String BOOTSTRAP = "bootstrap";
    private static final String DCS = "dcs";

    /** A directory of an earlier release has no base, so the members' installed files give one. */
    static DynamicHistory read(ClusterDirectory directory, ClusterSpec cluster, List<Node> nodes) {
        List<Node> members =
                nodes.stream()
                        .filter(
                                node ->
                                        !node.spec().witness()
                                                && node.host().belongsTo(node.files())
                                                && !node.host().identity().isWitness())
                        .toList();
        boolean hasData = members.stream().anyMatch(it -> it.host().has(Fact.SYSTEM_ID));
        Optional<Map<String, Object>> recorded =
                AppliedSource.newest(nodes)
                        .filter(host -> host.has(Fact.BOOTSTRAP))
                        .map(
                                host ->
                                        YamlText.parseMapping(
                                                host.get(Fact.BOOTSTRAP),
                                                Marker.BOOTSTRAP.fileName()
                                                        + " on "
                                                        + host.address()))
                        .or(() -> parse(directory, BASE_FILE));
        Map<String, Object> bootstrap =
                recorded.orElseGet(
                        () ->
                                DynamicSettings.section(
                                        hasData
                                                ? members.get(0).host().config().document()
                                                : Map.of(),
                                        BOOTSTRAP));
        return new DynamicHistory(
                recorded.isPresent()
                        ? new DynamicValues(DynamicSettings.section(bootstrap, DCS))
                        : installed(cluster, members),
                hasData ? withoutDcs(bootstrap) : creationIn(cluster),
                parse(directory, SAVED_FILE).map(DynamicValues::new));
    }

    private static Optional<Map<String, Object>> parse(ClusterDirectory directory, String name) {
        return directory
                .recorded(name)
                .map(
                        text ->
                                YamlText.parseMapping(
                                        text, "The file " + directory.path().resolve(name)));
    }

    /**
     * A setting counts as edited only if no member has the new value. Earlier releases have ignored
     * a dynamic setting outside {@code bootstrap.dcs}, so the removal of such a line is no edit.
     */
    private static DynamicValues installed(ClusterSpec cluster, List<Node> members) {
        DynamicValues wanted = new DynamicValues(DynamicSettings.of(cluster));
        if (members.isEmpty()) {
            return wanted;
        }
        Map<String, Object> first = members.get(0).host().config().document();
        DynamicValues old = values(DynamicSettings.moved(first));
        List<SettingPath> edited =
                DynamicValues.paths(List.of(wanted, values(first))).stream()
                        .filter(path -> members.stream().noneMatch(node -> isInstalled(node, path)))
                        .toList();
        return wanted.with(old, edited);
    }

    private static boolean isInstalled(Node node, SettingPath path) {
        DynamicValues installed = values(DynamicSettings.moved(node.host().config().document()));
        return installed.agrees(values(node.wanted().document()), path);
    }

    private static DynamicValues values(Map<String, Object> config) {
        return new DynamicValues(DynamicSettings.section(config, Declarations.DYNAMIC));
    }

    static Map<String, Object> creationIn(ClusterSpec cluster) {
        return withoutDcs(DynamicSettings.section(cluster.settings(), BOOTSTRAP));
    }

    private static Map<String, Object> withoutDcs(Map<String, Object> bootstrap) {
        return DynamicConfig.patch(bootstrap, Collections.singletonMap(DCS, null));
    }

    String baseText(DynamicValues next) {
        return text(
                "The section \"bootstrap\" of cluster.yml, as far as it was applied.",
                DynamicConfig.patch(creation, Map.of(DCS, next.document())));
    }

    void writeBase(ClusterDirectory directory, DynamicValues next) {
        write(directory, BASE_FILE, baseText(next));
    }

    /** Saves the cluster's configuration, and advances the base where the cluster has the edit. */
    void write(ClusterDirectory directory, DynamicMerge merge) {
        writeBase(directory, merge.nextBase());
        write(
                directory,
                SAVED_FILE,
                text(
                        "The cluster's dynamic configuration at the last run. A rebuild uses it.",
                        DynamicMerge.settingsOf(merge.live().document()).document()));
    }

    private static String text(String comment, Map<String, Object> document) {
        return "# Written by matriarchctl apply; do not edit it.\n# %s\n%s"
                .formatted(comment, YamlText.block(document));
    }

    private static void write(ClusterDirectory directory, String name, String text) {
        if (!directory.recorded(name).equals(Optional.of(text))) {
            directory.record(name, text);
        }
    }
}
