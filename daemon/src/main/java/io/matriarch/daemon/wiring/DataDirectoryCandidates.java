package io.matriarch.daemon.wiring;

import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.EncodedText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds every {@code data_dir} in a configuration that could not be loaded. It searches the text,
 * because the text may not be valid YAML. The caller must check what each directory contains.
 */
public final class DataDirectoryCandidates {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectoryCandidates.class);

    private static final Pattern COMMENT = Pattern.compile("(?m)(?:^|\\h)#.*");

    /** The value is in double quotes, in single quotes, or plain. */
    private static final Pattern SETTING =
            Pattern.compile("\\bdata_dir[\"']?\\h*:\\s*(?:\"([^\"\\v]+)|'([^'\\v]+)|([^,}\\v]+))");

    private static final Pattern VARIABLE =
            Pattern.compile("(?i)(PATRONI|MATRIARCH)_+POSTGRESQL_+DATA_DIR");

    private static final List<String> INLINE =
            List.of("MATRIARCH_CONFIGURATION", "PATRONI_CONFIGURATION");

    private DataDirectoryCandidates() {}

    /**
     * @param configuration a file, a directory of files, or empty for the environment alone
     */
    public static List<Path> find(Optional<Path> configuration, Map<String, String> environment) {
        List<String> names = new ArrayList<>();
        environment.forEach(
                (variable, value) -> {
                    if (VARIABLE.matcher(variable).matches()) {
                        names.add(value);
                    }
                });
        Optional<Path> existing = configuration.filter(Files::exists);
        if (existing.isPresent()) {
            files(existing.get()).forEach(file -> names.addAll(search(read(file))));
        } else {
            INLINE.forEach(name -> names.addAll(search(environment.getOrDefault(name, ""))));
        }
        return names.stream()
                .filter(name -> !name.isEmpty())
                .flatMap(DataDirectoryCandidates::path)
                .distinct()
                .toList();
    }

    private static List<String> search(String text) {
        List<String> values = new ArrayList<>();
        Matcher setting = SETTING.matcher(COMMENT.matcher(text).replaceAll(""));
        while (setting.find()) {
            for (int group = 1; group <= setting.groupCount(); group++) {
                if (setting.group(group) != null) {
                    values.add(setting.group(group).strip());
                }
            }
        }
        return values;
    }

    // The caller reports why the configuration is unusable, so failures here are only details.

    private static List<Path> files(Path path) {
        if (!Files.isDirectory(path)) {
            return List.of(path);
        }
        try (Stream<Path> entries = Files.list(path)) {
            return entries.filter(file -> file.toString().matches(".*\\.ya?ml")).sorted().toList();
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("could not list directory \"{}\"", path, e);
            return List.of();
        }
    }

    /** A pipe has been read already, and a second read could block. */
    private static String read(Path file) {
        try {
            return Files.isRegularFile(file) ? readAnyBytes(file) : "";
        } catch (IOException | ConfigException e) {
            LOG.debug("could not read file \"{}\"", file, e);
            return "";
        }
    }

    private static String readAnyBytes(Path file) throws IOException {
        try {
            return EncodedText.read(file);
        } catch (CharacterCodingException e) {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        }
    }

    private static Stream<Path> path(String name) {
        try {
            return Stream.of(Path.of(name));
        } catch (InvalidPathException e) {
            LOG.debug("ignoring an invalid data_dir", e);
            return Stream.empty();
        }
    }
}
