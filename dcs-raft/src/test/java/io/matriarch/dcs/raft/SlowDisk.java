package io.matriarch.dcs.raft;

import io.matriarch.backend.Daemons;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;

/**
 * Delays the flushes and votes of an in-process member, by holding the lock that each of them takes
 * to sync the log directory.
 */
final class SlowDisk implements AutoCloseable {
    /** Lets the waiting flush pass. */
    private static final long RELEASE_MICROS = 500;

    private final CountDownLatch closed = new CountDownLatch(1);
    private final CompletableFuture<Void> held = new CompletableFuture<>();

    SlowDisk(RaftServer.Division member, Duration delay) {
        LogDirectory directory = RatisMachine.of(member).logDirectory();
        Daemons.thread("slow-disk", () -> hold(directory, delay)).start();
        held.join();
    }

    private void hold(LogDirectory directory, Duration delay) {
        try {
            boolean ended = false;
            while (!ended) {
                synchronized (directory) {
                    held.complete(null);
                    ended = closed.await(delay.toMillis(), TimeUnit.MILLISECONDS);
                }
                ended |= closed.await(RELEASE_MICROS, TimeUnit.MICROSECONDS);
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException("interrupted while delaying the flushes", e);
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
