package io.matriarch.postgres.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A file of the data directory that one daemon leaves to the next of the same member. The member's
 * name is its first line: a copy of the file in another member's directory says nothing.
 */
public final class MemberNote {
    private final Supplier<Installation> installation;
    private final String name;

    /** What this process has read or written last. */
    private List<String> known = List.of();

    MemberNote(Supplier<Installation> installation, String name) {
        this.installation = installation;
        this.name = name;
    }

    /** The lines after the name; none if there is no such file, or it is another member's. */
    synchronized List<String> read() throws IOException {
        Optional<String> text = ServerFiles.read(file());
        List<String> lines = text.map(t -> t.lines().toList()).orElse(List.of());
        boolean mine = !lines.isEmpty() && lines.get(0).equals(installation.get().memberName());
        known = mine ? lines.subList(1, lines.size()) : List.of();
        return known;
    }

    /** The file, unless there is no data directory to leave it in. */
    synchronized Optional<Path> write(String... lines) throws IOException {
        known = List.of(lines);
        return bring();
    }

    /**
     * A copy or a rewind has replaced the data directory, or there was none when it was written.
     * What an earlier process has left counts as well.
     */
    public synchronized void restore() throws IOException {
        if (!known.isEmpty()) {
            bring();
        }
    }

    private Optional<Path> bring() throws IOException {
        Path file = file();
        if (!Files.exists(file.resolveSibling("PG_VERSION"))) {
            return Optional.empty();
        }
        List<String> all = new ArrayList<>(List.of(installation.get().memberName()));
        all.addAll(known);
        installation.get().files().update(file, String.join("\n", all) + "\n");
        return Optional.of(file);
    }

    Path file() {
        return installation.get().dataPath().resolve(name);
    }
}
