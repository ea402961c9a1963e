package io.matriarch.daemon.logging;

import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Takes lines from any thread without making it wait, and writes them on a thread of its own.
 *
 * <p>Whoever reads the log may stop reading, and a disk may be full or hang. The threads that stop
 * a server in time also log, so it is lines that are lost then, and never time. How many were lost
 * is said at their place, as soon as something can be written again.
 */
final class Outlet {
    /** Where lines end up. Used by one thread; may block for as long as it likes. */
    interface Sink {
        /** Writes all of the line, or nothing that stays. */
        void write(byte[] line) throws IOException;

        default void close() throws IOException {}
    }

    /** Bytes that may wait, of a heap that has 64 MB at most. */
    private static final long ROOM = 4L << 20;

    /** What a waiting line costs besides its text. */
    private static final int FRAME = 80;

    /**
     * @param lostBefore lines that found no room after the one before this one
     * @param then runs when this one and all before it were dealt with
     */
    private record Line(byte[] text, long lostBefore, Runnable then) {
        long cost() {
            return text.length + FRAME;
        }
    }

    private final String name;
    private final Sink sink;
    private final Consumer<String> trouble;
    private final BlockingQueue<Line> waiting = new LinkedBlockingQueue<>();
    private final AtomicLong used = new AtomicLong();
    private final AtomicLong lost = new AtomicLong();
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile Function<String, byte[]> voice;
    private volatile int mostWaiting = Integer.MAX_VALUE;

    /** When the write that is in progress began. */
    private volatile OptionalLong writingSince = OptionalLong.empty();

    /** Of the writing thread: lines that the sink refused, and why. */
    private long refused;

    private String why = "";
    private boolean closed;

    /**
     * @param name of the thread
     * @param voice makes a line of what is to be said about lost ones
     * @param trouble hears once, on the writing thread, when the sink begins to refuse lines
     */
    Outlet(String name, Sink sink, Function<String, byte[]> voice, Consumer<String> trouble) {
        this.name = name;
        this.sink = sink;
        this.voice = voice;
        this.trouble = trouble;
    }

    void speakBy(Function<String, byte[]> next) {
        voice = next;
    }

    /** How many lines may wait, however short they are; empty = as many as there is room for. */
    void holdAtMost(OptionalInt lines) {
        mostWaiting = lines.orElse(Integer.MAX_VALUE);
    }

    void put(byte[] text) {
        long cost = text.length + FRAME;
        if (used.addAndGet(cost) > ROOM || waiting.size() >= mostWaiting) {
            used.addAndGet(-cost);
            lost.incrementAndGet();
            return;
        }
        add(new Line(text, lost.getAndSet(0), () -> {}));
    }

    /** How long the sink has blocked the current line; zero if no line is being written. */
    Duration blockedFor() {
        OptionalLong since = writingSince;
        return Duration.ofNanos(since.isPresent() ? System.nanoTime() - since.getAsLong() : 0);
    }

    private void add(Line line) {
        waiting.add(line);
        if (!started.getAndSet(true)) {
            Thread thread = new Thread(this::work, name);
            thread.setDaemon(true);
            try {
                thread.start();
            } catch (OutOfMemoryError e) {
                started.set(false); // the machine has no thread left: the next line tries again
            }
        }
    }

    /**
     * Waits until all lines that were put before are written.
     *
     * @return false if the time was not enough
     */
    boolean drain(Duration atMost) {
        return await(() -> {}, atMost);
    }

    /** Likewise, and closes the sink, however late that is. Nothing may be put afterwards. */
    boolean close(Duration atMost) {
        return await(this::closeSink, atMost);
    }

    private boolean await(Runnable last, Duration atMost) {
        CountDownLatch done = new CountDownLatch(1);
        Runnable then =
                () -> {
                    last.run();
                    done.countDown();
                };
        Line mark = new Line(new byte[0], lost.getAndSet(0), then);
        used.addAndGet(mark.cost());
        add(mark);
        try {
            return done.await(atMost.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void closeSink() {
        closed = true;
        try {
            sink.close();
        } catch (IOException e) {
            trouble.accept(ErrorText.of(e));
        }
    }

    private void work() {
        try {
            while (!closed) {
                Line line = waiting.take();
                writingSince = OptionalLong.of(System.nanoTime());
                try {
                    write(line);
                } catch (RuntimeException | Error e) {
                    // The top of this thread: one bad line must not end the log.
                    refused++;
                    why = ErrorText.of(e);
                }
                writingSince = OptionalLong.empty();
                used.addAndGet(-line.cost());
                line.then().run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // nobody does it, but a thread may end by it
        }
    }

    private void write(Line line) {
        long missing = refused + line.lostBefore();
        boolean unwritten = line.text().length > 0;
        // The last one that waits also tells of those that came after it.
        boolean last = waiting.isEmpty();
        try {
            tell(missing);
            missing = 0;
            if (unwritten) {
                sink.write(line.text());
                unwritten = false;
            }
            if (last) {
                missing = lost.getAndSet(0);
                tell(missing);
            }
        } catch (IOException e) {
            refuse(missing + (unwritten ? 1 : 0), ErrorText.of(e));
        }
    }

    private void tell(long lines) throws IOException {
        if (lines > 0) {
            sink.write(voice.apply(notice(lines)));
            refused = 0;
            why = "";
        }
    }

    private void refuse(long lines, String reason) {
        boolean first = refused == 0;
        refused = lines;
        why = reason;
        if (first) {
            trouble.accept(reason);
        }
    }

    private String notice(long lines) {
        return lines
                + (lines == 1 ? " line of this log was" : " lines of this log were")
                + " lost here, because "
                + (why.isEmpty() ? "the log destination was too slow" : "writing failed: " + why);
    }
}
