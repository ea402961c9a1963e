package io.matriarch.postgres.os;

import io.matriarch.spi.ErrorText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What Linux says about processes. Everything is read at the moment of the call; a process that
 * vanishes meanwhile is simply not there. That it cannot be read for another reason (no file
 * handles, no rights, an error of the kernel) says nothing, and must never look like its end: that
 * is {@link Unreadable}.
 */
public final class ProcFs {
    private static final Path PROC = Path.of("/proc");

    private static final String NO_SUCH_PROCESS = "No such process";

    /** Ends the name of a file that has been removed since. */
    private static final String DELETED = " (deleted)";

    /** The columns key, shmid, perms, size, cpid, lpid and nattch, which is not 0. */
    private static final Pattern ATTACHED_SEGMENT =
            Pattern.compile(" *+(?:\\S++ ++){4}(\\d++) ++\\d++ ++[1-9]");

    private static final Pattern IO_BYTES = Pattern.compile("(?m)^([rw])char: (\\d+)");

    /** A longer {@code execve} may be that of an unrelated process on a hung disk. */
    private static final Duration EXEC_LIMIT = Duration.ofMillis(500);

    private static final Duration EXEC_POLL = Duration.ofMillis(1);
    private static final int ENVIRONMENT_BUFFER = 32 * 1024;

    // Fields of /proc/PID/stat, counted from the state.
    private static final int VSIZE = 20;
    private static final int START_CODE = 23;
    private static final int ENV_START = 47;
    private static final int ENV_END = 48;

    private ProcFs() {}

    /** Whether the process lives cannot be told now. */
    public static final class Unreadable extends UncheckedIOException {
        private static final long serialVersionUID = 1L;

        Unreadable(Path file, IOException cause) {
            super("could not read " + file + ": " + ErrorText.of(cause), cause);
        }
    }

    /**
     * @param state the kernel's letter
     * @param startTicks since boot; with the pid it names one process for ever
     */
    public record Stat(char state, long parent, long startTicks) {
        /** A zombie runs no code and holds no file: it only waits for its parent to read it. */
        public boolean dead() {
            return state == 'Z' || state == 'X' || state == 'x';
        }

        private static final int PARENT = 1;
        private static final int START = 19;

        /** By hand: this is read fifty times a second. */
        public static Optional<Stat> parse(String text) {
            int state = text.lastIndexOf(')') + 2;
            int parent = field(text, state, PARENT);
            int start = field(text, state, START);
            if (state < 2 || parent < 0 || start < 0) {
                return Optional.empty();
            }
            return Optional.of(
                    new Stat(text.charAt(state), number(text, parent), number(text, start)));
        }

        /** Where a field begins that comes some fields after the one at {@code from}, or -1. */
        private static int field(String text, int from, int after) {
            int at = from;
            for (int passed = 0; passed < after; passed++) {
                at = text.indexOf(' ', at) + 1;
                if (at == 0) {
                    return -1;
                }
            }
            return at < text.length() ? at : -1;
        }

        private static long number(String text, int from) {
            int end = text.indexOf(' ', from);
            return Long.parseLong(text, from, end < 0 ? text.length() : end, 10);
        }
    }

    /**
     * @return empty if there is no such process
     * @throws Unreadable if that cannot be told
     */
    public static Optional<Stat> stat(long pid) {
        return text(pid, "stat").flatMap(Stat::parse);
    }

    /**
     * Variables as NAME=VALUE; empty if they are not ours to read. The kernel shows none during an
     * {@code execve}, so this waits briefly for such a call to finish.
     */
    static List<String> environment(long pid) {
        long deadline = System.nanoTime() + EXEC_LIMIT.toNanos();
        try {
            String variables = readEnvironment(pid);
            while (variables.isEmpty() && mayHaveEnvironment(pid) && System.nanoTime() < deadline) {
                LockSupport.parkNanos(EXEC_POLL.toNanos());
                variables = readEnvironment(pid);
            }
            return List.of(variables.split("\0"));
        } catch (IOException | Unreadable e) {
            return List.of(); // gone, or another user's: nothing that this daemon has started
        }
    }

    /** An {@code execve} between two reads would cut the text short, so the first read is large. */
    private static String readEnvironment(long pid) throws IOException {
        try (InputStream in = Files.newInputStream(of(pid, "environ"))) {
            byte[] start = new byte[ENVIRONMENT_BUFFER];
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            bytes.write(start, 0, Math.max(0, in.read(start)));
            in.transferTo(bytes);
            return bytes.toString(NativeText.CHARSET);
        }
    }

    /** False for a kernel thread, a process that is exiting, and one without any variable. */
    private static boolean mayHaveEnvironment(long pid) {
        String stat = text(pid, "stat").orElse("");
        int state = stat.lastIndexOf(')') + 2;
        IntToLongFunction value = index -> Stat.number(stat, Stat.field(stat, state, index));
        if (Stat.field(stat, state, ENV_END) < 0 || value.applyAsLong(VSIZE) == 0) {
            return false;
        }
        // An execve sets the address of the code after it has set up the environment.
        return value.applyAsLong(START_CODE) == 0
                || value.applyAsLong(ENV_START) != value.applyAsLong(ENV_END);
    }

    /** The command line; a server process shows its title as the only word. */
    public static List<String> words(long pid) {
        return List.of(text(pid, "cmdline").orElse("").split("\0"));
    }

    /** The same in one. */
    public static String title(long pid) {
        return String.join(" ", words(pid)).trim();
    }

    /** Base name of the executable; empty if it cannot be read. */
    public static Optional<String> executable(long pid) {
        return link(pid, "exe").map(path -> path.getFileName().toString().replace(DELETED, ""));
    }

    /** Whether the file of its executable was replaced or removed since the process started. */
    public static boolean isExecutableDeleted(long pid) {
        return link(pid, "exe").filter(path -> path.toString().endsWith(DELETED)).isPresent();
    }

    /** Where it works, also if that directory was removed meanwhile. */
    public static Optional<Path> directory(long pid) {
        return link(pid, "cwd")
                .map(
                        path ->
                                path.toString().contains(DELETED)
                                        ? Path.of(path.toString().replace(DELETED, ""))
                                        : path);
    }

    public static List<Long> children(long pid) {
        // This file exists only where the kernel was built with it; the walk below always works.
        Optional<String> listed = text(pid, "task/" + pid + "/children");
        if (listed.isPresent()) {
            List<Long> pids = new ArrayList<>();
            for (String word : listed.get().trim().split(" ")) {
                if (!word.isEmpty()) {
                    pids.add(Long.parseLong(word));
                }
            }
            return pids;
        }
        return all().stream().filter(each -> isChild(each, pid)).toList();
    }

    private static boolean isChild(long pid, long parent) {
        try {
            return stat(pid).filter(s -> s.parent() == parent).isPresent();
        } catch (Unreadable e) {
            if (e.getCause() instanceof AccessDeniedException) {
                return false; // another user's, where /proc hides them
            }
            throw e;
        }
    }

    /**
     * The bytes that the threads of a process have read and written, without those of its children.
     *
     * @throws Unreadable for a process of another user, or if the kernel does not count
     */
    public static long ioBytes(long pid) {
        Path tasks = of(pid, "task");
        long bytes = 0;
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(tasks)) {
            for (Path thread : threads) {
                bytes += sum(Files.readString(thread.resolve("io")), "rw");
            }
        } catch (IOException | DirectoryIteratorException e) {
            // The files of a process that is exiting belong to root.
            if (stat(pid).filter(stat -> !stat.dead()).isPresent() && !title(pid).isEmpty()) {
                throw new Unreadable(tasks, new IOException(ErrorText.of(e), e));
            }
        }
        return bytes;
    }

    /** The bytes that a process has read; 0 if it is gone, or if the kernel hides its counters. */
    public static long bytesRead(long pid) {
        return sum(optionalText(of(pid, "io")).orElse(""), "r");
    }

    /** Like {@link #bytesRead}, for writes. */
    public static long bytesWritten(long pid) {
        return sum(optionalText(of(pid, "io")).orElse(""), "w");
    }

    private static long sum(String counters, String directions) {
        return IO_BYTES.matcher(counters)
                .results()
                .filter(counter -> directions.contains(counter.group(1)))
                .mapToLong(counter -> Long.parseLong(counter.group(2)))
                .sum();
    }

    /** Also a zombie, and also one that cannot be looked at. */
    public static boolean exists(long pid) {
        return !Files.notExists(PROC.resolve(Long.toString(pid)));
    }

    /** Children, their children and so on; parents before their children. */
    public static List<Long> descendants(long pid) {
        List<Long> found = new ArrayList<>(children(pid));
        for (int i = 0; i < found.size(); i++) {
            for (Long child : children(found.get(i))) {
                if (!found.contains(child)) {
                    found.add(child);
                }
            }
        }
        return found;
    }

    public static List<Long> all() {
        List<Long> pids = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(PROC, "[0-9]*")) {
            for (Path entry : entries) {
                pids.add(Long.parseLong(entry.getFileName().toString()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("could not list the processes in /proc", e);
        } catch (DirectoryIteratorException e) {
            throw new UncheckedIOException("could not list the processes in /proc", e.getCause());
        }
        return pids;
    }

    /**
     * The processes that created the System V shared memory segments that are in use. Every
     * postmaster is among them.
     */
    public static List<Long> sharedMemoryCreators() {
        List<Long> pids = new ArrayList<>();
        for (String line : text(PROC.resolve("sysvipc/shm")).orElse("").split("\n")) {
            Matcher segment = ATTACHED_SEGMENT.matcher(line);
            if (segment.lookingAt()) {
                pids.add(Long.parseLong(segment.group(1)));
            }
        }
        return pids;
    }

    /** The effective user of this process; 0 is root. */
    public static int ownUser() {
        String status = text(ProcessHandle.current().pid(), "status").orElse("");
        return status.lines()
                .filter(line -> line.startsWith("Uid:"))
                .map(line -> Integer.parseInt(line.trim().split("\\s+")[2]))
                .findFirst()
                .orElse(-1);
    }

    public static Optional<Path> link(long pid, String name) {
        Path file = of(pid, name);
        try {
            return Optional.of(Files.readSymbolicLink(file));
        } catch (AccessDeniedException e) {
            // Another user's. The server runs with our rights, or it could not open our files.
            return Optional.empty();
        } catch (IOException e) {
            if (gone(e)) {
                return Optional.empty();
            }
            throw new Unreadable(file, e);
        }
    }

    private static Optional<String> text(long pid, String name) {
        return text(of(pid, name));
    }

    /** A file of a process. */
    public static Path of(long pid, String name) {
        return PROC.resolve(Long.toString(pid)).resolve(name);
    }

    /** Like {@link #text}, for the files that hardened kernels hide. */
    public static Optional<String> optionalText(Path file) {
        try {
            return text(file);
        } catch (Unreadable e) {
            return Optional.empty();
        }
    }

    public static Optional<String> text(Path file) {
        try {
            return Optional.of(new String(Files.readAllBytes(file), NativeText.CHARSET));
        } catch (IOException e) {
            if (gone(e)) {
                return Optional.empty();
            }
            throw new Unreadable(file, e);
        }
    }

    /**
     * A process that ends between the opening and the reading of its file is told by ESRCH, which
     * Java passes on as text only. In another language the text is not known: then it counts as
     * unreadable once, and as gone at the next look.
     */
    static boolean gone(IOException failure) {
        return failure instanceof NoSuchFileException
                || String.valueOf(failure.getMessage()).contains(NO_SUCH_PROCESS);
    }
}
