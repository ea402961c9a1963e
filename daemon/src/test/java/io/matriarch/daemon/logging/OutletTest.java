package io.matriarch.daemon.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log that is not taken loses lines, and no time. */
class OutletTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int MANY = 100_000;

    private final List<String> written = new ArrayList<>();
    private final List<String> troubles = new ArrayList<>();

    @TempDir Path dir;

    @Test
    void nobodyReads() {
        Semaphore reader = new Semaphore(0);
        Outlet outlet = readBy(reader);
        for (int i = 0; i < MANY; i++) {
            outlet.put(bytes("line " + i));
        }
        assertThat(outlet.drain(Duration.ofMillis(1))).as("the end of the process").isFalse();
        reader.release(Integer.MAX_VALUE);
        assertThat(outlet.drain(LIMIT)).isTrue();
        List<String> notices = written.stream().filter(l -> l.contains("were lost")).toList();
        assertThat(notices).hasSize(1);
        assertThat(notices.get(0)).contains("the log destination was too slow");
        int lost = Integer.parseInt(notices.get(0).split(" ")[0]);
        assertThat(lost).isPositive().isEqualTo(MANY - (written.size() - 1));
        assertThat(written.get(0)).isEqualTo("line 0");
        outlet.put(bytes("later"));
        assertThat(outlet.drain(LIMIT)).isTrue();
        assertThat(written).endsWith("later");
    }

    @Test
    void aBlockedSinkIsNoticedUntilItWritesAgain() throws InterruptedException {
        Semaphore reader = new Semaphore(0);
        Outlet outlet = readBy(reader);
        assertThat(outlet.blockedFor()).isZero();
        outlet.put(bytes("line"));
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (!reader.hasQueuedThreads() && System.nanoTime() - deadline < 0) {
            Thread.sleep(1);
        }
        assertThat(outlet.blockedFor()).isPositive();
        reader.release();
        assertThat(outlet.drain(LIMIT)).isTrue();
        assertThat(outlet.blockedFor()).isZero();
    }

    @Test
    void noMoreLinesWaitThanAreAllowed() {
        Semaphore reader = new Semaphore(0);
        Outlet outlet = readBy(reader);
        outlet.holdAtMost(OptionalInt.of(3));
        for (int i = 0; i < 10; i++) {
            outlet.put(bytes("line " + i));
        }
        reader.release(Integer.MAX_VALUE);
        assertThat(outlet.drain(LIMIT)).isTrue();
        List<String> lines = written.stream().filter(l -> l.startsWith("line ")).toList();
        // One more than wait may be in the hands of the writer.
        assertThat(lines).hasSizeBetween(3, 4);
        int lost =
                written.stream()
                        .filter(l -> l.contains("lost here"))
                        .mapToInt(l -> Integer.parseInt(l.split(" ")[0]))
                        .sum();
        assertThat(lost).isEqualTo(10 - lines.size());
    }

    @Test
    void theDiskIsFull() {
        AtomicBoolean full = new AtomicBoolean(true);
        Outlet outlet =
                outlet(
                        line -> {
                            if (full.get()) {
                                throw new IOException("No space left on device");
                            }
                            written.add(text(line));
                        });
        outlet.put(bytes("one"));
        outlet.put(bytes("two"));
        assertThat(outlet.drain(LIMIT)).isTrue();
        full.set(false);
        outlet.put(bytes("three"));
        assertThat(outlet.drain(LIMIT)).isTrue();
        assertThat(written)
                .containsExactly(
                        "2 lines of this log were lost here, because writing failed: No"
                                + " space left on device",
                        "three");
        assertThat(troubles).containsExactly("No space left on device");
    }

    @Test
    void fullFilesAreNumbered() throws Exception {
        Path file = dir.resolve("logs").resolve("x.log");
        Outlet outlet = outlet(new RolledFile(file, 10, 2, OptionalInt.empty()));
        for (String line :
                List.of("aaaa\n", "bbbb\n", "cccc\n", "dddd\n", "eeee\n", "ffff\n", "g\n")) {
            outlet.put(bytes(line));
        }
        assertThat(outlet.close(LIMIT)).isTrue();
        assertThat(Files.readString(file)).isEqualTo("g\n");
        assertThat(Files.readString(file.resolveSibling("x.log.1"))).isEqualTo("eeee\nffff\n");
        assertThat(Files.readString(file.resolveSibling("x.log.2"))).isEqualTo("cccc\ndddd\n");
        assertThat(file.resolveSibling("x.log.3")).doesNotExist();
    }

    /** Takes a line for each permit. */
    private Outlet readBy(Semaphore reader) {
        return outlet(
                line -> {
                    reader.acquireUninterruptibly();
                    written.add(text(line));
                });
    }

    private Outlet outlet(Outlet.Sink sink) {
        return new Outlet("test-log", sink, OutletTest::bytes, troubles::add);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] line) {
        return new String(line, StandardCharsets.UTF_8);
    }
}
