package io.matriarch.lab;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The peer's programs: those on the PATH, or else those that {@code dev/patroni} put aside.
 *
 * @param packages the folder of the latter; empty for the former
 */
public record Peer(Optional<Path> packages) {
    private static final String DAEMON = "patroni";
    private static final String TOOL = "patronictl";

    /** Empty if there is none on this machine. */
    public static Optional<Peer> find() {
        return Installed.onPath(DAEMON)
                .map(program -> new Peer(Optional.empty()))
                .or(() -> Installed.cachedFolder(DAEMON).map(Optional::of).map(Peer::new));
    }

    static LabException missing() {
        return new LabException(
                "no Patroni found; add it to PATH, or run dev/patroni in the source"
                        + " tree to install it");
    }

    /** The same, readable for the lab's account. */
    public Peer in(Scratch scratch) throws IOException {
        return packages.isEmpty() ? this : new Peer(Optional.of(scratch.readable(packages.get())));
    }

    public List<String> daemon(Path file) {
        return command(DAEMON, List.of(file.toString()));
    }

    List<String> tool(List<String> arguments) {
        return command(TOOL, arguments);
    }

    private List<String> command(String program, List<String> arguments) {
        List<String> start =
                packages.map(
                                folder ->
                                        List.of(
                                                "env",
                                                "PYTHONPATH=" + folder,
                                                folder.resolve("bin").resolve(program).toString()))
                        .orElse(List.of(program));
        return Stream.concat(start.stream(), arguments.stream()).toList();
    }

    /** The command that prints its version. */
    public List<String> versionCommand() {
        return command(DAEMON, List.of("--version"));
    }
}
