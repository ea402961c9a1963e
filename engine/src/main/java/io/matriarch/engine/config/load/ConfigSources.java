package io.matriarch.engine.config.load;

import io.matriarch.engine.codec.InputLimits;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.EncodedText;
import io.matriarch.engine.config.value.Places;
import io.matriarch.engine.config.value.YamlText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The local document, merged from its files and the environment.
 *
 * @param values the merged document
 * @param places where each key stands
 * @param warnings of the parser
 */
record ConfigSources(Map<String, Object> values, Places places, List<String> warnings) {
    private static final char NO_BREAK_SPACE = '\u00a0';

    /** YAML takes the opening bracket of an unquoted IPv6 address for the start of a list. */
    private static final Pattern UNQUOTED_IPV6 =
            Pattern.compile("(?m)^[^#'\"\\n]*\\[[0-9a-fA-F.]*:[0-9a-fA-F:.]+]:[0-9]");

    /**
     * @param path a file, or a directory whose {@code .yml} and {@code .yaml} files are merged in
     *     the order of their names
     * @param sections names of DCS sections, for the generic variables
     */
    static ConfigSources read(
            Optional<Path> path, Map<String, String> environment, Set<String> sections) {
        Optional<String> inline =
                Stream.of("MATRIARCH_CONFIGURATION", "PATRONI_CONFIGURATION")
                        .filter(name -> !environment.getOrDefault(name, "").isEmpty())
                        .findFirst();
        boolean exists = path.filter(Files::exists).isPresent();
        if (!exists && inline.isPresent()) {
            // The peer's rule: this text stands alone, without the other variables.
            String name = inline.get();
            return empty("environment variable " + name).with(name, environment.get(name));
        }
        if (path.isPresent() && !exists) {
            throw new ConfigException(
                    "configuration file "
                            + path.get()
                            + " does not exist or is not accessible; specify an existing file or directory");
        }
        return path.map(ConfigSources::files)
                .orElse(empty("environment"))
                .with(EnvironmentVariables.read(environment, sections));
    }

    /** Refuses a document that holds nothing at all. */
    ConfigSources filled() {
        if (values.isEmpty()) {
            throw new ConfigException(
                    "Config is empty. Specify a YAML file, or set PATRONI_* variables");
        }
        return this;
    }

    private static ConfigSources empty(String name) {
        return new ConfigSources(Map.of(), new Places(Map.of(), name), List.of());
    }

    private static ConfigSources files(Path path) {
        ConfigSources sources = empty(path.toString());
        long size = 0;
        for (Path file : Files.isDirectory(path) ? listed(path) : List.of(path)) {
            String text = text(file);
            size += text.length();
            try {
                InputLimits.checkSize(size);
                sources = sources.with(file.toString(), text);
                InputLimits.checkStructure(sources.values);
            } catch (InputLimits.Exceeded e) {
                throw new ConfigException(
                        "could not read the files in " + path + ": " + e.getMessage(), e);
            }
        }
        return sources;
    }

    private static List<Path> listed(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            List<Path> files =
                    entries.filter(file -> file.toString().matches(".*\\.ya?ml"))
                            .filter(Files::isRegularFile)
                            .sorted()
                            .toList();
            if (files.isEmpty()) {
                throw new ConfigException(
                        directory + " contains no .yml or .yaml file; put the configuration there");
            }
            return files;
        } catch (IOException e) {
            throw unreadable(directory, e);
        }
    }

    static String text(Path file) {
        try {
            return EncodedText.readLimited(file);
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    private static ConfigException unreadable(Path file, IOException e) {
        String reason =
                e instanceof java.nio.file.AccessDeniedException
                        ? "permission denied; check its owner and mode"
                        : e instanceof java.nio.charset.CharacterCodingException
                                ? "the encoding is neither UTF-8 nor UTF-16; save it as UTF-8"
                                : e.getMessage();
        return new ConfigException("could not read " + file + ": " + reason, e);
    }

    /** What looks like a blank and is none leads to errors that nobody sees in the file. */
    static YamlText parsed(String source, String text) {
        try {
            return YamlText.parse(source, text);
        } catch (ConfigException e) {
            if (UNQUOTED_IPV6.matcher(text).find()) {
                throw new ConfigException(
                        e.getMessage() + "; put IPv6 addresses in quotes, such as '[::1]:8008'", e);
            }
            int place = text.indexOf(NO_BREAK_SPACE);
            if (place < 0) {
                throw e;
            }
            throw new ConfigException(
                    "%s; line %d contains a no-break space, perhaps copied from a web page; replace it with a normal space"
                            .formatted(
                                    e.getMessage(),
                                    text.substring(0, place).chars().filter(c -> c == '\n').count()
                                            + 1),
                    e);
        }
    }

    private ConfigSources with(String source, String text) {
        YamlText yaml = parsed(source, text);
        if (!(yaml.value() instanceof Map<?, ?> map)) {
            throw new ConfigException(
                    "invalid config file " + source + ": it does not contain a YAML mapping");
        }
        return merged(Json.keyed(map), yaml.places(), yaml.warnings());
    }

    private ConfigSources with(EnvironmentVariables.Document environment) {
        return merged(environment.values(), environment.places(), environment.warnings());
    }

    private ConfigSources merged(
            Map<String, Object> later, Map<String, String> laterPlaces, List<String> more) {
        List<String> all = new ArrayList<>(warnings);
        all.addAll(more);
        return new ConfigSources(
                new LinkedHashMap<>(DynamicConfig.patch(values, later)),
                places.with(laterPlaces),
                List.copyOf(all));
    }
}
