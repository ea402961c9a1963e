package io.matriarch.postgres.os;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The background processes of pgBackRest's {@code archive-async}. They leave the archiver's process
 * tree, so {@code archive_command} itself transfers no data, and they outlive PostgreSQL.
 */
public final class AsyncArchiver {
    private static final String COMMAND = "archive-push:async";

    private AsyncArchiver() {}

    /** The processes that do the work of this archiver's running command; empty if it runs none. */
    public static List<Long> withCommandOf(long archiver, Path dataDirectory) {
        List<Long> command = ProcFs.descendants(archiver);
        return command.isEmpty()
                ? command
                : Stream.concat(command.stream(), processes(dataDirectory)).toList();
    }

    /** Call this before the WAL of a stopped primary changes, which they could archive in part. */
    public static void kill(Path dataDirectory) {
        processes(dataDirectory)
                .map(ServerProcess::of)
                .flatMap(Optional::stream)
                .toList()
                .forEach(ServerProcess::kill);
    }

    private static Stream<Long> processes(Path dataDirectory) {
        String wal = dataDirectory.toAbsolutePath().normalize().resolve("pg_wal").toString();
        return ProcFs.all().stream()
                .filter(pid -> ProcFs.words(pid).containsAll(List.of(COMMAND, wal)))
                .flatMap(pid -> Stream.concat(Stream.of(pid), ProcFs.descendants(pid).stream()));
    }
}
