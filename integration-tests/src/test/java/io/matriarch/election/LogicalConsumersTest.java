package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.LabPlan;
import io.matriarch.lab.MemberFile;
import io.matriarch.lab.Signals;
import io.matriarch.lab.ToolRun;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Debezium and a subscription across failovers, in strict synchronous mode on PostgreSQL 17 or
 * later.
 */
@Tag("real")
@Tag("long")
class LogicalConsumersTest {
    private static final int ROUNDS = Integer.getInteger("consumers.rounds", 20);
    private static final long SEED = Long.getLong("consumers.seed", 1);
    private static final String LIST = "show synchronized_standby_slots";

    private enum Fault {
        SWITCHOVER,
        LOST_PRIMARY,
        LOST_STANDBY,
        STANDBY_RESTART
    }

    @RegisterExtension final TestCluster cluster = new TestCluster();

    private Subscription subscription;
    private DebeziumConsumer debezium;
    private Workload workload;

    @AfterEach
    void stopClients() throws Exception {
        if (workload != null) {
            workload.close();
        }
        if (debezium != null) {
            debezium.stop();
        }
    }

    @Test
    void consumersGetExactlyTheCommittedRows() throws Exception {
        Node primary = start(Plans.withDynamic(plan(), "manage_synchronized_standby_slots: true"));
        primary = losePrimaryWithUnreplicatedRow(primary, false);
        Random random = new Random(SEED);
        List<Fault> faults = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            faults.add(Fault.values()[round % Fault.values().length]);
        }
        Collections.shuffle(faults, random);
        for (Fault fault : faults) {
            long begin = System.nanoTime();
            inject(fault, primary, cluster.others(primary).get(random.nextInt(2)));
            primary = awaitReady();
            System.out.printf(
                    "%s: ready again after %d s%n",
                    fault, Duration.ofNanos(System.nanoTime() - begin).toSeconds());
        }
        dropsAStandbyThatStopsConfirming(primary);
        workload.assertNoLoss(primary);
        List<String> committed = primary.column(CommitWriter.SELECT_IDS);
        awaitDelivery(primary, "last");
        assertThat(subscription.rows()).doesNotHaveDuplicates();
        assertThat(without(committed, subscription.rows()))
                .as("missed by the subscription")
                .isEmpty();
        assertThat(without(committed, debezium.rows())).as("missed by Debezium").isEmpty();
        assertThat(takenBack(subscription.rows(), primary))
                .as("only in the subscription")
                .isEmpty();
        assertThat(takenBack(debezium.rows(), primary)).as("only in Debezium").isEmpty();
        System.out.printf("Both consumers have all %d rows, and no other%n", committed.size());
    }

    @Test
    void withTheSettingOffAFailoverTakesARowBack() throws Exception {
        Node primary =
                start(
                        withParameter(
                                withParameter(
                                        Plans.withDynamic(
                                                plan(), "manage_synchronized_standby_slots: false"),
                                        "sync_replication_slots: 'on'"),
                                "hot_standby_feedback: 'on'"));
        assertThat(primary.value(LIST)).isEmpty();
        primary = losePrimaryWithUnreplicatedRow(primary, true);
        assertThat(takenBack(subscription.rows(), primary)).contains("unreplicated");
        assertThat(takenBack(debezium.rows(), primary)).contains("unreplicated");
    }

    private static LabPlan plan() {
        return withParameter(
                withParameter(
                        Plans.strict(Plans.synchronous()).timed(15, 2, 6), "wal_level: logical"),
                "wal_receiver_status_interval: 1s");
    }

    private static LabPlan withParameter(LabPlan plan, String line) {
        return Plans.replace(plan, "max_connections:", line + "\n        max_connections:");
    }

    private Node start(LabPlan plan) throws Exception {
        Node primary = cluster.start(plan);
        primary.execute("create publication commits for table commits");
        subscription = new Subscription(cluster, "commits", true);
        debezium = new DebeziumConsumer(cluster, "commits");
        cluster.await(
                "both consumers",
                () ->
                        primary.value(
                                        "select count(*) from pg_replication_slots join pg_stat_replication on pid = active_pid where failover and state <> 'startup'")
                                .equals("2"));
        workload = Workload.start(cluster);
        return awaitReady();
    }

    private void inject(Fault fault, Node primary, Node standby) throws Exception {
        switch (fault) {
            case SWITCHOVER ->
                    cluster.switchover(
                            primary, cluster.awaitSynchronous(primary, cluster.others(primary)));
            case LOST_PRIMARY -> lose(primary);
            case LOST_STANDBY -> lose(standby);
            case STANDBY_RESTART -> {
                ToolRun restart =
                        cluster.lab()
                                .tool("", "restart", MemberFile.SCOPE, standby.name(), "--force");
                assertThat(restart.output()).contains("Success");
            }
        }
    }

    /** The consumers must go on while the member is still down. */
    private void lose(Node node) throws Exception {
        node.kill();
        Node primary = cluster.awaitPrimary(cluster.others(node));
        workload.awaitCommits(primary);
        awaitDelivery(primary, "after-loss-" + System.nanoTime());
        node.start();
    }

    private Node losePrimaryWithUnreplicatedRow(Node primary, boolean delivered) throws Exception {
        for (Node standby : cluster.others(primary)) {
            primary.freezeWalSender(standby);
        }
        primary.execute(
                "set synchronous_commit = local; insert into commits values ('unreplicated')");
        if (delivered) {
            cluster.await("the unreplicated row", () -> isDelivered("unreplicated"));
        } else {
            cluster.await(
                    "both consumers to wait",
                    () ->
                            primary.value(
                                            "select count(*) from pg_stat_activity where wait_event = 'WaitForStandbyConfirmation'")
                                    .equals("2"));
        }
        lose(primary);
        return awaitReady();
    }

    private void dropsAStandbyThatStopsConfirming(Node primary) throws Exception {
        Node stalled = cluster.awaitSynchronous(primary, cluster.others(primary));
        assertThat(primary.value(LIST)).isEqualTo(stalled.name());
        long begin = System.nanoTime();
        // Not the WAL sender: a frozen one reloads no configuration, and so stays synchronous.
        long receiver = Long.parseLong(stalled.value("select pid from pg_stat_wal_receiver"));
        Signals.freeze(receiver);
        try {
            awaitDelivery(primary, "after-stall");
        } finally {
            Signals.thaw(receiver);
        }
        System.out.printf(
                "A stalled standby delayed the consumers by %d ms%n",
                Duration.ofNanos(System.nanoTime() - begin).toMillis());
        assertThat(primary.value(LIST)).isEqualTo(cluster.others(primary, stalled).get(0).name());
    }

    /** Waits until the cluster can lose any member again. */
    private Node awaitReady() {
        Node primary = cluster.awaitHealthy();
        workload.awaitCommits(primary);
        for (Node standby : cluster.others(primary)) {
            cluster.await(
                    "the slots on " + standby.name(),
                    () -> {
                        // Otherwise a slot's restart_lsn advances only every 15 s.
                        primary.execute("select pg_log_standby_snapshot()");
                        return standby.column(
                                        "select slot_name from pg_replication_slots where synced and not temporary and invalidation_reason is null")
                                .containsAll(List.of(Subscription.SLOT, DebeziumConsumer.SLOT));
                    });
        }
        cluster.awaitSynchronous(primary, cluster.others(primary));
        return primary;
    }

    private void awaitDelivery(Node primary, String id) throws SQLException {
        primary.execute("insert into commits values ('" + id + "')");
        cluster.await("the delivery of " + id, () -> isDelivered(id));
    }

    private boolean isDelivered(String id) throws SQLException {
        return debezium.rows().contains(id) && subscription.rows().contains(id);
    }

    /** A consumer can have a row a moment before it is visible on the primary. */
    private Set<String> takenBack(Collection<String> received, Node primary) throws SQLException {
        workload.awaitCommits(primary);
        return without(received, primary.column(CommitWriter.SELECT_IDS));
    }

    private static Set<String> without(Collection<String> rows, Collection<String> others) {
        Set<String> left = new TreeSet<>(rows);
        others.forEach(left::remove);
        return left;
    }
}
