package io.matriarch.hostfaults;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** The control group of a host's services, in cgroup v1 or v2. The clients are not in it. */
final class HostCgroup implements AutoCloseable {
    private static final Path ROOT = Path.of("/sys/fs/cgroup");
    private static final boolean V2 = Files.exists(ROOT.resolve("cgroup.controllers"));

    /** The default of the kernel, of systemd and of Kubernetes. */
    private static final int PERIOD_MICROS = 100_000;

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private final Path cpu;
    private final Path freezer;

    /** Skips the test if this process cannot create control groups. */
    HostCgroup(String name) throws IOException {
        cpu = (V2 ? ROOT : ROOT.resolve("cpu")).resolve(name);
        freezer = (V2 ? ROOT : ROOT.resolve("freezer")).resolve(name);
        assumeTrue(
                directories().stream().map(Path::getParent).allMatch(Files::isWritable),
                "this machine does not allow to create control groups");
        for (Path directory : directories()) {
            Files.createDirectory(directory);
        }
    }

    /**
     * Returns a command line that enters the group and then runs the command. If the process were
     * moved after its start, its first children could stay outside.
     */
    List<String> inside(List<String> command) {
        List<String> words = new ArrayList<>();
        for (Path directory : directories()) {
            String members = directory.resolve("cgroup.procs").toString();
            words.addAll(List.of("sh", "-c", "echo $$ > \"$0\" && exec \"$@\"", members));
        }
        words.addAll(command);
        return words;
    }

    void limitCpu(int percentOfCore) throws IOException {
        setQuota(Integer.toString(PERIOD_MICROS * percentOfCore / 100));
    }

    void removeCpuLimit() throws IOException {
        setQuota(V2 ? "max" : "-1");
    }

    private void setQuota(String micros) throws IOException {
        Files.writeString(cpu.resolve(V2 ? "cpu.max" : "cpu.cfs_quota_us"), micros);
    }

    /** Returns when all processes have stopped. The kernel still acknowledges their packets. */
    void freeze() throws IOException {
        Awaitility.await("a frozen host")
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL_INTERVAL)
                .atMost(TIMEOUT)
                .until(this::tryToFreeze);
    }

    /** Version 1 can miss a process that was busy, and asks it again only after another write. */
    private boolean tryToFreeze() throws IOException {
        Files.writeString(freezerState(), V2 ? "1" : "FROZEN");
        Path report = V2 ? freezer.resolve("cgroup.events") : freezerState();
        return Files.readAllLines(report).contains(V2 ? "frozen 1" : "FROZEN");
    }

    void thaw() throws IOException {
        Files.writeString(freezerState(), V2 ? "0" : "THAWED");
    }

    /** Kills all processes, so that none can react to the death of another. */
    void kill() throws IOException {
        try {
            freeze();
            processes().forEach(ProcessHandle::destroyForcibly);
        } finally {
            thaw();
        }
        Awaitility.await("a host without processes")
                .pollInterval(POLL_INTERVAL)
                .atMost(TIMEOUT)
                .until(() -> processes().isEmpty());
    }

    List<ProcessHandle> processes() throws IOException {
        return Files.readAllLines(freezer.resolve("cgroup.procs")).stream()
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                .toList();
    }

    private Path freezerState() {
        return freezer.resolve(V2 ? "cgroup.freeze" : "freezer.state");
    }

    private List<Path> directories() {
        return Stream.of(cpu, freezer).distinct().toList();
    }

    @Override
    public void close() throws IOException {
        kill();
        for (Path directory : directories()) {
            // The group can still be busy just after its list of processes has become empty.
            Awaitility.await("the removal of " + directory)
                    .pollInterval(POLL_INTERVAL)
                    .atMost(TIMEOUT)
                    .until(() -> directory.toFile().delete());
        }
    }
}
