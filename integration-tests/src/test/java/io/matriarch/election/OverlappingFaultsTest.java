package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.FaultSchedule.Fault;
import io.matriarch.election.FaultSchedule.Kind;
import io.matriarch.election.FaultSchedule.Target;
import io.matriarch.faults.NetworkCluster;
import io.matriarch.lab.LabPlan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * Tests in the manner of Jepsen: three members in network namespaces, a writer on each, and faults
 * that overlap. No acknowledged commit may be lost, no two members may acknowledge commits at the
 * same time, and the cluster must heal by itself.
 *
 * <p>System properties: {@code faults.seed} repeats a schedule, {@code faults.minutes} sets its
 * length, and {@code matriarch.home} ({@code tests.home} with Maven) names the distribution to
 * test.
 */
@Tag("real")
class OverlappingFaultsTest {
    private static final Duration HEALING = Duration.ofMinutes(2);

    /**
     * Release 8fb68d3f loses the commits of the second primary: the restored DCS names the first
     * primary as the leader, and that member returns without those commits.
     */
    private static final FaultSchedule RECORDED =
            new FaultSchedule(
                    "recorded",
                    List.of(
                            new Fault(0, Kind.BACK_UP_DCS, Target.PRIMARY, 0),
                            new Fault(2, Kind.KILL_NODE, Target.PRIMARY, 29),
                            new Fault(30, Kind.KILL_NODE, Target.PRIMARY, 35),
                            new Fault(30, Kind.RESTORE_DCS, Target.PRIMARY, 0)));

    private String testName;

    @BeforeEach
    void rememberName(TestInfo test) {
        testName = "OverlappingFaultsTest." + test.getTestMethod().orElseThrow().getName();
    }

    @Test
    @Tag("long")
    void randomFaultsInSynchronousMode() throws Exception {
        run(Plans.synchronous(), randomSchedule());
    }

    @Test
    @Tag("long")
    void randomFaultsInStrictMode() throws Exception {
        run(Plans.strict(Plans.synchronous()), randomSchedule());
    }

    @Test
    @Tag("long")
    void randomFaultsInQuorumMode() throws Exception {
        run(Plans.quorum(), randomSchedule());
    }

    @Test
    @Tag("long")
    void recordedFaultsInSynchronousMode() throws Exception {
        run(Plans.synchronous(), RECORDED);
    }

    private static FaultSchedule randomSchedule() {
        return FaultSchedule.random(
                Long.getLong("faults.seed", new Random().nextLong()),
                Duration.ofMinutes(Long.getLong("faults.minutes", 8)));
    }

    private void run(LabPlan mode, FaultSchedule schedule) throws Exception {
        System.out.print(schedule.describe());
        // One member always has a replay backlog when its PostgreSQL crashes.
        LabPlan plan =
                Plans.withPostgresql(
                        mode, "node3", "recovery_conf: {recovery_min_apply_delay: 3s}");
        // A pg_rewind that is killed leaves a data directory that only a new clone can repair.
        plan =
                Plans.replace(
                        plan,
                        "use_pg_rewind: true",
                        "use_pg_rewind: true\n      remove_data_directory_on_rewind_failure: true");
        plan = OldBackup.restoredBy(plan, NetworkCluster.MEMBERS);
        List<String> events = new ArrayList<>();
        try (NetworkCluster cluster = NetworkCluster.open(plan)) {
            try {
                Hosts hosts = new Hosts(cluster);
                hosts.start();
                new FaultInjector(hosts, event -> record(event, events)).run(schedule);
                assertThat(violations(hosts)).as("violations").isEmpty();
            } catch (Exception | AssertionError e) {
                Files.write(cluster.directory().resolve("faults.log"), events);
                Path logs = Shell.keepLogs(cluster.directory(), testName);
                throw new AssertionError(
                        e.getMessage() + "\n" + schedule.describe() + "The logs are in " + logs, e);
            }
        }
    }

    private static void record(String event, List<String> events) {
        String line = Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + event;
        System.out.println(line);
        events.add(line);
    }

    /** A cluster that does not heal is still checked for data loss and split-brain. */
    private static List<String> violations(Hosts hosts) throws InterruptedException {
        List<String> violations = new ArrayList<>();
        Optional<String> unhealthy = Optional.empty();
        try {
            hosts.awaitHealthy(HEALING);
            hosts.awaitCommit(HEALING);
        } catch (AssertionError e) {
            unhealthy = Optional.of("the cluster did not heal: " + e.getMessage());
        }
        // The history is read first: a later commit need not be in a query's snapshot.
        CommitHistory history = hosts.history();
        System.out.println(history.commits().size() + " commits were acknowledged");
        violations.addAll(history.overlaps());
        List<String> primaries =
                hosts.members().stream()
                        .filter(
                                member ->
                                        hosts.query(member, "select pg_is_in_recovery()")
                                                .equals("f"))
                        .toList();
        if (primaries.size() != 1) {
            violations.add("the primaries at the end are " + primaries);
        }
        for (String primary : primaries) {
            violations.addAll(
                    history.losses(
                            hosts.query(primary, CommitWriter.SELECT_IDS)
                                    .lines()
                                    .collect(Collectors.toSet())));
        }
        unhealthy.ifPresent(violations::add);
        return violations;
    }
}
