package io.matriarch.daemon.wiring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether this process is short of CPU time, because of a cgroup quota or a busy host.
 * That is normal under load, so it only serves as evidence when the DCS is late. Thread-safe.
 */
final class CpuMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(CpuMonitor.class);
    private static final int THROTTLED_PERCENT = 25;
    private static final int BUSY_PERCENT = 95;

    /** Fewer scheduler periods or clock ticks than this say nothing. */
    private static final int SMALLEST_SAMPLE = 10;

    /** Two counters of the kernel, of which one counts a part of the other. */
    private record Share(long part, long whole) {}

    private final Path root;
    private final Map<Path, Share> previous = new HashMap<>();

    /**
     * @param root of the file system that has {@code proc} and {@code sys}
     */
    CpuMonitor(Path root) {
        this.root = root;
    }

    /** The shortage since the previous call; empty if there was none, or if it is unknown. */
    synchronized Optional<String> shortage() {
        List<String> found = new ArrayList<>();
        try {
            for (Path group : controlGroups()) {
                throttling(group).ifPresent(found::add);
            }
            busyHost().ifPresent(found::add);
        } catch (IOException | NumberFormatException | IndexOutOfBoundsException e) {
            LOG.debug("could not read the CPU statistics", e);
        }
        return found.stream().findFirst();
    }

    /** The CPU control group of this process and its parents, in v1 or v2. */
    private List<Path> controlGroups() throws IOException {
        List<Path> groups = new ArrayList<>();
        for (String line : Files.readAllLines(root.resolve("proc/self/cgroup"))) {
            String[] fields = line.split(":", 3);
            if (fields[1].isEmpty() || List.of(fields[1].split(",")).contains("cpu")) {
                Path top = root.resolve("sys/fs/cgroup").resolve(fields[1]);
                for (Path group = Path.of(top + fields[2]);
                        group.startsWith(top);
                        group = group.getParent()) {
                    groups.add(group);
                }
            }
        }
        return groups;
    }

    private Optional<String> throttling(Path group) throws IOException {
        Path file = group.resolve("cpu.stat");
        if (!Files.isReadable(file)) {
            return Optional.empty();
        }
        List<String> words = words(Files.readString(file));
        Share share = new Share(counter(words, "nr_throttled"), counter(words, "nr_periods"));
        long percent = percentSinceLast(file, share);
        if (percent < THROTTLED_PERCENT) {
            return Optional.empty();
        }
        return Optional.of(
                "a CPU quota of %d%% of a core throttles the daemon in %d%% of its periods"
                        .formatted(quotaPercent(group), percent));
    }

    private static long quotaPercent(Path group) throws IOException {
        List<String> quotaAndPeriod =
                words(
                        Files.exists(group.resolve("cpu.max"))
                                ? Files.readString(group.resolve("cpu.max"))
                                : Files.readString(group.resolve("cpu.cfs_quota_us"))
                                        + Files.readString(group.resolve("cpu.cfs_period_us")));
        return 100 * Long.parseLong(quotaAndPeriod.get(0)) / Long.parseLong(quotaAndPeriod.get(1));
    }

    /** Time that the hypervisor has given to other machines counts as busy. */
    private Optional<String> busyHost() throws IOException {
        Path file = root.resolve("proc/stat");
        // cpu user nice system idle iowait irq softirq steal
        long[] ticks =
                words(Files.readAllLines(file).get(0)).subList(1, 9).stream()
                        .mapToLong(Long::parseLong)
                        .toArray();
        long all = Arrays.stream(ticks).sum();
        long percent = percentSinceLast(file, new Share(all - ticks[3] - ticks[4], all));
        return percent < BUSY_PERCENT
                ? Optional.empty()
                : Optional.of("the CPUs of the daemon's host are %d%% busy".formatted(percent));
    }

    /** Zero for the first sample of a file. */
    private long percentSinceLast(Path file, Share now) {
        Share before = Optional.ofNullable(previous.put(file, now)).orElse(now);
        long whole = now.whole() - before.whole();
        return whole < SMALLEST_SAMPLE ? 0 : 100 * (now.part() - before.part()) / whole;
    }

    /** A group without the CPU controller lacks the counters of the quota. */
    private static long counter(List<String> words, String name) {
        int index = words.indexOf(name);
        return index < 0 ? 0 : Long.parseLong(words.get(index + 1));
    }

    private static List<String> words(String text) {
        return List.of(text.strip().split("\\s+"));
    }
}
