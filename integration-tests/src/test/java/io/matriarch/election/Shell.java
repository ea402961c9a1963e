package io.matriarch.election;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs short commands with the rights of the test. */
public final class Shell {
    private Shell() {}

    /** Returns the command's output, and throws if its exit code is not 0. */
    static String run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("could not run \"" + String.join(" ", command) + "\": " + output);
        }
        return output.strip();
    }

    /** Replaces {@code target} with a copy of {@code source} that has the same owner. */
    public static void copy(Path source, Path target) throws IOException, InterruptedException {
        remove(target);
        run("cp", "-a", "--sparse=always", source.toString(), target.toString());
    }

    public static void remove(Path directory) throws IOException, InterruptedException {
        run("rm", "-rf", directory.toString());
    }

    /** Copies a cluster's logs to a directory that outlives the test, and returns it. */
    public static Path keepLogs(Path cluster, String name)
            throws IOException, InterruptedException {
        Path kept = Path.of("target", "election-logs", name).toAbsolutePath();
        remove(kept);
        Files.createDirectories(kept);
        try (DirectoryStream<Path> logs = Files.newDirectoryStream(cluster, "*.log")) {
            for (Path log : logs) {
                Files.copy(log, kept.resolve(log.getFileName()));
            }
        }
        return kept;
    }
}
