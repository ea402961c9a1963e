package io.matriarch.cli.apply;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The earlier versions of a checkout's {@code cluster.yml}. */
final class GitHistory {
    private static final int VERSIONS = 200;

    private GitHistory() {}

    /** Whether a commit before or at HEAD has such a text. False outside a checkout. */
    static boolean has(Path directory, Predicate<String> version) {
        return git(
                        directory,
                        "log",
                        "--full-history",
                        "--max-count=" + VERSIONS,
                        "--format=%H",
                        "--",
                        "cluster.yml")
                .stream()
                .flatMap(String::lines)
                .flatMap(commit -> git(directory, "show", commit + ":./cluster.yml").stream())
                .anyMatch(version);
    }

    private static Optional<String> git(Path directory, String... arguments) {
        List<String> command = new ArrayList<>(List.of("git", "-C", directory.toString()));
        command.addAll(List.of(arguments));
        try {
            Process git =
                    new ProcessBuilder(command)
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start();
            String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return Optional.of(output).filter(_ -> git.onExit().join().exitValue() == 0);
        } catch (IOException _) {
            // Without git there is no checkout, and the run is refused as outdated.
            return Optional.empty();
        }
    }
}
