package io.matriarch.lab;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Where this machine has the programs of stores. */
final class Installed {
    private Installed() {}

    static Optional<Path> onPath(String program) {
        return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .filter(folder -> !folder.isEmpty())
                .map(folder -> Path.of(folder, program))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /**
     * The one on the PATH, or else the newest that the scripts in {@code dev/} made; one that they
     * built has a "v" before its version, and goes before one that they unpacked.
     */
    static Path program(String name, String script) throws LabException {
        return onPath(name)
                .or(() -> cached(name))
                .orElseThrow(
                        () ->
                                new LabException(
                                        "no "
                                                + name
                                                + " found; add it to PATH, or run "
                                                + script
                                                + " in the source tree to install it"));
    }

    private static Optional<Path> cached(String name) {
        return cached(name, file -> Files.isRegularFile(file) && Files.isExecutable(file));
    }

    /** The newest folder that a script in {@code dev/} made. */
    static Optional<Path> cachedFolder(String name) {
        return cached(name, Files::isDirectory);
    }

    private static Optional<Path> cached(String name, Predicate<Path> wanted) {
        Path cache =
                Optional.ofNullable(System.getenv("XDG_CACHE_HOME"))
                        .filter(path -> !path.isEmpty())
                        .map(Path::of)
                        .orElse(Path.of(System.getProperty("user.home"), ".cache"))
                        .resolve("matriarch");
        try (Stream<Path> files = Files.list(cache)) {
            return files.filter(file -> file.getFileName().toString().matches(name + "-v?\\d.*"))
                    .filter(wanted)
                    .max(Comparator.naturalOrder());
        } catch (IOException e) {
            return Optional.empty(); // no cache: nothing was made yet
        }
    }
}
