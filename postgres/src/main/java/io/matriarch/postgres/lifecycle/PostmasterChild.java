package io.matriarch.postgres.lifecycle;

import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.os.ServerProcess;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A child process of the postmaster, as /proc shows it. A server that is shutting down accepts no
 * connections, so SQL cannot tell what it is waiting for.
 *
 * @param title the process title, as {@code ps} shows it
 */
record PostmasterChild(ServerProcess process, String title) {
    /** A file descriptor in an epoll set, and the events that are awaited; see proc(5). */
    private static final Pattern EPOLL_ENTRY =
            Pattern.compile("tfd: +\\d+ events: +(\\p{XDigit}+)");

    private static final int EPOLLOUT = 4;

    /** Reads from a latch also count as I/O, but add up to much less than this. */
    private static final long READ_STEP = 64 * 1024;

    /** The role of a process in a shutdown. */
    enum Kind {
        CHECKPOINTER(": checkpointer\\b"),
        ARCHIVER(": archiver\\b"),
        WAL_SENDER(": walsender "),
        /** Runs until the others have exited, and delays nothing. */
        SERVICE(": ((sys)?logger$|stats collector$|io worker \\d)"),
        /** Is told to exit first: a client backend, a worker or the startup process. */
        BACKEND("");

        private final Pattern title;

        Kind(String title) {
            this.title = Pattern.compile(title);
        }
    }

    static List<PostmasterChild> of(ServerProcess postmaster) {
        return ProcFs.children(postmaster.pid()).stream()
                .flatMap(pid -> ServerProcess.of(pid).stream())
                .map(process -> new PostmasterChild(process, ProcFs.title(process.pid())))
                .filter(child -> !child.title().isEmpty())
                .toList();
    }

    long pid() {
        return process.pid();
    }

    Kind kind() {
        return kindOf(title);
    }

    static Kind kindOf(String title) {
        for (Kind kind : Kind.values()) {
            if (kind.title.matcher(title).find()) {
                return kind;
            }
        }
        return Kind.BACKEND;
    }

    /** Whether a signal such as SIGSTOP has suspended the process. */
    static boolean isSuspended(ServerProcess process) {
        return ProcFs.stat(process.pid()).filter(stat -> stat.state() == 'T').isPresent();
    }

    /** The programs that it runs, such as {@code archive_command} or {@code COPY ... PROGRAM}. */
    List<ServerProcess> commands() {
        return ProcFs.descendants(pid()).stream()
                .flatMap(pid -> ServerProcess.of(pid).stream())
                .toList();
    }

    /** Whether a WAL sender has a socket that is full, because its client does not read. */
    boolean isBlockedOnWrite() {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(ProcFs.of(pid(), "fdinfo"))) {
            for (Path file : files) {
                Matcher entry = EPOLL_ENTRY.matcher(ProcFs.optionalText(file).orElse(""));
                while (entry.find()) {
                    if ((Long.parseLong(entry.group(1), 16) & EPOLLOUT) != 0) {
                        return true;
                    }
                }
            }
            return false;
        } catch (IOException | DirectoryIteratorException e) {
            return false; // It has exited, or /proc hides it.
        }
    }

    /**
     * A value that changes while a WAL sender or the archiver makes progress. The title alone is
     * not enough, because {@code update_process_title} may be off.
     */
    String progress() {
        if (kind() == Kind.ARCHIVER) {
            return title + ProcFs.children(pid());
        }
        return title + ProcFs.bytesRead(pid()) / READ_STEP;
    }
}
