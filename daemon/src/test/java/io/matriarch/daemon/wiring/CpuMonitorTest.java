package io.matriarch.daemon.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CpuMonitorTest {
    @TempDir private Path root;
    private CpuMonitor monitor;

    @BeforeEach
    void idleHost() throws IOException {
        monitor = new CpuMonitor(root);
        write("proc/self/cgroup", "0::/host/matriarch.service");
        write("proc/stat", "cpu  100 0 100 800 0 0 0 0 0 0");
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text + "\n");
    }

    @Test
    void theQuotaOfAParentGroupCountsWhileItThrottles() throws IOException {
        write("sys/fs/cgroup/host/matriarch.service/cpu.stat", "usage_usec 5");
        write("sys/fs/cgroup/host/cpu.max", "12000 100000");
        write("sys/fs/cgroup/host/cpu.stat", "nr_periods 100\nnr_throttled 100");
        assertThat(monitor.shortage()).isEmpty();

        write("sys/fs/cgroup/host/cpu.stat", "nr_periods 150\nnr_throttled 140");
        assertThat(monitor.shortage())
                .contains(
                        "a CPU quota of 12% of a core throttles the daemon in 80% of its periods");

        write("sys/fs/cgroup/host/cpu.stat", "nr_periods 200\nnr_throttled 141");
        assertThat(monitor.shortage()).isEmpty();
    }

    @Test
    void aQuotaInVersion1() throws IOException {
        write("proc/self/cgroup", "3:cpuset:/\n2:cpu,cpuacct:/db");
        String group = "sys/fs/cgroup/cpu,cpuacct/db/";
        write(group + "cpu.cfs_quota_us", "25000");
        write(group + "cpu.cfs_period_us", "50000");
        write(group + "cpu.stat", "nr_periods 0\nnr_throttled 0");
        assertThat(monitor.shortage()).isEmpty();

        write(group + "cpu.stat", "nr_periods 20\nnr_throttled 20");
        assertThat(monitor.shortage().orElseThrow()).contains("50% of a core");
    }

    @Test
    void stolenTimeMakesAHostBusyAndWaitingForADiskDoesNot() throws IOException {
        assertThat(monitor.shortage()).isEmpty();
        write("proc/stat", "cpu  110 0 100 800 990 0 0 0 0 0");
        assertThat(monitor.shortage()).isEmpty();
        write("proc/stat", "cpu  310 0 100 810 990 0 0 790 0 0");
        assertThat(monitor.shortage()).contains("the CPUs of the daemon's host are 99% busy");
    }

    @Test
    void aSystemWithoutTheseFilesHasNoShortage() {
        assertThat(new CpuMonitor(root.resolve("absent")).shortage()).isEmpty();
    }
}
