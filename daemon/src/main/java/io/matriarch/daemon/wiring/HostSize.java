package io.matriarch.daemon.wiring;

import io.matriarch.engine.config.value.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The memory and the WAL disk of this host, in bytes, for {@code postgresql.auto_tune}. */
record HostSize(long memory, long walDisk) {
    private static final long MB = 1 << 20;
    private static final Pattern TOTAL = Pattern.compile("MemTotal: +(\\d+) kB");
    private static final Pattern WAL_OPTION = Pattern.compile("--(?:wal|xlog)dir=([^\\x00]+)");

    /**
     * @param root of the file system that has {@code proc} and {@code sys}
     * @param options those of initdb and pg_basebackup, which say where new WAL would go
     */
    static HostSize measure(Path root, Path dataDir, List<String> options) throws IOException {
        Matcher total = TOTAL.matcher(Files.readString(root.resolve("proc/meminfo")));
        if (!total.find()) {
            throw new IOException("/proc/meminfo has no MemTotal");
        }
        return new HostSize(
                Math.min(Long.parseLong(total.group(1)) << 10, cgroupLimit(root)),
                walDisk(dataDir.resolve("pg_wal"), options));
    }

    /** Without data, the smallest disk that a bootstrap or a base backup may choose counts. */
    private static long walDisk(Path wal, List<String> options) {
        if (Files.exists(wal)) {
            return diskSize(wal);
        }
        return options.stream()
                .map(WAL_OPTION::matcher)
                .filter(Matcher::matches)
                .mapToLong(option -> diskSize(Path.of(option.group(1))))
                .min()
                .orElseGet(() -> diskSize(wal));
    }

    private static long diskSize(Path directory) {
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing)) {
            existing = existing.getParent();
        }
        return existing.toFile().getTotalSpace();
    }

    /** The lowest memory limit of this process's control group and its parents, in v1 or v2. */
    private static long cgroupLimit(Path root) throws IOException {
        long limit = Long.MAX_VALUE;
        for (String line : Files.readAllLines(root.resolve("proc/self/cgroup"))) {
            String[] fields = line.split(":", 3);
            Path top = root.resolve("sys/fs/cgroup").resolve(fields[1]);
            String name = fields[1].isEmpty() ? "memory.max" : "memory.limit_in_bytes";
            for (Path group = Path.of(top + fields[2]);
                    group.startsWith(top);
                    group = group.getParent()) {
                if (Files.isReadable(group.resolve(name))) {
                    limit =
                            Math.min(
                                    limit,
                                    Words.integer(Files.readString(group.resolve(name)).strip())
                                            .orElse(limit));
                }
            }
        }
        return limit;
    }

    /** The parameters for this size. {@code docs/generated-settings.md} gives the reasons. */
    Map<String, Object> parameters() {
        return Map.of(
                "shared_buffers", size(memory / 4, 128),
                "effective_cache_size", size(memory / 4 * 3, 128),
                "maintenance_work_mem", size(Math.min(memory / 16, 1024 * MB), 64),
                "max_slot_wal_keep_size", size(Math.min(walDisk / 4, MB * MB), 1024));
    }

    /** The parameters that both have with different values, as {@code name = new (was old)}. */
    static List<String> changes(Map<String, Object> old, Map<String, Object> next) {
        return next.keySet().stream()
                .filter(name -> old.containsKey(name) && !old.get(name).equals(next.get(name)))
                .map(name -> "%s = %s (was %s)".formatted(name, next.get(name), old.get(name)))
                .sorted()
                .toList();
    }

    /** A multiple of the step, so that a small change of the memory causes no pending restart. */
    private static String size(long bytes, int stepInMb) {
        return Math.max(1, bytes / MB / stepInMb) * stepInMb + "MB";
    }
}
