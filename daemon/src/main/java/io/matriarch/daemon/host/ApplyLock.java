package io.matriarch.daemon.host;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;

/**
 * The two locks in a host's file {@code .apply-lock}. One keeps other runs out. The other one makes
 * the next run wait for the last call of a killed run. The kernel releases both with the process.
 */
final class ApplyLock {
    private static final String FILE = ".apply-lock";
    private static final int RUN = 0;
    private static final int CALL = 1;
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(100);

    /** A process must not lock a region of a file twice. */
    private final Object calls = new Object();

    /** It stays open, because closing any descriptor of a file releases all its locks. */
    private Optional<FileChannel> channel = Optional.empty();

    private Optional<FileLock> run = Optional.empty();

    interface Task {
        void run() throws IOException;
    }

    private synchronized FileChannel open(Path directory) throws IOException {
        if (channel.isEmpty()) {
            TextFiles.createDirectory(directory);
            channel =
                    Optional.of(
                            FileChannel.open(
                                    directory.resolve(FILE),
                                    StandardOpenOption.CREATE,
                                    StandardOpenOption.READ,
                                    StandardOpenOption.WRITE));
        }
        return channel.get();
    }

    /** Returns the other run that has the lock, if there is one. */
    synchronized Optional<String> beginRun(Path directory, String holder) throws IOException {
        FileChannel file = open(directory);
        if (run.isEmpty()) {
            run = Optional.ofNullable(file.tryLock(RUN, 1, false));
        }
        if (run.isEmpty()) {
            ByteBuffer text = ByteBuffer.allocate((int) file.size());
            file.read(text, 0);
            String other = StandardCharsets.UTF_8.decode(text.flip()).toString();
            return Optional.of(other.isEmpty() ? "it has just begun" : other);
        }
        file.truncate(0).write(StandardCharsets.UTF_8.encode(holder), 0);
        return Optional.empty();
    }

    synchronized void endRun() throws IOException {
        if (run.isPresent()) {
            run.get().release();
        }
    }

    /**
     * Runs the task while no other agent changes this host.
     *
     * @param create false for a task that must leave no file behind
     */
    void alone(Path directory, boolean create, Task task) throws IOException {
        if (!create && Files.notExists(directory.resolve(FILE))) {
            task.run();
            return;
        }
        synchronized (calls) {
            FileChannel file = open(directory);
            long deadline = System.nanoTime() + PATIENCE.toNanos();
            FileLock call;
            while ((call = file.tryLock(CALL, 1, false)) == null) {
                if (System.nanoTime() - deadline > 0) {
                    throw new IOException(
                            "another matriarchctl apply is still changing " + directory);
                }
                Program.sleep(POLL);
            }
            try {
                task.run();
            } finally {
                call.release();
            }
        }
    }
}
