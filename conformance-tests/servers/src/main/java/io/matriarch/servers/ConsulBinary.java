package io.matriarch.servers;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.conformance.server.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The versions of Consul that {@code dev/consul} installs into the cache. */
public enum ConsulBinary {
    /** The Consul on the PATH, or else the pinned version. */
    CURRENT("consul-v1.22.5"),
    /** The version of conda-forge. */
    OLD("consul-1.7.3");

    private final String fileName;

    ConsulBinary(String fileName) {
        this.fileName = fileName;
    }

    /** The current version is optional, because it takes long to build. */
    public static ConsulBinary newest() {
        return CURRENT.find().isPresent() ? CURRENT : OLD;
    }

    /** Skips the test if this version is not installed. */
    Path require() {
        Optional<Path> found = find();
        assumeTrue(
                found.isPresent(),
                () -> fileName + " is not there, so this test was not run; run dev/consul");
        return found.orElseThrow();
    }

    private Optional<Path> find() {
        return this == CURRENT ? Programs.onPath("consul").or(this::cached) : cached();
    }

    private Optional<Path> cached() {
        Path cache =
                Optional.ofNullable(System.getenv("XDG_CACHE_HOME"))
                        .filter(path -> !path.isEmpty())
                        .map(Path::of)
                        .orElse(Path.of(System.getProperty("user.home"), ".cache"));
        return Optional.of(cache.resolve("matriarch").resolve(fileName))
                .filter(Files::isExecutable);
    }
}
