package io.matriarch.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.election.Workload;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.LabPlan.Store;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A primary that is overloaded, or waits for a standby, is neither replaced nor restarted. The
 * system property {@code health.seconds} sets how long each condition lasts, and {@code
 * health.cpu.seconds} overrides that for the saturated CPU.
 */
@Tag("real")
@Tag("long")
class BusyPrimaryTest {
    private static final int SECONDS = Integer.getInteger("health.seconds", 120);
    private static final int CPU_SECONDS = Integer.getInteger("health.cpu.seconds", SECONDS);
    private static final int BUSY_LOOPS_PER_CORE = 4;

    @RegisterExtension
    static final HealthCluster CLUSTER = new HealthCluster(BusyPrimaryTest::start);

    private final TestCluster members = CLUSTER.members();
    private Node primary;
    private Workload workload;

    /** Any restart of PostgreSQL ends this session, also one that keeps the postmaster. */
    private Connection session;

    private static void start() throws Exception {
        LabPlan plan = HealthCluster.plan(Store.ETCD3, "failover");
        // Commits can only keep waiting for node2 if node3 cannot replace it.
        CLUSTER.members()
                .start(
                        plan.customized(
                                (name, original) ->
                                        plan.customize()
                                                .apply(name, original)
                                                .replace(
                                                        "nosync: false",
                                                        "nosync: " + name.equals("node3"))));
    }

    @BeforeEach
    void connect() throws Exception {
        primary = CLUSTER.reset();
        session = primary.connect();
        workload = Workload.start(members, List.of(primary));
        workload.awaitCommits(primary);
    }

    @AfterEach
    void disconnect() throws SQLException {
        if (workload != null) {
            workload.close();
            session.close();
        }
    }

    @Test
    void connectionsAreUsedUp() throws Throwable {
        try (ConnectionHog hog = new ConnectionHog(primary)) {
            staysPrimary(SECONDS, hog::takeFreeConnections);
        }
    }

    @Test
    void allCoresAreSaturated() throws Throwable {
        int count = BUSY_LOOPS_PER_CORE * Runtime.getRuntime().availableProcessors();
        List<Process> loops = new ArrayList<>();
        try {
            while (loops.size() < count) {
                loops.add(
                        members.lab()
                                .startBeside(
                                        List.of("sh", "-c", "while :; do :; done"), "busy.log"));
            }
            staysPrimary(CPU_SECONDS, () -> assertThat(loops).allMatch(Process::isAlive));
        } finally {
            loops.forEach(Process::destroyForcibly);
        }
    }

    @Test
    void checkpointsFollowEachOther() throws Throwable {
        primary.execute("create table storm (filler text)");
        AtomicBoolean finished = new AtomicBoolean();
        FutureTask<Integer> storm = new FutureTask<>(() -> checkpointUntil(finished));
        new Thread(storm, "checkpoints").start();
        try {
            staysPrimary(SECONDS, () -> {});
        } finally {
            finished.set(true);
        }
        int checkpoints = storm.get(2, TimeUnit.MINUTES);
        System.out.println(checkpoints + " checkpoints in " + SECONDS + " s");
        assertThat(checkpoints).isGreaterThan(1);
    }

    /** Each checkpoint has to write about 10 MB. */
    private int checkpointUntil(AtomicBoolean finished) throws SQLException {
        int checkpoints = 0;
        try (Connection connection = primary.connect();
                Statement statement = connection.createStatement()) {
            while (!finished.get()) {
                statement.execute("truncate storm");
                statement.execute(
                        "insert into storm select repeat('x', 1000) from generate_series(1, 10000)");
                statement.execute("checkpoint");
                checkpoints++;
            }
        }
        return checkpoints;
    }

    @Test
    void anAsynchronousStandbyIsFrozen() throws Throwable {
        Node standby = members.others(primary).get(0);
        Hang.Thaw thaw = Hang.ALL_PROCESSES_STOPPED.begin(CLUSTER, standby);
        try {
            staysPrimary(SECONDS, () -> {});
            workload.awaitCommits(primary);
            assertThat(standby.status("/replica")).as("/replica of the standby").isEqualTo(503);
        } finally {
            thaw.run();
        }
    }

    @Test
    void commitsWaitForAFrozenSynchronousStandby() throws Throwable {
        setStrictMode(true);
        try {
            Node standby = members.awaitSynchronous(primary, members.others(primary));
            Hang.Thaw thaw = Hang.ALL_PROCESSES_STOPPED.begin(CLUSTER, standby);
            try {
                members.await("a commit that waits", this::commitsWait);
                staysPrimary(SECONDS, () -> assertThat(commitsWait()).as("commits wait").isTrue());
            } finally {
                thaw.run();
            }
            workload.awaitCommits(primary);
        } finally {
            setStrictMode(false);
        }
    }

    private void setStrictMode(boolean on) throws Exception {
        CLUSTER.configure(
                primary,
                "{\"synchronous_mode\": %b, \"synchronous_mode_strict\": %b}".formatted(on, on));
    }

    private boolean commitsWait() throws SQLException {
        return holds("exists (select from pg_stat_activity where wait_event = 'SyncRep')");
    }

    private void staysPrimary(int seconds, ThrowingRunnable step) throws Throwable {
        members.during(
                Duration.ofSeconds(seconds),
                () -> {
                    step.run();
                    assertThat(HealthCluster.failedProbes(primary)).isEmpty();
                    assertThat(primary.status("/primary")).as("/primary").isEqualTo(200);
                    assertThat(holds("not pg_is_in_recovery()")).isTrue();
                });
    }

    private boolean holds(String condition) throws SQLException {
        try (Statement statement = session.createStatement();
                ResultSet row = statement.executeQuery("select " + condition)) {
            return row.next() && row.getBoolean(1);
        }
    }
}
