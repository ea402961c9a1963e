package io.matriarch.hostfaults;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Shell;
import io.matriarch.endtoend.SetupFailure;
import io.matriarch.lab.Binaries;
import io.matriarch.lab.LabException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.opentest4j.TestAbortedException;

/**
 * Each method is one long suite. The cells share a cluster until one of them leaves it unusable.
 * {@code dev/docs/testing.md} describes the system properties.
 */
@Tag("real")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HostFaultsTest {
    private final String software = System.getProperty("cells.software", HaSoftware.CURRENT);
    private final Pattern selection = Pattern.compile(System.getProperty("cells", ""));
    private final String run = software + MatriarchOnRaft.LEASE.map("-%ds"::formatted).orElse("");
    private final ResultTable table =
            new ResultTable(Path.of("target", "host-faults", run + ".md"));

    private final FaultyHosts hosts = new FaultyHosts();
    private Optional<GeneratedCluster> cluster = Optional.empty();
    private CellRunner runner;
    private String logName;

    @TestFactory
    @Tag("long")
    Stream<DynamicTest> replica() {
        return cells(Role.REPLICA, HostFault.class);
    }

    @TestFactory
    @Tag("long")
    Stream<DynamicTest> syncNetwork() {
        return cells(Role.SYNC, NetworkFault.class);
    }

    @TestFactory
    @Tag("long")
    Stream<DynamicTest> syncLocal() {
        return cells(Role.SYNC, LocalFault.class);
    }

    @TestFactory
    @Tag("long")
    Stream<DynamicTest> primaryNetwork() {
        return cells(Role.PRIMARY, NetworkFault.class);
    }

    @TestFactory
    @Tag("long")
    Stream<DynamicTest> primaryLocal() {
        return cells(Role.PRIMARY, LocalFault.class);
    }

    @TestFactory
    @Tag("long")
    Stream<DynamicTest> lostHost() {
        return cells(ChosenCells.LOST_HOST);
    }

    @TestFactory
    @Tag("long")
    Stream<DynamicTest> cpuQuota() {
        return cells(ChosenCells.CPU_QUOTA);
    }

    @TestFactory
    @Tag("long")
    Stream<DynamicTest> interruptions() {
        return cells(ChosenCells.INTERRUPTIONS);
    }

    @TestFactory
    @Tag("long")
    Stream<DynamicTest> daemonStops() {
        return cells(ChosenCells.DAEMON_STOPS);
    }

    private Stream<DynamicTest> cells(Role target, Class<? extends HostFault> kind) {
        return cells(
                Cell.singleFaults().stream()
                        .filter(cell -> cell.target() == target && kind.isInstance(cell.fault()))
                        .toList());
    }

    private Stream<DynamicTest> cells(List<Cell> suite) {
        List<Cell> selected =
                Cell.all().stream().filter(cell -> selection.matcher(cell.name()).find()).toList();
        assertThat(selected).as("cells that match \"%s\"", selection).isNotEmpty();
        return suite.stream()
                .filter(selected::contains)
                .map(cell -> DynamicTest.dynamicTest(cell.name(), () -> run(cell)));
    }

    private void run(Cell cell) throws Exception {
        Instant started = Instant.now();
        boolean usable = false;
        Outcome outcome;
        try {
            if (cell.fault() instanceof MachineFault.FirstStart) {
                removeCluster();
            }
            if (cluster.isEmpty()) {
                startCluster(cell);
                started = Instant.now();
            }
            outcome = runner.run(cell);
            table.record(outcome, started);
            usable = outcome.leavesClusterUsable();
        } catch (TestAbortedException e) {
            throw e;
        } catch (Exception | AssertionError e) {
            table.recordError(cell, started, e);
            throw new AssertionError("could not run " + cell.name() + ": " + e.getMessage(), e);
        } finally {
            try {
                keepLogs();
            } finally {
                if (!usable) {
                    removeCluster();
                }
            }
        }
        assertThat(outcome.violations()).as("%s (%s)", cell.name(), outcome.summary()).isEmpty();
    }

    private void startCluster(Cell first) throws Exception {
        Binaries binaries;
        try {
            binaries = Binaries.find();
        } catch (LabException e) {
            throw SetupFailure.of(e);
        }
        hosts.create();
        logName = "host-faults-" + run + "/" + first.name().replace('/', '.');
        cluster =
                Optional.of(
                        new GeneratedCluster(hosts, HaSoftware.install(software, hosts), binaries));
        if (first.fault() instanceof MachineFault.FirstStart start) {
            start.quota().apply(hosts);
        }
        cluster.get().start();
        runner = new CellRunner(cluster.get());
    }

    /** Called after each cell, because the suite can be stopped at its time limit. */
    private void keepLogs() throws Exception {
        if (cluster.isPresent()) {
            Shell.keepLogs(hosts.scratch().directory(), logName);
        }
    }

    @AfterAll
    void removeCluster() throws Exception {
        try {
            if (cluster.isPresent()) {
                cluster.get().services().stop(FaultyHosts.NAMES);
            }
        } finally {
            cluster = Optional.empty();
            hosts.remove();
        }
    }
}
