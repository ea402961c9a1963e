package io.matriarch.postgres.os;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells that processes have ended which are no children of ours, so that nobody has to look at them
 * again and again: a small program waits for the kernel's word. Safe for use by any thread.
 */
public final class Exits implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Exits.class);
    private static final String PROGRAM = "matriarch-watch";

    /** The program's word for a system that does not tell. */
    private static final int CANNOT = 2;

    /** One that was killed is started again, but not in a spin. */
    private static final Duration AGAIN = Duration.ofMinutes(1);

    private final Map<Long, List<Runnable>> awaited = new HashMap<>();
    private Optional<Path> program;
    private Optional<Process> running = Optional.empty();
    private long startedAt;
    private boolean closed;

    /**
     * @param folder of the programs that the daemon starts beside itself
     */
    public Exits(Optional<Path> folder) {
        this.program = folder.map(each -> each.resolve(PROGRAM)).filter(Files::isExecutable);
    }

    /**
     * @param ended called once, on a thread that it must not hold up, when the process has ended,
     *     or when nobody waits for that any more: so look whether it has
     * @return false if nobody can tell now: then it is for the caller to look
     */
    public synchronized boolean await(ServerProcess process, Runnable ended) {
        if (!isRunning()) {
            return false;
        }
        awaited.computeIfAbsent(process.pid(), pid -> new ArrayList<>()).add(ended);
        try {
            var words = running.get().getOutputStream();
            words.write((process.pid() + "\n").getBytes(StandardCharsets.US_ASCII));
            words.flush();
        } catch (IOException e) {
            log.debug("could not write to {}: it has exited", PROGRAM, e);
        }
        return true;
    }

    private boolean isRunning() {
        long now = System.nanoTime();
        boolean early = startedAt != 0 && now - startedAt < AGAIN.toNanos();
        if (running.isPresent() || closed || program.isEmpty() || early) {
            return running.isPresent();
        }
        startedAt = now;
        ProcessBuilder builder =
                new ProcessBuilder(program.get().toString())
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().clear();
        try {
            running = Optional.of(heard(builder.start()));
        } catch (IOException e) {
            log.debug("could not start {}", program.get(), e);
        }
        return running.isPresent();
    }

    /** One whom nobody hears, because the machine has no thread left, would tell nothing. */
    private Process heard(Process started) {
        Thread reader = new Thread(() -> hear(started), "postgres-exits");
        reader.setDaemon(true);
        try {
            reader.start();
        } finally {
            if (!reader.isAlive()) {
                started.destroy();
            }
        }
        return started;
    }

    private void hear(Process from) {
        try (BufferedReader ends =
                new BufferedReader(
                        new InputStreamReader(from.getInputStream(), StandardCharsets.US_ASCII))) {
            for (String pid = ends.readLine(); pid != null; pid = ends.readLine()) {
                take(Long.parseLong(pid)).forEach(Runnable::run);
            }
        } catch (IOException e) {
            log.debug("could not read from {}", PROGRAM, e);
        } finally {
            from.destroy();
            from.onExit().thenAccept(this::lost);
        }
    }

    private synchronized List<Runnable> take(long pid) {
        return Optional.ofNullable(awaited.remove(pid)).orElse(List.of());
    }

    private void lost(Process ended) {
        List<Runnable> left = new ArrayList<>();
        synchronized (this) {
            running = Optional.empty();
            program = program.filter(path -> ended.exitValue() != CANNOT);
            awaited.values().forEach(left::addAll);
            awaited.clear();
        }
        left.forEach(Runnable::run);
    }

    /** The program ends with its input. */
    @Override
    public synchronized void close() {
        closed = true;
        awaited.clear();
        running.ifPresent(Process::destroy);
    }
}
