package io.matriarch.engine.config.load;

import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.dynamic.DynamicCheck;
import io.matriarch.engine.config.value.Problem;
import io.matriarch.engine.config.value.YamlText;
import io.matriarch.spi.Section;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads the local configuration: YAML files with the environment merged over them. Every problem
 * that cannot be worked around is a {@link io.matriarch.engine.config.value.ConfigException} with
 * one sentence; the rest are warnings. Opens no connection and looks for no binary.
 */
public final class ConfigLoader {
    private ConfigLoader() {}

    /**
     * @param config typed and complete
     * @param warnings one sentence each, with the place
     */
    public record Loaded(LocalConfig config, List<String> warnings) {
        public Loaded {
            warnings = List.copyOf(warnings);
        }
    }

    /** Like the other, without plug-ins of one's own. */
    public static Loaded load(
            Optional<Path> fileOrDirectory, Map<String, String> environment, boolean strict) {
        return load(fileOrDirectory, environment, strict, PlugIns.NONE);
    }

    /**
     * The configuration of a member.
     *
     * @param fileOrDirectory a YAML file, or a directory of them; empty for the environment alone
     * @param environment variables, as {@code System.getenv()} gives them
     * @param strict makes an unknown key an error
     * @param plugIns those that a section may name
     */
    public static Loaded load(
            Optional<Path> fileOrDirectory,
            Map<String, String> environment,
            boolean strict,
            PlugIns plugIns) {
        ConfigSources sources = sources(fileOrDirectory, environment, plugIns).filled();
        return new LocalDocument(sources, plugIns).load(strict);
    }

    /**
     * All that is wrong with the configuration of a member, and not only the first thing. The
     * arguments are those of {@link #load}.
     *
     * @throws io.matriarch.engine.config.value.ConfigException if it cannot be read at all
     */
    public static ConfigCheck check(
            Optional<Path> fileOrDirectory, Map<String, String> environment, PlugIns plugIns) {
        ConfigSources sources = sources(fileOrDirectory, environment, plugIns).filled();
        return new LocalDocument(sources, plugIns).check();
    }

    /**
     * Likewise, of a dynamic configuration.
     *
     * @param file in YAML or JSON
     * @throws io.matriarch.engine.config.value.ConfigException if it cannot be read at all
     */
    public static ConfigCheck checkDynamic(Path file) {
        ConfigSources sources = ConfigSources.read(Optional.of(file), Map.of(), Set.of()).filled();
        DynamicCheck check = DynamicCheck.of(sources.values(), sources.places());
        List<Problem> warnings =
                Stream.concat(
                                sources.warnings().stream().map(Problem::warning),
                                check.logged().stream())
                        .toList();
        return new ConfigCheck(
                sources.values(), sources.places(), check.problems(), warnings, Optional.empty());
    }

    /** Like the other, without plug-ins of one's own and with the file's own store. */
    public static Loaded loadForCtl(
            Optional<Path> fileOrDirectory,
            Map<String, String> environment,
            Optional<String> cluster) {
        return loadForCtl(
                fileOrDirectory,
                environment,
                cluster,
                Optional.empty(),
                Optional.empty(),
                PlugIns.NONE);
    }

    /** The environment with which this text is loaded in place of a file. */
    public static Map<String, String> inline(String config) {
        return Map.of("MATRIARCH_CONFIGURATION", config);
    }

    /** Reads any YAML file with the encodings, limits and errors of a configuration file. */
    public static String text(Path file) {
        return ConfigSources.text(file);
    }

    /** Parses the result of {@link #text}. */
    public static YamlText parse(Path file, String text) {
        return ConfigSources.parsed(file.toString(), text);
    }

    /** The files with the environment merged over them, as an unchecked document. */
    public static Map<String, Object> document(
            Optional<Path> fileOrDirectory, Map<String, String> environment) {
        return sources(fileOrDirectory, environment, PlugIns.NONE).values();
    }

    /** What the environment says, as a document. */
    public static Map<String, Object> environment(
            Map<String, String> environment, PlugIns plugIns) {
        return sources(Optional.empty(), environment, plugIns).values();
    }

    /**
     * The configuration of the command-line tool: any file with a DCS section. It gives no
     * warnings: most of the file is not the tool's.
     *
     * @param cluster named on the command line; empty for {@code scope} of the file
     * @param store a DCS section that takes the place of those in the file
     * @param namespace takes the place of the one in the file
     * @param plugIns those that a section may name
     */
    public static Loaded loadForCtl(
            Optional<Path> fileOrDirectory,
            Map<String, String> environment,
            Optional<String> cluster,
            Optional<Section> store,
            Optional<String> namespace,
            PlugIns plugIns) {
        LocalDocument document =
                new LocalDocument(sources(fileOrDirectory, environment, plugIns), plugIns);
        return new Loaded(document.ctl(cluster, store, namespace), List.of());
    }

    private static ConfigSources sources(
            Optional<Path> path, Map<String, String> environment, PlugIns plugIns) {
        Set<String> names = DcsSection.names(plugIns);
        names.add("citus");
        return ConfigSources.read(path, environment, names);
    }
}
