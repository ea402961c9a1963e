package io.matriarch.postgres.server;

import io.matriarch.engine.model.CopyProgress;
import io.matriarch.postgres.os.Cancellation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches a copy grow, and says so in the log and in the member's state. It has a thread of its
 * own, for which nobody waits: neither a slow disk nor a silent source delays anything else.
 */
public final class CopyMeter implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CopyMeter.class);

    /**
     * @param look between two measurements at least
     * @param tell between two lines in the log
     * @param patience without a new byte, before that is told
     */
    public record Pace(Duration look, Duration tell, Duration patience) {
        /** A source that writes its checkpoint slowly lets a copy wait for minutes. */
        public static final Pace USUAL =
                new Pace(Duration.ofSeconds(2), Duration.ofSeconds(30), Duration.ofMinutes(5));
    }

    /** Measuring takes at most one part in so many of the time. */
    private static final int SHARE = 50;

    /** As many measurements are remembered for the rate. */
    private static final int WINDOW = 10;

    private record Sample(long at, CopySize size) {}

    /** What is there; a walk that was given up tells nothing. */
    @FunctionalInterface
    public interface Measure {
        CopySize now(BooleanSupplier givenUp);
    }

    private final String title;
    private final Measure measure;
    private final Supplier<OptionalLong> databases;
    private final Pace pace;
    private final Cancellation closed = new Cancellation();
    private final Deque<Sample> samples = new ArrayDeque<>();
    private volatile Optional<CopyProgress> progress = Optional.empty();
    private volatile boolean waitsForCheckpoint;
    private boolean toldOfCheckpoint;
    private long grownAt;
    private long toldAt;
    private boolean stood;

    /**
     * @param title what is under way, for the log
     * @param databases how many bytes the source has; asked once, and may take its time
     */
    public CopyMeter(String title, Measure measure, Supplier<OptionalLong> databases, Pace pace) {
        this.title = title;
        this.measure = measure;
        this.databases = databases;
        this.pace = pace;
    }

    public void start(Executor threads) {
        CompletableFuture<OptionalLong> total = CompletableFuture.supplyAsync(databases, threads);
        threads.execute(() -> watch(total));
    }

    /** Sets whether the base backup waits for a checkpoint on its source. Any thread may call. */
    public void waitsForCheckpoint(boolean waits) {
        waitsForCheckpoint = waits;
    }

    /** Empty before the second measurement: one has no rate. */
    Optional<CopyProgress> progress() {
        return progress;
    }

    /** Returns at once, whatever a measurement waits for. */
    @Override
    public void close() {
        closed.cancel();
    }

    private void watch(CompletableFuture<OptionalLong> total) {
        grownAt = System.nanoTime();
        toldAt = grownAt;
        long took;
        do {
            long began = System.nanoTime();
            CopySize size = measure.now(closed::cancelled);
            if (closed.cancelled()) {
                return;
            }
            long now = System.nanoTime();
            took = now - began;
            // It may have failed: then there is no total.
            OptionalLong known =
                    total.isCompletedExceptionally()
                            ? OptionalLong.empty()
                            : total.getNow(OptionalLong.empty());
            learn(new Sample(now, size), known);
            progress.ifPresent(copy -> tell(now, copy));
        } while (closed.pause(longer(pace.look(), Duration.ofNanos(took * SHARE))));
    }

    private static Duration longer(Duration a, Duration b) {
        return a.compareTo(b) > 0 ? a : b;
    }

    private void learn(Sample sample, OptionalLong ofSource) {
        long bytes = sample.size().bytes();
        if (samples.isEmpty() || bytes != samples.getLast().size().bytes()) {
            grownAt = sample.at();
        }
        samples.addLast(sample);
        if (samples.size() > WINDOW) {
            samples.removeFirst();
        }
        if (samples.size() == 1) {
            return;
        }
        Sample first = samples.getFirst();
        double seconds = (sample.at() - first.at()) / 1e9;
        long rate = seconds > 0 ? (long) ((bytes - first.size().bytes()) / seconds) : 0;
        // WAL is no part of the databases: what came of it so far is all that is known of it.
        OptionalLong total =
                ofSource.isPresent()
                        ? OptionalLong.of(
                                Math.max(bytes, ofSource.getAsLong() + sample.size().wal()))
                        : ofSource;
        progress =
                Optional.of(new CopyProgress(bytes, total, Math.max(0, rate), waitsForCheckpoint));
    }

    private void tell(long now, CopyProgress copy) {
        boolean stands = now - grownAt >= pace.patience().toNanos();
        boolean due =
                now - toldAt >= pace.tell().toNanos()
                        || copy.waitsForCheckpoint() != toldOfCheckpoint;
        toldOfCheckpoint = copy.waitsForCheckpoint();
        if (stands != stood && stands) {
            log.warn(
                    "{} has made no progress for {} s ({}); still waiting: the source may be"
                            + " running a checkpoint or may be unreachable",
                    title,
                    pace.patience().toSeconds(),
                    copy.text());
        } else if (!stands && due) {
            log.info("{}: {}", title, copy.text());
            toldAt = now;
        }
        stood = stands;
    }
}
