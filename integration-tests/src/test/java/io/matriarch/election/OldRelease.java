package io.matriarch.election;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The earlier releases. Each is built once, from the Git history. */
public enum OldRelease {
    /** Has no synchronous mode. */
    FIRST("72babd6"),
    /** The last release whose election has no terms. */
    SECOND("8fb68d3f"),
    /** Has terms, but no floor and no final position. */
    THIRD("defdaa03");

    private final String commit;

    OldRelease(String commit) {
        this.commit = commit;
    }

    boolean hasSynchronousMode() {
        return this != FIRST;
    }

    /**
     * Its distribution, in the cache directory that the scripts in {@code dev/} also use. The first
     * call builds all releases, so that no build takes the CPU from the cluster of a parallel test.
     */
    public Path home() throws IOException, InterruptedException {
        String xdg = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        Path caches =
                xdg.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(xdg);
        Path cache = Files.createDirectories(caches.resolve("matriarch"));
        try (FileChannel lock =
                FileChannel.open(
                        cache.resolve("releases.lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE)) {
            lock.lock();
            for (OldRelease release : values()) {
                if (!Files.exists(release.homeIn(cache))) {
                    release.build(cache);
                }
            }
        }
        return homeIn(cache);
    }

    private Path homeIn(Path cache) {
        return cache.resolve("release-" + commit);
    }

    /** A shallow clone lacks the commit. Run {@code git fetch --unshallow} there. */
    private void build(Path cache) throws IOException, InterruptedException {
        Path source = cache.resolve("release-" + commit + ".build");
        Shell.remove(source);
        String archive = Files.createDirectory(source).resolve("source.tar").toString();
        Shell.run("git", "-C", "..", "archive", "--output", archive, commit);
        Shell.run("tar", "-C", source.toString(), "-xf", archive);
        Shell.run(source.resolve("dev/build").toString());
        Files.move(source.resolve("distribution/target/matriarch"), homeIn(cache));
        Shell.remove(source);
    }
}
