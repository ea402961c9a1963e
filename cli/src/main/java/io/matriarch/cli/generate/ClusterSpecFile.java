package io.matriarch.cli.generate;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.value.Places;
import io.matriarch.engine.config.value.Problem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** The format of {@code cluster.yml}, which operators edit. */
final class ClusterSpecFile {
    static final String NAME = "cluster.yml";

    /** Reads each optional section from the top level of the file, by its key. */
    private static final Map<String, Function<SpecMapping, Section>> SECTIONS =
            new TreeMap<>(
                    Map.of(
                            "backup",
                            BackupSection::read,
                            "databases",
                            Databases::read,
                            "ssh",
                            SshOptions::read,
                            Takeover.KEY,
                            Takeover::read,
                            VirtualIp.KEY,
                            VirtualIp::read));

    /** The keys of the top level. */
    static final List<String> KEYS =
            Stream.concat(
                            Stream.of(
                                    "cluster",
                                    "members",
                                    "client_hosts",
                                    "config_dir",
                                    "dcs",
                                    "settings"),
                            SECTIONS.keySet().stream())
                    .toList();

    private final Places places;
    private final List<Problem> problems = new ArrayList<>();

    private ClusterSpecFile(Places places) {
        this.places = places;
    }

    static String text(ClusterSpec cluster) {
        return ClusterSpecText.of(cluster);
    }

    /**
     * @param refused the grades of the problems that are errors, and not warnings
     */
    static ClusterSpec read(Path path, Set<Problem.Grade> refused, Consumer<String> warnings) {
        SettingsFile file = SettingsFile.read(path, warnings, ClusterSpecFile::isEssential);
        ClusterSpecFile reader = new ClusterSpecFile(file.places());
        ClusterSpec cluster =
                reader.cluster(
                        Passwords.read(path.toAbsolutePath().getParent(), warnings)
                                .resolve(file.values(), path));
        List<Problem> ofSettings = ClusterCheck.problems(cluster, reader::placeOfSetting);
        reader.problems.addAll(
                MisplacedKeys.withHints(ofSettings, cluster, reader::placeOfSetting));
        ClusterCheck.report(reader.problems, refused, warnings);
        return cluster;
    }

    /** The document of a file that was read before, with its secrets. */
    static Map<String, Object> values(Path path) {
        return Passwords.read(path.getParent(), _ -> {})
                .resolve(SettingsFile.read(path, _ -> {}).values(), path);
    }

    /** The text of a file that was read before, with one more node. Its references stay. */
    static String textWith(Path path, ClusterNode node) {
        SettingsFile file = SettingsFile.read(path, _ -> {});
        return text(new ClusterSpecFile(file.places()).cluster(file.values()).with(node));
    }

    /** Whether the path is a member, a part of a section, or a setting that was generated. */
    private static boolean isEssential(String path) {
        String[] parts = path.split("\\.", 2);
        return path.startsWith("members.name=")
                || SECTIONS.containsKey(parts[0])
                || parts[0].equals("settings")
                        && parts.length == 2
                        && ClusterDefaults.isGenerated(parts[1]);
    }

    private String placeOfSetting(String path) {
        return places.byPath()
                .getOrDefault("members.settings." + path, places.of("settings." + path));
    }

    private ClusterSpec cluster(Map<String, Object> document) {
        SpecMapping fields =
                new SpecMapping(places, problems, "", "", document)
                        .allowing(String.join(" ", KEYS));
        List<?> members = fields.required("members", List.class);
        List<?> clientHosts = fields.optional("client_hosts", List.class).orElse(List.of());
        return new ClusterSpec(
                        fields.required("cluster", String.class),
                        members.stream().map(entry -> node(fields, entry)).toList(),
                        clientHosts.stream().map(String::valueOf).toList(),
                        Path.of(fields.required("config_dir", String.class)),
                        fields.required("dcs", String.class),
                        Json.keyed(fields.required("settings", Map.class)))
                .with(
                        SECTIONS.keySet().stream()
                                .filter(key -> document.get(key) != null)
                                .map(key -> SECTIONS.get(key).apply(fields))
                                .toList());
    }

    private static ClusterNode node(SpecMapping file, Object entry) {
        Map<String, Object> values = entry instanceof Map<?, ?> map ? Json.keyed(map) : Map.of();
        Object name = values.getOrDefault("name", values.getOrDefault("host", "without a name"));
        SpecMapping fields =
                file.nested("members", "member " + name, values)
                        .allowing(
                                "name host site witness postgres_port rest_port raft_port settings");
        ClusterNode.Ports usual = ClusterNode.Ports.DEFAULT;
        return new ClusterNode(
                fields.required("name", String.class),
                fields.required("host", String.class),
                fields.optional("site", String.class),
                fields.optional("witness", Boolean.class).orElse(false),
                new ClusterNode.Ports(
                        fields.optional("postgres_port", Integer.class).orElse(usual.postgres()),
                        fields.optional("rest_port", Integer.class).orElse(usual.rest()),
                        fields.optional("raft_port", Integer.class).orElse(usual.raft())),
                Json.keyed(fields.optional("settings", Map.class).orElse(Map.of())));
    }
}
