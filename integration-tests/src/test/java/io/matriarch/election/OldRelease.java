package io.matriarch.election;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.stream.Stream;

/** The earlier releases. Each is built once, from the Git history. */
public enum OldRelease {
    /** Has no synchronous mode. */
    FIRST("72babd6"),
    /** The last release whose election has no terms. */
    SECOND("8fb68d3f"),
    /** Has terms, but no floor and no final position. */
    THIRD("defdaa03"),
    /** The first release with a floor and a final position. */
    FOURTH("602306fa"),
    /** Release 0.2.0, the first with {@code apply}. */
    FIFTH("2509132e"),
    /** Release 0.3.0, the first with backups and a virtual IP address in {@code cluster.yml}. */
    SIXTH("41ff4aca"),
    /** Release 0.4.0. */
    SEVENTH("b2202e93");

    private final String commit;

    OldRelease(String commit) {
        this.commit = commit;
    }

    /** The release with this abbreviated commit ID. */
    public static Optional<OldRelease> withCommit(String commit) {
        return Stream.of(values()).filter(release -> release.commit.equals(commit)).findFirst();
    }

    boolean hasSynchronousMode() {
        return this != FIRST;
    }

    boolean hasTerms() {
        return compareTo(THIRD) >= 0;
    }

    /**
     * Its distribution, in the cache directory that the scripts in {@code dev/} also use. The first
     * call builds all releases, so that no build takes the CPU from the cluster of a parallel test.
     */
    public Path home() throws IOException, InterruptedException {
        for (OldRelease release : values()) {
            release.build();
        }
        return homeIn(cache());
    }

    /** Like {@link #home}, but builds no other release. For a suite that needs only this one. */
    public Path build() throws IOException, InterruptedException {
        Path cache = cache();
        try (FileChannel lock = openLock(cache)) {
            lock.lock();
            if (!Files.exists(homeIn(cache))) {
                build("dev/build", "distribution/target/matriarch", homeIn(cache));
            }
        }
        return homeIn(cache);
    }

    /** The directory with the packages that its own {@code dev/package} builds. */
    public Path packages() throws IOException, InterruptedException {
        Path cache = cache();
        Path packages = cache.resolve("packages-" + commit);
        try (FileChannel lock = openLock(cache)) {
            lock.lock();
            if (!Files.exists(packages)) {
                build("dev/package", "target/packages", packages);
            }
        }
        return packages;
    }

    private static Path cache() throws IOException {
        String xdg = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        Path caches =
                xdg.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(xdg);
        return Files.createDirectories(caches.resolve("matriarch"));
    }

    private static FileChannel openLock(Path cache) throws IOException {
        return FileChannel.open(
                cache.resolve("releases.lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
    }

    private Path homeIn(Path cache) {
        return cache.resolve("release-" + commit);
    }

    /** A shallow clone lacks the commit. Run {@code git fetch --unshallow} there. */
    private void build(String script, String output, Path target)
            throws IOException, InterruptedException {
        Path source = target.resolveSibling("release-" + commit + ".build");
        Shell.remove(source);
        String archive = Files.createDirectory(source).resolve("source.tar").toString();
        Shell.run("git", "-C", "..", "archive", "--output", archive, commit);
        Shell.run("tar", "-C", source.toString(), "-xf", archive);
        Shell.run(source.resolve(script).toString());
        Files.move(source.resolve(output), target);
        Shell.remove(source);
    }
}
