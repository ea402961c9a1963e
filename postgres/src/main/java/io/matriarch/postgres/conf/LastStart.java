package io.matriarch.postgres.conf;

import io.matriarch.postgres.os.LosslessText;
import io.matriarch.postgres.os.ShellWords;
import io.matriarch.postgres.server.ServerFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How the server was started last, as it wrote it down in {@code postmaster.opts}.
 *
 * @param options name, with underscores, to value
 * @param directory what {@code -D} named
 */
public record LastStart(Map<String, String> options, Optional<Path> directory) {
    private static final String DIRECTORY = "-D";

    public static LastStart of(Path data) throws IOException {
        return parse(ServerFiles.read(data.resolve("postmaster.opts")).orElse(""));
    }

    public static LastStart parse(String text) {
        Map<String, String> options = new TreeMap<>();
        Optional<Path> directory = Optional.empty();
        List<String> words = words(text.lines().findFirst().orElse(""));
        for (int i = 1; i < words.size(); i++) {
            String before = words.get(i - 1);
            String word = words.get(i);
            String option =
                    before.equals("-c") ? word : word.startsWith("--") ? word.substring(2) : "";
            int equals = option.indexOf('=');
            if (equals > 0) {
                options.put(
                        option.substring(0, equals).replace('-', '_'),
                        option.substring(equals + 1));
            } else if (before.equals(DIRECTORY)) {
                directory = Optional.of(LosslessText.path(word));
            }
        }
        return new LastStart(options, directory);
    }

    private static List<String> words(String line) {
        try {
            return ShellWords.split(line);
        } catch (IllegalArgumentException e) {
            return List.of(); // the server writes a quotation mark in a value as it is
        }
    }

    /** The main file that it read; empty if that cannot be told, or is not there any more. */
    Optional<Path> configuration() {
        return Optional.ofNullable(options.get("config_file"))
                .map(LosslessText::path)
                .or(() -> directory.map(folder -> folder.resolve(ForeignConfig.NAME)))
                // A relative name says nothing without the place where the server was started.
                .filter(file -> file.isAbsolute() && Files.isRegularFile(file));
    }
}
