package io.matriarch.benchmark.costs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;

/**
 * What a process uses, as the kernel tells.
 *
 * @param residentKb memory that is present, files that others may share included
 * @param shareKb the same, where what several processes share counts in parts
 * @param ownKb the part of it that no file stands behind
 * @param cpu time since its start
 */
record ProcessUse(long residentKb, long shareKb, long ownKb, Duration cpu) {
    /** What user programs see, on every architecture of Linux that PostgreSQL runs on. */
    private static final int TICKS_PER_SECOND = 100;

    /** Fields of {@code stat} behind the name, which may hold anything. */
    private static final int USER_TICKS = 11;

    static ProcessUse of(long pid) throws IOException {
        Path folder = Path.of("/proc", Long.toString(pid));
        return of(
                Files.readString(folder.resolve("status"))
                        + Files.readString(folder.resolve("smaps_rollup")),
                Files.readString(folder.resolve("stat")));
    }

    static ProcessUse of(String status, String stat) {
        return new ProcessUse(
                number(status, "VmRSS:"),
                number(status, "Pss:"),
                number(status, "RssAnon:"),
                cpu(stat, 2));
    }

    /** The CPU time of the process and of its children, including those that have exited. */
    static Duration cpuWithChildren(long pid) throws IOException {
        return ProcessHandle.of(pid).stream()
                .flatMap(ProcessHandle::children)
                .flatMap(child -> child.info().totalCpuDuration().stream())
                .reduce(
                        cpu(Files.readString(Path.of("/proc", Long.toString(pid), "stat")), 4),
                        Duration::plus);
    }

    /** The user and system time are followed by those of the children that have exited. */
    private static Duration cpu(String stat, int counters) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).trim().split(" ");
        long ticks =
                Arrays.stream(fields, USER_TICKS, USER_TICKS + counters)
                        .mapToLong(Long::parseLong)
                        .sum();
        return Duration.ofMillis(ticks * 1000 / TICKS_PER_SECOND);
    }

    /** What the process has written to files on disk since its start, counted in whole pages. */
    static long writtenBytes(long pid) throws IOException {
        return number(Files.readString(Path.of("/proc", Long.toString(pid), "io")), "write_bytes:");
    }

    private static long number(String status, String name) {
        return status.lines()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(name.length()).replace("kB", "").trim())
                .mapToLong(Long::parseLong)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no " + name + " in " + status));
    }

    Duration cpuSince(ProcessUse before) {
        return cpu.minus(before.cpu);
    }
}
