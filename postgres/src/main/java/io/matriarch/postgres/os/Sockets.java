package io.matriarch.postgres.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What {@code /proc} tells of the TCP connections of a process. */
public final class Sockets {
    // Columns of net/tcp, and the kernel's number for that state.
    private static final int STATE = 3;
    private static final int INODE = 9;
    private static final String ESTABLISHED = "01";

    private Sockets() {}

    /**
     * The names of those that the other end has accepted; each names one connection.
     *
     * @throws ProcFs.Unreadable if that cannot be told
     */
    public static Set<Path> established(long pid) {
        Set<Path> all =
                Stream.of("net/tcp", "net/tcp6")
                        .flatMap(table -> ProcFs.text(ProcFs.of(pid, table)).orElse("").lines())
                        .map(line -> line.trim().split(" +"))
                        .filter(
                                columns ->
                                        columns.length > INODE
                                                && columns[STATE].equals(ESTABLISHED))
                        .map(columns -> Path.of("socket:[" + columns[INODE] + "]"))
                        .collect(Collectors.toSet());
        Path open = ProcFs.of(pid, "fd");
        try (Stream<Path> files = Files.list(open)) {
            return files.flatMap(file -> ProcFs.link(pid, "fd/" + file.getFileName()).stream())
                    .filter(all::contains)
                    .collect(Collectors.toSet());
        } catch (NoSuchFileException e) {
            // The process has exited.
            return Set.of();
        } catch (IOException e) {
            throw new ProcFs.Unreadable(open, e);
        }
    }
}
