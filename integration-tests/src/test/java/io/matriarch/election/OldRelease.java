package io.matriarch.election;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The last release whose election has no terms. It is built once, from the Git history. */
final class OldRelease {
    private static final String COMMIT = "8fb68d3f";

    private OldRelease() {}

    /** Its distribution, in the cache directory that the scripts in {@code dev/} also use. */
    static Path home() throws IOException, InterruptedException {
        String xdg = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        Path caches =
                xdg.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(xdg);
        Path cache = Files.createDirectories(caches.resolve("matriarch"));
        Path home = cache.resolve("release-" + COMMIT);
        try (FileChannel lock =
                FileChannel.open(
                        cache.resolve("release-" + COMMIT + ".lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE)) {
            lock.lock();
            if (!Files.exists(home)) {
                build(cache.resolve("release-" + COMMIT + ".build"), home);
            }
        }
        return home;
    }

    /** A shallow clone lacks the commit. Run {@code git fetch --unshallow} there. */
    private static void build(Path source, Path home) throws IOException, InterruptedException {
        Shell.remove(source);
        String archive = Files.createDirectory(source).resolve("source.tar").toString();
        Shell.run("git", "-C", "..", "archive", "--output", archive, COMMIT);
        Shell.run("tar", "-C", source.toString(), "-xf", archive);
        Shell.run(source.resolve("dev/build").toString());
        Files.move(source.resolve("distribution/target/matriarch"), home);
        Shell.remove(source);
    }
}
