package io.matriarch.postgres.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The one clock of all processes of a boot, which goes on while the machine sleeps: {@code
 * /proc/uptime} (proc(5)), CLOCK_BOOTTIME for C.
 */
public final class BootClock {
    private static final Path UPTIME = Path.of("/proc/uptime");
    private static final Path BOOT = Path.of("/proc/sys/kernel/random/boot_id");

    /** The file shows hundredths of a second. */
    private static final Duration RESOLUTION = Duration.ofMillis(10);

    private BootClock() {}

    /** Another text each time that the machine was started. */
    public static String boot() throws IOException {
        return Files.readString(BOOT).trim();
    }

    /** The nanoseconds that this clock never lags behind by more than its resolution. */
    public static long nanos() throws IOException {
        String seconds = Files.readString(UPTIME).split(" ")[0];
        return Math.round(Double.parseDouble(seconds) * 1e9);
    }

    /**
     * By how much this clock is ahead of {@link System#nanoTime()}, or a moment less: a date that
     * is moved by this comes no later than meant.
     */
    public static long ahead() throws IOException {
        long before = nanos() - RESOLUTION.toNanos();
        return before - System.nanoTime();
    }

    /** The way back: {@link System#nanoTime()} at that date of this clock, or a moment before. */
    public static long toNanoTime(long date) throws IOException {
        long before = System.nanoTime();
        return date - (nanos() + RESOLUTION.toNanos() - before);
    }
}
