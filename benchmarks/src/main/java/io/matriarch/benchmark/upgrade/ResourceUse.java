package io.matriarch.benchmark.upgrade;

import io.matriarch.lab.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** The peak memory of an upgrade's check, and the memory and CPU time of the daemons. */
final class ResourceUse {
    double checkMegabytes;
    double daemonMegabytes;
    double daemonCpuSeconds;

    private final Lab lab;
    private final Map<Process, Duration> cpuBefore = new HashMap<>();

    ResourceUse(Lab lab) {
        this.lab = lab;
        lab.members().stream()
                .map(member -> lab.daemon(member.name()))
                .forEach(daemon -> cpuBefore.put(daemon, cpu(daemon)));
    }

    /** Adds up the processes that work in the scratch directories of all members. */
    void sampleCheck() {
        checkMegabytes =
                Math.max(
                        checkMegabytes,
                        ProcessHandle.allProcesses().mapToDouble(this::ofCheck).sum());
    }

    private double ofCheck(ProcessHandle process) {
        try {
            Path directory = Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/cwd"));
            return directory.startsWith(lab.directory())
                            && directory.toString().contains(".upgrade-check")
                    ? megabytes(process.pid(), "smaps_rollup", "Pss")
                    : 0;
        } catch (IOException e) {
            // The process has exited, or belongs to another user.
            return 0;
        }
    }

    void sampleDaemons() throws IOException {
        for (Process daemon : cpuBefore.keySet()) {
            daemonMegabytes = Math.max(daemonMegabytes, megabytes(daemon.pid(), "status", "VmHWM"));
            daemonCpuSeconds =
                    Math.max(
                            daemonCpuSeconds,
                            cpu(daemon).minus(cpuBefore.get(daemon)).toMillis() / 1e3);
        }
    }

    private static Duration cpu(Process process) {
        return process.info().totalCpuDuration().orElseThrow();
    }

    private static double megabytes(long pid, String file, String field) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + pid, file)).stream()
                        .filter(line -> line.startsWith(field + ":"))
                        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                        .sum()
                / 1024.0;
    }
}
