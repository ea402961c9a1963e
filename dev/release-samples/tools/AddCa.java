package tools;

import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.Renewal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/** Changes a cluster directory as {@code apply} does when it adds a CA, but needs no hosts. */
final class AddCa {
    private AddCa() {}

    public static void main(String[] arguments) {
        ClusterDirectory directory =
                new ClusterDirectory(
                        Path.of(arguments[0]).toAbsolutePath(), Instant.now(), Duration.ofDays(1));
        directory.update(
                directory.render(directory.read(true, System.err::println), Renewal.ADD_CA));
    }
}
