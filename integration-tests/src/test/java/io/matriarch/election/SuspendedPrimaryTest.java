package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.lab.Signals;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A primary with a short lease is suspended while it cannot renew that lease. */
@Tag("real")
class SuspendedPrimaryTest {
    private static final String TIMELINE = "select left(pg_walfile_name(pg_current_wal_lsn()), 8)";
    private static final String NO_DCS = "Error communicating with DCS";

    @RegisterExtension final TestCluster cluster = new TestCluster();
    private Node primary;

    @Test
    void itResumesWithItsSessionsWhenEtcdIsBack() throws Throwable {
        primary = startSynchronous();
        try (Connection session = primary.connect();
                Workload workload = Workload.start(cluster)) {
            whileFrozen(
                    etcd(),
                    () -> {
                        awaitSuspension();
                        assertThat(primary.request("GET", "/patroni", "").body())
                                .contains("\"state\": \"suspended\"");
                        assertThat(primary.status("/primary")).isEqualTo(503);
                        assertThat(primary.status("/leader")).isEqualTo(503);
                        assertThat(primary.request("GET", "/metrics", "").body().lines())
                                .anyMatch(
                                        line ->
                                                line.matches(
                                                        "matriarch_primary_suspended\\{.*} 1"));
                        cluster.await(
                                "the problem",
                                () -> primary.explainedProblems().contains("primary_suspended"));
                    });

            assertResumed(session, workload);
            assertThat(primary.logLines("has resumed after a suspension of")).isNotEmpty();
            assertThat(cluster.lab().tool("", "explain", "--history").output())
                    .contains(
                            primary.name() + ": suspended and resumed",
                            "writes were unavailable for");
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"etcd", "asynchronous", "raft"})
    void noOutageOfTheDcsBelowTheTtlEndsASession(String setup) throws Throwable {
        primary =
                switch (setup) {
                    case "raft" -> cluster.startGenerated();
                    case "etcd" -> startSynchronous();
                    default -> cluster.start(Plans.asynchronous());
                };
        List<Long> dcs = setup.equals("raft") ? daemons(cluster.others(primary)) : etcd();
        try (Connection session = primary.connect();
                Workload workload = Workload.start(cluster)) {
            for (int seconds : List.of(8, 12, 20)) {
                whileFrozen(dcs, () -> Thread.sleep(Duration.ofSeconds(seconds)));
                long back = System.nanoTime();
                Node.column(session, "select txid_current()");
                System.out.printf(
                        "%s, away for %d s: a commit after %d ms%n",
                        setup, seconds, (System.nanoTime() - back) / 1_000_000);

                assertResumed(session, workload);
            }
        }
    }

    @Tag("long")
    @Test
    void listAndExplainShowTheSuspension() throws Throwable {
        primary = cluster.startGenerated();
        cluster.lab().tool("", "edit-config", "--force", "-s", "ttl=60");
        whileFrozen(
                daemons(cluster.others(primary)),
                () -> {
                    awaitSuspension();
                    for (String command : List.of("list", "explain")) {
                        assertThat(cluster.lab().tool("", command).output()).contains("suspended");
                    }
                });
    }

    @Tag("long")
    @Test
    void aPrimaryThatWasReplacedNeverRunsAgain() throws Throwable {
        primary = startSynchronous();
        try (Connection session = primary.connect();
                Workload workload = Workload.start(cluster)) {
            whileFrozen(
                    daemons(List.of(primary)), () -> cluster.awaitPrimary(cluster.others(primary)));

            assertReplaced(session, workload);
            assertThat(primary.logLines("resuming PostgreSQL")).isEmpty();
        }
    }

    /** The daemon is lost alone, or together with its guardian. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theClusterHealsIfTheDaemonIsKilledDuringASuspension(boolean withGuardian)
            throws Throwable {
        primary = startSynchronous();
        try (Workload workload = Workload.start(cluster)) {
            whileFrozen(
                    etcd(),
                    () -> {
                        awaitSuspension();
                        List<ProcessHandle> guardians =
                                primary.daemon()
                                        .children()
                                        .filter(
                                                it ->
                                                        it.info()
                                                                .command()
                                                                .orElse("")
                                                                .endsWith("guardian"))
                                        .toList();
                        assertThat(guardians).hasSize(1);
                        primary.killDaemon();
                        if (withGuardian) {
                            guardians.forEach(ProcessHandle::destroyForcibly);
                        }
                        int before = primary.logLines(NO_DCS).size();
                        primary.start();
                        cluster.await(
                                "the new daemon's first read of the DCS",
                                () -> primary.logLines(NO_DCS).size() > before);
                    });

            Node leader = cluster.awaitHealthy();
            workload.awaitCommits(leader);
            workload.assertNoLoss(leader);
            workload.assertNoSplitBrain();
        }
    }

    private Node startSynchronous() throws Exception {
        Node started = cluster.start(Plans.synchronous());
        cluster.awaitSynchronous(started, cluster.others(started));
        return started;
    }

    private List<Long> etcd() {
        return cluster.lab().storeServers().stream().map(Process::pid).toList();
    }

    private static List<Long> daemons(List<Node> nodes) {
        return nodes.stream().map(node -> node.daemon().pid()).toList();
    }

    private static void whileFrozen(List<Long> processes, Executable step) throws Throwable {
        try {
            for (long pid : processes) {
                Signals.freeze(pid);
            }
            step.execute();
        } finally {
            for (long pid : processes) {
                Signals.thaw(pid);
            }
        }
    }

    private void awaitSuspension() {
        cluster.await("the suspension", () -> !primary.logLines("stays suspended").isEmpty());
    }

    private void assertResumed(Connection session, Workload workload) throws Exception {
        assertThat(Node.column(session, TIMELINE)).containsExactly("00000001");
        assertThat(cluster.awaitHealthy()).isSameAs(primary);
        workload.awaitCommits(primary);
        workload.assertNoLoss(primary);
        workload.assertNoSplitBrain();
    }

    private void assertReplaced(Connection session, Workload workload) throws Exception {
        assertThatThrownBy(() -> Node.column(session, TIMELINE)).isInstanceOf(SQLException.class);
        Node successor = cluster.awaitHealthy();
        assertThat(successor).isNotSameAs(primary);
        workload.awaitCommits(successor);
        workload.assertNoLoss(successor);
        workload.assertNoSplitBrain();
    }
}
